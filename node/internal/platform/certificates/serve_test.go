package certificates

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
	"signalbox.internal/odb"
)

// serve answers on a socket with what it knows of the client: the protocol, and who shows
// a certificate.
func serve(t *testing.T, m *Manager) (address string) {
	t.Helper()
	ln, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	srv := &front.Server{Secure: m.Secure, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text := r.Proto
		if r.TLS != nil {
			text += " TLS"
			for _, c := range r.TLS.PeerCertificates {
				text += " " + c.Subject.CommonName
			}
		}
		_, _ = io.WriteString(w, text)
	})}
	done := make(chan struct{})
	go func() { defer close(done); _ = srv.Serve(ln) }()
	t.Cleanup(func() { _ = srv.Close(); <-done })
	return ln.Addr().String()
}

// One port speaks plain HTTP and, from the first certificate on, TLS as well.
func TestBesidePlainHTTP(t *testing.T) {
	t.Parallel()
	ca, pool := authority(t)
	partners := testkit.Issue(t, nil, testkit.Wanted{Subject: "Partners", CA: true})
	acme := testkit.Issue(t, partners, testkit.Wanted{Subject: "acme"})
	box := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	m := open(t, Config{Secrets: opener{}})
	address := serve(t, m)
	client := &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, DisableKeepAlives: true, TLSClientConfig: &tls.Config{
		RootCAs: pool, MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{{Certificate: [][]byte{acme.Leaf.Raw}, PrivateKey: acme.Key}},
	}}}
	get := func(scheme string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, scheme+"://"+address, nil)
		if err != nil {
			t.Fatal(err)
		}
		res, err := client.Do(req)
		if err != nil {
			return "refused"
		}
		defer func() { _ = res.Body.Close() }()
		text, _ := io.ReadAll(res.Body)
		return string(text)
	}
	expect := func(plain, secure string) {
		t.Helper()
		if p, s := get("http"), get("https"); p != plain || s != secure {
			t.Errorf("answers are %q and %q, want %q and %q", p, s, plain, secure)
		}
	}
	expect("HTTP/1.1", "refused")
	certificate := definition(t, "certificate", "box", map[string]any{"certificate": box.Cert, "key": box.PKCS})
	apply(t, m, certificate)
	expect("HTTP/1.1", "HTTP/2.0 TLS")
	apply(t, m, certificate, definition(t, "security", "partners", map[string]any{"type": "certificate", "authority": partners.Cert}))
	expect("HTTP/1.1", "HTTP/2.0 TLS acme")
	apply(t, m, certificate, definition(t, "balancer", "balancer", map[string]any{"https_only": true}))
	expect("a plain HTTP request was sent to an HTTPS port\n", "HTTP/2.0 TLS")
	apply(t, m)
	expect("HTTP/1.1", "refused")
}

// Asking for certificates begins with the next handshake, also for a client that comes back.
func TestTicketsAskAgain(t *testing.T) {
	t.Parallel()
	ca, pool := authority(t)
	partners := testkit.Issue(t, nil, testkit.Wanted{Subject: "Partners", CA: true})
	box := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"box.example"}})
	m := open(t, Config{Secrets: opener{}, TicketKeys: func(purpose string) [][32]byte { return [][32]byte{[32]byte([]byte(purpose)[16:48])} }})
	certificate := definition(t, "certificate", "box", map[string]any{"certificate": box.Cert, "key": box.PKCS})
	demand := definition(t, "security", "partners", map[string]any{"type": "certificate", "authority": partners.Cert})
	client := &tls.Config{ServerName: "box.example", RootCAs: pool, ClientSessionCache: tls.NewLRUClientSessionCache(4), MinVersion: tls.VersionTLS13}
	for _, step := range []struct {
		defs []odb.Definition
		want bool
	}{{[]odb.Definition{certificate}, false}, {[]odb.Definition{certificate}, true}, {[]odb.Definition{certificate, demand}, false}, {[]odb.Definition{certificate, demand}, true}} {
		apply(t, m, step.defs...)
		if state, err := shake(t, m, client); err != nil || state.DidResume != step.want {
			t.Errorf("resumed %v, %v; want %v", state.DidResume, err, step.want)
		}
	}
}

// A renewal, and a wrong one, end no connection: what is open goes on with the certificate
// that it began with, and new ones get the new.
func TestRenewalKeepsConnections(t *testing.T) {
	t.Parallel()
	ca, pool := authority(t)
	issue := func() *testkit.Issued { return testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}}) }
	old, fresh := issue(), issue()
	m := open(t, Config{Secrets: opener{}})
	address := serve(t, m)
	put := func(one *testkit.Issued, key string) int {
		return len(apply(t, m, definition(t, "certificate", "box", map[string]any{"certificate": one.Cert, "key": map[string]string{"ref": "file:" + key}})))
	}
	dir := t.TempDir()
	oldKey, freshKey := write(t, filepath.Join(dir, "old"), old.PKCS), write(t, filepath.Join(dir, "fresh"), fresh.PKCS)
	put(old, oldKey)
	for _, protocol := range []string{"h2", "http/1.1"} {
		put(old, oldKey)
		newClient := func() *http.Client {
			conf := &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12, NextProtos: []string{protocol}}
			return &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: protocol == "h2", TLSClientConfig: conf}}
		}
		client := newClient()
		shown := func(c *http.Client) *x509.Certificate {
			t.Helper()
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+address, nil)
			if err != nil {
				t.Fatal(err)
			}
			res, err := c.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			_, _ = io.Copy(io.Discard, res.Body)
			_ = res.Body.Close()
			return res.TLS.PeerCertificates[0]
		}
		before := shown(client)
		if wrong := put(fresh, oldKey); wrong != 1 || !shown(newClient()).Equal(old.Leaf) {
			t.Errorf("%s: a wrong renewal has %d problems, or the old certificate is gone", protocol, wrong)
		}
		if put(fresh, freshKey) != 0 || !shown(newClient()).Equal(fresh.Leaf) {
			t.Errorf("%s: the new certificate is not in force", protocol)
		}
		if !before.Equal(old.Leaf) || !shown(client).Equal(old.Leaf) {
			t.Errorf("%s: the open connection has ended", protocol)
		}
	}
}
