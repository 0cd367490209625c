package scheduler_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

// cluster is a set of nodes that share an ODB. It runs in synctest time, which starts at midnight
// on 1 January 2000.
type cluster struct {
	*testing.T
	db      *sqldb.DB
	service func(ctx context.Context, o crew.Order) crew.Outcome // what all jobs call
	own     []scheduler.Own
	clock   func() time.Time
	ctx     context.Context
	running sync.WaitGroup
	ahead   atomic.Int64                          // of the ODB's clock
	slow    func(scheduler.Store) scheduler.Store // wraps the ODB of nodes that boot; may be nil

	mu     sync.Mutex
	nodes  map[string]*testNode
	calls  []call
	events []scheduler.Event
	ended  []odb.Run
}

// call is one call of a service, as the service sees it.
type call struct {
	crew.Order
	node string
	at   time.Time
}

// testNode is one node of a cluster.
type testNode struct {
	name    string
	cluster *cluster
	sched   *scheduler.Scheduler
	worker  *crew.Worker
	cut     atomic.Bool // partitioned from the other nodes and the ODB
	full    atomic.Bool // it accepts no runs
	closed  atomic.Bool // its port refuses connections, but it is still a member
	stop    context.CancelFunc
	scheduler.Store
}

func start(t *testing.T, f func(c *cluster), nodes ...string) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(tempDir(t), "odb"), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, end := withDelayedCancel(t.Context())
		c := &cluster{T: t, db: db, nodes: map[string]*testNode{}, ctx: ctx}
		c.service = func(context.Context, crew.Order) crew.Outcome { return crew.Outcome{State: odb.RunDone} }
		c.define("service", "work", map[string]any{"engine": "go"})
		defer func() {
			end()
			c.running.Wait()
			db.Close()
		}()
		for _, name := range nodes {
			c.boot(name)
		}
		f(c)
	})
}

// withDelayedCancel is like context.WithCancel, but cancel first lets pending queries finish.
//
// SQLite sleeps for up to about 2 ms on a contended lock, so a query can outlast synctest.Wait.
// Canceling it then blocks database/sql on a mutex that the query holds. That stops virtual time,
// so the sleep never ends.
func withDelayedCancel(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(parent)
	return ctx, func() {
		<-time.After(10 * time.Millisecond)
		cancel()
	}
}

// tempDir returns a directory in memory if the system has one: virtual time produces more writes
// than a disk can sync.
func tempDir(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "signalbox-test")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// boot starts or restarts a node.
func (c *cluster) boot(name string) {
	ctx, stop := withDelayedCancel(c.ctx)
	b := &testNode{name: name, cluster: c, Store: c.db, stop: stop}
	if c.slow != nil {
		b.Store = c.slow(b.Store)
	}
	b.worker = crew.New(crew.Config{Do: func(ctx context.Context, o crew.Order) crew.Outcome {
		c.mu.Lock()
		c.calls = append(c.calls, call{o, name, time.Now()})
		c.mu.Unlock()
		return c.service(ctx, o)
	}})
	s, err := scheduler.New(scheduler.Config{
		Node: name, Store: b, Crew: b, Own: c.own, Log: slog.New(slog.NewTextHandler(c.Output(), &slog.HandlerOptions{Level: slog.LevelDebug})), Clock: c.clock,
		IsIntegration: func(_ context.Context, _ *odb.Snapshot, service string) (bool, error) {
			return service == "integration", nil
		},
		OnEvent: func(e scheduler.Event) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.events = append(c.events, e)
		},
		OnRun: func(r odb.Run) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.ended = append(c.ended, r)
		},
	})
	if err != nil {
		c.Fatal(err)
	}
	b.sched = s
	c.mu.Lock()
	c.nodes[name] = b
	c.mu.Unlock()
	c.running.Go(func() { b.worker.Run(ctx) })
	c.running.Go(func() { s.Run(ctx) })
	c.running.Go(func() { b.reconcile(ctx) })
}

// reconcile applies the configuration to the scheduler, as a node's reconciler does.
func (b *testNode) reconcile(ctx context.Context) {
	known := int64(-1)
	for ctx.Err() == nil {
		if rev, err := b.cluster.db.Revision(ctx); err == nil && rev != known && !b.cut.Load() {
			if snap, err := b.cluster.db.Load(ctx); err == nil {
				known = rev
				for _, p := range b.sched.Apply(ctx, snap) {
					b.cluster.Errorf("%s: %s", p.Name, p.Reason)
				}
			}
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// kill simulates a crash of a node.
func (c *cluster) kill(name string) {
	b := c.node(name)
	b.cut.Store(true)
	b.stop()
}

func (c *cluster) node(name string) *testNode {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[name]
}

// leader returns the current leader, if any.
func (c *cluster) leader() *testNode {
	for range 300 {
		for _, b := range c.nodes {
			if !b.cut.Load() && b.sched.Status().Leads {
				return b
			}
		}
		c.advance(100 * time.Millisecond)
	}
	c.Fatal("nobody leads")
	return nil
}

var errPartitioned = odb.Errorf(odb.Unavailable, "reach", "", "the cable is cut")

// Nodes implements scheduler.Crew.
func (b *testNode) Nodes() []string {
	b.cluster.mu.Lock()
	defer b.cluster.mu.Unlock()
	var names []string
	for name, other := range b.cluster.nodes {
		if !other.full.Load() && (!other.cut.Load() || other == b) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Ask implements scheduler.Crew.
func (b *testNode) Ask(ctx context.Context, node string, a crew.Ask) (crew.Answer, error) {
	to := b.cluster.node(node)
	if to.closed.Load() {
		return crew.Answer{}, scheduler.ErrNotSent
	}
	if to != b && (b.cut.Load() || to.cut.Load()) {
		return crew.Answer{}, errPartitioned
	}
	answer := to.worker.Ask(ctx, a)
	if to != b && (b.cut.Load() || to.cut.Load()) {
		return crew.Answer{}, errPartitioned
	}
	return answer, ctx.Err()
}

// The following methods wrap the ODB to simulate a partition.

func (b *testNode) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.ReadLease(ctx, name) })
}

func (b *testNode) TakeLease(ctx context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.TakeLease(ctx, name, holder, ttl) })
}

func (b *testNode) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.RenewLease(ctx, l, ttl) })
}

func (b *testNode) lease(ask func() (odb.Lease, error)) (odb.Lease, error) {
	if b.cut.Load() {
		return odb.Lease{}, errPartitioned
	}
	l, err := ask()
	l.Expires = l.Expires.Add(time.Duration(b.cluster.ahead.Load()))
	return l, err
}

func (b *testNode) ReleaseLease(ctx context.Context, l odb.Lease) error {
	if b.cut.Load() {
		return errPartitioned
	}
	return b.Store.ReleaseLease(ctx, l)
}

func (b *testNode) WriteRuns(ctx context.Context, l odb.Lease, set odb.RunSet) error {
	if b.cut.Load() {
		return errPartitioned
	}
	return b.Store.WriteRuns(ctx, l, set)
}

// define creates or updates a definition.
func (c *cluster) define(kind, name string, spec map[string]any) {
	c.Helper()
	snap, err := c.db.Load(c.ctx)
	if err != nil {
		c.Fatal(err)
	}
	change := odb.Change{Op: odb.Create, Kind: kind, Name: name}
	if d, ok := snap.Get(kind, name); ok {
		change.Op, change.Base = odb.Update, d.Version
	}
	raw, err := json.Marshal(spec)
	if err != nil {
		c.Fatal(err)
	}
	read, err := odb.Decode(kind, raw)
	if err != nil {
		c.Fatal(err)
	}
	if change.Spec, err = odb.Encode(read); err != nil {
		c.Fatal(err)
	}
	c.change(change)
}

func (c *cluster) change(changes ...odb.Change) {
	c.Helper()
	if _, err := c.db.Apply(c.ctx, odb.ChangeSet{Actor: odb.Actor{Name: "test", Source: "api"}, Changes: changes}); err != nil {
		c.Fatal(err)
	}
}

// job creates or updates a job that calls the service.
func (c *cluster) job(name string, spec map[string]any) {
	c.Helper()
	spec["service"] = "work"
	c.define("job", name, spec)
}

// id returns the id of a job.
func (c *cluster) id(job string) string {
	c.Helper()
	snap, err := c.db.Load(c.ctx)
	if err != nil {
		c.Fatal(err)
	}
	d, ok := snap.Get("job", job)
	if !ok {
		c.Fatalf("there is no job %s", job)
	}
	return d.ID
}

// ledger returns all rows, sorted by planned time and then by name.
func (c *cluster) ledger() []odb.Run {
	c.Helper()
	var all []odb.Run
	for q := (odb.RunQuery{Oldest: true, Limit: 1000}); ; q.Before = all[len(all)-1].ID {
		page, err := c.db.ListRuns(c.ctx, q)
		if err != nil {
			c.Fatal(err)
		}
		all = append(all, page...)
		if len(page) < q.Limit {
			slices.SortStableFunc(all, func(a, b odb.Run) int { return cmp.Or(a.Planned.Compare(b.Planned), cmp.Compare(a.Name, b.Name)) })
			return all
		}
	}
}

// wantLedger compares the ledger with lines of the form "00:01:00 job state, reason".
func (c *cluster) wantLedger(want ...string) {
	c.Helper()
	var got []string
	for _, r := range c.ledger() {
		line := fmt.Sprintf("%s %s %s", r.Planned.UTC().Format("15:04:05"), r.Name, r.State)
		if r.Origin != odb.BySchedule {
			line += " by " + string(r.Origin)
		}
		if r.Attempt > 1 {
			line += fmt.Sprintf(" #%d", r.Attempt)
		}
		if r.Reason != "" {
			line += ", " + r.Reason
		}
		got = append(got, line)
	}
	if !slices.Equal(got, want) {
		c.Errorf("the ledger has\n\t%s\nwant\n\t%s", strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}

// advance advances virtual time by d.
func (c *cluster) advance(d time.Duration) {
	c.mu.Lock()
	c.mu.Unlock() //nolint:staticcheck // only orders reads and writes
	<-time.After(d)
	synctest.Wait() // let everything due at this instant finish
	c.mu.Lock()
	c.mu.Unlock() //nolint:staticcheck // as above
}

// advanceTo advances virtual time to a time on the first day.
func (c *cluster) advanceTo(clock string) {
	at, err := time.Parse("15:04:05", clock)
	if err != nil {
		panic(err)
	}
	midnight := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	c.advance(time.Until(midnight.Add(at.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)))))
}

// sleepingService returns a service that runs for d unless it is canceled.
func sleepingService(d time.Duration) func(context.Context, crew.Order) crew.Outcome {
	return func(ctx context.Context, _ crew.Order) crew.Outcome {
		select {
		case <-time.After(d):
			return crew.Outcome{State: odb.RunDone}
		case <-ctx.Done():
			return crew.Outcome{State: odb.RunFailed, Reason: context.Cause(ctx).Error()}
		}
	}
}

func ownJobs() []scheduler.Own {
	minutely := timetable.Rule{Cron: "* * * * *"}
	return []scheduler.Own{
		{Name: "clean", Rule: minutely, Do: func(context.Context) (string, error) { return "removed 3 rows", nil }},
		{Name: "broken", Rule: minutely, Do: func(context.Context) (string, error) { panic("oh") }},
	}
}
