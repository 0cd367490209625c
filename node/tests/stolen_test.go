package tests_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/node/wire/signinapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// withPartner is a channel with the credential of a partner.
const withPartner = `kind: security
name: partner
spec: {type: apikey, key: secret-of-the-partner}
---
kind: channel
name: c
spec: {method: GET, path: /c, service: signalbox.echo, security: [partner]}
`

// thief has a copy of a node's folder.
type thief struct {
	t         *testing.T
	authority *cluster.Authority
	identity  *cluster.Identity
	ring      *security.Keyring
	joinToken string
}

// steal copies the keys of a node.
func steal(t *testing.T, n *nodetest.Node, joinToken string) *thief {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "keys")
	files, err := os.ReadDir(filepath.Join(n.Dir, "keys"))
	if err := errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(n.Dir, "keys", f.Name()))
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, f.Name()), text, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	s := &thief{t: t, joinToken: joinToken}
	var errs [3]error
	s.authority, errs[0] = cluster.OpenAuthority(dir, "test")
	s.identity, errs[1] = cluster.OpenIdentity(dir)
	s.ring, errs[2] = security.OpenKeyring(filepath.Join(dir, "secrets.keys"))
	if err := errors.Join(errs[:]...); err != nil {
		t.Fatal(err)
	}
	return s
}

// call calls a node as a member, with a certificate that the thief has made.
func (s *thief) call(n *nodetest.Node) error {
	to, err := cluster.OpenIdentity(filepath.Join(n.Dir, "keys"))
	if err != nil {
		s.t.Fatal(err)
	}
	cert, err := s.authority.Issue(s.identity, "stolen", []string{"127.0.0.1"})
	if err != nil {
		s.t.Fatal(err)
	}
	anybody := func() *x509.CertPool {
		pool := x509.NewCertPool()
		text, err := os.ReadFile(n.CA)
		if err != nil || !pool.AppendCertsFromPEM(text) {
			s.t.Fatal("no authority", err)
		}
		return pool
	}
	c := peer.NewClient(cluster.PeerConfig{Certificate: func() *tls.Certificate { return &cert }, Pool: anybody, Member: func(string) bool { return true }})
	defer c.Close()
	return c.Call(s.t.Context(), peer.Target{ID: to.ID(), Control: n.ControlAddress()}, "/secret-ring", nil, nil)
}

// replaceKeys replaces the keys of a cluster and returns when that is done.
func replaceKeys(t *testing.T, n *nodetest.Node, in keyapi.ReplaceKeys) keyapi.KeyReplacement {
	t.Helper()
	now, err := n.API.Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(in))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		now, err = nodetest.NewClient(t, n.Control, n.CA, n.Token).Call(t.Context(), keyapi.GetKeyReplacement, wire.None{})
		if err == nil && !now.Over() {
			err = fmt.Errorf("it is at %+v", now)
		}
		return err
	})
	return now
}

// After one command the keys on a stolen box are worth nothing, while requests go on.
func TestStolenBox(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	first.Apply(withPartner)
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	third := nodetest.Join(t, "third", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	kittest.AwaitMembers(t, first, second, third)
	robbed := steal(t, third, first.JoinToken(joinapi.CreateJoinToken{}).Token)
	program, err := first.API.Call(t.Context(), accessapi.CreateTokenOp, wire.WithBody(accessapi.CreateToken{Account: "admin", NoExpiry: true}))
	if err != nil {
		t.Fatal(err)
	}
	if err := robbed.call(first); err != nil {
		t.Fatalf("before, the thief is a member: %v", err)
	}
	if err := third.Stop(); err != nil {
		t.Fatal(err)
	}
	load := keepCalling(t, first, second)
	done := replaceKeys(t, first, keyapi.ReplaceKeys{Without: []string{"third"}})
	served, failed := load()
	if len(failed) > 0 || served == 0 {
		t.Errorf("of %d requests failed %d: %.300s", served, len(failed), failed)
	}
	t.Logf("replaced in %s, %d requests: %+v", done.Ended.Sub(done.Begun), served, done)
	robbed.isRefused(first, second)
	first.API = nodetest.NewClient(t, first.Control, first.CA, first.Token)
	if _, err := nodetest.NewClient(t, first.Control, first.CA, program.Secret).Call(t.Context(), signinapi.GetMe, wire.None{}); err == nil {
		t.Error("an access token from before is still good")
	}
	nodetest.Eventually(t, func() error {
		s, err := first.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err == nil && (s.Nodes.Up != 2 || !s.Level) {
			err = fmt.Errorf("the status is %+v", s)
		}
		return err
	})
	fourth := nodetest.Join(t, "fourth", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if a := fourth.Do("GET", "/c", "", "X-API-Key", "secret-of-the-partner"); a.Status != http.StatusOK {
		t.Errorf("a node that joined afterwards answers %d %s", a.Status, a.Body)
	}
}

// keepCalling calls the nodes until end is called, which returns what became of it.
func keepCalling(t *testing.T, nodes ...*nodetest.Node) (end func() (int64, []string)) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var calls sync.WaitGroup
	var mu sync.Mutex
	var served atomic.Int64
	var failed []string
	for _, n := range nodes {
		calls.Go(func() {
			for throttle(ctx, requestPause) {
				a, err := nodetest.TryDo(ctx, http.MethodGet, n.Traffic+"/c", "", "X-API-Key", "secret-of-the-partner")
				if ctx.Err() == nil && (err != nil || a.Status != http.StatusOK) {
					mu.Lock()
					failed = append(failed, fmt.Sprintf("%s: %d %s %v", n.Name, a.Status, a.Body, err))
					mu.Unlock()
				}
				served.Add(1)
			}
		})
	}
	return func() (int64, []string) { stop(); calls.Wait(); return served.Load(), failed }
}

// isRefused tries all that the thief can try.
func (s *thief) isRefused(first, second *nodetest.Node) {
	s.t.Helper()
	for _, n := range []*nodetest.Node{first, second} {
		if err := s.call(n); err == nil || !strings.Contains(err.Error(), "certificate") {
			s.t.Errorf("%s answers a certificate of the old authority with %v", n.Name, err)
		}
		text, err := os.ReadFile(n.CA)
		if err != nil {
			s.t.Fatal(err)
		}
		forged, err := s.authority.Issue(s.identity, n.Name, []string{"127.0.0.1"})
		if err != nil {
			s.t.Fatal(err)
		}
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(text)
		if _, err := forged.Leaf.Verify(x509.VerifyOptions{Roots: pool}); err == nil {
			s.t.Errorf("clients that trust %s trust the thief", n.Name)
		}
	}
	_, err := joining.Join(s.t.Context(), joining.Config{Dir: filepath.Join(testkit.DataDir(s.t), "box"), Values: map[string]string{"name": "box"}, Token: s.joinToken})
	if err == nil {
		s.t.Error("a join token from before let a box in")
	}
	s.opensNothing(first)
}

// opensNothing looks whether anything in the ODB is sealed with a key that the thief has.
func (s *thief) opensNothing(n *nodetest.Node) {
	s.t.Helper()
	db, err := sqldb.Open(s.t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(n.Dir, "odb.sqlite")})
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // a test
	history, err := db.History(s.t.Context(), odb.HistoryQuery{Limit: 1000})
	if err != nil {
		s.t.Fatal(err)
	}
	sealed := 0
	for _, r := range history {
		for _, l := range r.Changes {
			text := string(l.Before) + string(l.After)
			sealed += strings.Count(text, "sealed:")
			for _, id := range s.ring.IDs() {
				if strings.Contains(text, "o1."+id+".") {
					s.t.Errorf("revision %d has a secret that the thief can open", r.Revision)
				}
			}
		}
	}
	if sealed == 0 {
		s.t.Error("nothing is sealed")
	}
}

// A node that does not answer is named before anything happens, and waited for when it stops
// in the middle, until it is shut out.
func TestReplaceKeysWithoutANode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	second := nodetest.Join(t, "second", first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	_, err := first.API.Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(keyapi.ReplaceKeys{}))
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict || !strings.Contains(p.Detail, "second") {
		t.Errorf("though a node is off: %v", err)
	}
	if now, err := first.API.Call(t.Context(), keyapi.GetKeyReplacement, wire.None{}); err != nil || now.State != keyapi.ReplacementNone {
		t.Errorf("something has happened: %+v, %v", now, err)
	}
	second = nodetest.Start(t, nodetest.Options{Dir: second.Dir})
	var begun keyapi.KeyReplacement
	nodetest.Eventually(t, func() (err error) { // they hear each other again
		begun, err = first.API.Call(t.Context(), keyapi.ReplaceKeysOp, wire.WithBody(keyapi.ReplaceKeys{KeepTokens: true}))
		return err
	})
	if err := second.Stop(); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, func() error {
		s, err := nodetest.NewClient(t, first.Control, first.CA, first.Token).Call(t.Context(), statusapi.GetStatus, wire.None{})
		if err == nil && !strings.Contains(strings.Join(s.Warnings, "\n"), "--without second") {
			err = fmt.Errorf("the warnings are %q", s.Warnings)
		}
		return err
	})
	first.API = nodetest.NewClient(t, first.Control, first.CA, first.Token)
	if done := replaceKeys(t, first, keyapi.ReplaceKeys{Without: []string{"second"}}); done.ID != begun.ID || done.Tokens != 0 {
		t.Errorf("it did not go on: %+v", done)
	}
	if _, err := nodetest.TryStart(t, nodetest.Options{Dir: second.Dir}); err == nil || !strings.Contains(err.Error(), "removed") {
		t.Errorf("the node that was shut out starts: %v", err)
	}
}
