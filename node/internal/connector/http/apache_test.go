package http_test

import (
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

// outcome returns the response to a request through crm, or the message of its error.
func (b *box) outcome(args string) string {
	out, err := b.Do(b.T.Context(), "http.request", `{"connection":"crm"`+args+`}`)
	if err != nil {
		return err.Message
	}
	return out
}

func TestTLSWithApache(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	const (
		tls12   = "SSLProtocol TLSv1.2\n"
		perPath = "<Location /private>\nSSLVerifyClient require\n</Location>\n"
		client  = `,"cert":CERT,"key":{"ref":"env:KEY"}`
		legacy  = `,"legacy":true`
	)
	// Each case maps the TLS settings of the connection to the expected outcome.
	for name, tc := range map[string]struct {
		config string
		want   map[string]string
	}{
		"renegotiation":  {tls12 + perPath, map[string]string{"": "set tls.cert and tls.key", client: `"x-client":"node-1"`}},
		"with HTTP/2":    {tls12 + "Protocols h2 http/1.1\n" + perPath, map[string]string{client: `"x-client":"node-1","x-protocol":"TLSv1.2 HTTP/1.1"`}},
		"with TLS 1.3":   {perPath, map[string]string{client: `"status":403`, client + `,"max_version":"1.2"`: `"x-client":"node-1"`}},
		"RSA exchange":   {tls12 + "SSLCipherSuite AES256-GCM-SHA384:AES128-SHA", map[string]string{"": "tls.legacy=true", legacy: `"text":"ok"`}},
		"CBC with SHA-2": {tls12 + "SSLCipherSuite ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES128-SHA256", map[string]string{"": "tls.legacy=true", legacy: `"text":"ok"`}},
		"TLS 1.0": {
			"SSLProtocol TLSv1\nSSLCipherSuite ECDHE-RSA-AES128-SHA:@SECLEVEL=0",
			map[string]string{legacy: "tls.min_version", `,"min_version":"1.0"`: `"x-protocol":"TLSv1 HTTP/1.1"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := testservers.Apache(t, tc.config)
			own := leaf(t, server.CA, "node-1")
			for rules, want := range tc.want {
				b := newBox(t)
				b.Vault["KEY"] = own.PKCS
				settings := `,"tls":{"ca":` + connectortest.Quote(server.CA.Cert) + strings.Replace(rules, "CERT", connectortest.Quote(own.Cert), 1) + "}"
				b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec("https://"+server.Address(), settings)})
				for _, args := range []string{`,"text":"` + strings.Repeat("x", 100_000) + `"`, ""} {
					if got := b.outcome(`,"path":"/private"` + args); !strings.Contains(got, want) {
						t.Errorf("with %s and %d bytes: got %s, want %s", rules, len(args), got, want)
					}
				}
			}
		})
	}
}

func TestNTLMWithApache(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	server := testservers.Apache(t, `Protocols h2 http/1.1
<Location /private>
AuthType GSSAPI
AuthName ntlm
GssapiAllowedMech ntlmssp
GssapiConnectionBound On
Require valid-user
</Location>`)
	login := func(password string) *box {
		return ntlmBox(t, "https://"+server.Address(), server.User+":"+password, `,"tls":{"ca":`+connectortest.Quote(server.CA.Cert)+"}")
	}
	b := login(server.Password)
	var calls sync.WaitGroup
	for _, args := range []string{"", `,"json":{}`, `,"text":"` + strings.Repeat("x", 3<<20) + `"`, `,"method":"HEAD"`} {
		for range 4 {
			calls.Go(func() {
				for range 5 {
					if got := b.outcome(`,"path":"/private"` + args); !strings.Contains(got, `"x-user":"ACME\\ann`) {
						t.Errorf("%.20s: got %s", args, got)
					}
				}
			})
		}
	}
	calls.Wait()
	if got := b.outcome(`,"path":"/public"`); !strings.Contains(got, `"text":"ok"`) {
		t.Errorf("without authentication: %s", got)
	}
	login("wrong").Refused("http.request", `{"connection":"crm","path":"/private"}`, service.CodeOutgoing, "login failed: the server rejected the NTLM login")
}
