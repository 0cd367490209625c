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

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

// cluster is some nodes that share an ODB, in the time of synctest, which begins on
// 1 January 2000 at midnight.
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
	nodes  map[string]*box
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

// box is a node.
type box struct {
	name   string
	all    *cluster
	leads  *scheduler.Scheduler
	worker *crew.Worker
	cut    atomic.Bool // the network does not reach it, nor it the ODB
	full   atomic.Bool // it takes no runs
	stop   context.CancelFunc
	scheduler.Store
}

func start(t *testing.T, f func(c *cluster), nodes ...string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(folder(t), "odb"), Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		ctx, end := context.WithCancel(t.Context())
		c := &cluster{T: t, db: db, nodes: map[string]*box{}, ctx: ctx}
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

// folder returns one in memory, where the system has that: in virtual time more is written
// than a disk can sync.
func folder(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "signalbox-test")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// boot starts a node, or a new process of one.
func (c *cluster) boot(name string) {
	ctx, stop := context.WithCancel(c.ctx)
	b := &box{name: name, all: c, Store: c.db, stop: stop}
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
	b.leads = s
	c.mu.Lock()
	c.nodes[name] = b
	c.mu.Unlock()
	c.running.Go(func() { b.worker.Run(ctx) })
	c.running.Go(func() { s.Run(ctx) })
	c.running.Go(func() { b.follow(ctx) })
}

// follow hands the configuration to the scheduler, as a node's reconciler does.
func (b *box) follow(ctx context.Context) {
	known := int64(-1)
	for ctx.Err() == nil {
		if rev, err := b.all.db.Revision(ctx); err == nil && rev != known && !b.cut.Load() {
			if snap, err := b.all.db.Load(ctx); err == nil {
				known = rev
				for _, p := range b.leads.Apply(ctx, snap) {
					b.all.Errorf("%s: %s", p.Name, p.Reason)
				}
			}
		}
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
	}
}

// kill ends a node's process without a word to anybody.
func (c *cluster) kill(name string) {
	b := c.node(name)
	b.cut.Store(true)
	b.stop()
}

func (c *cluster) node(name string) *box {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nodes[name]
}

// leader returns the node that leads, when one does.
func (c *cluster) leader() *box {
	for range 300 {
		for _, b := range c.nodes {
			if !b.cut.Load() && b.leads.Status().Leads {
				return b
			}
		}
		c.pass(100 * time.Millisecond)
	}
	c.Fatal("nobody leads")
	return nil
}

var errCut = odb.Errorf(odb.Unavailable, "reach", "", "the cable is cut")

// Nodes implements scheduler.Crew.
func (b *box) Nodes() []string {
	b.all.mu.Lock()
	defer b.all.mu.Unlock()
	var names []string
	for name, other := range b.all.nodes {
		if !other.full.Load() && (!other.cut.Load() || other == b) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Ask implements scheduler.Crew.
func (b *box) Ask(ctx context.Context, node string, a crew.Ask) (crew.Answer, error) {
	to := b.all.node(node)
	if to != b && (b.cut.Load() || to.cut.Load()) {
		return crew.Answer{}, errCut
	}
	answer := to.worker.Ask(ctx, a)
	if to != b && (b.cut.Load() || to.cut.Load()) {
		return crew.Answer{}, errCut
	}
	return answer, ctx.Err()
}

// The way to the ODB of a node that is cut off.

func (b *box) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.ReadLease(ctx, name) })
}

func (b *box) TakeLease(ctx context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.TakeLease(ctx, name, holder, ttl) })
}

func (b *box) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	return b.lease(func() (odb.Lease, error) { return b.Store.RenewLease(ctx, l, ttl) })
}

func (b *box) lease(ask func() (odb.Lease, error)) (odb.Lease, error) {
	if b.cut.Load() {
		return odb.Lease{}, errCut
	}
	l, err := ask()
	l.Expires = l.Expires.Add(time.Duration(b.all.ahead.Load()))
	return l, err
}

func (b *box) ReleaseLease(ctx context.Context, l odb.Lease) error {
	if b.cut.Load() {
		return errCut
	}
	return b.Store.ReleaseLease(ctx, l)
}

func (b *box) WriteRuns(ctx context.Context, l odb.Lease, set odb.RunSet) error {
	if b.cut.Load() {
		return errCut
	}
	return b.Store.WriteRuns(ctx, l, set)
}

// define makes or changes a definition.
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

// job makes or changes a job that calls the service.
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

// ledger returns all rows, the earliest planned first, and of one instant by their names.
func (c *cluster) ledger() []odb.Run {
	c.Helper()
	var all []odb.Run
	for q := (odb.RunQuery{Oldest: true, Limit: 1000}); ; q.Before = all[len(all)-1].ID {
		page, err := c.db.ListRuns(c.ctx, q)
		if err != nil {
			c.Fatal(err)
		}
		if all = append(all, page...); len(page) < q.Limit {
			slices.SortStableFunc(all, func(a, b odb.Run) int { return cmp.Or(a.Planned.Compare(b.Planned), cmp.Compare(a.Name, b.Name)) })
			return all
		}
	}
}

// wants compares the ledger with lines of the form "00:01:00 job state, reason".
func (c *cluster) wants(want ...string) {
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

// pass lets so much time go by.
func (c *cluster) pass(d time.Duration) {
	c.mu.Lock()
	c.mu.Unlock() //nolint:staticcheck // it only puts into order who reads and who writes
	<-time.After(d)
	synctest.Wait() // what is due at the same instant happens first
	c.mu.Lock()
	c.mu.Unlock() //nolint:staticcheck // as above
}

// until lets time go by until a time of the first day.
func (c *cluster) until(clock string) {
	at, err := time.Parse("15:04:05", clock)
	if err != nil {
		panic(err)
	}
	midnight := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	c.pass(time.Until(midnight.Add(at.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)))))
}

// takes is a service that takes so long, unless it is ended before.
func takes(d time.Duration) func(context.Context, crew.Order) crew.Outcome {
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
