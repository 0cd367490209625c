package protocols_test

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/statusapi"
)

const (
	fixtures = "../../internal/payload/soap/testdata/"
	python   = "/usr/bin/python3" // the one that has Debian's packages
	password = `p<&>"ß`
)

type object = map[string]any

func startSOAPNode(t *testing.T) *nodetest.Node {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	n.Deploy("orders", kittest.Read(t, "testdata/soap/services.ts"))
	return n
}

// withWSDL adds the test WSDL to soap settings.
func withWSDL(t testing.TB, settings object) object {
	settings["wsdl"] = kittest.Read(t, fixtures+"orders.wsdl")
	settings["imports"] = []object{
		{"location": "types/order.xsd", "content": kittest.Read(t, fixtures+"types/order.xsd")},
		{"location": "types/party.xsd", "content": kittest.Read(t, fixtures+"types/party.xsd")},
	}
	return settings
}

func document(t testing.TB, kind, name string, spec object) string {
	return string(kittest.Must(json.Marshal(object{"kind": kind, "name": name, "spec": spec}))(t))
}

func channel(name string, settings object) object {
	return object{"method": "POST", "path": "/" + name, "body": "soap", "service": "orders.echo", "soap": settings, "messages": object{"keep": "all", "content": "all"}}
}

func outgoing(n *nodetest.Node, name, url string, settings object) {
	n.Apply(document(n.T, "outgoing", name, object{"url": url, "allow": []string{"127.0.0.1"}, "ping_every": "0s", "soap": settings}))
}

// call makes a SOAP call from a service and returns the response or the error as JSON.
func call(t *testing.T, n *nodetest.Node, connection, args string) string {
	t.Helper()
	input := json.RawMessage(`{"connection":"` + connection + `","args":` + args + `}`)
	return string(kittest.Must(n.API.Invoke(t.Context(), "remote.call", input, ""))(t).Body)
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
	return string(kittest.Must(json.Marshal(kittest.Must(n.API.List(t.Context(), statusapi.ListConnections, statusapi.ListConnectionsInput{}))(t)))(t))
}

// message waits for the message log to list a request.
func message(t *testing.T, n *nodetest.Node, response nodetest.Answer) (found messageapi.Message) {
	t.Helper()
	testkit.Eventually(t, "the message is logged", func() bool {
		list := kittest.Must(n.API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{CID: response.Header.Get("X-Correlation-Id")}))(t)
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
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "WSDL=" + kittest.Must(filepath.Abs(fixtures+"orders.wsdl"))(t)}
	return cmd
}

// runServer runs a server until the test ends, and waits until it listens on address.
func runServer(t *testing.T, address string, cmd *exec.Cmd) {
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
