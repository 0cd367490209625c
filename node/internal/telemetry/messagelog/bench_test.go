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
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// millionFixture holds the segments of a million messages, which all runs of the benchmark share.
var millionFixture struct {
	sync.Once
	dir string
	err error
}

func TestMain(m *testing.M) {
	code := m.Run()
	if millionFixture.dir != "" {
		_ = os.RemoveAll(millionFixture.dir)
	}
	os.Exit(code)
}

const largeRetention = `{"messages":{"keep":"all","size":"1GiB"}}`

// fill writes n messages of 100 services, of which one in a hundred failed.
func fill(dir string, snap *odb.Snapshot, n int) error {
	clock := time.Now().Add(-time.Duration(n) * 10 * time.Millisecond)
	s := openStore(dir, func() time.Time { return clock }, slog.New(slog.DiscardHandler))
	defer s.close()
	b, tracer := rulesOf(snap).retention, trace.New(discardSink{})
	for begun := 0; begun < n; begun += 1000 {
		shelves := map[string][]*encryptedRecord{}
		for i := begun; i < begun+1000; i++ {
			clock = clock.Add(10 * time.Millisecond)
			e := tracer.Begin(fmt.Sprintf("%032x", uint64(i)*0x9E3779B97F4A7C15), clock)
			e.Transport, e.Channel, e.Method, e.Path, e.Client, e.Status = "http", fmt.Sprint("channel-", i%100), "POST", "/orders/new", "10.0.0.17", 200
			e.Service = fmt.Sprint("orders.service-", i%100)
			e.End(e.BeginService(trace.Root, time.Now(), e.Service, "abc"), trace.Fault{})
			shelf := tierRoutine
			if i%100 == 7 {
				fail(e)
				shelf = tierImportant
			}
			shelves[shelf] = append(shelves[shelf], &encryptedRecord{record: recordOf(e, outcomeOf(e), false)})
		}
		for shelf, some := range shelves {
			if err := s.write(shelf, some, b); err != nil {
				return err
			}
		}
	}
	return nil
}

type discardSink struct{}

func (discardSink) Take(*trace.Exchange) {}

// lookups returns typical queries, each with few or no matches.
func lookups(n int) map[string]messageapi.MessageQuery {
	return map[string]messageapi.MessageQuery{
		"cid":     {CID: fmt.Sprintf("%032x", uint64(n/3)*0x9E3779B97F4A7C15)},
		"service": {Service: "orders.other"},
		"failed":  {Outcome: []string{"failed"}, Service: "orders.service-8"},
	}
}

// A million messages: by cid in less than 50 ms, by filter in less than a second.
func BenchmarkMillion(b *testing.B) {
	const n = 1_000_000
	snap := snapshotOf(b, largeRetention)
	millionFixture.Do(func() { // it takes a minute
		begin := time.Now()
		millionFixture.dir, millionFixture.err = os.MkdirTemp("", "messages")
		millionFixture.err = errors.Join(millionFixture.err, fill(millionFixture.dir, snap, n))
		b.Logf("%.0f messages/s are written; each takes %d bytes", n/time.Since(begin).Seconds(), diskUsage(b, millionFixture.dir)/n)
	})
	if millionFixture.err != nil {
		b.Fatal(millionFixture.err)
	}
	r := newRig(b, peertest.New(b, "one")[0], millionFixture.dir, snap)
	r.waitFlushed(b)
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
	snap, dir := snapshotOf(t, largeRetention), t.TempDir()
	if err := fill(dir, snap, n); err != nil {
		t.Fatal(err)
	}
	r := newRig(t, peertest.New(t, "one")[0], dir, snap)
	r.waitFlushed(t)
	for name, q := range lookups(n) {
		r.list(t, q) // the first look opens what the others use
		start := time.Now()
		r.list(t, q)
		testkit.Within(t, "a lookup by "+name, time.Since(start), 30*time.Millisecond)
	}
}

// Measures the cost per request when its message is stored and when it is skipped.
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
