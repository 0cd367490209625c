package app_test

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
)

const password = "correct horse battery"

func TestAddByLinkSignInAndOut(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	addAda(t, n)
	r := start(t, "", nil)
	parsed := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: n.Link}))
	if s := parsed.Shown; s == nil || !s.Reachable || !s.Matches || s.Fingerprint != parsed.Cluster.Fingerprint {
		t.Fatalf("the address shows %+v, want what the link says: %+v", s, parsed.Cluster)
	}
	bare := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: n.Control}))
	if bare.Cluster.Fingerprint != parsed.Cluster.Fingerprint || bare.Shown.Matches {
		t.Errorf("a bare address gives %+v, shown %+v", bare.Cluster, bare.Shown)
	}
	c := r.add(n.Link, nil)
	r.until(c.ID, up)
	base := "/api/clusters/" + c.ID
	r.refused(r.do("GET", base+"/v1/status", nil), http.StatusUnauthorized, api.CodeSignedOut)
	if got := r.do("GET", base+"/v1/health", nil); got.status != http.StatusOK {
		t.Errorf("health without a sign-in answered %d", got.status)
	}
	r.refused(r.do("POST", base+"/sign-in", api.SignIn{Account: "ada", Password: "wrong wrong wrong"}), http.StatusUnauthorized, "unauthorized")
	r.refused(r.do("POST", base+"/sign-in", api.SignIn{Account: "ada"}), http.StatusUnprocessableEntity, "invalid")

	in := r.do("POST", base+"/sign-in", api.SignIn{Account: "ada", Password: password})
	if got := ok[api.Cluster](r, in); got.SignedInAs != "ada" || got.Expires == nil || got.ExpiresSoon || got.Role != "admin" {
		t.Errorf("signed in as %+v", got)
	}
	got := r.until(c.ID, func(c api.Cluster) bool { return c.Status != nil })
	if got.Status.Status.Cluster == "" || len(got.Status.Nodes) != 1 || got.Status.AgeSeconds > 60 {
		t.Errorf("status = %+v", got.Status)
	}
	st := r.do("GET", base+"/v1/status", nil)
	if ok[statusapi.Status](r, st).Nodes.Up != 1 || st.header.Get("X-Correlation-Id") == "" {
		t.Errorf("status through the app: %d %s", st.status, st.body)
	}
	tokens, err := n.API.List(t.Context(), accessapi.ListTokens, wire.None{})
	if err != nil || adasTokens(tokens) != 1 {
		t.Fatalf("the node has tokens %+v, %v", tokens, err)
	}
	again := ok[api.Cluster](r, r.do("POST", base+"/sign-in", api.SignIn{Account: "ada", Password: password}))
	if tokens, _ = n.API.List(t.Context(), accessapi.ListTokens, wire.None{}); again.SignedInAs != "ada" || adasTokens(tokens) != 1 {
		t.Errorf("after a second sign-in there are tokens %+v", tokens)
	}
	if out := ok[api.SignedOut](r, r.do("POST", base+"/sign-out", nil)); !out.Revoked {
		t.Errorf("sign-out = %+v", out)
	}
	if tokens, _ = n.API.List(t.Context(), accessapi.ListTokens, wire.None{}); adasTokens(tokens) != 0 || r.cluster(c.ID).SignedInAs != "" {
		t.Errorf("after the sign-out there are tokens %+v", tokens)
	}
	r.refused(r.do("GET", base+"/v1/status", nil), http.StatusUnauthorized, api.CodeSignedOut)

	ok[api.Cluster](r, r.do("POST", base+"/sign-in", api.SignIn{Token: n.Token}))
	if out := ok[api.SignedOut](r, r.do("POST", base+"/sign-out", nil)); out.Revoked {
		t.Error("a token that was made elsewhere was revoked")
	}
	if _, err := n.API.Call(t.Context(), signinapi.GetMe, wire.None{}); err != nil {
		t.Errorf("the administrator's token: %v", err)
	}
}

func adasTokens(tokens []accessapi.Token) (n int) {
	for _, k := range tokens {
		if k.Account == "ada" {
			n++
		}
	}
	return n
}

func TestClaim(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	code, err := n.API.Call(t.Context(), signinapi.NewClaimCode, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, "", nil)
	parsed := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: n.Link + "&code=" + code.Code}))
	if parsed.Code != code.Code {
		t.Errorf("code = %q, want %q", parsed.Code, code.Code)
	}
	c := r.add(n.Link, nil)
	base := "/api/clusters/" + c.ID
	r.refused(r.do("POST", base+"/claim", signinapi.Claim{Code: "AAAA-AAAA-AAAA", Password: password}), http.StatusForbidden, "forbidden")
	got := ok[api.Cluster](r, r.do("POST", base+"/claim", signinapi.Claim{Code: code.Code, Name: "grace", Password: password}))
	if got.SignedInAs != "grace" {
		t.Errorf("signed in as %q", got.SignedInAs)
	}
	if me := ok[signinapi.Me](r, r.do("GET", base+"/v1/me", nil)); me.Account != "grace" {
		t.Errorf("me = %+v", me)
	}
}

// A server of another authority hears not one byte of a request.
func TestWrongFingerprint(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	addAda(t, n)
	r := start(t, "", nil)
	wrong := "sha256:" + strings.Repeat("ab", 32)
	link := strings.Replace(n.Link, "ca=sha256%3A", "ca=sha256%3A"+strings.Repeat("ab", 32)+"&was=", 1)
	parsed := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: link}))
	if parsed.Cluster.Fingerprint != wrong || parsed.Shown.Matches || parsed.Shown.Why == "" {
		t.Errorf("parsed = %+v, shown %+v", parsed.Cluster, parsed.Shown)
	}
	c := ok[api.Cluster](r, r.do("POST", "/api/clusters", parsed.Cluster))
	r.refused(r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Account: "ada", Password: password}), http.StatusBadGateway, api.CodeWrongAuthority)
	if tokens, _ := n.API.List(t.Context(), accessapi.ListTokens, wire.None{}); adasTokens(tokens) != 0 {
		t.Error("the wrong cluster heard a password")
	}
	if got := r.until(c.ID, down); !strings.Contains(got.Why, "another cluster") {
		t.Errorf("why = %q", got.Why)
	}
}

func TestFailover(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	gate := newGate(t, strings.TrimPrefix(n.Control, "https://"))
	r := start(t, "", nil)
	c := r.add(n.Link, func(s *app.SaveCluster) { s.URLs = []string{"https://" + gate.addr(), n.Control} })
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: n.Token}))
	if got := r.until(c.ID, up); got.URL != "https://"+gate.addr() {
		t.Errorf("the address is %s, want the first", got.URL)
	}
	gate.close()
	got := r.do("GET", "/api/clusters/"+c.ID+"/v1/status", nil)
	if got.status != http.StatusOK {
		t.Fatalf("after the first address died: %d %s", got.status, got.body)
	}
	// An answer of the first address that was on its way still counts; a POST is not sent twice.
	r.until(c.ID, func(c api.Cluster) bool { return up(c) && c.URL == n.Control })
	post := r.do("POST", "/api/clusters/"+c.ID+"/v1/plan", projectapi.PlanRequest{Documents: []projectapi.Document{}})
	if post.status != http.StatusOK {
		t.Errorf("a plan after the first address died: %d %s", post.status, post.body)
	}
	if got := r.until(c.ID, up); got.URL != n.Control {
		t.Errorf("the address is %s, want %s", got.URL, n.Control)
	}
}

// gate passes connections on until it is closed.
type gate struct {
	l    net.Listener
	down atomic.Bool
	ends chan struct{}
}

func newGate(t *testing.T, to string) *gate {
	t.Helper()
	l, err := net.Listen("tcp", testkit.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	g := &gate{l: l, ends: make(chan struct{})}
	t.Cleanup(g.close)
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", to)
			if err != nil {
				_ = in.Close()
				continue
			}
			for _, pair := range [][2]net.Conn{{in, out}, {out, in}} {
				go func() {
					buf := make([]byte, 32<<10)
					for {
						k, err := pair[0].Read(buf)
						if err != nil {
							_ = pair[1].Close()
							return
						}
						if _, err := pair[1].Write(buf[:k]); err != nil {
							return
						}
					}
				}()
			}
			go func() { <-g.ends; _ = in.Close(); _ = out.Close() }()
		}
	}()
	return g
}

func (g *gate) addr() string { return g.l.Addr().String() }

func (g *gate) close() {
	if g.down.CompareAndSwap(false, true) {
		_ = g.l.Close()
		close(g.ends)
	}
}

// blackHole takes connections and never says a word.
func blackHole(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var held []net.Conn
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			held = append(held, c)
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		<-done
		for _, c := range held {
			_ = c.Close()
		}
	})
	return "https://" + l.Addr().String()
}

// addMockCluster adds a cluster whose requests go to handle.
func addMockCluster(t *testing.T, r *rig, handle http.HandlerFunc) api.Cluster {
	t.Helper()
	ca := testkit.Issue(t, nil, testkit.Wanted{Subject: "Mock", CA: true})
	leaf := testkit.Issue(t, ca, testkit.Wanted{Hosts: []string{"127.0.0.1"}})
	srv := httptest.NewUnstartedServer(handle)
	srv.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{leaf.Leaf.Raw, ca.Leaf.Raw}, PrivateKey: leaf.Key}}}
	srv.StartTLS()
	t.Cleanup(srv.Close)
	return ok[api.Cluster](r, r.do("POST", "/api/clusters", app.SaveCluster{
		Name: "stalled", URLs: []string{srv.URL}, Fingerprint: fmt.Sprintf("sha256:%x", sha256.Sum256(ca.Leaf.Raw)),
	}))
}

// stallRequest adds a cluster that accepts requests but never responds, and leaves one
// request pending there. Unlike a black hole, it does not run into the handshake timeout.
func stallRequest(t *testing.T, r *rig) (pending func() bool) {
	t.Helper()
	var arrived, ended atomic.Bool
	c := addMockCluster(t, r, func(_ http.ResponseWriter, req *http.Request) {
		if req.URL.Query().Has("stall") {
			arrived.Store(true)
		}
		<-t.Context().Done()
	})
	go func() {
		defer ended.Store(true)
		r.do("GET", "/api/clusters/"+c.ID+"/v1/health?stall=1", nil)
	}()
	testkit.Eventually(t, "the request reaches the stalled cluster", arrived.Load)
	return func() bool { return !ended.Load() }
}

// Nine clusters that hang slow neither the tenth nor the list.
func TestBlackHoles(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	r := start(t, "", nil)
	var holes []string
	for i := range 9 {
		c := ok[api.Cluster](r, r.do("POST", "/api/clusters", app.SaveCluster{
			Name: fmt.Sprint("hole ", i), URLs: []string{blackHole(t)}, Fingerprint: "sha256:" + strings.Repeat("00", 32),
		}))
		holes = append(holes, c.ID)
	}
	c := r.add(n.Link, nil)
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: n.Token}))
	for _, id := range holes { // calls that hang in each of them
		go r.h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/api/clusters/"+id+"/v1/health", nil))
	}
	stillStalled := stallRequest(t, r)
	slowest := time.Duration(0)
	for range 50 {
		begin := time.Now()
		ok[statusapi.Status](r, r.do("GET", "/api/clusters/"+c.ID+"/v1/status", nil))
		ok[adminapi.List[api.Cluster]](r, r.do("GET", "/api/clusters", nil))
		slowest = max(slowest, time.Since(begin))
	}
	testkit.Within(t, "the slowest of 50 calls with nine unresponsive clusters", slowest, time.Second)
	if !stillStalled() {
		t.Error("the calls completed only after the stalled request had ended")
	}
	r.until(holes[8], down)
	if got := r.cluster(c.ID); got.State != api.StateUp {
		t.Errorf("the good one is %s", got.State)
	}
}

// A restart keeps all: the list, who is signed in, what was last known.
func TestRestart(t *testing.T) {
	t.Parallel()
	for name, keys := range map[string]*ring{"keyring": newRing(), "file": noRing()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startStoppable(t)
			addAda(t, n)
			r := start(t, "", keys)
			c := r.add(n.Link, func(s *app.SaveCluster) {
				s.Colour, s.Tag, s.Environment, s.Protected = "#A1B2C3", "west", "production", true
			})
			ok[api.Cluster](r, r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Account: "ada", Password: password}))
			r.until(c.ID, func(c api.Cluster) bool { return c.Status != nil })
			export := r.do("GET", "/api/clusters/export", nil)
			r.stop()
			if err := n.Stop(); err != nil {
				t.Fatal(err)
			}

			begin := time.Now()
			r = start(t, r.dir, keys)
			all := ok[adminapi.List[api.Cluster]](r, r.do("GET", "/api/clusters", nil))
			took := time.Since(begin)
			if len(all.Items) != 1 {
				t.Fatalf("the list is %+v", all)
			}
			got := all.Items[0]
			if got.ID != c.ID || got.Colour != "#a1b2c3" || got.Tag != "west" || got.Environment != "production" || !got.Protected {
				t.Errorf("saved = %+v", got)
			}
			if got.SignedInAs != "ada" || got.Status == nil || got.Status.AgeSeconds < 0 || len(got.Status.Nodes) != 1 || got.Seen == nil {
				t.Errorf("after a restart with the cluster away: %+v", got)
			}
			t.Logf("open and list: %v", took)
			outage := r.until(c.ID, down).Since
			r.stop()
			r = start(t, r.dir, keys)
			if since := r.until(c.ID, down).Since; !since.Equal(outage) {
				t.Errorf("after a restart the outage began at %v, want %v", since, outage)
			}
			if strings.Contains(export.body, `"ada"`) {
				t.Errorf("the exported list names who is signed in: %s", export.body)
			}
			secrets := []string{password}
			for _, v := range keys.values {
				var cred struct{ Token string }
				if json.Unmarshal([]byte(v), &cred) == nil && cred.Token != "" {
					secrets = append(secrets, cred.Token)
				}
			}
			if want := map[string]int{"keyring": 2, "file": 1}[name]; len(secrets) != want {
				t.Fatalf("the keyring holds %d tokens", len(secrets)-1)
			}
			r.nowhere(secrets...)
		})
	}
}

// The token of a file without keyring is in no file and no answer in clear.
func TestTokenNowhere(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{})
	r := start(t, "", noRing())
	c := r.add(n.Link, nil)
	answers := []reply{r.do("POST", "/api/clusters/"+c.ID+"/sign-in", api.SignIn{Token: n.Token})}
	r.until(c.ID, func(c api.Cluster) bool { return c.Status != nil })
	for _, path := range []string{"", "/v1/me", "/v1/status", "/v1/access-tokens", "/v1/nowhere"} {
		answers = append(answers, r.do("GET", "/api/clusters/"+c.ID+path, nil))
	}
	for _, path := range []string{"/api/clusters", "/api/vault", "/api/app", "/api/events", "/api/clusters/export"} {
		answers = append(answers, r.do("GET", path, nil))
	}
	for _, path := range []string{"/session", "/claim", "/join"} {
		got := r.do("POST", "/api/clusters/"+c.ID+"/v1"+path, signinapi.SignIn{Account: "a", Token: true})
		r.refused(got, http.StatusForbidden, api.CodeNotHere)
		answers = append(answers, got)
	}
	for _, a := range answers {
		if strings.Contains(a.body+fmt.Sprint(a.header), n.Token) {
			t.Errorf("an answer shows the token: %s", a.body)
		}
	}
	r.stop()
	r.nowhere(n.Token)
}

func TestOfflineListIsQuick(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "app")
	r := start(t, dir, nil)
	n := startStoppable(t)
	first := r.add(n.Link, nil)
	ok[api.Cluster](r, r.do("POST", "/api/clusters/"+first.ID+"/sign-in", api.SignIn{Token: n.Token}))
	r.until(first.ID, func(c api.Cluster) bool { return c.Status != nil })
	for i := range 9 {
		c := ok[api.Cluster](r, r.do("POST", "/api/clusters", app.SaveCluster{
			Name: fmt.Sprint("c", i), URLs: []string{deadURL(t)}, Fingerprint: "sha256:" + strings.Repeat("00", 32),
		}))
		_ = c
	}
	r.stop()
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	state, err := os.ReadFile(filepath.Join(dir, "state", first.ID+".json"))
	if err != nil {
		t.Fatal(err)
	}
	list := clusterIDs(t, dir)
	for _, id := range list { // each with a last known state
		if err := os.WriteFile(filepath.Join(dir, "state", id+".json"), state, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	startAndList := func(t *testing.T) time.Duration {
		t.Helper()
		hold := newRing()
		hold.hold = make(chan struct{}) // the keyring asks for its password
		begin := time.Now()
		r := start(t, dir, hold)
		got := ok[adminapi.List[api.Cluster]](r, r.do("GET", "/api/clusters", nil))
		took := time.Since(begin)
		close(hold.hold)
		r.stop()
		if len(got.Items) != 10 || slices.ContainsFunc(got.Items, func(c api.Cluster) bool { return c.Status == nil }) {
			t.Fatalf("the list is %+v", got)
		}
		return took
	}
	testkit.Bubble(t, func(t *testing.T) {
		if waited := startAndList(t); waited != 0 {
			t.Errorf("the list waited %v for the keyring", waited)
		}
	})
	if testkit.In(testkit.Bench) {
		testkit.Within(t, "starting and listing ten offline clusters", startAndList(t), 50*time.Millisecond)
	}
}

func clusterIDs(t *testing.T, dir string) (ids []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "clusters.json"))
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Clusters []struct {
			ID string `json:"id"`
		} `json:"clusters"`
	}
	if err := json.Unmarshal(text, &file); err != nil {
		t.Fatal(err)
	}
	for _, c := range file.Clusters {
		ids = append(ids, c.ID)
	}
	return ids
}
