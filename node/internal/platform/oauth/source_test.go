package oauth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

type plainSecrets struct{}

func (plainSecrets) Open(_, _, _ string, s odb.Secret) (string, error) {
	return strings.TrimPrefix(s.Ref(), "env:"), nil
}

// rig is a manager with the definition "login", a manual clock and a token endpoint.
type rig struct {
	*Manager
	t        *testing.T
	elapsed  atomic.Int64
	requests atomic.Int64
	down     atomic.Bool
	snap     *odb.Snapshot
}

func newRig(t *testing.T, cfg Config, more string, respond http.HandlerFunc) *rig {
	t.Helper()
	r := &rig{t: t}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch n := r.requests.Add(1); {
		case respond != nil:
			respond(w, req)
		case r.down.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			fmt.Fprintf(w, `{"access_token":"token-%d","refresh_token":"after-%s","expires_in":100}`, n, req.FormValue("refresh_token"))
		}
	}))
	t.Cleanup(server.Close)
	spec := fmt.Sprintf(`{"type":"oauth2","token_url":%q,"client_id":"app","client_secret":{"ref":"env:HIDDEN"},"token_allow":["127.0.0.1"]%s}`, server.URL, more)
	if strings.Contains(more, `"client_secret"`) {
		spec = strings.Replace(spec, `"client_secret":{"ref":"env:HIDDEN"},`, "", 1)
	}
	var err error
	if r.snap, err = odb.NewSnapshot(1, []odb.Definition{{ID: "id", Kind: "security", Name: "login", Version: 1, Spec: json.RawMessage(spec)}}); err != nil {
		t.Fatal(err)
	}
	if cfg.Secrets == nil {
		cfg.Secrets = plainSecrets{}
	}
	cfg.Now = func() time.Time { return time.Unix(1e9, r.elapsed.Load()) }
	r.Manager = New(cfg)
	t.Cleanup(func() { _ = r.Close() })
	r.Apply(t.Context(), r.snap)
	return r
}

func (r *rig) at(seconds int) { r.elapsed.Store(int64(seconds) * int64(time.Second)) }

func (r *rig) want(rejected, token string) {
	r.t.Helper()
	if got, err := r.Token(r.t.Context(), "login", rejected); got != token || err != nil {
		r.t.Fatalf("got %q, %v; want %q", got, err, token)
	}
}

func TestRenewsEarlyAndSurvivesAnOutage(t *testing.T) {
	r := newRig(t, Config{}, "", nil)
	r.want("", "token-1")
	r.at(79)
	r.want("", "token-1")
	r.at(81)
	r.want("", "token-1")
	r.fetches.Wait()
	r.want("", "token-2")

	r.down.Store(true)
	r.at(170)
	for range 3 {
		r.want("", "token-2")
		r.fetches.Wait()
	}
	if n := r.requests.Load(); n != 3 {
		t.Errorf("%d requests, want 3: a failure must not be retried at once", n)
	}
	r.at(190)
	if _, err := r.Token(t.Context(), "login", ""); err == nil || !strings.Contains(err.Error(), "status 503") {
		t.Errorf("with an expired token: %v", err)
	}
	r.down.Store(false)
	r.at(192)
	r.want("", "token-5")
}

func TestRejectionsAreLimited(t *testing.T) {
	r := newRig(t, Config{}, "", nil)
	r.want("", "token-1")
	for i := 1; i <= maxRejections; i++ {
		r.want(fmt.Sprint("token-", i), fmt.Sprint("token-", i+1))
	}
	r.want("token-1", "token-11")
	r.want("token-11", "token-11")
	r.at(61)
	r.want("token-11", "token-12")
}

func TestBadResponses(t *testing.T) {
	for want, respond := range map[string]http.HandlerFunc{
		"missing access_token":   func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") },
		"neither a JSON object":  func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>HIDDEN") },
		"utf-8; check token_url": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>") },
		"header cannot carry":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"access_token":"a\r\nb"}`) },
		"status 307": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "/other", http.StatusTemporaryRedirect)
		},
		"invalid_scope ••• is": func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprint(w, `{"error":"invalid_scope","error_description":"HIDDEN is wrong"}`)
		},
	} {
		_, err := newRig(t, Config{}, "", respond).Token(t.Context(), "login", "")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "HIDDEN") {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	frozen := newRig(t, Config{}, `,"token_timeout":"50ms"`, func(_ http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm()
		<-r.Context().Done()
	})
	if _, err := frozen.Token(t.Context(), "login", ""); err == nil || !strings.Contains(err.Error(), "did not respond within 50ms") {
		t.Errorf("frozen endpoint: %v", err)
	}
}

// failingWrites fails the writes of a rotated token while it is set.
type failingWrites struct {
	odb.Cursors
	atomic.Bool
}

func (f *failingWrites) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	if f.Load() && strings.Contains(string(entries[0].Value), "after-") {
		return errors.New("the ODB is unavailable")
	}
	return f.Cursors.WriteCursor(ctx, name, fence, entries)
}

func TestRotatedTokenIsStoredAfterAnOutageOfTheODB(t *testing.T) {
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	cursors := &failingWrites{Cursors: db}
	cursors.Store(true)
	r := newRig(t, Config{Leases: db, Cursors: cursors}, `,"grant":"refresh_token","refresh_token":{"ref":"env:FIRST"}`, nil)
	r.want("", "token-1")
	cursors.Store(false)
	testkit.Succeeds(t, func() error {
		entries, err := db.ReadCursor(t.Context(), "oauth/id", "", 1)
		if err == nil && !strings.Contains(string(entries[0].Value), `"after-FIRST"`) {
			err = fmt.Errorf("stored: %s", entries[0].Value)
		}
		return err
	})
}

func TestRollbackContinuesTheRotatedGrant(t *testing.T) {
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	// The provider rotates tokens, and returns the one that it received as the access token.
	provider := func(w http.ResponseWriter, r *http.Request) {
		if sent := r.FormValue("refresh_token"); strings.HasPrefix(sent, "TYPO") {
			fmt.Fprint(w, `{"error":"invalid_grant"}`)
		} else {
			fmt.Fprintf(w, `{"access_token":%q,"refresh_token":"after-%s"}`, sent, sent)
		}
	}
	use := func(configured, want string) {
		t.Helper()
		r := newRig(t, Config{Leases: db, Cursors: db}, `,"grant":"refresh_token","refresh_token":{"ref":"env:`+configured+`"}`, provider)
		if got, err := r.Token(t.Context(), "login", ""); got != want {
			t.Fatalf("with %s, the provider accepted %q (%v), want %q", configured, got, err, want)
		}
		r.fetches.Wait()
	}
	use("A", "A")
	for i := range maxEarlier + 1 {
		use(fmt.Sprint("TYPO", i), "")
	}
	use("A", "after-A")
	use("B", "B")
	use("A", "after-after-A")
	use("B", "after-B")
	for i := range maxEarlier {
		use(fmt.Sprint("C", i), fmt.Sprint("C", i))
	}
	use("A", "A") // it was displaced
}
