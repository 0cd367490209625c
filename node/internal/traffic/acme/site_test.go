package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb/front"
	"signalbox.internal/node/internal/platform/certificates"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/traffic/acme/acmetest"
	"signalbox.internal/node/wire/acmeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const testTick = 100 * time.Millisecond

type object = map[string]any

// site is a CA, an ODB, and one node that can be restarted.
type site struct {
	*testing.T
	ca     *acmetest.CA
	router *acmetest.Router
	dir    string
	ring   *security.Keyring
	store  *flakyStore
	skew   atomic.Int64 // of the node's clock

	id, name string
	spec     object // nil if there is no definition
	others   []odb.Definition
	pause    *odb.Pause

	manager *Manager
	port    *certificates.Manager
	address string
	stop    func()
}

// flakyStore is an ODB that can be unavailable, or ahead of the node's snapshot.
type flakyStore struct {
	odb.Leases
	odb.Cursors
	down     atomic.Bool
	revision atomic.Int64
	reads    atomic.Int64
}

func (s *flakyStore) Revision(context.Context) (int64, error) { return s.revision.Load(), nil }

func (s *flakyStore) ReadCursor(ctx context.Context, name, after string, limit int) ([]odb.CursorEntry, error) {
	s.reads.Add(1)
	if s.down.Load() {
		return nil, errors.New("the ODB is down")
	}
	return s.Cursors.ReadCursor(ctx, name, after, limit)
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newSite routes the CA's challenges to the node. A port of -1 in cfg is closed instead.
func newSite(t *testing.T, cfg acmetest.Config) *site {
	s := &site{T: t, router: acmetest.StartRouter(t), dir: t.TempDir(), id: odb.NewID(), name: "shop"}
	ports := map[int]int{0: s.router.Port, -1: 1}
	cfg.HTTPPort, cfg.TLSPort = ports[cfg.HTTPPort], ports[cfg.TLSPort]
	if cfg.Lifetime == 0 {
		cfg.Lifetime = 90 * 24 * time.Hour
	}
	s.ca = acmetest.Start(t, cfg)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(s.dir, "odb.sqlite"), Log: slog.New(slog.DiscardHandler)})
	check(t, err)
	t.Cleanup(func() { db.Close() })
	keys := filepath.Join(s.dir, "keys")
	check(t, os.Mkdir(keys, 0o700))
	s.ring, err = security.OpenKeyring(filepath.Join(keys, "secrets.keys"))
	check(t, err)
	s.store = &flakyStore{Leases: db, Cursors: durable.New(durable.Config{ODB: durable.FixedODB{Store: db}, Ring: s.ring})}
	s.start()
	t.Cleanup(func() { s.stop() })
	return s
}

func (s *site) start() {
	log := slog.New(slog.DiscardHandler)
	now := func() time.Time { return time.Now().Add(time.Duration(s.skew.Load())) }
	sealer, err := security.NewSealer(security.SealerConfig{Keyring: s.ring})
	check(s, err)
	var m *Manager
	s.port, err = certificates.New(certificates.Config{Secrets: sealer, Log: log, Challenge: func(hello *tls.ClientHelloInfo) (*tls.Config, error) { return m.ChallengeConfig(hello) }})
	check(s, err)
	m = New(Config{
		Node: odb.NewID(), Store: s.store, Cursors: s.store, Secrets: sealer, Keyring: s.ring, CacheFile: filepath.Join(s.dir, "acme.sealed"),
		Port: s.port, Now: now, Log: log, Tick: testTick,
	})
	s.manager = m
	channel := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "channel") })
	server := &front.Server{Handler: m.Intercept(channel), PlainHandler: m.ChallengeHandler, Secure: s.port.Secure}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(s, err)
	s.address = listener.Addr().String()
	s.router.Route(s.address)
	s.apply()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { m.Run(ctx) })
	running.Go(func() { server.Serve(listener) })
	s.stop = func() {
		cancel()
		listener.Close()
		server.Close()
		running.Wait()
	}
}

func (s *site) restart() {
	s.stop()
	s.start()
}

// define sets the definition. Its directory is always the site's CA, unless more names another test server.
func (s *site) define(more object) {
	rules := object{
		"hosts": []string{"localhost"}, "accept_terms": true, "directory": s.ca.Directory,
		"allow": []string{"127.0.0.1"}, "tls": object{"ca": s.ca.ServerPEM},
	}
	maps.Copy(rules, more)
	s.spec = object{"acme": rules}
	s.apply()
}

func (s *site) apply() {
	definitions := slices.Clone(s.others)
	if s.spec != nil {
		spec, err := json.Marshal(s.spec)
		check(s, err)
		definitions = append(definitions, odb.Definition{ID: s.id, Kind: "certificate", Name: s.name, Spec: spec})
	}
	snap, err := odb.NewSnapshot(0, definitions)
	check(s, err)
	snap = snap.WithPause(s.pause)
	s.manager.Apply(s.Context(), snap)
	if problems := s.port.Apply(s.Context(), snap); len(problems) > 0 {
		s.Fatalf("problems: %v", problems)
	}
}

func (s *site) await(state string) (r acmeapi.Renewal) {
	s.Helper()
	testkit.Succeeds(s, func() error {
		if r = s.manager.Renewals()[0]; r.State != state {
			return fmt.Errorf("the state is %s (%s), want %s", r.State, fmt.Sprint(r.Problem), state)
		}
		return nil
	})
	return r
}

func (s *site) awaitFailure(code string) acmeapi.Renewal {
	s.Helper()
	r := s.await(acmeapi.StateFailed)
	if !r.Problem.Cause.Is(code) {
		s.Fatalf("the cause of %q is %+v, want %s", r.Problem.Text, r.Problem.Cause, code)
	}
	return r
}

// awaitIdle returns after the manager has looked for due work several times.
func (s *site) awaitIdle() {
	s.Helper()
	reads := s.store.reads.Load()
	testkit.Eventually(s, "the manager has polled twice", func() bool { return s.store.reads.Load() >= reads+2 })
}

func (s *site) renew() {
	s.Helper()
	_, err := s.manager.Renew(s.Context(), s.name)
	check(s, err)
}

// served returns the serial number that a client receives, after it has verified the chain.
func (s *site) served(host string, roots *x509.CertPool) string {
	s.Helper()
	conn, err := tls.Dial("tcp", s.address, &tls.Config{ServerName: host, RootCAs: roots})
	check(s, err)
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0].SerialNumber.Text(16)
}

// active waits for the order, and returns the serial number that is served for localhost.
func (s *site) active() string {
	s.Helper()
	s.await(acmeapi.StateActive)
	return s.served("localhost", s.ca.Roots())
}

func (s *site) getPlain(path string) (status int, body string) {
	response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Get("http://" + s.address + path)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(text)
}

func (s *site) stored() []odb.CursorEntry {
	entries, err := smallstate.ACMEState.Page(s.Context(), s.store.Cursors, "", 10)
	check(s, err)
	return entries
}

func (s *site) wantRequests(path string, want int) {
	s.Helper()
	if got := s.ca.Requests(path); got != want {
		s.Errorf("the CA has received %d requests for %s, want %d", got, path, want)
	}
}

// failAt returns a fault that responds to one path with a problem document.
func failAt(path string, status int, problem, retryAfter string) acmetest.Fault {
	return func(w http.ResponseWriter, r *http.Request, pebble http.Handler) {
		if r.URL.Path != path {
			pebble.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(status)
		json.NewEncoder(w).Encode(object{"type": "urn:ietf:params:acme:error:" + problem, "detail": "no\x1b[2J\nway"})
	}
}
