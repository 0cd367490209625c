package replica

import (
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

const day = 24 * time.Hour

// steppedODB is an ODB whose clock a test sets.
type steppedODB struct {
	t      *testing.T
	offset atomic.Int64
	noRTC  bool
	runs   bool // all members support workflows
	store  interface {
		odb.Store
		odb.Durable
		odb.Workflows
	}
	follow  func() (time.Duration, error)
	restart func()
}

func (o *steppedODB) now() time.Time { return time.Now().Round(0).Add(time.Duration(o.offset.Load())) }

func (o *steppedODB) use(b *testNode) {
	o.store, o.follow = b.Store, func() (time.Duration, error) { return b.FollowClock(o.t.Context(), !o.noRTC) }
}

func onSteppedODBs(t *testing.T, test func(*steppedODB)) {
	t.Run("sqlite", func(t *testing.T) {
		o, dsn := &steppedODB{t: t, runs: true}, "sqlite:"+filepath.Join(tempFolder(t), "odb.sqlite")
		o.restart = func() {
			db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: dsn, Clock: o.now, Log: testLog(t)})
			must(t, err)
			t.Cleanup(func() { db.Close() })
			o.store, o.follow = db, func() (time.Duration, error) { return db.FollowClock(t.Context(), !o.noRTC) }
		}
		o.restart()
		test(o)
	})
	t.Run("replicated", func(t *testing.T) {
		o := &steppedODB{t: t, runs: true}
		b := newTestNode(t, "only", steady, func(c *Config) { c.Clock = o.now })
		must(t, b.Begin(t.Context(), b.address))
		o.restart = func() {
			must(t, b.Close())
			b.open(t)
			leaderOf(t, []*testNode{b})
			o.use(b)
		}
		o.restart()
		test(o)
	})
}

// step sets the clock's offset and requires the ODB to step by the given amount.
func (o *steppedODB) step(offset, want time.Duration) {
	o.t.Helper()
	o.offset.Store(int64(offset))
	if by, err := o.follow(); err != nil || (by-want).Abs() > 10*time.Minute {
		o.t.Fatalf("the ODB stepped by %s, want %s: %v", by, want, err)
	}
}

func (o *steppedODB) publish(name string, lasts time.Duration) (duplicate bool) {
	out, err := o.store.Enqueue(o.t.Context(), []odb.Publication{{ID: name, Remember: lasts, Delay: lasts, Queues: []odb.QueueLimit{{Queue: name}}}})
	must(o.t, err)
	return out[0].Duplicate
}

// write stores a delayed message with an ID, a workflow run, a once result and a lease, as a node with a scheduler would.
func (o *steppedODB) write(name string, lasts time.Duration) {
	ctx := o.t.Context()
	o.publish(name, lasts)
	if o.runs {
		startRun(o.t, o.store, name, lasts)
	}
	once, err := o.store.BeginOnce(ctx, name, "first", time.Hour, false)
	must(o.t, err)
	must(o.t, o.store.EndOnce(ctx, once, lasts))
	l, err := o.store.TakeLease(ctx, name, "first", time.Hour)
	must(o.t, err)
	must(o.t, o.store.WriteRuns(ctx, l, odb.RunSet{Progress: &odb.Progress{Until: o.now()}}))
}

// startRun stores a run that waits for a delayed message.
func startRun(t *testing.T, s odb.Workflows, id string, delay time.Duration) {
	status := odb.WorkflowStatus{Workflow: "order", State: odb.WorkflowWaiting}
	_, err := s.ChangeWorkflowRuns(t.Context(), []odb.WorkflowChange{{
		Run:   odb.WorkflowRun{Key: sqldb.HashMessageID("", id), ID: id, Version: 1, WorkflowStatus: status},
		DueIn: &delay, Wake: &odb.Publication{Delay: delay, Queues: []odb.QueueLimit{{Queue: "wake"}}},
	}})
	must(t, err)
}

// due returns when a delayed message is due, and checks that the run of the same name agrees.
func (o *steppedODB) due(name string) time.Duration {
	states, err := o.store.QueueStates(o.t.Context())
	must(o.t, err)
	due := states[slices.IndexFunc(states, func(s odb.QueueState) bool { return s.Queue == name })].NextDue
	if !o.runs {
		return due
	}
	h, err := o.store.ReadWorkflowRun(o.t.Context(), sqldb.HashMessageID("", name))
	if must(o.t, err); (h.Run.Due.Sub(h.Now) - due).Abs() > 10*time.Minute {
		o.t.Errorf("%s: the run is due in %s, want %s", name, h.Run.Due.Sub(h.Now), due)
	}
	return due
}

func (o *steppedODB) wantLeft(name string, want time.Duration) {
	o.t.Helper()
	once, err := o.store.BeginOnce(o.t.Context(), name, "second", time.Hour, false)
	must(o.t, err)
	l, err := o.store.ReadLease(o.t.Context(), name)
	must(o.t, err)
	if due := o.due(name); once.Holder != "first" || max((due-want).Abs(), (once.Left-want).Abs(), l.Left-time.Hour) > 10*time.Minute {
		o.t.Errorf("%s: due in %s, result of %s retained for %s, want %s; lease held for %s", name, due, once.Holder, once.Left, want, l.Left)
	}
	if !o.publish(name, want) {
		o.t.Errorf("%s: a duplicate was accepted", name)
	}
}

func TestDeadlinesFollowSteps(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	onSteppedODBs(t, func(o *steppedODB) {
		o.step(0, 0)
		o.write("before", day)
		for _, by := range []time.Duration{2 * day, -2 * day} {
			o.offset.Store(int64(by))
			o.wantLeft("before", day)
			o.step(by, by)
			o.write(by.String(), time.Hour)
			o.wantLeft("before", day)
			o.step(0, -by)
			o.wantLeft("before", day)
			o.wantLeft(by.String(), time.Hour)
		}
		o.step(-2*day, -2*day)
		o.offset.Store(0) // corrected while the node is stopped
		o.restart()
		o.step(0, 2*day)
		o.wantLeft("before", day)
	})
}

func TestOlderDelaysFollowJumps(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	onSteppedODBs(t, func(o *steppedODB) {
		o.write("older", day)
		o.restart()
		var previous time.Duration
		for _, offset := range []time.Duration{0, 30 * day, 0, time.Hour, -2 * day, 2 * day, 0} {
			o.step(offset, offset-previous)
			o.wantLeft("older", day)
			previous = offset
		}
	})
}

// Without calls of FollowClock, a store writes what earlier releases did.
func TestFutureTimesRecover(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	onSteppedODBs(t, func(o *steppedODB) {
		o.write("before", 7*day)
		o.offset.Store(int64(2 * day))
		o.write("during", time.Hour)
		o.offset.Store(0)
		o.restart()
		o.step(0, -2*day)
		o.restart()
		o.step(0, 0)
		o.write("after", time.Hour)
		o.wantLeft("before", 7*day)
		o.wantLeft("during", time.Hour)
		o.wantLeft("after", time.Hour)
	})
}

func TestMonthWithoutPower(t *testing.T) {
	t.Parallel()
	const month = 30 * day
	onSteppedODBs(t, func(o *steppedODB) {
		o.write("rtc", day)
		o.restart()
		if o.step(month, 0); o.due("rtc") > 0 || o.publish("rtc", day) {
			o.t.Error("the outage did not count")
		}
		o.write("no rtc", day)
		o.write("long", month+day)
		o.noRTC = true
		o.restart()
		o.step(month, 0)
		o.write("before the clock is set", day)
		o.noRTC = false
		if o.step(2*month, month); o.due("no rtc") > 0 {
			o.t.Error("the outage did not count for the delay")
		}
		o.wantLeft("before the clock is set", day)
		o.step(2*month, 0)
		if o.step(3*month, month); (o.due("long") - day).Abs() > time.Hour {
			o.t.Errorf("after a later jump, the message is due in %s", o.due("long"))
		}
	})
}

func TestTimeStepWaitsForOlderMembers(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	o := &steppedODB{t: t}
	all := newGroup(t, steady, func(c *Config) {
		c.Clock = o.now
		if c.ID == "box2" {
			c.format = 4
		}
	})
	all[0].takeLead(t)
	o.use(all[0])
	o.offset.Store(int64(2 * day))
	o.write("during", time.Hour)
	o.offset.Store(0)
	if by, err := o.follow(); err == nil || by > -day {
		t.Fatalf("with an older member: %s, %v", by, err)
	}
	o.write("stalled", time.Hour)
	requireSameRows(t, all)
	must(t, all[2].Close())
	all[2].cfg.format = newestFormat
	all[2].open(t)
	o.step(0, -2*day)
	o.wantLeft("stalled", time.Hour)
	requireSameRows(t, all)
}

func TestLeaderWaitsForClockCheck(t *testing.T) {
	t.Parallel()
	o := &steppedODB{t: t}
	o.offset.Store(int64(2 * day))
	all := newGroup(t, steady, func(c *Config) {
		c.Clock, c.ClockUnchecked = o.now, func() bool { return o.offset.Swap(0) != 0 }
	})
	must(t, all[0].SetMark(t.Context(), "m", "v"))
	if m, err := all[0].Mark(t.Context(), "m"); err != nil || time.Until(m.At) > time.Hour {
		t.Errorf("the first write is dated %s: %v", m.At, err)
	}
}
