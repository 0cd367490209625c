package accesslog

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"signalbox.internal/build/testkit"
	"signalbox.internal/lb"
	"signalbox.internal/odb"
)

// testLog is a Log with captured output and a fake clock.
type testLog struct {
	*Log
	out   testkit.Buffer
	clock time.Time
}

func open(t *testing.T, spec string) *testLog {
	t.Helper()
	k := &testLog{clock: time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC)}
	k.Log = New(Config{Log: slog.New(slog.NewJSONHandler(&k.out, nil)), Now: func() time.Time { return k.clock }})
	if spec != "" {
		snap, err := odb.NewSnapshot(1, []odb.Definition{{ID: "b", Kind: "balancer", Name: "main", Version: 1, Spec: json.RawMessage(spec)}})
		if err != nil {
			t.Fatal(err)
		}
		if p := k.Apply(t.Context(), snap); len(p) != 0 {
			t.Fatalf("problems: %v", p)
		}
	}
	return k
}

// records returns the path of each record in the log.
func (k *testLog) records(t *testing.T) (all []map[string]any) {
	t.Helper()
	for line := range strings.Lines(k.out.String()) {
		one := map[string]any{}
		if err := json.Unmarshal([]byte(line), &one); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		all = append(all, one)
	}
	return all
}

// sorted joins texts in their order.
func sorted(all []string) string {
	slices.Sort(all)
	return strings.Join(all, " ")
}

func good(path string) *lb.Record { return &lb.Record{Path: path, Status: 200, End: "done"} }

// Problem requests are logged and retained; others are logged only if the settings say so.
func TestLoggedRequests(t *testing.T) {
	t.Parallel()
	requests := map[string]*lb.Record{
		"well":     good("/well"),
		"no such":  {Path: "/no such", Status: 404, End: "done"},
		"refused":  {Path: "/refused", Status: 503, End: "queue_timeout"},
		"broken":   {Path: "/broken", Status: 200, End: "cut"},
		"error":    {Path: "/error", Status: 500, End: "done"},
		"retried":  {Path: "/retried", Status: 200, End: "done", Retries: 1},
		"slow":     {Path: "/slow", Status: 200, End: "done", FirstByte: SlowThreshold},
		"ping":     {Path: lb.PingPath, Status: 503, End: "draining"},
		"download": {Path: "/download", Status: 200, End: "done", Total: time.Hour},
	}
	wrong := "/broken /error /refused /retried /slow"
	for name, c := range map[string]struct {
		spec string
		want string
	}{
		"no definition": {"", wrong},
		"failed":        {`{"access_log":"failed"}`, wrong},
		"all":           {`{"access_log":"all","access_log_one_in":1}`, "/broken /download /error /no such /refused /retried /signalbox/ping /slow /well"},
		"none":          {`{"access_log":"none"}`, ""},
	} {
		k := open(t, c.spec)
		for _, r := range requests {
			k.Record(r)
		}
		var paths []string
		for _, r := range k.records(t) {
			paths = append(paths, r["path"].(string))
		}
		if got := sorted(paths); got != c.want {
			t.Errorf("%s: written are %q; wanted %q", name, got, c.want)
		}
		paths = nil
		for _, r := range k.RecentProblems() {
			paths = append(paths, r.Path)
		}
		if got := sorted(paths); got != wrong {
			t.Errorf("%s: kept are %q; wanted %q", name, got, wrong)
		}
	}
}

// Under load only some requests are logged, and the omitted ones are reported and counted.
func TestOmittedRequests(t *testing.T) {
	t.Parallel()
	k := open(t, `{"access_log":"all","access_log_one_in":10}`)
	for range 100 {
		k.Record(good("/x"))
	}
	if n := len(k.records(t)); n != 10 {
		t.Errorf("one in ten of 100 requests: %d records", n)
	}

	k = open(t, "")
	for range 2 {
		for range 3 * maxProblemsPerSecond {
			k.Record(&lb.Record{Path: "/busy", Status: 503, End: "full"})
		}
		k.clock = k.clock.Add(time.Second)
	}
	all := k.records(t)
	if len(all) != 2*maxProblemsPerSecond || all[maxProblemsPerSecond]["left_out"] != float64(2*maxProblemsPerSecond) {
		t.Errorf("%d records, and the first of the second second says %v", len(all), all[min(len(all)-1, maxProblemsPerSecond)])
	}
	want := `
# HELP signalbox_access_log_records_total Requests by access log outcome: written, sampled (omitted by the sampling settings) or dropped (too many in one second).
# TYPE signalbox_access_log_records_total counter
signalbox_access_log_records_total{outcome="dropped"} 40
signalbox_access_log_records_total{outcome="sampled"} 0
signalbox_access_log_records_total{outcome="written"} 20
`
	if err := testutil.CollectAndCompare(k.Log, strings.NewReader(want)); err != nil {
		t.Error(err)
	}
}

// Recent problem requests are retained, newest first, with long strings truncated.
func TestRecentProblems(t *testing.T) {
	t.Parallel()
	k := open(t, `{"access_log":"none"}`)
	for i := range 2*ringSize + 7 {
		k.Record(&lb.Record{Status: 500 + i%2, In: int64(i), Path: "/" + strings.Repeat("ä", 10_000)})
	}
	last := k.RecentProblems()
	if len(last) != ringSize {
		t.Fatalf("%d are kept", len(last))
	}
	for i, r := range last {
		if want := int64(2*ringSize + 6 - i); r.In != want || len(r.Path) > maxFieldLen {
			t.Fatalf("place %d has request %d with a path of %d bytes; wanted request %d", i, r.In, len(r.Path), want)
		}
	}
}

func BenchmarkTake(b *testing.B) {
	l := New(Config{Log: slog.New(slog.DiscardHandler)})
	r := good("/x")
	b.ReportAllocs()
	for b.Loop() {
		l.Record(r)
	}
}
