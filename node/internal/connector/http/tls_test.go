package http_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
)

func newAuthority(t *testing.T, name string) *testkit.Issued {
	t.Helper()
	return testkit.Issue(t, nil, testkit.Wanted{Subject: name, CA: true})
}

// leaf makes a certificate for a server or a client.
func leaf(t *testing.T, by *testkit.Issued, name string) *testkit.Issued {
	t.Helper()
	return testkit.Issue(t, by, testkit.Wanted{Subject: name, Hosts: []string{name, "127.0.0.1"}})
}

// shown is the certificate of a server.
func shown(t *testing.T, by *testkit.Issued) []tls.Certificate {
	t.Helper()
	own := leaf(t, by, "crm.example")
	return []tls.Certificate{{Certificate: [][]byte{own.Leaf.Raw}, PrivateKey: own.Key}}
}

// tlsPeer answers with the name of the client's certificate.
func tlsPeer(t *testing.T, by *testkit.Issued, conf *tls.Config) *httptest.Server {
	t.Helper()
	conf.Certificates = shown(t, by)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		who := "nobody"
		if len(r.TLS.PeerCertificates) > 0 {
			who = r.TLS.PeerCertificates[0].Subject.CommonName
		}
		w.Header().Set("Content-Type", "text/plain")
		io.WriteString(w, who+" over "+r.Proto)
	}))
	s.TLS, s.EnableHTTP2 = conf, true
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func TestTLS(t *testing.T) {
	t.Parallel()
	ours, theirs := newAuthority(t, "ours"), newAuthority(t, "theirs")
	pool := x509.NewCertPool()
	pool.AddCert(ours.Leaf)
	plain := tlsPeer(t, ours, &tls.Config{MaxVersion: tls.VersionTLS12})
	mutual := tlsPeer(t, ours, &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: pool})
	known, stranger := leaf(t, ours, "node-1"), leaf(t, theirs, "node-1")
	ca := `"ca":` + connectortest.Quote(ours.Cert)
	client := func(cert string) string {
		return `,"cert":` + connectortest.Quote(cert) + `,"key":{"ref":"env:KEY"}`
	}
	tests := map[string]struct{ url, rules, key, want string }{
		"own authority":        {plain.URL, ca, "", "nobody over HTTP/2.0"},
		"name":                 {plain.URL, ca + `,"server_name":"crm.example"`, "", "nobody over HTTP/2.0"},
		"wrong name":           {plain.URL, ca + `,"server_name":"other.example"`, "", "error: other.example"},
		"system's authorities": {plain.URL, ``, "", "error: certificate"},
		"wrong authority":      {plain.URL, `"ca":` + connectortest.Quote(theirs.Cert), "", "error: certificate"},
		"skip verification":    {plain.URL, `"skip_verify":true`, "", "nobody over HTTP/2.0"},
		"too old":              {plain.URL, ca + `,"min_version":"1.3"`, "", "error: protocol version"},
		"client certificate":   {mutual.URL, ca + client(known.Cert), known.PKCS, "node-1 over HTTP/2.0"},
		"authority first":      {mutual.URL, ca + client("\ufeff"+strings.ReplaceAll(ours.Cert+known.Cert, "\n", "\r\n")), known.PKCS, "node-1 over HTTP/2.0"},
		"no certificate":       {mutual.URL, ca, "", "error: "},
		"stranger":             {mutual.URL, ca + client(stranger.Cert), stranger.PKCS, "error: "},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBox(t)
			b.Vault["KEY"] = tc.key
			b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(tc.url, `,"retries":1,"tls":{`+tc.rules+`}`)})
			want, fails := strings.CutPrefix(tc.want, "error: ")
			if !fails {
				if got := b.request(``); !strings.HasSuffix(got, `"text":`+connectortest.Quote(want)+`}`) {
					t.Errorf("answer = %s, want %s", got, want)
				}
				return
			}
			err := b.Refused("http.request", `{"connection":"crm"}`, service.CodeOutgoing, want)
			all := err.Error() + b.Log.String() + b.HealthOf("crm").LastError
			if tc.key != "" && strings.Contains(all, strings.Split(tc.key, "\n")[1]) {
				t.Errorf("the key is in what the node says: %s", all)
			}
			if name == "wrong authority" && connectortest.Detail(err, "attempts") != "1" {
				t.Errorf("a certificate that is wrong was tried %s times", connectortest.Detail(err, "attempts"))
			}
		})
	}
}

func TestBadTLSDefinitions(t *testing.T) {
	t.Parallel()
	ours := newAuthority(t, "ours")
	cert, other := leaf(t, ours, "a").Cert, leaf(t, ours, "b").PKCS
	b := newBox(t)
	b.Vault["OTHER"] = other
	problems := b.Apply(context.Background(), connectortest.Snapshot(t, connectortest.Specs{
		"ca":   connectortest.HTTPSpec("https://crm.example", `,"tls":{"ca":"no PEM"}`),
		"key":  connectortest.HTTPSpec("https://crm.example", `,"tls":{"cert":`+connectortest.Quote(cert)+`,"key":{"ref":"env:OTHER"}}`),
		"gone": connectortest.HTTPSpec("https://crm.example", `,"tls":{"cert":`+connectortest.Quote(cert)+`,"key":{"ref":"env:GONE"}}`),
		"who":  connectortest.HTTPSpec("https://crm.example", `,"security":"nobody"`),
		"head": connectortest.HTTPSpec("https://crm.example", `,"headers":{"Connection":"x"}`),
		"frag": connectortest.HTTPSpec("https://crm.example/#x", ``),
		"ping": connectortest.HTTPSpec("https://crm.example", `,"ping_path":"../x"`),
		"fine": connectortest.HTTPSpec("https://crm.example", ``),
	}))
	want := map[string]string{
		"ca": "not in PEM format", "key": "does not match the certificate", "gone": "read the client key", "who": "nobody", "head": "Connection", "frag": "fragment", "ping": "ping path",
	}
	for _, p := range problems {
		if p.Kind != "outgoing" || want[p.Name] == "" || !strings.Contains(p.Reason, want[p.Name]) || strings.Contains(p.Reason, "PRIVATE") {
			t.Errorf("problem %+v, want %q", p, want[p.Name])
		}
		delete(want, p.Name)
		err := b.Refused("http.request", `{"connection":"`+p.Name+`"}`, service.CodeOutDown, "is not active")
		if h := b.HealthOf(p.Name); h.State != outgoing.Unknown || h.LastError != p.Reason || strings.Contains(err.Message, p.Reason) {
			t.Errorf("%s: health %+v, error %v", p.Name, h, err)
		}
	}
	if len(want) > 0 {
		t.Errorf("no problem is reported of %v", want)
	}
}
