package timeseries_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/telemetry/stats"
	"signalbox.internal/node/internal/telemetry/timeseries"
)

// redis wraps the embedded Redis to simulate outages and lost responses.
type redis struct {
	data   *embedded.Data
	mu     sync.Mutex
	down   bool
	silent bool // executes commands but loses the responses
	writes int
}

func newRedis(t testing.TB) *redis {
	t.Helper()
	data, err := embedded.Open(embedded.Config{})
	if err != nil {
		t.Fatal(err)
	}
	return &redis{data: data}
}

func (r *redis) set(down, silent bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.down, r.silent = down, silent
}

func (r *redis) Do(_ context.Context, commands ...kv.Command) ([]any, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.down {
		return nil, kv.ErrUnavailable
	}
	var out []any
	before := r.writes
	for _, c := range commands {
		words := []string{c.Name, c.Key}
		for _, arg := range c.Args {
			if b, ok := arg.([]byte); ok {
				arg = string(b)
			}
			words = append(words, fmt.Sprint(arg))
		}
		if !strings.HasPrefix(c.Name, "HGET") && !strings.HasPrefix(c.Name, "HK") && !strings.HasPrefix(c.Name, "HM") && c.Name != "GET" {
			r.writes++
		}
		out = append(out, r.data.Do(words...))
	}
	if r.silent && r.writes > before {
		return nil, kv.ErrUnknown
	}
	return out, nil
}

// link is one node's connection to Redis, which can be cut.
type link struct {
	*redis
	cut atomic.Bool
}

func (l *link) Do(ctx context.Context, commands ...kv.Command) ([]any, error) {
	if l.cut.Load() {
		return nil, kv.ErrUnavailable
	}
	return l.redis.Do(ctx, commands...)
}

// node records and archives statistics until stop is called.
type node struct {
	*timeseries.Archive
	recorder *stats.Recorder
	stop     func()
}

func startNode(t *testing.T, r timeseries.Redis, name, dir string) *node {
	t.Helper()
	recorder, err := stats.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	n := &node{recorder: recorder, Archive: timeseries.New(timeseries.Config{
		Node: name, Recorder: recorder, Redis: r, Dir: filepath.Join(dir, name), Log: slog.New(slog.DiscardHandler), Zone: func() string { return "UTC" },
	})}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- n.Run(ctx) }()
	n.stop = func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
	return n
}

// call counts calls of a service that came in through a channel.
func (n *node) call(service string, calls int, took time.Duration) {
	for range calls {
		n.recorder.Start(stats.Channel, "in")
		n.recorder.Start(stats.Service, service)
		n.recorder.End(stats.Service, service, stats.Call{Took: took, BytesIn: 10})
		n.recorder.End(stats.Channel, "in", stats.Call{Took: took, BytesIn: 10})
	}
}

func ask(t *testing.T, nodes []*node, q timeseries.Query) timeseries.Range {
	t.Helper()
	for _, n := range nodes {
		minutes, _ := n.Unwritten(q.From, q.To)
		q.Unwritten = append(q.Unwritten, minutes...)
	}
	return nodes[0].Range(t.Context(), q)
}

// Each call is counted exactly once despite Redis outages, lost responses and node restarts.
func TestEachCallOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		r, dir := newRedis(t), t.TempDir()
		own := &link{redis: r}
		nodes := []*node{startNode(t, r, "a", dir), startNode(t, r, "b", dir), startNode(t, own, "c", dir)}
		rng := rand.New(rand.NewPCG(7, 8))
		begun, sent := time.Now(), 0
		check := func(when string) {
			t.Helper()
			for scope, name := range map[stats.Scope]string{stats.Service: "orders", stats.Channel: "in"} {
				got := ask(t, nodes, timeseries.Query{Key: stats.Key{Scope: scope, Name: name}, From: begun, To: time.Now(), Points: 50})
				drawn := int64(0)
				for _, p := range got.Points {
					drawn += p.Count
				}
				if n := got.Sums.Total(scope).Count; n != int64(sent) || drawn != n || len(got.Notes) > 0 {
					t.Fatalf("%s: %d sent, %d found of the %s, %d drawn, notes %v", when, sent, n, scope, drawn, got.Notes)
				}
			}
		}
		for minute := range 60 * 14 {
			for _, n := range nodes {
				calls := rng.IntN(4)
				n.call("orders", calls, 5*time.Millisecond)
				sent += calls
			}
			time.Sleep(time.Duration(50+rng.IntN(20)) * time.Second)
			switch minute % 200 {
			case 40, 110:
				r.set(false, true) // frozen: it executes commands but does not respond
			case 50:
				synctest.Wait()
				check(fmt.Sprint("while answers are lost, minute ", minute))
			case 60:
				r.set(false, false)
				own.cut.Store(true) // its minutes arrive after their hours were aggregated
			case 130:
				r.set(true, false)
				nodes[1].stop() // cleanly, while Redis is unavailable
				nodes[1] = startNode(t, r, "b", dir)
			case 199:
				r.set(false, false)
				own.cut.Store(false)
				time.Sleep(10 * time.Second)
				synctest.Wait()
				if _, err := nodes[0].Aggregate(t.Context()); err != nil { // rebuilds the hours that lack late minutes
					t.Fatal(err)
				}
				check(fmt.Sprint("after minute ", minute))
			}
			if minute%61 == 60 {
				_, _ = nodes[0].Aggregate(t.Context())
			}
		}
		r.set(false, false)
		time.Sleep(3 * time.Hour)
		for _, n := range nodes {
			if minutes, lost := n.Unwritten(begun, time.Now()); len(minutes) > 0 || lost.Calls > 0 {
				t.Errorf("%d minutes are not written, lost are %+v", len(minutes), lost)
			}
		}
		said, err := nodes[0].Aggregate(t.Context())
		if err != nil || !strings.Contains(said, "hours") {
			t.Errorf("the job said %q, %v", said, err)
		}
		check("at the end")
		time.Sleep(30 * time.Hour)
		if _, err := nodes[0].Aggregate(t.Context()); err != nil { // removes the last minutes
			t.Error(err)
		}
		before := r.writes
		time.Sleep(5 * time.Hour)
		if said, err := nodes[0].Aggregate(t.Context()); said != "" || err != nil || r.writes != before {
			t.Errorf("nobody calls, and %d times something was written; the job said %q, %v", r.writes-before, said, err)
		}
		for _, n := range nodes {
			n.stop()
		}
	})
}

// When the buffer overflows, the oldest minutes are dropped and the loss is reported.
func TestLongRedisOutage(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Sequential(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		r := newRedis(t)
		r.set(true, false)
		n := startNode(t, r, "a", t.TempDir())
		sent := int64(0)
		time.Sleep(time.Second)
		for range 100 {
			for i := range 2500 {
				n.call(fmt.Sprintf("%x.service.with.a.long.name", i*7919), 1, time.Duration(i)*time.Millisecond)
				sent++
			}
			time.Sleep(time.Minute)
		}
		minutes, lost := n.Unwritten(time.Time{}, time.Now())
		waiting, size := int64(0), 0
		for _, m := range minutes {
			waiting += m.Calls
			size += len(m.Data)
		}
		if lost.Calls == 0 || lost.Calls+waiting != sent || size > 5<<20 || lost.From.After(lost.To) {
			t.Errorf("%d sent, %d wait in %d bytes, lost are %+v", sent, waiting, size, lost)
		}
		got := ask(t, []*node{n}, timeseries.Query{Key: stats.Key{Scope: stats.Service}, From: time.Now().Add(-20 * time.Minute), To: time.Now()})
		if got.Sums.Total(stats.Service).Count != 2500*20 || len(got.Notes) != 1 {
			t.Errorf("without Redis it has %d calls and says %q", got.Sums.Total(stats.Service).Count, got.Notes.Texts())
		}
		n.stop()
	})
}
