package messagelog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

// many has the files of a million messages, which all runs of the benchmark share.
var many struct {
	sync.Once
	dir string
	err error
}

func TestMain(m *testing.M) {
	code := m.Run()
	if many.dir != "" {
		_ = os.RemoveAll(many.dir)
	}
	os.Exit(code)
}

const roomy = `{"messages":{"keep":"all","size":"1GiB"}}`

// fill writes n messages of 100 services, of which one in a hundred failed.
func fill(dir string, snap *odb.Snapshot, n int) error {
	clock := time.Now().Add(-time.Duration(n) * 10 * time.Millisecond)
	s := openStore(dir, func() time.Time { return clock }, slog.New(slog.DiscardHandler))
	defer s.close()
	b, tracer := rulesOf(snap).bounds, trace.New(nobody{})
	for begun := 0; begun < n; begun += 1000 {
		shelves := map[string][]*sealed{}
		for i := begun; i < begun+1000; i++ {
			clock = clock.Add(10 * time.Millisecond)
			e := tracer.Begin(fmt.Sprintf("%032x", uint64(i)*0x9E3779B97F4A7C15), clock)
			e.Transport, e.Channel, e.Method, e.Path, e.Client, e.Status = "http", fmt.Sprint("channel-", i%100), "POST", "/orders/new", "10.0.0.17", 200
			e.Service = fmt.Sprint("orders.service-", i%100)
			e.End(e.BeginService(trace.Root, time.Now(), e.Service, "abc"), trace.Fault{})
			shelf := shelfOthers
			if i%100 == 7 {
				fail(e)
				shelf = shelfMatters
			}
			shelves[shelf] = append(shelves[shelf], &sealed{record: recordOf(e, outcomeOf(e), false)})
		}
		for shelf, some := range shelves {
			if err := s.write(shelf, some, b); err != nil {
				return err
			}
		}
	}
	return nil
}

type nobody struct{}

func (nobody) Take(*trace.Exchange) {}

// lookups are what people look for; each finds what is rare or not there at all.
func lookups(n int) map[string]api.MessageQuery {
	return map[string]api.MessageQuery{
		"cid":     {CID: fmt.Sprintf("%032x", uint64(n/3)*0x9E3779B97F4A7C15)},
		"service": {Service: "orders.other"},
		"failed":  {Outcome: []string{"failed"}, Service: "orders.service-8"},
	}
}

// A million messages: by cid in less than 50 ms, by filter in less than a second.
func BenchmarkMillion(b *testing.B) {
	const n = 1_000_000
	snap := snapshotOf(b, roomy)
	many.Do(func() { // it takes a minute
		begin := time.Now()
		many.dir, many.err = os.MkdirTemp("", "messages")
		many.err = errors.Join(many.err, fill(many.dir, snap, n))
		b.Logf("%.0f messages/s are written; each takes %d bytes", n/time.Since(begin).Seconds(), taken(b, many.dir)/n)
	})
	if many.err != nil {
		b.Fatal(many.err)
	}
	r := newRig(b, peertest.New(b, "one")[0], many.dir, snap)
	r.settled(b)
	for name, q := range lookups(n) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if got := r.list(b, q); len(got) > 1 {
					b.Fatalf("%d messages were found", len(got))
				}
			}
		})
	}
}

// The short form: a hundredth of the messages.
func TestFast(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const n = 10_000
	snap, dir := snapshotOf(t, roomy), t.TempDir()
	if err := fill(dir, snap, n); err != nil {
		t.Fatal(err)
	}
	r := newRig(t, peertest.New(t, "one")[0], dir, snap)
	r.settled(t)
	for name, q := range lookups(n) {
		r.list(t, q) // the first look opens what the others use
		start := time.Now()
		r.list(t, q)
		testkit.Within(t, "a lookup by "+name, time.Since(start), 30*time.Millisecond)
	}
}

// What it costs a request that its message is kept, and that it is not.
func BenchmarkTake(b *testing.B) {
	for name, monitoring := range map[string]string{"kept": `{"messages":{"keep":"all"}}`, "left out": `{"messages":{"keep":"failed"}}`} {
		b.Run(name, func(b *testing.B) {
			r := newRig(b, peertest.New(b, "one")[0], b.TempDir(), snapshotOf(b, monitoring))
			e := r.tracer.Begin("cid", time.Now())
			e.Service, e.Status, e.Input = "orders", 200, []byte(`{"name":"Ada"}`)
			e.End(e.BeginService(trace.Root, time.Now(), "orders", "abc"), trace.Fault{})
			b.ReportAllocs()
			for b.Loop() {
				r.Take(e)
			}
		})
	}
}
