package scheduler_test

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/crew"
)

// failingService returns a service that fails the given number of times.
func failingService(times int) func(context.Context, crew.Order) crew.Outcome {
	return func(context.Context, crew.Order) crew.Outcome {
		if times--; times >= 0 {
			return crew.Outcome{State: odb.RunFailed, Reason: "broken"}
		}
		return crew.Outcome{State: odb.RunDone}
	}
}

// TestPolicies shows what each policy of a job does, one at a time.
func TestPolicies(t *testing.T) {
	testkit.Sequential(t)
	type spec = map[string]any
	minutely := func(more spec) spec {
		more["cron"] = "* * * * *"
		return more
	}
	for name, x := range map[string]struct {
		job     spec
		service func(context.Context, crew.Order) crew.Outcome
		until   string
		want    []string
	}{
		"overlap skip": {minutely(spec{"end": "2000-01-01 00:03:30"}), sleepingService(90 * time.Second), "00:05:00", []string{
			"00:01:00 job done",
			"00:02:00 job skipped, the previous run was still in progress",
			"00:03:00 job done",
		}},
		"overlap queue_one": {minutely(spec{"end": "2000-01-01 00:04:30", "overlap": "queue_one"}), sleepingService(150 * time.Second), "00:10:00", []string{
			"00:01:00 job done",
			"00:02:00 job done",
			"00:03:00 job skipped, an earlier run was still queued",
			"00:04:00 job done",
		}},
		"overlap queue": {minutely(spec{"end": "2000-01-01 00:03:30", "overlap": "queue"}), sleepingService(150 * time.Second), "00:10:00", []string{
			"00:01:00 job done",
			"00:02:00 job done",
			"00:03:00 job done",
		}},
		"overlap cancel": {minutely(spec{"end": "2000-01-01 00:02:30", "overlap": "cancel", "retries": 3}), sleepingService(90 * time.Second), "00:10:00", []string{
			"00:01:00 job failed, the run was stopped because a later run replaced it",
			"00:02:00 job done",
		}},
		"overlap allow": {minutely(spec{"end": "2000-01-01 00:04:30", "overlap": "allow", "max_running": 2}), sleepingService(170 * time.Second), "00:10:00", []string{
			"00:01:00 job done",
			"00:02:00 job done",
			"00:03:00 job done",
			"00:04:00 job done",
		}},
		"retries": {spec{"at": "2000-01-01 00:01", "retries": 3, "backoff": "1m"}, failingService(2), "00:09:00", []string{
			"00:01:00 job done #3",
		}},
		"retries used up": {spec{"at": "2000-01-01 00:01", "retries": 2, "backoff": "1m"}, failingService(9), "00:09:00", []string{
			"00:01:00 job failed #3, broken",
		}},
		"timeout": {spec{"at": "2000-01-01 00:01", "timeout": "5s"}, sleepingService(time.Hour), "00:02:00", []string{
			"00:01:00 job timed_out, the run exceeded its timeout",
		}},
		"repeats": {minutely(spec{"repeats": 2}), sleepingService(0), "00:09:00", []string{
			"00:01:00 job done",
			"00:02:00 job done",
		}},
		"pause_after": {minutely(spec{"pause_after": 2, "end": "2000-01-01 00:03:30"}), failingService(9), "00:05:00", []string{
			"00:01:00 job failed, broken",
			"00:02:00 job failed, broken",
			"00:03:00 job skipped, the job was paused: 2 consecutive runs failed",
		}},
		"disabled": {minutely(spec{"enabled": false}), sleepingService(0), "00:05:00", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			start(t, func(c *cluster) {
				c.service = x.service
				c.job("job", x.job)
				c.advanceTo(x.until)
				c.wantLedger(x.want...)
			}, "n1")
		})
	}
}

// TestGroup has jobs of a group wait for each other.
func TestGroup(t *testing.T) {
	testkit.Sequential(t)
	start(t, func(c *cluster) {
		c.service = sleepingService(90 * time.Second)
		for _, name := range []string{"a", "b", "c"} {
			c.job(name, map[string]any{"at": "2000-01-01 00:01", "group": "backups", "max_of_group": 2})
		}
		c.advanceTo("00:02:00")
		if n := len(c.calls); n != 2 {
			c.Errorf("%d of the group run; want 2", n)
		}
		c.advanceTo("00:10:00")
		c.wantLedger("00:01:00 a done", "00:01:00 b done", "00:01:00 c done")
	}, "n1")
}

// TestNextJobs has one job follow another one.
func TestNextJobs(t *testing.T) {
	testkit.Sequential(t)
	start(t, func(c *cluster) {
		c.service = func(_ context.Context, o crew.Order) crew.Outcome {
			if o.Job == "first" {
				return crew.Outcome{State: odb.RunFailed, Reason: "broken"}
			}
			return crew.Outcome{State: odb.RunDone}
		}
		c.job("last", map[string]any{"at": "1999-01-01 00:00"})
		c.job("repair", map[string]any{"at": "1999-01-01 00:00", "on_success": "last"})
		c.job("other", map[string]any{"at": "1999-01-01 00:00"})
		c.job("first", map[string]any{"at": "2000-01-01 00:01", "on_error": "repair", "on_success": "other"})
		c.advanceTo("00:02:00")
		rows := map[string]odb.Run{}
		for _, r := range c.ledger() {
			rows[r.Name] = r
		}
		if rows["repair"].After != rows["first"].ID || rows["last"].After != rows["repair"].ID || rows["last"].State != odb.RunDone || len(rows) != 3 {
			c.Errorf("the ledger has %+v", rows)
		}
	}, "n1")
}

// TestManualRuns executes runs that users request.
func TestManualRuns(t *testing.T) {
	testkit.Sequential(t)
	start(t, func(c *cluster) {
		c.job("job", map[string]any{"cron": "0 * * * *", "enabled": false, "payload": "usual"})
		c.advanceTo("00:10:00")
		ask := func(r odb.Run) {
			r.Job, r.Name, r.By = c.id("job"), "job", "ann"
			if _, err := c.db.AskRuns(c.Context(), []odb.Run{r}); err != nil {
				c.Fatal(err)
			}
		}
		ask(odb.Run{Origin: odb.ByHand, Payload: []byte(`"another"`)})
		c.advanceTo("00:10:05")
		if len(c.calls) != 1 || string(c.calls[0].Payload) != `"another"` {
			c.Fatalf("the calls are %+v", c.calls)
		}
		for at := range 3 {
			ask(odb.Run{Origin: odb.ByBackfill, Planned: time.Date(1999, 12, 31, at, 0, 0, 0, time.UTC)})
		}
		c.advanceTo("00:10:10")
		c.wantLedger("00:00:00 job done by backfill", "01:00:00 job done by backfill", "02:00:00 job done by backfill", "00:10:00 job done by hand")
		if string(c.calls[1].Payload) != `"usual"` || !c.calls[1].Planned.Equal(time.Date(1999, 12, 31, 0, 0, 0, 0, time.UTC)) {
			c.Errorf("the first call of the backfill is %+v", c.calls[1])
		}
	}, "n1")
}

// TestPause pauses one job and all jobs, temporarily and indefinitely.
func TestPause(t *testing.T) {
	start(t, func(c *cluster) {
		c.job("one", map[string]any{"cron": "* * * * *"})
		pause := func(s odb.JobState) {
			if err := c.db.PauseJob(c.Context(), s); err != nil {
				c.Fatal(err)
			}
		}
		c.advanceTo("00:01:30")
		pause(odb.JobState{Job: c.id("one"), Paused: true, By: "ann", Why: "it is Saturday"})
		c.advanceTo("00:02:30")
		pause(odb.JobState{Job: c.id("one")})
		c.advanceTo("00:03:30")
		pause(odb.JobState{Job: odb.AllJobs, Paused: true, By: "ann", Until: time.Date(2000, 1, 1, 0, 4, 30, 0, time.UTC)})
		c.advanceTo("00:05:30")
		c.wantLedger(
			"00:01:00 one done",
			"00:02:00 one skipped, the job was paused by ann: it is Saturday",
			"00:03:00 one done",
			"00:04:00 one skipped, all jobs were paused by ann",
			"00:05:00 one done",
		)
	}, "n1")
}
