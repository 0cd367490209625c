package tests_test

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/jwt"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/joinapi"
)

// provider is an OAuth 2 provider with an API. It rotates refresh tokens, and revokes the grant
// if one is used twice.
type provider struct {
	mu      sync.Mutex
	issued  int
	access  string
	refresh string
	posts   int
}

const providerSecret = "s3cr3t/value"

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	_, secret, _ := r.BasicAuth()
	switch {
	case r.URL.Path != "/token":
		if p.access == "" || r.Header.Get("Authorization") != "Bearer "+p.access {
			w.WriteHeader(http.StatusUnauthorized)
		} else if body, _ := io.ReadAll(r.Body); string(body) == `{"n":1}` {
			p.posts++
		}
	case secret != "s3cr3t%2Fvalue":
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error":"invalid_client","error_description":"wrong secret %s"}`, secret)
	case r.FormValue("grant_type") == "refresh_token" && r.FormValue("refresh_token") != p.refresh:
		p.access, p.refresh = "", ""
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"error":"invalid_grant"}`)
	default:
		p.issued++
		p.access, p.refresh = fmt.Sprint("access-", p.issued), fmt.Sprint("refresh-", p.issued)
		fmt.Fprintf(w, `{"access_token":%q,"refresh_token":%q,"token_type":"Bearer","expires_in":3600}`, p.access, p.refresh)
	}
}

func (p *provider) revokeAccess() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.access = ""
}

func (p *provider) want(t *testing.T, issued, posts int) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.issued != issued || p.posts != posts {
		t.Fatalf("the provider issued %d tokens and accepted %d requests, want %d and %d", p.issued, p.posts, issued, posts)
	}
}

const shopService = `import { service } from "@signalbox/sdk";
export const post = service({ name: "shop.post", handle: (ctx) => ctx.conn.http("shop").post("/orders", { json: { n: 1 } }).status });`

func shopDefinitions(url, secret, more string) string {
	return fmt.Sprintf(`kind: security
name: login
spec: {type: oauth2, token_url: "%[1]s/token", client_id: app, client_secret: %[2]q, token_allow: [127.0.0.1]%[3]s}
---
kind: outgoing
name: shop
spec: {type: http, url: %[1]q, security: login, allow: [127.0.0.1], ping_every: 0s}
`, url, secret, more)
}

// postToShop makes so many concurrent calls on each node, and expects all to succeed.
func postToShop(t *testing.T, each int, nodes ...*nodetest.Node) {
	t.Helper()
	var calls sync.WaitGroup
	for i := range each * len(nodes) {
		calls.Go(func() {
			a, err := nodes[i%len(nodes)].API.Invoke(t.Context(), "shop.post", json.RawMessage("{}"), "")
			if err != nil || strings.TrimSpace(string(a.Body)) != "200" {
				t.Errorf("got %s, %v; want 200", a.Body, err)
			}
		})
	}
	calls.Wait()
}

func TestOAuthClientCredentials(t *testing.T) {
	t.Parallel()
	p, log := &provider{}, &testkit.Buffer{}
	url := kittest.Serve(t, p)
	n := nodetest.Start(t, nodetest.Options{Log: log})
	n.Apply(shopDefinitions(url, "not-the-secret", ""))
	n.Deploy("shop", shopService)
	ping, err := n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "shop"})
	if err != nil || !strings.Contains(ping.Error, "login failed") || !strings.Contains(ping.Error, "invalid_client") {
		t.Fatalf("ping with a wrong secret: %+v, %v", ping, err)
	}

	n.Apply(shopDefinitions(url, providerSecret, ""))
	postToShop(t, 100, n)
	p.want(t, 1, 100)
	p.revokeAccess()
	postToShop(t, 20, n)
	p.want(t, 2, 120)
	for _, secret := range []string{"not-the-secret", "s3cr3t", "access-1"} {
		if strings.Contains(log.String()+ping.Error, secret) {
			t.Errorf("%s is in the log or the error", secret)
		}
	}
}

func TestOAuthRefreshTokenIsSharedByTheCluster(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	p := &provider{refresh: "first"}
	nodes := trio(t, map[string]string{"odb": "replicated", "network": "bench"})
	nodes[0].Apply(shopDefinitions(kittest.Serve(t, p), providerSecret, ", grant: refresh_token, refresh_token: first"))
	nodes[0].Deploy("shop", shopService)
	for _, n := range nodes {
		testkit.Succeeds(t, func() error { _, err := n.API.Invoke(t.Context(), "shop.post", json.RawMessage("{}"), ""); return err })
	}
	p.want(t, 1, 3)
	for round := 1; round <= 3; round++ {
		p.revokeAccess()
		postToShop(t, 5, nodes...)
		p.want(t, 1+round, 3+15*round)
	}

	late := nodetest.Join(t, "late", nodes[0].JoinToken(joinapi.CreateJoinToken{}).Token)
	p.revokeAccess()
	testkit.Succeeds(t, func() error {
		_, err := late.API.Invoke(t.Context(), "shop.post", json.RawMessage("{}"), "")
		return err
	})
	p.want(t, 5, 49)
}

// tunnelProxy is an HTTP proxy that requires a password and leads only to target.
func tunnelProxy(t *testing.T, target string) string {
	t.Helper()
	return kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Proxy-Authorization") != "Basic dXNlcjpwYXNzd29yZA==" {
			w.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		if r.Method != http.MethodConnect {
			return
		}
		server, err := new(net.Dialer).DialContext(r.Context(), "tcp", target)
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = server.Close() }()
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer func() { _ = conn.Close() }()
		fmt.Fprint(conn, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(conn, server) }()
		_, _ = io.Copy(server, conn)
	}))
}

func TestHTTPProxy(t *testing.T) {
	t.Parallel()
	target := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(target.Close)
	proxy := tunnelProxy(t, target.Listener.Addr().String())
	n := nodetest.Start(t, nodetest.Options{})
	// Nothing listens on 127.0.0.2, so only the proxy can succeed.
	for name, c := range map[string]struct{ url, allow, password, want string }{
		"tunnel":                 {"https://127.0.0.2:1", "127.0.0.0/8", "password", ""},
		"plain":                  {"http://127.0.0.2:1", "127.0.0.0/8", "password", ""},
		"tunnel, wrong password": {"https://127.0.0.2:1", "127.0.0.0/8", "wrong", "login failed: the proxy responded with status 407"},
		"plain, wrong password":  {"http://127.0.0.2:1", "127.0.0.0/8", "wrong", "login failed: the proxy responded with status 407"},
		"target not allowed":     {"https://127.0.0.2:1", "127.0.0.1", "password", "127.0.0.2 is not allowed"},
		"proxy not allowed":      {"https://127.0.0.2:1", "127.0.0.2", "password", "127.0.0.1 is not allowed"},
	} {
		n.Apply(fmt.Sprintf("kind: outgoing\nname: shop\nspec: {url: %q, allow: [%s], tls: {skip_verify: true}, proxy: {url: %q, username: user, password: %s}}",
			c.url, c.allow, proxy, c.password))
		ping, err := n.API.Call(t.Context(), connectionapi.PingOp, connectionapi.PingInput{Kind: "outgoing", Name: "shop"})
		if err != nil || ping.OK != (c.want == "") || !strings.Contains(ping.Error, c.want) {
			t.Errorf("%s: got %+v, %v; want %q", name, ping, err, c.want)
		}
	}
}

func TestJWKSThroughProxyWithPrivateCA(t *testing.T) {
	t.Parallel()
	key := testkit.Issue(t, nil, testkit.Wanted{})
	target := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, key.Cert) }))
	t.Cleanup(target.Close)
	proxy, ca := tunnelProxy(t, target.Listener.Addr().String()), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: target.Certificate().Raw})
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.ES256, Key: key.Key}, nil)
	if err != nil {
		t.Fatal(err)
	}
	token, err := jwt.Signed(signer).Claims(jwt.Claims{Subject: "ann", Expiry: jwt.NewNumericDate(time.Now().Add(time.Hour))}).Serialize()
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Options{})
	for _, c := range []struct {
		ca, password string
		want         int
	}{{"", "password", 503}, {string(ca), "wrong", 503}, {string(ca), "password", 200}} {
		n.Apply(fmt.Sprintf(`{kind: security, name: idp, spec: {type: jwt, algorithms: [ES256], jwks_url: %q, jwks_allow: [127.0.0.1], tls: {ca: %q}, proxy: {url: %q, username: user, password: %s}}}
---
{kind: channel, name: echo, spec: {method: GET, path: /echo, service: signalbox.echo, security: [idp]}}`, target.URL, c.ca, proxy, c.password))
		if got := n.Do(http.MethodGet, "/echo", "", "Authorization", "Bearer "+token); got.Status != c.want {
			t.Errorf("with %d bytes of CA and the password %s: got %d %s, want %d", len(c.ca), c.password, got.Status, got.Body, c.want)
		}
	}
}
