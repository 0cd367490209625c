package joining_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/ops/joining"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

var quick = map[string]string{"network": "bench"}

// applicant is a box that asks to join.
type applicant struct {
	dir  string
	code chan string
	done chan error
}

func startJoin(t *testing.T, name string, in joining.Config) *applicant {
	t.Helper()
	j := &applicant{dir: filepath.Join(t.TempDir(), name), code: make(chan string, 1), done: make(chan error, 1)}
	in.Dir = j.dir
	in.Values = map[string]string{"name": name, "traffic": "127.0.0.1:0", "control": "127.0.0.1:0", "gossip": "127.0.0.1:0", "announce": "false"}
	in.Waiting = func(code, _ string) { j.code <- code }
	go func() {
		_, err := joining.Join(t.Context(), in)
		j.done <- err
	}()
	return j
}

// waits returns the request of the box at the cluster, with the code that the box shows.
func (j *applicant) waits(t *testing.T, n *nodetest.Node) (joinapi.WaitingBox, string) {
	t.Helper()
	var code string
	select {
	case code = <-j.code:
	case err := <-j.done:
		t.Fatalf("join ended: %v", err)
	}
	all, err := n.API.List(t.Context(), joinapi.ListJoinRequests, wire.None{})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range all {
		if r.Name == filepath.Base(j.dir) {
			return r, code
		}
	}
	t.Fatalf("it is not among those who wait: %+v", all)
	return joinapi.WaitingBox{}, ""
}

// An administrator lets a box in that shows the same code, and no other.
func TestJoinByApproval(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	for name, in := range map[string]joining.Config{
		"token":      {Token: first.JoinToken(joinapi.CreateJoinToken{Approve: true}).Token},
		"address":    {Addresses: []string{testkit.Address(t), first.ControlAddress()}},
		"discovered": {Addresses: []string{first.ControlAddress()}, CA: first.Fingerprint()},
	} {
		t.Run(name, func(t *testing.T) {
			j := startJoin(t, name, in)
			r, code := j.waits(t, first)
			if r.Code != code || len(code) != 9 {
				t.Fatalf("the box shows %q, the cluster %q", code, r.Code)
			}
			err := first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: r.ID, Body: joinapi.DecideJoin{Approve: true, Code: "2222-2222"}})
			if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict {
				t.Errorf("another code let it in: %v", err)
			}
			if err := first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: r.ID, Body: joinapi.DecideJoin{Approve: true, Code: strings.ToLower(code)}}); err != nil {
				t.Fatal(err)
			}
			if err := <-j.done; err != nil {
				t.Fatal(err)
			}
			if n := nodetest.Start(t, nodetest.Options{Dir: j.dir}); n.Do("GET", "/signalbox/ping", "").Status != 200 {
				t.Error("it does not serve")
			}
		})
	}
}

// A box that was interrupted while it waited asks again with the same token, of
// which no further use is spent.
func TestJoinGoesOnAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	token := first.JoinToken(joinapi.CreateJoinToken{Approve: true}).Token
	dir := filepath.Join(t.TempDir(), "box")
	ctx, interrupt := context.WithCancel(t.Context())
	in := joining.Config{Dir: dir, Values: map[string]string{"name": "box"}, Token: token, Waiting: func(string, string) { interrupt() }}
	if _, err := joining.Join(ctx, in); !errors.Is(err, context.Canceled) {
		t.Fatalf("interrupted: %v", err)
	}
	approve := make(chan error, 1)
	in.Waiting = func(code, _ string) {
		all, err := first.API.List(t.Context(), joinapi.ListJoinRequests, wire.None{})
		if err == nil && (len(all) != 1 || all[0].Code != code) {
			err = fmt.Errorf("the box shows %s, there wait %+v", code, all)
		}
		if err == nil {
			err = first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: all[0].ID, Body: joinapi.DecideJoin{Approve: true, Code: code}})
		}
		approve <- err
	}
	if _, err := joining.Join(t.Context(), in); err != nil {
		t.Error(err)
	}
	if err := <-approve; err != nil {
		t.Error(err)
	}
}

func TestJoinRefused(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	j := startJoin(t, "box", joining.Config{Addresses: []string{first.ControlAddress()}})
	r, _ := j.waits(t, first)
	if err := first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: r.ID, Body: joinapi.DecideJoin{}}); err != nil {
		t.Fatal(err)
	}
	if err := <-j.done; err == nil || !strings.Contains(err.Error(), "rejected the request") {
		t.Errorf("the box hears %v", err)
	}
	if _, err := os.Stat(filepath.Join(j.dir, "node.toml")); err == nil {
		t.Error("a node is there")
	}
	if _, err := os.Stat(filepath.Join(j.dir, "keys", "ca.key")); err == nil {
		t.Error("the cluster's key is there")
	}
	// A decision is one: another is a conflict.
	err := first.API.Do(t.Context(), joinapi.DecideJoinOp, joinapi.DecideJoinInput{ID: r.ID, Body: joinapi.DecideJoin{Approve: true}})
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict {
		t.Errorf("after the refusal: %v", err)
	}
}

// Tokens that are expired or of another cluster, and secrets that are guessed.
func TestJoinTokenIsNotGood(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(first.Dir, "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // a test
	expired := cluster.NewJoinToken(first.Fingerprint(), []string{first.ControlAddress()})
	if err := db.CreateJoinToken(t.Context(), odb.JoinToken{
		ID: expired.ID, Hash: cluster.HashJoinSecret(expired.Secret), Uses: 9, Left: 9, By: "admin", Expires: time.Now().Add(-time.Second),
	}); err != nil {
		t.Fatal(err)
	}
	good, err := cluster.ParseJoinToken(first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if err != nil {
		t.Fatal(err)
	}
	revoked, err := cluster.ParseJoinToken(first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if err != nil {
		t.Fatal(err)
	}
	if err := first.API.Do(t.Context(), joinapi.DeleteJoinToken, wire.ID{ID: revoked.ID}); err != nil {
		t.Fatal(err)
	}
	guess := cluster.NewJoinToken(good.CA, good.Addresses)
	guess.ID = good.ID
	try := func(token cluster.JoinToken) error {
		text, err := token.Text()
		if err != nil {
			t.Fatal(err)
		}
		return <-startJoin(t, "box", joining.Config{Token: text}).done
	}
	for name, token := range map[string]cluster.JoinToken{"expired": expired, "revoked": revoked, "guessed": guess} {
		if err := try(token); err == nil || !strings.Contains(err.Error(), "not valid") {
			t.Errorf("%s: %v", name, err)
		}
	}
	var lastCounted time.Time // the start of the last guess that was not throttled
	for i := 3; ; i++ {
		begun := time.Now()
		err := try(guess)
		if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusTooManyRequests {
			if i < 5 || i > 15 || p.RetryAfter <= 0 {
				t.Errorf("guess %d has to wait %s", i, p.RetryAfter)
			}
			break
		}
		lastCounted = begun
		if i > 20 {
			t.Fatalf("guess %d is answered %v", i, err)
		}
	}
	// Nobody gets anything while the address has to wait, the good secret neither. The wait
	// lasts at least a second.
	if err := try(good); err == nil && time.Since(lastCounted) < time.Second {
		t.Error("the good one was let in though its address has to wait")
	}
}

// recorder is a TLS server with a chain of its own that records what it is told.
func recorder(t *testing.T, cert tls.Certificate) (address string, heard func() string) {
	t.Helper()
	ln, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{cert}, NextProtos: []string{"h2", "http/1.1"}})
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var b strings.Builder
	var conns sync.WaitGroup
	tries := 0
	conns.Go(func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			conns.Go(func() {
				text, _ := io.ReadAll(c) //nolint:errcheck // ends with the connection
				_ = c.Close()
				mu.Lock()
				defer mu.Unlock()
				tries++
				b.Write(text)
			})
		}
	})
	t.Cleanup(func() { _ = ln.Close(); conns.Wait() })
	return ln.Addr().String(), func() string {
		nodetest.Eventually(t, func() error {
			mu.Lock()
			defer mu.Unlock()
			if tries == 0 {
				return errors.New("nobody has called")
			}
			return nil
		})
		mu.Lock()
		defer mu.Unlock()
		return b.String()
	}
}

func certificateOf(t *testing.T, dir, name string) (tls.Certificate, *x509.Certificate) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	a, err := cluster.OpenAuthority(dir, name)
	if err != nil {
		t.Fatal(err)
	}
	id, err := cluster.OpenIdentity(dir)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := a.Issue(id, name, []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	ca, err := x509.ParseCertificate(cert.Certificate[1])
	if err != nil {
		t.Fatal(err)
	}
	return cert, ca
}

// A box sends nothing to a server that is not of its token's cluster, also when
// that server shows the cluster's certificate without having been issued by it.
func TestJoinSendsNothingToStrangers(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	token, err := cluster.ParseJoinToken(first.JoinToken(joinapi.CreateJoinToken{}).Token)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(first.CA)
	if err != nil {
		t.Fatal(err)
	}
	ca, err := cluster.ReadCertificate(text)
	if err != nil {
		t.Fatal(err)
	}
	other, _ := certificateOf(t, filepath.Join(t.TempDir(), "other"), "other")
	borrowed := other
	borrowed.Certificate = [][]byte{other.Certificate[0], ca.Raw}
	bare := other
	bare.Certificate = other.Certificate[:1]
	for name, tc := range map[string]struct {
		cert  tls.Certificate
		token bool
		ca    string
	}{
		"token, another cluster":      {other, true, ""},
		"token, borrowed authority":   {borrowed, true, ""},
		"no token, another cluster":   {other, false, token.CA},
		"no token, borrowed":          {borrowed, false, token.CA},
		"no token, borrowed, unknown": {borrowed, false, ""},
		"no token, bare":              {bare, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address, heard := recorder(t, tc.cert)
			in := joining.Config{Addresses: []string{address}, CA: tc.ca}
			if tc.token {
				sent := token
				sent.Addresses = []string{address}
				var err error
				if in.Token, err = sent.Text(); err != nil {
					t.Fatal(err)
				}
			}
			if err := <-startJoin(t, "box", in).done; err == nil || !strings.Contains(err.Error(), "authority") && !strings.Contains(err.Error(), "certificate") {
				t.Errorf("join: %v", err)
			}
			if h := heard(); h != "" {
				t.Errorf("it was told %d bytes: %.80q", len(h), h)
			}
		})
	}
}

// A cluster whose ODB is a file takes no box that cannot reach the file, says so,
// and the token is still good for one that can.
func TestJoinFromAnotherBox(t *testing.T) {
	t.Parallel()
	first := nodetest.Start(t, nodetest.Options{Settings: quick})
	token := first.JoinToken(joinapi.CreateJoinToken{}).Token
	dir := filepath.Join(t.TempDir(), "box")
	in := joining.Config{Dir: dir, Values: map[string]string{"name": "box"}, Token: token}
	_, err := joining.Join(t.Context(), joining.FromBox(in, "another host"))
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Status != http.StatusConflict || !strings.Contains(p.Error(), "signalbox odb copy --to") {
		t.Errorf("from another box: %v", err)
	}
	in.Values = map[string]string{"name": "test"}
	if _, err := joining.Join(t.Context(), in); err == nil || !strings.Contains(err.Error(), `is already named "test"`) {
		t.Errorf("with a name that is taken: %v", err)
	}
	in.Values = map[string]string{"name": "box"}
	if _, err := joining.Join(t.Context(), in); err != nil {
		t.Errorf("from this box: %v", err)
	}
	if _, err := joining.Join(t.Context(), in); err == nil || !strings.Contains(err.Error(), "already contains a node") {
		t.Errorf("into the same folder: %v", err)
	}
}
