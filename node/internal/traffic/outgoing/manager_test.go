package outgoing_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/all"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// box is a manager of HTTP connections and SQLite files.
type box struct{ *connectortest.Box }

func newBox(t testing.TB) *box {
	t.Helper()
	return &box{connectortest.New(t, all.Connectors(all.Config{DataFolder: filepath.Join(t.TempDir(), "data")})...)}
}

// httpBox has one connection, crm, to url.
func httpBox(t testing.TB, url, extra string) *box {
	t.Helper()
	b := newBox(t)
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(url, extra)})
	return b
}

// request runs http.request on crm.
func (b *box) request() {
	b.T.Helper()
	b.Must("http.request", `{"connection":"crm"}`)
}

func TestConfigIsChecked(t *testing.T) {
	t.Parallel()
	if _, err := outgoing.New(outgoing.Config{}); err == nil {
		t.Error("New took a config without anything")
	}
	var none *service.Error
	b := newBox(t)
	_, err := b.Ping(context.Background(), "nobody")
	if !errors.As(err, &none) || none.Code != service.CodeNoOut || odb.KindOf(err) != odb.NotFound {
		t.Errorf("Ping of nothing: %v", err)
	}
}

func TestOperationsAreOfTheirType(t *testing.T) {
	t.Parallel()
	b := httpBox(t, "http://127.0.0.1:1", "")
	b.Refused("sql.query", `{"connection":"crm","sql":"select 1"}`, service.CodeNoOut, "of type http, not sql")
}

// counting is a peer that counts the connections that are made to it.
func counting(t *testing.T, handle http.HandlerFunc) (url string, made *atomic.Int32) {
	t.Helper()
	made = &atomic.Int32{}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{Handler: handle, ConnState: func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			made.Add(1)
		}
	}}
	ended := make(chan struct{})
	go func() { defer close(ended); s.Serve(l) }()
	t.Cleanup(func() { s.Close(); <-ended })
	return "http://" + l.Addr().String(), made
}

func TestUnchangedDefinitionsKeepTheirPool(t *testing.T) {
	t.Parallel()
	url, made := counting(t, connectortest.Echo)
	b := newBox(t)
	defs := connectortest.Specs{"crm": connectortest.HTTPSpec(url, `,"security":"p","headers":{"A":"1","B":"2"}`), "security/p": `{"type":"apikey","key":{"ref":"env:K"}}`, "db": `{"type":"sql","driver":"sqlite","database":"a"}`}
	b.Vault["p"] = "k"
	for range 3 {
		b.Put(defs)
		b.request()
	}
	since := b.HealthOf("crm").Since
	defs["crm"] = connectortest.HTTPSpec(url, `,"description":"for people only","security":"p","headers":{"B":"2","A":"1"}`)
	b.Put(defs)
	b.request()
	// A new pool for each Put opens four connections. On a slow machine net/http may discard one.
	if n := made.Load(); n > 2 || b.HealthOf("crm").Since != since {
		t.Errorf("%d connections for one pool, since %v and %v", n, since, b.HealthOf("crm").Since)
	}
	for i, change := range []func(){
		func() { defs["crm"] = connectortest.HTTPSpec(url, `,"security":"p","headers":{"A":"2"}`) },
		func() { defs["security/p"] = `{"type":"apikey","key":{"ref":"env:K2"}}` },
	} {
		before := made.Load()
		change()
		b.Put(defs)
		b.request()
		if n := made.Load() - before; n != 1 {
			t.Errorf("%d new connections after change %d", n, i+1)
		}
	}
}

func TestBadChangeLeavesTheGoodState(t *testing.T) {
	t.Parallel()
	s := connectortest.Peer(t, connectortest.Echo)
	b := httpBox(t, s.URL, "")
	b.request()
	problems := b.Apply(context.Background(), connectortest.Snapshot(t, connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, `,"tls":{"ca":"x"}`), "new": connectortest.HTTPSpec(s.URL, "")}))
	if len(problems) != 1 || problems[0].Name != "crm" {
		t.Errorf("problems = %+v", problems)
	}
	b.request()
	b.Must("http.request", `{"connection":"new"}`)
	if again := b.Apply(context.Background(), connectortest.Snapshot(t, connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, `,"tls":{"ca":"x"}`)})); len(again) != 1 {
		t.Errorf("a problem is a state, not an event: %+v", again)
	}
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, "")})
	b.request()
}

func TestDisabledConnections(t *testing.T) {
	t.Parallel()
	s := connectortest.Peer(t, func(http.ResponseWriter, *http.Request) { t.Error("a disabled connection was used") })
	b := httpBox(t, s.URL, `,"enabled":false`)
	b.Start()
	b.Refused("http.request", `{"connection":"crm"}`, service.CodeOutDown, "is disabled")
	b.Refused("outgoing.ping", `{"connection":"crm"}`, service.CodeOutDown, "is disabled")
	if h := b.HealthOf("crm"); h.State != outgoing.Unknown || h.Enabled || h.Type != "http" {
		t.Errorf("health = %+v", h)
	}
}

// Calls in flight end on the pool on which they began; then it closes.
func TestOldPoolsDrain(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	open := map[net.Conn]bool{}
	release := make(chan struct{})
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { <-release; connectortest.Echo(w, r) }),
		ConnState: func(c net.Conn, state http.ConnState) {
			mu.Lock()
			defer mu.Unlock()
			if open[c] = true; state == http.StateClosed {
				delete(open, c)
			}
		},
	}
	ended := make(chan struct{})
	go func() { defer close(ended); s.Serve(l) }()
	t.Cleanup(func() { s.Close(); <-ended })
	connections := func() int { mu.Lock(); defer mu.Unlock(); return len(open) }

	b := httpBox(t, "http://"+l.Addr().String(), "")
	var calls sync.WaitGroup
	for range 3 {
		calls.Go(func() { b.request() })
	}
	testkit.Succeeds(t, func() error {
		if n := b.HealthOf("crm").InFlight; n != 3 || connections() != 3 {
			return fmt.Errorf("%d in flight on %d connections", n, connections())
		}
		return nil
	})
	b.Put(connectortest.Specs{})
	b.Refused("http.request", `{"connection":"crm"}`, service.CodeNoOut, "crm")
	if len(b.Health()) != 0 {
		t.Errorf("health = %+v", b.Health())
	}
	close(release)
	calls.Wait()
	testkit.Succeeds(t, func() error {
		if n := connections(); n != 0 {
			return fmt.Errorf("%d connections of the old pool are open", n)
		}
		return nil
	})
}

func TestCloseEndsCalls(t *testing.T) {
	t.Parallel()
	s := connectortest.Peer(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	b := newBox(t)
	b.Start()
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, ""), "db": `{"type":"sql","driver":"sqlite","database":"a"}`})
	failures := make(chan *service.Error, 2)
	for op, args := range map[string]string{
		"http.request": `{"connection":"crm"}`,
		"sql.query":    `{"connection":"db","sql":"with recursive r(x) as (select 1 union all select x+1 from r) select max(x) from r"}`,
	} {
		go func() {
			_, err := b.Do(context.Background(), op, args)
			failures <- err
		}()
	}
	testkit.Succeeds(t, func() error {
		if n := b.HealthOf("crm").InFlight + b.HealthOf("db").InFlight; n != 2 {
			return fmt.Errorf("%d in flight", n)
		}
		return nil
	})
	if err := b.Close(); err != nil {
		t.Error(err)
	}
	for range 2 {
		if err := <-failures; err == nil || err.Code != service.CodeOutDown || !strings.Contains(err.Message, "stopping") {
			t.Errorf("a call at the end: %v", err)
		}
	}
	b.Refused("http.request", `{"connection":"crm"}`, service.CodeOutDown, "stopping")
	if problems := b.Apply(context.Background(), connectortest.Snapshot(t, connectortest.Specs{"x": connectortest.HTTPSpec(s.URL, "")})); len(problems) != 1 {
		t.Errorf("Apply after Close: %+v", problems)
	}
}

func TestPings(t *testing.T) {
	t.Parallel()
	var status atomic.Int32
	status.Store(503)
	var asked sync.Map
	s := connectortest.Peer(t, func(w http.ResponseWriter, r *http.Request) {
		asked.Store(r.Method+" "+r.URL.Path+" "+r.Header.Get("X-Key"), true)
		w.WriteHeader(int(status.Load()))
	})
	b := newBox(t)
	b.Vault["p"] = "k"
	b.Start() // before there is anything to ping
	b.Put(connectortest.Specs{
		"crm": connectortest.HTTPSpec(s.URL+"/v1/{id}", `,"security":"p","ping_every":"20ms","ping_method":"GET","ping_path":"/health"`), "security/p": `{"type":"apikey","key":{"ref":"env:K"}}`,
		"use": connectortest.HTTPSpec(s.URL, `,"ping_every":"0s"`), "db": `{"type":"sql","driver":"sqlite","database":"a"}`,
	})
	b.Becomes("crm", outgoing.Down)
	b.Becomes("db", outgoing.Up)
	if h := b.HealthOf("crm"); h.LastError != "crm: the server responded with status 503" || h.InFlight != 0 {
		t.Errorf("health = %+v", h)
	}
	status.Store(404) // it lives
	b.Becomes("crm", outgoing.Up)
	status.Store(500)
	b.Becomes("crm", outgoing.Down)
	if _, ok := asked.Load("GET /v1/health k"); !ok {
		t.Error("the ping was not asked as defined")
	}
	if h := b.HealthOf("use"); h.State != outgoing.Unknown {
		t.Errorf("a connection that is known by use only: %+v", h)
	}
	out := b.Must("outgoing.ping", `{"connection":"use"}`)
	if !strings.Contains(out, `"name":"use","type":"http","enabled":true,"state":"down","since":"`) || !strings.Contains(out, `"last_error":"use: the server responded with status 500"`) || !strings.Contains(out, `"breaker":"closed"`) {
		t.Errorf("outgoing.ping = %s", out)
	}
	names := []string{}
	for _, h := range b.Health() {
		names = append(names, h.Name)
	}
	if !slices.Equal(names, []string{"crm", "db", "use"}) {
		t.Errorf("health is of %v", names)
	}
	if n := strings.Count(b.Log.String(), "outgoing connection is down"); n > 4 {
		t.Errorf("the log tells of each change of state once, not %d times", n)
	}
}

func TestMetrics(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	far := connectortest.Peer(t, func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) > 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	b := httpBox(t, far.URL, `,"retries":0`)
	b.request()
	b.request()
	b.Do(context.Background(), "http.request", `{"connection":"crm","method":"TRACE"}`)
	gathered := func() map[string]string {
		families, err := b.Metrics.Gather()
		if err != nil {
			t.Fatal(err)
		}
		out := map[string]string{}
		for _, f := range families {
			for _, m := range f.GetMetric() {
				labels := ""
				for _, l := range m.GetLabel() {
					labels += " " + l.GetValue()
				}
				out[f.GetName()+labels] = fmt.Sprint(m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount()))
			}
		}
		return out
	}
	got := gathered()
	for name, want := range map[string]string{
		"signalbox_outgoing_duration_seconds crm": "3", "signalbox_outgoing_errors_total outgoing_failed crm": "1",
		"signalbox_outgoing_errors_total invalid_arguments crm": "1", "signalbox_outgoing_in_flight crm": "0", "signalbox_outgoing_up crm": "0",
	} {
		if got[name] != want {
			t.Errorf("%s = %q, want %s (of %v)", name, got[name], want, got)
		}
	}
	b.Put(connectortest.Specs{})
	if got := gathered(); len(got) != 0 {
		t.Errorf("series of what is gone: %v", got)
	}
}

// A call that cannot be read is none of a connection: it is refused before one is looked for.
func TestUnreadableCallsAreNotCounted(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec("http://127.0.0.1:1", ""), "db": `{"type":"sql","driver":"sqlite","database":"a"}`})
	for args, name := range map[string]string{
		`{"connection":"CONN","params":{"a":[1]}}`:                                                 "http.request",
		`{"connection":"CONN","sql":"select :a","params":{"a":[[1]]}}`:                             "sql.exec",
		`{"connection":"CONN","sql":"select 1","max_rows":-1}`:                                     "sql.query",
		`{"connection":"CONN","statements":[{"sql":"select 1"},{"sql":"select 1","max_rows":-1}]}`: "sql.transaction",
	} {
		for _, conn := range []string{"crm", "db", "nobody"} {
			b.Refused(name, strings.ReplaceAll(args, "CONN", conn), service.CodeArguments, "invalid arguments for "+name+": ")
		}
	}
	families, err := b.Metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if name := f.GetName(); name == "signalbox_outgoing_errors_total" || name == "signalbox_outgoing_duration_seconds" {
			t.Errorf("calls that cannot be read are counted: %v", f)
		}
	}
}

// Many goroutines use, change and look at the connections at the same time.
func TestEverythingAtOnce(t *testing.T) {
	t.Parallel()
	s := connectortest.Peer(t, connectortest.Echo)
	b := newBox(t)
	b.Start()
	b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, "")})
	stop := time.Now().Add(300 * time.Millisecond)
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			for time.Now().Before(stop) {
				b.request()
				b.Do(context.Background(), "sql.query", `{"connection":"db","sql":"select 1"}`)
				b.Health()
			}
		})
		if i < 2 {
			all.Go(func() {
				for n := 0; time.Now().Before(stop); n++ {
					b.Put(connectortest.Specs{"crm": connectortest.HTTPSpec(s.URL, fmt.Sprintf(`,"headers":{"X-N":"%d"}`, n)), "db": `{"type":"sql","driver":"sqlite","database":"a"}`})
					b.Ping(context.Background(), "crm")
				}
			})
		}
	}
	all.Wait()
	if h := b.HealthOf("crm"); h.InFlight != 0 {
		t.Errorf("health = %+v", h)
	}
}
