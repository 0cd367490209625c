package nodes

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/lb"
	"signalbox.internal/lb/front"
	"signalbox.internal/node/wire/nodeapi"
)

func TestHAProxyOptions(t *testing.T) {
	t.Parallel()
	of := func(node string, c nodeapi.Certificate) haproxy {
		return haproxy{Certificates: []nodeapi.NodeCertificate{{Node: node, Traffic: &c}}}
	}
	for want, h := range map[string]haproxy{
		"verifyhost 'a.example' sni str(a.example) check-sni a.example": of("a", nodeapi.Certificate{Hosts: []string{"shop.example", "a.example"}}),
		"sni str(signalbox.shop.example)":                               of("a", nodeapi.Certificate{Hosts: []string{"*.shop.example"}}),
		"verifyhost 'node a' alpn":                                      of("a", nodeapi.Certificate{Subject: "CN=node a,O=Shop", Hosts: []string{"10.0.0.1"}}),
		"sni str(shop.example)":                                         of("b", nodeapi.Certificate{Source: "certificate/shop", Hosts: []string{"shop.example"}}),
		"verifyhost 'a.example' alpn":                                   of("b", nodeapi.Certificate{Source: "/etc/b.pem", Hosts: []string{"b.example"}}),
		"sni str(given.example)":                                        {ServerName: "given.example"},
		"    user 'haproxy'\n    group 'haproxy'\n":                     {User: "haproxy"},
		"    user 'nobody'\n    group 'nogroup'\n":                      {User: "nobody:nogroup"},
	} {
		if text, err := h.write([]nodeapi.Node{{Name: "a", Traffic: "https://a.example:443"}}); err != nil || !strings.Contains(text, want) {
			t.Errorf("the configuration lacks %q: %v\n%s", want, err, text)
		}
	}
	if _, err := (haproxy{ServerName: "a) stats"}).write(nil); err == nil {
		t.Error("a server name that is no DNS name is accepted")
	}
}

// proxiedNode serves HTTPS for host and requires the PROXY protocol.
func proxiedNode(t *testing.T, ca *testkit.Issued, host string) nodeapi.Node {
	t.Helper()
	issued := testkit.Issue(t, ca, testkit.Wanted{Subject: host, Hosts: []string{host}})
	srv := &front.Server{
		Proxied:   func(netip.Addr) bool { return true },
		TLSConfig: &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{{Certificate: [][]byte{issued.Leaf.Raw}, PrivateKey: issued.Key}}},
		Handler:   http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = io.WriteString(w, host+" as "+r.TLS.ServerName) }),
	}
	ln, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = srv.Serve(ln) }()
	t.Cleanup(func() { _ = srv.Close() })
	return nodeapi.Node{Name: host, Traffic: "https://" + ln.Addr().String()}
}

// HAProxy reaches a node that requires TLS and the PROXY protocol, and rejects one whose
// certificate is from the same CA but for another name.
func TestHAProxyVerifiesNodes(t *testing.T) {
	t.Parallel()
	testkit.AllowRerun(t, "HAProxy")
	program, dir := testservers.Program(t, "haproxy", "haproxy"), t.TempDir()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "test CA", CA: true})
	h := haproxy{Bind: testkit.Address(t), CA: filepath.Join(dir, "ca.pem"), Ping: lb.PingPath, Proxy: true, ServerName: "shop.example"}
	text, err := h.write([]nodeapi.Node{proxiedNode(t, ca, "shop.example"), proxiedNode(t, ca, "other.example")})
	path := filepath.Join(dir, "haproxy.cfg")
	if err != nil || os.WriteFile(h.CA, []byte(ca.Cert), 0o600) != nil || os.WriteFile(path, []byte(text), 0o600) != nil {
		t.Fatal("write the configuration:", err)
	}
	ctx, stop := context.WithCancel(t.Context())
	cmd := exec.CommandContext(ctx, program, "-db", "-f", path)
	var log testkit.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(); t.Logf("haproxy: %v\n%s", cmd.Wait(), log.String()) })
	testkit.Eventually(t, "the node with the wrong name is down and the other one serves", func() bool {
		return strings.Contains(log.String(), "nodes/other.example is DOWN") && get(t, "http://"+h.Bind) == "shop.example as shop.example"
	})
}
