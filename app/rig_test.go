package app_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/app"
	"signalbox.internal/app/vault"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
	adminapi "signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
)

// ring is a keyring in memory.
type ring struct {
	mu     sync.Mutex
	values map[string]string
	broken error
	hold   chan struct{} // when it is not nil, calls wait until it is closed
}

func newRing() *ring { return &ring{values: map[string]string{}} }

func (r *ring) enter() error {
	if r.hold != nil {
		<-r.hold
	}
	r.mu.Lock()
	return r.broken
}

func (r *ring) Get(name string) (string, error) {
	err := r.enter()
	defer r.mu.Unlock()
	if v, ok := r.values[name]; ok && err == nil {
		return v, nil
	}
	if err == nil {
		err = vault.ErrNoSecret
	}
	return "", err
}

func (r *ring) Set(name, secret string) error {
	err := r.enter()
	defer r.mu.Unlock()
	if err == nil {
		r.values[name] = secret
	}
	return err
}

func (r *ring) Delete(name string) error {
	err := r.enter()
	defer r.mu.Unlock()
	delete(r.values, name)
	return err
}

func noRing() *ring { return &ring{values: map[string]string{}, broken: fmt.Errorf("no session bus")} }

// rig is a running app.
type rig struct {
	t    *testing.T
	dir  string
	log  *testkit.Buffer
	h    http.Handler
	app  *app.App
	stop func()
}

// clock is a clock that tests turn.
type clock struct {
	mu sync.Mutex
	at time.Time
}

func newClock() *clock { return &clock{at: time.Now()} }

func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at
}

func (c *clock) add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at = c.at.Add(d)
}

// start runs an app in dir; an empty one makes a folder. A nil ring is one in memory.
func start(t *testing.T, dir string, keys vault.Keyring) *rig {
	t.Helper()
	return startWith(t, dir, keys, func(*app.Config) {})
}

// startIn is start in a window.
func startIn(t *testing.T, dir string, window app.Shell) *rig {
	t.Helper()
	return startWith(t, dir, nil, func(cfg *app.Config) { cfg.Shell = window })
}

// startWith is start with a changed configuration.
func startWith(t *testing.T, dir string, keys vault.Keyring, change func(*app.Config)) *rig {
	t.Helper()
	r := &rig{t: t, dir: dir, log: &testkit.Buffer{}}
	if r.dir == "" {
		r.dir = filepath.Join(testkit.DataDir(t), "app")
	}
	if keys == nil {
		keys = newRing()
	}
	cfg := app.Config{
		Dir: r.dir, Version: "test", Keyring: keys,
		Log: slog.New(slog.NewTextHandler(r.log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
	change(&cfg)
	a, err := app.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.h, r.app = a.Handler(), a
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- a.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run() = %v", err)
		}
	})
	t.Cleanup(r.stop)
	return r
}

type reply struct {
	status int
	header http.Header
	body   string
}

func (r *rig) do(method, path string, body any, headers ...string) reply {
	r.t.Helper()
	var in io.Reader
	if s, ok := body.(string); ok {
		in = strings.NewReader(s)
	} else if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			r.t.Fatal(err)
		}
		in = strings.NewReader(string(text))
	}
	req := httptest.NewRequest(method, path, in)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i+1 < len(headers); i += 2 {
		req.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	r.h.ServeHTTP(w, req)
	return reply{w.Code, w.Header(), w.Body.String()}
}

// ok decodes an answer that must be a success.
func ok[T any](r *rig, got reply) T {
	r.t.Helper()
	var v T
	if got.status < 200 || got.status > 299 {
		r.t.Fatalf("answered %d: %s", got.status, got.body)
	}
	if err := json.Unmarshal([]byte(got.body), &v); err != nil {
		r.t.Fatalf("%v: %s", err, got.body)
	}
	return v
}

// refused checks that an answer is a problem with a code.
func (r *rig) refused(got reply, status int, code string) {
	r.t.Helper()
	var p adminapi.Problem
	if err := json.Unmarshal([]byte(got.body), &p); err != nil || got.status != status || p.Code != code {
		r.t.Fatalf("answered %d %s, want %d with code %q", got.status, got.body, status, code)
	}
	if h := got.header.Get("Content-Type"); h != "application/problem+json" {
		r.t.Errorf("Content-Type = %q", h)
	}
}

func (r *rig) cluster(id string) api.Cluster {
	r.t.Helper()
	return ok[api.Cluster](r, r.do("GET", "/api/clusters/"+id, nil))
}

// add saves the cluster of a link.
func (r *rig) add(link string, change func(*app.SaveCluster)) api.Cluster {
	r.t.Helper()
	p := ok[app.Parsed](r, r.do("POST", "/api/clusters/parse", app.Paste{Link: link}))
	if change != nil {
		change(&p.Cluster)
	}
	return ok[api.Cluster](r, r.do("POST", "/api/clusters", p.Cluster))
}

// until waits for a state of a cluster.
func (r *rig) until(id string, is func(api.Cluster) bool) api.Cluster {
	r.t.Helper()
	var c api.Cluster
	nodetest.Eventually(r.t, func() error {
		if c = r.cluster(id); is(c) {
			return nil
		}
		text, _ := json.Marshal(c)
		return fmt.Errorf("the cluster is %s", text)
	})
	return c
}

func up(c api.Cluster) bool   { return c.State == api.StateUp }
func down(c api.Cluster) bool { return c.State == api.StateDown }

// nowhere fails when a secret stands in a file below dir, or in the log.
func (r *rig) nowhere(secrets ...string) {
	r.t.Helper()
	err := filepath.WalkDir(r.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) { // a temporary file that the running app has renamed
			return nil
		}
		if err != nil {
			return err
		}
		for _, s := range secrets {
			if strings.Contains(string(text), s) {
				r.t.Errorf("%s has a secret in clear", path)
			}
		}
		if info, err := d.Info(); err == nil && runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0 {
			r.t.Errorf("%s has mode %v", path, info.Mode())
		}
		return nil
	})
	if err != nil {
		r.t.Fatal(err)
	}
	for _, s := range secrets {
		if s == "" || strings.Contains(r.log.String(), s) {
			r.t.Error("the log has a secret in clear")
		}
	}
}

// addAda makes the administrator ada with a password at a node.
func addAda(t *testing.T, n *nodetest.Node) {
	t.Helper()
	if _, err := n.API.Call(t.Context(), accessapi.CreateAccountOp, wire.WithBody(accessapi.CreateAccount{Name: "ada", Role: "admin", Password: password})); err != nil {
		t.Fatal(err)
	}
}

// startStoppable starts a node whose control port refuses connections once it has stopped.
func startStoppable(t *testing.T) *nodetest.Node {
	t.Helper()
	return nodetest.Start(t, nodetest.Options{Settings: map[string]string{"control": testkit.Address(t)}})
}

// deadURL returns a control URL that refuses connections.
func deadURL(t *testing.T) string {
	t.Helper()
	return "https://" + testkit.Address(t)
}
