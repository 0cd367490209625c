package scheduler_test

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler"
	"signalbox.internal/scheduler/crew"
)

// TestODBUnavailable stops the ODB during a run: the outcome is not lost, and no new run starts.
func TestODBUnavailable(t *testing.T) {
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.service = sleepingService(30 * time.Second)
		c.job("job", map[string]any{"cron": "* * * * *", "overlap": "queue"})
		c.advanceTo("00:01:10")
		c.node("n1").cut.Store(true)
		c.advanceTo("00:04:00")
		if len(c.calls) != 1 {
			c.Errorf("%d calls while the ODB was away; want the one from before", len(c.calls))
		}
		if s := c.node("n1").sched.Status(); s.Leads || s.Err == nil {
			c.Errorf("the status is %+v", s)
		}
		c.node("n1").cut.Store(false)
		c.advanceTo("00:05:50")
		c.wantLedger(
			"00:01:00 job done",
			"00:02:00 job skipped, no scheduler was available; a later run catches up instead",
			"00:03:00 job done", "00:04:00 job done", "00:05:00 job done",
		)
	}, "n1")
}

// TestRestored starts on a restored ODB: firings since the backup are recorded but not run.
func TestRestored(t *testing.T) {
	testkit.Sequential(t)
	testkit.NoRerun(t)
	start(t, func(c *cluster) {
		c.job("job", map[string]any{"cron": "*/10 * * * *", "missed": "all"})
		c.advanceTo("00:45:00")
		ctx := c.Context()
		l, err := c.db.TakeLease(ctx, scheduler.LeaseName, "the one before", time.Minute)
		if err != nil {
			c.Fatal(err)
		}
		midnight := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
		set := odb.RunSet{Progress: &odb.Progress{Until: midnight.Add(5 * time.Minute), Revision: 2, Restored: midnight.Add(25 * time.Minute)}}
		if err := c.db.WriteRuns(ctx, l, set); err != nil {
			c.Fatal(err)
		}
		if err := c.db.ReleaseLease(ctx, l); err != nil {
			c.Fatal(err)
		}
		c.boot("n1")
		c.advanceTo("00:46:00")
		const why = ", the ODB was restored from an earlier backup; it is unknown whether the job ran"
		c.wantLedger("00:10:00 job unknown"+why, "00:20:00 job unknown"+why, "00:30:00 job done", "00:40:00 job done")
		if p, err := c.db.Progress(ctx); err != nil || !p.Restored.IsZero() {
			c.Errorf("the progress is %+v, %v", p, err)
		}
	})
}

// TestFullNode has a node reject a run, which another node then executes.
func TestFullNode(t *testing.T) {
	start(t, func(c *cluster) {
		c.service = func(_ context.Context, _ crew.Order) crew.Outcome {
			if len(c.calls) < 3 {
				return crew.Outcome{State: odb.RunFailed, Refused: true}
			}
			return crew.Outcome{State: odb.RunDone}
		}
		c.job("job", map[string]any{"at": "2000-01-01 00:01"})
		c.advanceTo("00:01:10")
		c.wantLedger("00:01:00 job done #3")
		if c.calls[0].node == c.calls[1].node {
			c.Errorf("%s got the run that it had refused again, though there was another node", c.calls[0].node)
		}
	}, "n1", "n2")
}
