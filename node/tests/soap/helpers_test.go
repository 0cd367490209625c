package soap_test

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

const (
	fixtures = "../../internal/payload/soap/testdata/"
	python   = "/usr/bin/python3" // the one that has Debian's packages
	password = `p<&>"ß`
)

type object = map[string]any

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func read(name string) string { return string(must(os.ReadFile(name))) }

func start(t *testing.T) *nodetest.Node {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("orders", read("testdata/services.ts"))
	return n
}

// withWSDL adds the test WSDL to soap settings.
func withWSDL(settings object) object {
	settings["wsdl"] = read(fixtures + "orders.wsdl")
	settings["imports"] = []object{
		{"location": "types/order.xsd", "content": read(fixtures + "types/order.xsd")},
		{"location": "types/party.xsd", "content": read(fixtures + "types/party.xsd")},
	}
	return settings
}

func document(kind, name string, spec object) string {
	return string(must(json.Marshal(object{"kind": kind, "name": name, "spec": spec})))
}

func channel(name string, settings object) object {
	return object{"method": "POST", "path": "/" + name, "body": "soap", "service": "orders.echo", "soap": settings, "messages": object{"keep": "all", "content": "all"}}
}

func outgoing(n *nodetest.Node, name, url string, settings object) {
	n.Apply(document("outgoing", name, object{"url": url, "allow": []string{"127.0.0.1"}, "ping_every": "0s", "soap": settings}))
}

// call makes a SOAP call from a service and returns the response or the error as JSON.
func call(t *testing.T, n *nodetest.Node, connection, args string) string {
	t.Helper()
	input := json.RawMessage(`{"connection":"` + connection + `","args":` + args + `}`)
	return string(must(n.API.Invoke(t.Context(), "remote.call", input, "")).Body)
}

func contains(t *testing.T, got string, parts ...string) {
	t.Helper()
	got = strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&").Replace(got)
	for _, want := range parts {
		if !strings.Contains(got, want) {
			t.Errorf("%s is missing from %s", want, got)
		}
	}
}

func health(t *testing.T, n *nodetest.Node) string {
	t.Helper()
	return string(must(json.Marshal(must(n.API.Connections(t.Context())))))
}

// message waits for the message log to list a request.
func message(t *testing.T, n *nodetest.Node, response nodetest.Answer) (found client.Message) {
	t.Helper()
	testkit.Eventually(t, "the message is logged", func() bool {
		list := must(n.API.Messages(t.Context(), client.MessageQuery{CID: response.Header.Get("X-Correlation-Id")}))
		if len(list.Items) > 0 {
			found = list.Items[0]
		}
		return len(list.Items) > 0
	})
	return found
}

func needZeep(t *testing.T) {
	t.Helper()
	if err := exec.CommandContext(t.Context(), python, "-c", "import zeep").Run(); err != nil {
		testkit.Missing(t, "%v; install the Debian package python3-zeep", err)
	}
}

func needPHP(t *testing.T) {
	t.Helper()
	if err := exec.CommandContext(t.Context(), "php", "--ri", "soap").Run(); err != nil {
		testkit.Missing(t, "%v; install the Debian packages php-cli and php-soap", err)
	}
}

// command returns a command that uses no proxy and finds the test WSDL in the variable WSDL.
func command(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "WSDL=" + must(filepath.Abs(fixtures+"orders.wsdl"))}
	return cmd
}

// serve runs a server until the test ends, and waits until it listens on address.
func serve(t *testing.T, address string, cmd *exec.Cmd) {
	t.Helper()
	var log testkit.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})
	testkit.Succeeds(t, func() error {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}
