package setup

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"signalbox.internal/build/testkit"
	"signalbox.internal/cluster"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb"
)

// host is a running Server.
type host struct {
	*Server
	api    *client.Client
	cancel context.CancelFunc
	exited chan struct{}
	err    error // of Run, valid after exited
}

func startHost(t *testing.T, dir string) *host {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	s, err := Open(ctx, Config{
		Dir: dir, Flags: map[string]string{"control": "127.0.0.1:0"}, Log: slog.New(slog.DiscardHandler),
		HashPassword: func(p string) (string, error) { return "hash of " + p, nil },
		RootCommand:  "grant", NeedsRoot: func(all []config.Origin) bool {
			for _, o := range all {
				if o.Key == "network" {
					return o.Value == "radio"
				}
			}
			return false
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	h := &host{Server: s, api: connect(t, s.Link(), s.Link().Code), cancel: cancel, exited: make(chan struct{})}
	go func() {
		defer close(h.exited)
		h.err = s.Run(ctx)
		s.Close()
	}()
	t.Cleanup(h.stop)
	return h
}

func (h *host) stop() {
	h.api.Close()
	h.cancel()
	<-h.exited
}

func connect(t *testing.T, link client.SetupLink, code string) *client.Client {
	t.Helper()
	conf, err := cluster.PinnedTLS(link.CA, nil)
	if err != nil {
		t.Fatal(err)
	}
	c, err := client.New(client.Config{URLs: link.URLs, Token: code, HTTP: &http.Client{Transport: &http.Transport{TLSClientConfig: conf}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func statusOf(err error) int {
	if p, ok := errors.AsType[*api.Problem](err); ok {
		return p.Status
	}
	return 0
}

func newCluster(settings ...string) hostapi.Setup {
	in := hostapi.Setup{Action: hostapi.SetupInit, Settings: map[string]string{"traffic": "127.0.0.1:0"}}
	for _, pair := range settings {
		key, value, _ := strings.Cut(pair, "=")
		in.Settings[key] = value
	}
	return in
}

func write(t *testing.T, dir, name, content string) {
	t.Helper()
	if err := errors.Join(datadir.Make(dir), os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestEveryRouteRequiresTheCode(t *testing.T) {
	t.Parallel()
	h := startHost(t, t.TempDir())
	typed := connect(t, h.Link(), strings.ToLower(strings.ReplaceAll(h.Link().Code, "-", " ")))
	if _, err := typed.SetupHost(t.Context()); err != nil {
		t.Fatalf("the code in lower case with spaces: %v", err)
	}
	wrong := connect(t, h.Link(), "AAAA-AAAA-AAAA")
	_, describe := connect(t, h.Link(), "").SetupHost(t.Context())
	_, create := wrong.Setup(t.Context(), newCluster())
	for name, err := range map[string]error{"describe": describe, "create": create, "upload": wrong.UploadSetupBackup(t.Context(), 0, []byte("x"))} {
		if statusOf(err) != http.StatusForbidden {
			t.Errorf("%s: got %v, want 403", name, err)
		}
	}
	testkit.Eventually(t, "wrong codes are throttled", func() bool {
		_, err := wrong.SetupHost(t.Context())
		return statusOf(err) == http.StatusTooManyRequests
	})
	if config.Exists(h.cfg.Dir) {
		t.Error("a request without the code created a node")
	}
}

func TestThrottle(t *testing.T) {
	t.Parallel()
	limits, now := throttle{clients: map[netip.Prefix]*rate.Limiter{}}, time.Now()
	for i := range wrongCodeBurst {
		if limits.admit("[2001:db8::"+strconv.Itoa(i)+"]:1", false, now) != 0 {
			t.Fatalf("wrong code %d was throttled", i+1)
		}
	}
	if wait := limits.admit("[2001:db8::99]:2", true, now); wait != wrongCodeInterval {
		t.Errorf("the right code from the same /64 waits %s, want %s", wait, wrongCodeInterval)
	}
	for range 2 * wrongCodeBurst {
		if limits.admit("192.0.2.1:1", true, now) != 0 || limits.admit("[2001:db8::1]:1", true, now.Add(wrongCodeInterval)) != 0 {
			t.Fatal("the right code was throttled for another client, or after the wait")
		}
	}
	for i := range maxThrottled + 10 {
		limits.admit(netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}), 1).String(), false, now)
	}
	if len(limits.clients) > maxThrottled+1 {
		t.Errorf("the throttle tracks %d clients", len(limits.clients))
	}
}

func TestInvalidRequestsLeaveTheHostWaiting(t *testing.T) {
	t.Parallel()
	h := startHost(t, t.TempDir())
	busy, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	free := map[string]string{"traffic": "127.0.0.1:0"}
	for want, in := range map[string]hostapi.Setup{
		"must be init, join or restore": {Action: "erase"},
		"a join token is required":      {Action: hostapi.SetupJoin},
		"a passphrase is required":      {Action: hostapi.SetupRestore},
		"only for a new cluster":        {Action: hostapi.SetupJoin, Token: "x", Password: "x"},
		"name of the failed node":       {Action: hostapi.SetupJoin, Token: "x", Replace: true},
		"receives odb and cluster":      {Action: hostapi.SetupJoin, Token: "x", Settings: map[string]string{"odb": "replicated"}},
		"invalid join token":            {Action: hostapi.SetupJoin, Token: "x", Settings: free},
		"no backup has been uploaded":   {Action: hostapi.SetupRestore, Passphrase: "x", Settings: free},
		`no setting "colour"`:           newCluster("colour=red"),
		"settings: network is":          newCluster("network=wifi"),
		"--control sets it on the host": newCluster("control=127.0.0.1:1"),
		"cannot run the Python":         newCluster("python=" + filepath.Join(t.TempDir(), "missing")),
		"the traffic port":              newCluster("traffic=" + busy.Addr().String()),
	} {
		if _, err := h.api.Setup(t.Context(), in); statusOf(err) != http.StatusUnprocessableEntity || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want 422 with %q", err, want)
		}
	}
	if state, err := h.api.SetupHost(t.Context()); err != nil || state.Progress != nil || config.Exists(h.cfg.Dir) {
		t.Errorf("the host is no longer waiting: %+v, %v", state.Progress, err)
	}
}

func TestUploadInChunks(t *testing.T) {
	t.Parallel()
	h := startHost(t, t.TempDir())
	for _, step := range []struct {
		offset      int64
		chunk, want string
		status      int
	}{
		{0, "abc", "abc", 0},
		{3, "def", "abcdef", 0},
		{3, "de", "abcde", 0},
		{6, "x", "abcde", http.StatusConflict},
		{-1, "x", "abcde", http.StatusUnprocessableEntity},
		{5, strings.Repeat("x", hostapi.MaxSetupChunk+1), "abcde", http.StatusRequestEntityTooLarge},
		{0, "z", "z", 0},
	} {
		err := h.api.UploadSetupBackup(t.Context(), step.offset, []byte(step.chunk))
		got, readErr := os.ReadFile(filepath.Join(h.cfg.Dir, backupFile))
		if statusOf(err) != step.status || readErr != nil || string(got) != step.want {
			t.Fatalf("offset %d: got %.20q and %v, want %q and status %d", step.offset, got, errors.Join(err, readErr), step.want, step.status)
		}
	}
}

// A host that was killed during a join has another cluster's keys. It keeps its link, and a new
// cluster on it inherits nothing.
func TestInterruptedSetupCanBeRepeated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	first := startHost(t, dir)
	first.stop()
	if err := errors.Join(beginAttempt(dir, hostapi.SetupJoin), datadir.Make(dir)); err != nil {
		t.Fatal(err)
	}
	other, err := cluster.OpenAuthority(filepath.Join(dir, datadir.Keys), "other")
	if err != nil {
		t.Fatal(err)
	}
	h := startHost(t, dir)
	if got, want := h.Link(), first.Link(); got.Code != want.Code || got.CA != want.CA {
		t.Fatal("the link changed with the restart")
	}
	in := newCluster("cluster=acme", "network=radio")
	in.Password = "correct horse"
	result, err := h.api.Setup(t.Context(), in)
	if err != nil {
		t.Fatal(err)
	}
	if result.CA == "sha256:"+other.Fingerprint() || result.Token != "" || result.RootCommand != "grant" {
		t.Errorf("got %+v, want a new CA, no token and the root command", result)
	}
	if <-h.exited; h.err != nil {
		t.Fatal(h.err)
	}
	if settings, _, err := config.Load(dir, nil, nil); err != nil || settings.Cluster != "acme" || settings.Network != "radio" {
		t.Errorf("node.toml has cluster %q and network %q: %v", settings.Cluster, settings.Network, err)
	}
	if _, err := os.Stat(filepath.Join(dir, stateDir)); err == nil {
		t.Error("the code and the temporary CA remain after the setup")
	}

	in.Settings["odb"] = "sqlite:" + filepath.Join(dir, "odb.sqlite")
	if _, err := startHost(t, t.TempDir()).api.Setup(t.Context(), in); statusOf(err) != http.StatusConflict {
		t.Errorf("a second cluster in the same database: got %v, want 409", err)
	}
}

func TestOnlyFilesOfAnAttemptAreDiscarded(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		last, next hostapi.SetupAction
		retained   bool
	}{
		"a restore that resumes": {hostapi.SetupRestore, hostapi.SetupRestore, true},
		"init after a restore":   {hostapi.SetupRestore, hostapi.SetupInit, false},
		"restore after an init":  {hostapi.SetupInit, hostapi.SetupRestore, false},
	} {
		dir := t.TempDir()
		err := beginAttempt(dir, c.last)
		write(t, dir, "odb.sqlite", "data")
		if err = errors.Join(err, beginAttempt(dir, c.next)); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(dir, "odb.sqlite")); (err == nil) != c.retained {
			t.Errorf("%s: %v, want retained = %t", name, err, c.retained)
		}
	}
}

// The files of a node that lost its node.toml survive, also if they arrive after a failed attempt.
func TestFilesOfAnEarlierNodeAreRetained(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	h := startHost(t, dir)
	if _, err := h.api.Setup(t.Context(), hostapi.Setup{Action: hostapi.SetupRestore, Passphrase: "correct horse", Settings: newCluster().Settings}); err == nil {
		t.Fatal("a restore without a backup succeeded")
	}
	write(t, dir, "odb.sqlite", "data")
	if _, err := h.api.Setup(t.Context(), newCluster()); statusOf(err) != http.StatusConflict {
		t.Errorf("got %v, want 409", err)
	}
	if _, err := Stop(t.Context(), dir, hostapi.SetupInit); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "odb.sqlite")); string(text) != "data" {
		t.Errorf("the database now contains %.20q: %v", text, err)
	}
}

func TestStop(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	h := startHost(t, dir)
	if link, err := Link(dir); err != nil || link.Text() != h.Link().Text() {
		t.Fatalf("Link: got %v, or another link than the server's", err)
	}
	if stopped, err := Stop(t.Context(), dir, hostapi.SetupInit); !stopped || err != nil {
		t.Fatalf("Stop: got %t, %v", stopped, err)
	}
	if <-h.exited; !errors.Is(h.err, ErrStopped) {
		t.Errorf("Run: got %v, want ErrStopped", h.err)
	}
	if _, err := Link(dir); odb.KindOf(err) != odb.NotFound {
		t.Errorf("Link after Stop: got %v, want not found", err)
	}

	next := startHost(t, dir)
	if next.Link().Code == h.Link().Code {
		t.Error("the code is still valid after Stop")
	}
	write(t, dir, config.FileName, "")
	if <-next.exited; !errors.Is(next.err, ErrStopped) {
		t.Errorf("Run after a node was copied in: got %v, want ErrStopped", next.err)
	}
}

func FuzzParseSetupLink(f *testing.F) {
	valid := client.SetupLink{URLs: []string{"https://[2001:db8::1]:8183"}, CA: strings.Repeat("ab", 32), Code: "AAAA-BBBB-CCCC"}.Text()
	if _, err := client.ParseSetupLink(valid); err != nil {
		f.Fatal(err)
	}
	for _, seed := range []string{valid, valid + "&url=http://127.0.0.1:1", valid[:40], "signalbox://setup?%"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		link, err := client.ParseSetupLink(text)
		if err != nil {
			return
		}
		for _, u := range link.URLs {
			if !strings.HasPrefix(u, "https://") {
				t.Errorf("accepted the address %q", u)
			}
		}
	})
}
