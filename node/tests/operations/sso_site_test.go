package operations_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"strconv"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/api/release"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/signinapi"
)

// startSite returns three nodes that replicate the ODB and keep their addresses across restarts.
func startSite(t *testing.T) []*nodetest.Node {
	t.Helper()
	nodes := []*nodetest.Node{nodetest.Start(t, nodetest.Options{Settings: map[string]string{
		"network": "bench", "odb": "replicated", "control": testkit.Address(t), "gossip": testkit.Address(t),
	}})}
	for _, name := range []string{"second", "third"} {
		addresses := map[string]string{"control": testkit.Address(t), "gossip": testkit.Address(t)}
		nodes = append(nodes, nodetest.Join(t, name, nodes[0].JoinToken(joinapi.CreateJoinToken{}).Token, addresses))
	}
	awaitQuorum(t, nodes)
	return nodes
}

func awaitQuorum(t *testing.T, nodes []*nodetest.Node) {
	t.Helper()
	for _, n := range nodes {
		testkit.Eventually(t, "all replicas vote", func() bool {
			g, err := n.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
			return err == nil && g.Spare == 1 && !n.Health().ODBAway && n.Health().Up == len(nodes)
		})
	}
}

// loseQuorum stops all nodes but the first.
func loseQuorum(t *testing.T, nodes []*nodetest.Node) {
	t.Helper()
	for _, n := range nodes[1:] {
		kittest.Check(t, n.Stop())
	}
	testkit.Eventually(t, "the ODB is unavailable", func() bool { return nodes[0].Health().ODBAway })
}

// caller sends requests from its own loopback address, because rejected requests throttle an address.
type caller struct {
	t    *testing.T
	http *http.Client
}

func newCaller(t *testing.T, n *nodetest.Node, host byte) caller {
	t.Helper()
	ca, err := os.ReadFile(n.CA)
	kittest.Check(t, err)
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(ca)
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, host)}}
	transport := &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: &tls.Config{RootCAs: pool}}
	t.Cleanup(transport.CloseIdleConnections)
	return caller{t, &http.Client{Transport: transport}}
}

// signedIn is a bearer token or a cookie.
type signedIn struct {
	signinapi.Me
	cookie *http.Cookie
}

// try reports whether a request succeeds. Any failure other than 401 or 403 fails the test.
func (c caller) try(n *nodetest.Node, as signedIn, method, path string, in, out any) bool {
	c.t.Helper()
	var body bytes.Buffer
	if in != nil {
		kittest.Check(c.t, json.NewEncoder(&body).Encode(in))
	}
	req, err := http.NewRequestWithContext(c.t.Context(), method, n.Control+api.Prefix+path, &body)
	kittest.Check(c.t, err)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set(release.Header, strconv.Itoa(int(release.Current))) // a host cannot join without it
	if as.cookie != nil {
		req.AddCookie(as.cookie)
	} else if as.Bearer != "" {
		req.Header.Set("Authorization", "Bearer "+as.Bearer)
	}
	resp, err := c.http.Do(req)
	kittest.Check(c.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	kittest.Check(c.t, err)
	switch {
	case resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden:
		return false
	case resp.StatusCode >= 300:
		c.t.Fatalf("%s %s: %s", method, path, text)
	case out != nil:
		kittest.Check(c.t, json.Unmarshal(text, out))
	}
	if l, ok := out.(*signedIn); ok && len(resp.Cookies()) > 0 {
		l.cookie = resp.Cookies()[0]
	}
	return true
}

func (c caller) do(n *nodetest.Node, as signedIn, method, path string, in, out any) {
	c.t.Helper()
	if !c.try(n, as, method, path, in, out) {
		c.t.Fatalf("%s %s was denied", method, path)
	}
}

// startIssuers serves an OpenID Connect provider under every path. Each signs in the administrator ann, and takes
// the code as the nonce.
func startIssuers(t *testing.T) string {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: jose.EdDSA, Key: key}, nil)
	kittest.Check(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch dir := path.Dir(r.URL.Path); path.Base(r.URL.Path) {
		case "keys":
			json.NewEncoder(w).Encode(jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: key.Public()}}})
		case "token":
			now := time.Now().Unix()
			signed, _ := signer.Sign(fmt.Appendf(nil, `{"iss":%q,"aud":"signalbox","sub":"1","iat":%d,"exp":%d,"nonce":%q,"preferred_username":"ann","groups":["admins"]}`,
				"http://"+r.Host+dir, now, now+300, r.FormValue("code")))
			token, _ := signed.CompactSerialize()
			fmt.Fprintf(w, `{"id_token":%q,"access_token":"a","refresh_token":"r"}`, token)
		default:
			fmt.Fprintf(w, `{"issuer":"%[1]s","authorization_endpoint":"%[1]s/auth","token_endpoint":"%[1]s/token","jwks_uri":"%[1]s/keys","id_token_signing_alg_values_supported":["EdDSA"]}`,
				"http://"+r.Host+path.Dir(dir))
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}
