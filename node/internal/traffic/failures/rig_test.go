package failures

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// rig is the running log and the manager of one node, with fake services that record their calls.
type rig struct {
	*Manager
	tracer  *trace.Tracer
	dir     string
	runs    *ledger
	members []odb.Member
	clock   *testClock
	out     *testkit.Buffer
	stop    func()

	mu    sync.Mutex
	calls []*service.Call
	fails error // the error that the services return
}

type testClock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *testClock) get() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *testClock) add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

// snapshotOf returns a configuration with a monitoring definition and channels.
func snapshotOf(t testing.TB, monitoring string, channels ...string) *odb.Snapshot {
	t.Helper()
	defs := []odb.Definition{{ID: "m", Kind: "monitoring", Name: "main", Version: 1, Spec: json.RawMessage(monitoring)}}
	for i, spec := range channels {
		name := fmt.Sprintf("channel-%d", i)
		defs = append(defs, odb.Definition{ID: name, Kind: "channel", Name: name, Version: 1, Spec: json.RawMessage(spec)})
	}
	if len(channels) > 0 {
		defs = append(defs, odb.Definition{ID: "s", Kind: "service", Name: "orders", Version: 1, Spec: json.RawMessage(`{"engine":"go"}`)})
	}
	snap, err := odb.NewSnapshot(1, defs)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

// newRig starts the log of a node in a folder.
func newRig(t testing.TB, n *peertest.Node, dir string, snap *odb.Snapshot) *rig {
	t.Helper()
	ring, err := security.OpenKeyring(filepath.Join(t.TempDir(), "keys", "secrets"))
	if err != nil {
		t.Fatal(err)
	}
	r := &rig{tracer: trace.New(), dir: dir, runs: &ledger{}, clock: &testClock{now: time.Now()}, out: &testkit.Buffer{}}
	log := slog.New(slog.NewTextHandler(r.out, nil))
	messages := messagelog.New(messagelog.Config{
		Node: n.Name, ID: n.ID, Dir: dir, Nodes: n.Nodes, Cipher: ring, Runs: r.runs, Log: log, Now: r.clock.get, HostNow: r.clock.get, QueryWait: testkit.Patience,
		Members: func() []odb.Member { return r.members },
	})
	r.Manager = New(Config{
		Messages: messages, Nodes: n.Nodes, Runs: r.runs, Log: log,
		Sender: &Sender{
			Tracer: r.tracer, Invoker: r, Services: service.NewRegistry(), Snapshot: func() *odb.Snapshot { return snap },
			InvokerAt: func(_ context.Context, service, hash string) (Invoker, func(), error) {
				return nil, nil, fmt.Errorf("the code %s of %s was removed", hash, service)
			},
		},
	})
	r.tracer.Tell(messages)
	messages.Apply(t.Context(), snap)
	messages.Handle(n.Mux)
	r.Handle(n.Mux)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- messages.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() {
		r.stop()
		if t.Failed() {
			t.Log(r.out)
		}
	})
	return r
}

// Invoke replaces the services.
func (r *rig) Invoke(_ context.Context, c *service.Call) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = append(r.calls, c)
	if e := c.Exchange; e != nil {
		e.Service, e.Input, e.Fault = c.Service, c.Input, service.AsError(r.fails).Fault()
		if r.fails == nil {
			e.Fault = trace.Fault{}
		}
	}
	return []byte(`"done"`), r.fails
}

// callCount returns how often services were called.
func (r *rig) callCount() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.calls)
}

type noRuns struct{ odb.Runs }

func (noRuns) ListRuns(context.Context, odb.RunQuery) ([]odb.Run, error) { return nil, nil }

// exchange records a successful exchange, after applying change to it.
func (r *rig) exchange(cid string, change func(*trace.Exchange)) {
	e := r.tracer.Begin(cid, r.clock.get())
	e.Transport, e.Channel, e.Service, e.Method, e.Path = "http", "channel-0", "orders", "POST", "/orders"
	e.Status, e.Input, e.Output = http.StatusOK, []byte(`{"name":"Ada","iban":"DE1"}`), []byte(`{"id":1}`)
	e.End(e.BeginService(trace.Root, time.Now(), "orders", "abc"), trace.Fault{})
	e.Took = time.Millisecond // otherwise real time decides whether the message is slow
	if change != nil {
		change(e)
	}
	r.tracer.End(e)
}

// fail marks an exchange as failed.
func fail(e *trace.Exchange) {
	e.Status, e.Fault = 500, trace.Fault{Status: 500, Code: "internal", Message: "the service failed: no such order", Place: "orders.ts:3"}
}

// waitFlushed waits until all queued messages are written.
func (r *rig) waitFlushed(t testing.TB) {
	t.Helper()
	if err := r.log.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// list returns the messages that a query selects, over all pages.
func (r *rig) list(t testing.TB, q messageapi.MessageQuery) []messageapi.Message {
	t.Helper()
	var all []messageapi.Message
	for {
		page, err := r.List(t.Context(), q, reader)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page.Items...)
		if q.After = page.Next; q.After == "" {
			return all
		}
	}
}

// reader may read and search content.
var reader = content.For(odb.Admin, odb.Admin)
