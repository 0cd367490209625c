package nodes

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/lb"
	"signalbox.internal/node/wire/nodeapi"
)

// HAProxy takes what is written for it, whatever nodes and files are called.
func TestHAProxyTakesIt(t *testing.T) {
	t.Parallel()
	program := testservers.Program(t, "haproxy", "haproxy")
	nodes := []nodeapi.Node{{Name: "box-1", Traffic: "http://10.0.0.1:11223"}, {Name: "Büro #2 'x'", Traffic: "https://[fd00::2]:443"}}
	text, err := haproxy{Bind: "127.0.0.1:8080", CA: "@system-ca", Ping: lb.PingPath}.write(nodes)
	if err != nil {
		t.Fatal(err)
	}
	check := exec.CommandContext(t.Context(), program, "-c", "-f", "/dev/stdin")
	check.Stdin = strings.NewReader(text)
	if out, err := check.CombinedOutput(); err != nil || strings.Contains(string(out), "WARNING") {
		t.Errorf("haproxy -c: %v\n%s\n%s", err, out, text)
	}
}

func TestHAProxyRejectsBadAddresses(t *testing.T) {
	t.Parallel()
	nodes := []nodeapi.Node{{Name: "box-1", Traffic: "http://10.0.0.1:11223"}}
	if _, err := (haproxy{Bind: ":80\n  stats enable"}).write(nodes); err == nil {
		t.Error("an address with a line end is taken")
	}
	if _, err := (haproxy{}).write([]nodeapi.Node{{Name: "lost"}}); err == nil || !strings.Contains(err.Error(), "lost") {
		t.Errorf("a node without an address: %v", err)
	}
}

// Nodes are asked by HTTPS that refuse plain HTTP, and no others.
func TestHAProxySpeaksAsNodes(t *testing.T) {
	t.Parallel()
	served := func(node string, sources ...string) nodeapi.NodeCertificate {
		out := nodeapi.NodeCertificate{Node: node}
		for _, source := range sources {
			out.Serves = append(out.Serves, nodeapi.Certificate{Source: source})
			out.Traffic = &out.Serves[0]
		}
		return out
	}
	certificates := []nodeapi.NodeCertificate{
		served("plain"), served("defined", "certificate/a"), served("files", "certificate/a", "/etc/ssl/a.pem"),
		{Node: "silent", Error: "no answer"},
	}
	for only, want := range map[bool]string{
		false: "http://plain http://defined https://files https://silent",
		true:  "http://plain https://defined https://files https://silent",
	} {
		var nodes []nodeapi.Node
		for _, name := range []string{"plain", "defined", "files", "silent"} {
			nodes = append(nodes, nodeapi.Node{Name: name, Traffic: "https://" + name})
		}
		var got []string
		for _, n := range speaking(nodes, certificates, only) {
			got = append(got, n.Traffic)
		}
		if text := strings.Join(got, " "); text != want {
			t.Errorf("with https_only=%t nodes are asked at %s, want %s", only, text, want)
		}
	}
}

// HAProxy spreads requests over the nodes that take some, and tells them the client.
func TestHAProxySpreads(t *testing.T) {
	t.Parallel()
	program := testservers.Program(t, "haproxy", "haproxy")
	node := func(name string, takes int) nodeapi.Node {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == lb.PingPath {
				w.WriteHeader(takes)
				return
			}
			_, _ = io.WriteString(w, name+" "+r.Header.Get("X-Forwarded-For"))
		}))
		t.Cleanup(srv.Close)
		return nodeapi.Node{Name: name, Traffic: srv.URL}
	}
	at := testkit.Address(t)
	text, err := haproxy{Bind: at, CA: "@system-ca", Ping: lb.PingPath}.write([]nodeapi.Node{node("a", 200), node("b", 200), node("drained", 503)})
	path := filepath.Join(t.TempDir(), "haproxy.cfg")
	if err != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, program, "-db", "-f", path)
	var said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(); t.Logf("haproxy: %v\n%s", cmd.Wait(), said.String()) })

	last := map[string]int{}
	testkit.Eventually(t, "requests go to a and b in turn, and none to the drained node", func() bool {
		clear(last)
		for range 12 {
			last[get(t, "http://"+at+"/x")]++
		}
		return last["a 127.0.0.1"] == 6 && last["b 127.0.0.1"] == 6
	})
}

func get(t *testing.T, url string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Forwarded-For", "1.2.3.4")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return "no answer"
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
