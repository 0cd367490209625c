//go:build linux

package desktop_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"signalbox.internal/app"
	"signalbox.internal/build/testkit"
	"signalbox.internal/frontend/api"
)

var pages = flag.Int("pages", 300, "number of pages that TestWindowOpensManyPages opens")

// nodeBinary names the node's binary; make builds it.
const nodeBinary = "SIGNALBOX_TEST_BINARY"

// TestWindowOpensManyPages moves through the screens of a real cluster and reloads before it returns
// to one, so that no page is served from the cache.
func TestWindowOpensManyPages(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	if os.Getenv(program) == "" || os.Getenv(nodeBinary) == "" {
		testkit.Missing(t, "%s or %s is not set; make chaos builds both programs", program, nodeBinary)
	}
	screens := []struct{ key, loads string }{ // the key after g, and a route that the previous screen does not request
		{"w", "/alert-events"},
		{"t", "/figures"},
		{"m", "/messages"},
		{"q", "/subscriptions"},
		{"s", "/stats"},
		{"j", "/schedule"},
		{"n", "/topology"},
		{"l", "/balancer"},
		{"r", "/history"},
		{"u", "/accounts"},
	}
	s, dir := newScreen(t), t.TempDir()
	link, token := s.startDemo()
	open := "signalbox://open?ca=" + url.QueryEscape(saveCluster(t, dir, link, token))
	a := s.start(dir, open)
	a.says(t, "path=/kinds status=200")
	for n := range *pages {
		next := screens[n%len(screens)]
		s.load(a, "g "+next.key, next.loads)
		if s.showsError() {
			t.Fatalf("page %d (g %s) shows an error", n+1, next.key)
		}
		if (n+1)%(len(screens)-1) == 0 { // the reloaded screen is cached too
			s.load(a, "ctrl+r", "/kinds", next.loads) // until /kinds, the old page may still be polling
		}
	}
	failures := regexp.MustCompile(`.*(ReverseProxy|response aborted|cannot forward request|level=ERROR|status=5\d\d).*`).FindAllString(a.log.String(), 10)
	if len(failures) > 0 {
		t.Errorf("requests failed:\n%s", strings.Join(failures, "\n"))
	}
	t.Logf("%d pages made %d requests", *pages, strings.Count(a.log.String(), "request forwarded"))

	s.start(dir, open+"&at=/history/compare%3Ffrom%3D1%26to%3D999999").ends(t)
	testkit.Eventually(t, "the test recognizes the error for a revision that does not exist", s.showsError)
}

// startDemo runs a node with the demo and returns its link and its administrator's token.
func (s *screen) startDemo() (link, token string) {
	s.t.Helper()
	dir, out := s.t.TempDir(), &testkit.Buffer{}
	node := exec.Command(os.Getenv(nodeBinary), "up", "--demo", "--dir", dir, "--traffic", "127.0.0.1:0", "--control", "127.0.0.1:0", "-o", "json")
	node.Stdout = out
	s.daemon(node)
	var up struct{ Link string }
	testkit.Succeeds(s.t, func() error { return json.Unmarshal([]byte(out.String()), &up) })
	text, err := os.ReadFile(filepath.Join(dir, "keys", "admin.token"))
	if err != nil {
		s.t.Fatal(err)
	}
	return up.Link, strings.TrimSpace(string(text))
}

// noKeyring makes the app store credentials in a file, as it does on the test's session bus.
type noKeyring struct{}

func (noKeyring) Get(string) (string, error) { return "", errors.ErrUnsupported }
func (noKeyring) Set(string, string) error   { return errors.ErrUnsupported }
func (noKeyring) Delete(string) error        { return errors.ErrUnsupported }

// saveCluster adds a cluster to the app's directory, signs in and returns the cluster's fingerprint.
func saveCluster(t *testing.T, dir, link, token string) string {
	t.Helper()
	a, err := app.Open(app.Config{Dir: dir, Keyring: noKeyring{}, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- a.Run(ctx) }()
	defer func() {
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}()
	post := func(path string, in, out any) {
		t.Helper()
		body, err := json.Marshal(in)
		if err != nil {
			t.Fatal(err)
		}
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodPost, "/api/clusters"+path, bytes.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		a.Handler().ServeHTTP(w, r)
		if err := json.Unmarshal(w.Body.Bytes(), out); err != nil || w.Code != http.StatusOK {
			t.Fatalf("POST %s: %d %s", r.URL.Path, w.Code, w.Body)
		}
	}
	var parsed app.Parsed
	var saved api.Cluster
	post("/parse", app.Paste{Link: link}, &parsed)
	post("", parsed.Cluster, &saved)
	post("/"+saved.ID+"/sign-in", api.SignIn{Token: token}, &saved)
	return saved.Fingerprint
}

// load presses keys and waits until the page has received the routes, in order.
func (s *screen) load(a *started, keys string, routes ...string) {
	s.t.Helper()
	from := len(a.log.String())
	s.do("xdotool", append([]string{"windowactivate", "--sync", s.window(), "key"}, strings.Fields(keys)...)...)
	for _, route := range routes {
		testkit.Eventually(s.t, keys+" loads "+route, func() bool {
			at := strings.Index(a.log.String()[from:], "path="+route+" status=200")
			from += max(at, 0)
			return at >= 0
		})
	}
}

// showsError looks for the background of an error box (--sb-bad), which is wider than any badge.
func (s *screen) showsError() bool {
	s.t.Helper()
	pixels := s.do("import", "-window", s.window(), "-depth", "8", "rgb:-")
	if pixels == "" {
		s.t.Fatal("cannot capture the window")
	}
	return strings.Contains(pixels, strings.Repeat("\xfd\xec\xec", 400))
}
