package scheduler_test

import (
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
)

// TestMissed stops the scheduler for a while.
func TestMissed(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	for policy, want := range map[string][]string{
		"skip": {
			"00:10:00 job done",
			"00:20:00 job skipped, no scheduler was available, and the job skips missed runs",
			"00:30:00 job skipped, no scheduler was available, and the job skips missed runs",
			"00:40:00 job done",
		},
		"once": {
			"00:10:00 job done",
			"00:20:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:30:00 job done",
			"00:40:00 job done",
		},
		"all": {"00:10:00 job done", "00:20:00 job done", "00:30:00 job done", "00:40:00 job done"},
	} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			start(t, func(c *cluster) {
				c.service = sleepingService(30 * time.Second)
				c.job("job", map[string]any{"interval": "10m", "missed": policy})
				c.advanceTo("00:15:00")
				c.kill("n1")
				c.advanceTo("00:35:00")
				c.boot("n2")
				c.advanceTo("00:45:00")
				c.wantLedger(want...)
			}, "n1")
		})
	}
}

// TestLostNode kills a node during a run, together with the leader.
func TestLostNode(t *testing.T) {
	testkit.NoRerun(t)
	for name, x := range map[string]struct {
		policy string
		leads  bool // the node that is lost
		want   []string
		calls  int
	}{
		"again":             {"again", false, []string{"00:01:00 job done #2"}, 2},
		"again, the leader": {"again", true, []string{"00:01:00 job done #2"}, 2},
		"leave":             {"leave", false, []string{"00:01:00 job unknown, node n2 stopped responding"}, 1},
		"auto":              {"auto", false, []string{"00:01:00 job unknown, node n2 stopped responding"}, 1},
		"leave, the leader": {"leave", true, []string{"00:01:00 job unknown, node n1 stopped responding"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			start(t, func(c *cluster) {
				c.leader()
				c.boot("n2")
				c.node("n1").full.Store(!x.leads)
				c.node("n2").full.Store(x.leads)
				c.service = sleepingService(30 * time.Second)
				c.job("job", map[string]any{"at": "2000-01-01 00:01", "lost": x.policy})
				c.advanceTo("00:01:10")
				if len(c.calls) != 1 {
					c.Fatalf("%d calls; want 1", len(c.calls))
				}
				c.node("n1").full.Store(false)
				c.node("n2").full.Store(false)
				c.kill(c.calls[0].node)
				c.advanceTo("00:05:00")
				c.wantLedger(x.want...)
				if len(c.calls) != x.calls {
					c.Errorf("%d calls; want %d", len(c.calls), x.calls)
				}
				if c.calls[0].Run != c.calls[len(c.calls)-1].Run {
					c.Error("the second call has another idempotency key")
				}
			}, "n1")
		})
	}
}

// TestRestartedNode restarts a node between two asks. Its report numbers restart too, and must not
// be mistaken for ones already received.
func TestRestartedNode(t *testing.T) {
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.leader()
		c.boot("n2")
		c.node("n1").full.Store(true)
		c.job("job", map[string]any{"cron": "* * * * *", "end": "2000-01-01 00:04:30"})
		c.advanceTo("00:03:30")
		c.node("n2").stop()
		c.boot("n2")
		c.advanceTo("00:04:10")
		c.wantLedger("00:01:00 job done", "00:02:00 job done", "00:03:00 job done", "00:04:00 job done")
	}, "n1")
}

// TestLateReport has a node report a run's outcome after a partition heals.
func TestLateReport(t *testing.T) {
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.leader()
		c.boot("n2")
		c.node("n1").full.Store(true)
		c.service = sleepingService(30 * time.Second)
		c.job("job", map[string]any{"at": "2000-01-01 00:01", "lost": "leave"})
		c.advanceTo("00:01:10")
		c.node("n2").cut.Store(true)
		c.advanceTo("00:02:00")
		c.wantLedger("00:01:00 job unknown, node n2 stopped responding")
		c.node("n2").cut.Store(false)
		c.advanceTo("00:02:10")
		c.wantLedger("00:01:00 job done")
	}, "n1")
}

// TestPartitionedLeader partitions a leader that keeps working. Its successor finds its runs and duplicates
// none.
func TestPartitionedLeader(t *testing.T) {
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		first := c.leader()
		c.boot("n2")
		c.service = sleepingService(20 * time.Second)
		c.job("job", map[string]any{"cron": "* * * * *", "end": "2000-01-01 00:03:30", "overlap": "allow", "lost": "again"})
		c.advanceTo("00:01:05")
		first.stop() // a clean stop, which cancels its running calls
		c.advanceTo("00:05:00")
		c.wantLedger("00:01:00 job done #2", "00:02:00 job done", "00:03:00 job done")
		if s := c.node("n2").sched.Status(); !s.Leads || s.Term != 2 || s.Leader != "n2" {
			c.Errorf("the status is %+v", s)
		}
	}, "n1")
}

// TestEdits changes jobs shortly before and after they are due.
func TestEdits(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.job("moved", map[string]any{"cron": "10 0 * * *"})
		c.job("off", map[string]any{"cron": "10 0 * * *"})
		c.job("renamed", map[string]any{"cron": "10 0 * * *"})
		c.job("gone", map[string]any{"cron": "10 0 * * *"})
		c.advanceTo("00:05:00")
		c.kill("n1") // no leader sees the changes as they happen
		c.job("moved", map[string]any{"cron": "6 0 * * *"})
		c.advanceTo("00:07:00")
		c.job("moved", map[string]any{"cron": "8 0 * * *"})
		c.job("off", map[string]any{"cron": "10 0 * * *", "enabled": false})
		snap, _ := c.db.Load(c.Context())
		d, _ := snap.Get("job", "renamed")
		g, _ := snap.Get("job", "gone")
		c.change(odb.Change{Op: odb.Rename, Kind: "job", Name: "renamed", NewName: "new", Base: d.Version}, odb.Change{Op: odb.Delete, Kind: "job", Name: "gone", Base: g.Version})
		c.advanceTo("00:12:00")
		c.boot("n2")
		c.advanceTo("00:13:00")
		c.wantLedger(
			"00:06:00 moved skipped, no scheduler was available; a later run catches up instead",
			"00:08:00 moved done", "00:10:00 new done",
		)
	}, "n1")
}

// TestClockSet sets the ODB's clock forward and back.
func TestClockSet(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.job("job", map[string]any{"cron": "*/2 * * * *"})
		c.advanceTo("00:01:30")
		c.ahead.Store(int64(10 * time.Minute)) // the ODB's clock shows 00:11:30
		c.advanceTo("00:01:50")
		c.wantLedger(
			"00:02:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:04:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:06:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:08:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:10:00 job done",
		)
		if found, err := odb.RunsWithCID(c.ctx, c.db, c.calls[0].CID); err != nil || len(found) != 1 {
			c.Errorf("by its correlation id the run is found as %+v, %v", found, err)
		}
		c.ahead.Store(0)
		c.advanceTo("00:15:00")
		planned := ""
		for _, call := range c.calls {
			planned += call.Planned.Format("15:04 ")
		}
		if planned != "00:10 00:02 00:04 00:06 00:08 00:12 00:14 " { // only the early run is not repeated
			c.Errorf("the calls are of %s", planned)
		}
		if !slices.ContainsFunc(c.events, func(e scheduler.Event) bool { return e.Kind == scheduler.EventClock }) {
			c.Error("no event tells that the clock was set back")
		}
	}, "n1")
}

// TestWrongClock checks that a leader with a skewed clock yields to another node, if there is one.
func TestWrongClock(t *testing.T) {
	start(t, func(c *cluster) {
		c.clock = func() time.Time { return time.Now().Add(time.Hour) }
		c.boot("n1")
		c.advanceTo("00:01:00")
		if s := c.node("n1").sched.Status(); !s.Leads || s.ClockOff.Round(time.Second) != time.Hour || s.Term > 2 {
			c.Errorf("alone with a wrong clock, the status is %+v", s)
		}
		c.clock = nil
		c.boot("n2")
		c.node("n1").stop()
		c.advanceTo("00:02:00")
		c.clock = func() time.Time { return time.Now().Add(time.Hour) }
		c.boot("n3")
		c.node("n2").stop()
		c.clock = nil
		c.boot("n4")
		c.advanceTo("00:03:00")
		if !c.node("n4").sched.Status().Leads {
			c.Error("the node with the wrong clock leads, and not the other one")
		}
	})
}

// TestBuiltinJobs runs built-in jobs on the leader.
func TestBuiltinJobs(t *testing.T) {
	start(t, func(c *cluster) {
		c.own = ownJobs()
		c.boot("n1")
		c.advanceTo("00:03:30")
		c.wantLedger(
			"00:01:00 broken failed, panic: oh", "00:01:00 clean done",
			"00:02:00 broken failed, panic: oh", "00:02:00 clean done",
			"00:03:00 broken failed, panic: oh", "00:03:00 clean done",
		)
		if r := c.ledger()[1]; !r.Own || r.Output != "removed 3 rows" || r.Node != "n1" {
			c.Errorf("the row is %+v", r)
		}
	})
}
