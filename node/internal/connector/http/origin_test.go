package http_test

import (
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

const signedPath = "/path-secret?signature=query-secret"

// redirector redirects to the URL in the parameter to, or else names the headers that it has received.
func redirector(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, &http.Cookie{Name: "from", Value: r.Host})
	if to := r.FormValue("to"); to != "" {
		w.Header().Set("Location", to)
		w.WriteHeader(http.StatusTemporaryRedirect)
		return
	}
	w.Header().Set("Content-Type", "text/plain")
	fmt.Fprint(w, r.Host, " got ", slices.Sorted(maps.Keys(r.Header)))
}

func redirectTo(location string) string {
	return `,"query":{"to":` + connectortest.Quote(location) + `}`
}

func (b *box) wantNoSignature(args string) {
	b.T.Helper()
	if got := b.outcome(args); strings.Contains(got, "-secret") {
		b.T.Errorf("{%s} reveals the signed URL: %s", args, got)
	}
}

func TestRedirectToAnotherOrigin(t *testing.T) {
	t.Parallel()
	own, other := connectortest.Peer(t, redirector).URL, connectortest.Peer(t, redirector).URL
	b := newBox(t)
	b.Vault["partner"], b.Vault["KEY"] = "k1", "key-1234"
	b.Put(connectortest.Specs{
		"crm": connectortest.HTTPSpec(own, `,"security":"partner","follow_redirects":true,"cookies":true,"retries":0,`+
			`"headers":{"Host":"h.example","X-Tenant":"7"},"query":{"api_key":{"ref":"env:KEY"}}`),
		"security/partner": `{"type":"apikey","key":{"ref":"env:K"}}`,
	})
	anonymous := func(url string) string {
		return strings.TrimPrefix(url, "http://") + " got [Accept-Encoding User-Agent]"
	}

	signed := redirectTo(other+signedPath) + `,"headers":{"Authorization":"Bearer t","Cookie":"own=1"}`
	b.wantOutcome(signed, anonymous(other), `"location":"`+other+`"`, `"set-cookie":"from=h.example"`)
	b.wantNoSignature(signed)
	b.wantOutcome(redirectTo(other+"?to="+own), anonymous(own))
	b.wantNoSignature(redirectTo(other + "?to=/path-secret"))

	for _, unfollowed := range []string{
		redirectTo(other) + `,"method":"DELETE"`,
		redirectTo(other) + `,"method":"GET","text":"content"`,
		redirectTo(other) + `,"headers":{"Idempotency-Key":"1"}`,
		redirectTo(other + "?api_key=key-1234"),
	} {
		b.wantOutcome(unfollowed, `{"status":307`)
	}

	broken := connectortest.Peer(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }).URL
	for location, want := range map[string]string{broken + signedPath: "follow the redirect to", other + "/%zz" + signedPath: "an invalid URL"} {
		b.wantOutcome(redirectTo(location), want)
		b.wantNoSignature(redirectTo(location))
	}
}

func TestRedirectPassesTheAddressGuard(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	if err != nil {
		t.Skipf("no second loopback address: %v", err)
	}
	denied := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("an address that is not allowed has received a request")
	})}}
	denied.Start()
	t.Cleanup(denied.Close)
	b := newBox(t)
	b.Put(connectortest.Specs{"crm": fmt.Sprintf(`{"type":"http","url":%q,"allow":["127.0.0.1/32"],"follow_redirects":true}`, connectortest.Peer(t, redirector).URL)})
	b.Refused("http.request", `{"connection":"crm"`+redirectTo(denied.URL+signedPath)+`}`, service.CodeNotAllow, "127.0.0.2")
	b.wantNoSignature(redirectTo(denied.URL + signedPath))
}

func TestRedirectRetainsEncryption(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t, "ours")
	client := leaf(t, ca, "node-1")
	own := httptest.NewUnstartedServer(http.HandlerFunc(redirector))
	own.TLS = &tls.Config{Certificates: shown(t, ca), ClientAuth: tls.RequireAnyClientCert}
	own.StartTLS()
	t.Cleanup(own.Close)
	b := newBox(t)
	b.Vault["KEY"] = client.PKCS
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(own.URL, fmt.Sprintf(
		`,"follow_redirects":true,"tls":{"ca":%q,"cert":%q,"key":{"ref":"env:KEY"}}`, ca.Cert, client.Cert))})
	b.wantOutcome(redirectTo(tlsPeer(t, ca, &tls.Config{ClientAuth: tls.RequestClientCert}).URL), "nobody over")
	b.wantOutcome(redirectTo(tlsPeer(t, newAuthority(t, "theirs"), &tls.Config{}).URL), "unknown authority")
	plain := connectortest.Peer(t, func(http.ResponseWriter, *http.Request) { t.Error("a redirect has led from HTTPS to HTTP") })
	b.wantOutcome(redirectTo(plain.URL), `{"status":307`)
}
