package admin_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// jobCalls calls what concerns the scheduler.
func jobCalls(t *testing.T, c *client.Client) {
	t.Helper()
	ctx := t.Context()
	none := func(_ any, err error) {
		t.Helper()
		problemOf(t, err, http.StatusNotFound)
	}
	must2(c.Call(ctx, jobapi.GetSchedule, wire.None{}))(t)
	must2(c.List(ctx, jobapi.NextCalls, jobapi.NextCallsInput{N: 5, From: time.Now()}))(t)
	must2(c.List(ctx, jobapi.ScheduleLoad, jobapi.ScheduleLoadInput{Days: 7}))(t)
	must2(c.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{Q: "x"}))(t)
	must2(c.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{State: []string{"done", "failed"}, Limit: 10}))(t)
	if s := must2(c.Call(ctx, jobapi.PauseSchedule, wire.WithBody(jobapi.PauseJobs{Why: "test"})))(t); s.State != "paused" || s.Pause.By != "admin" || !s.Pause.All {
		t.Errorf("the paused schedule is %+v", s)
	}
	if s := must2(c.Call(ctx, jobapi.ResumeSchedule, wire.None{}))(t); s.State != "up" || s.Pause != nil {
		t.Errorf("the schedule is %+v", s)
	}
	must2(c.Call(ctx, jobapi.PreviewJobOp, wire.WithBody(jobapi.PreviewJob{Spec: []byte(`{}`)})))(t)
	none(c.Call(ctx, jobapi.ShowJob, wire.Name{Name: "none"}))
	none(c.List(ctx, jobapi.NextOfJob, jobapi.NextOfJobInput{Name: "none", N: 3}))
	none(c.Call(ctx, jobapi.GetWhyNot, jobapi.WhyNotInput{Name: "none", At: "yesterday 02:30"}))
	none(c.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("none", jobapi.RunJob{})))
	none(c.Call(ctx, jobapi.PauseJob, wire.WithNameAndBody("none", jobapi.PauseJobs{})))
	none(c.Call(ctx, jobapi.ResumeJob, wire.Name{Name: "none"}))
	none(c.Call(ctx, jobapi.BackfillOp, wire.WithNameAndBody("none", jobapi.Backfill{From: time.Now().Add(-time.Hour), To: time.Now()})))
	none(c.Call(ctx, jobapi.ShowRun, wire.ID{ID: "none"}))
	none(c.Call(ctx, jobapi.CancelRun, wire.ID{ID: "none"}))
}

// jobRig is a rig with jobs and a ledger in which tests write as the leader does.
type jobRig struct {
	*rig
	*client.Client
	lead      odb.Lease
	scheduler *scheduler
	base      time.Time // noon of yesterday
}

func newJobRig(t *testing.T) *jobRig {
	t.Helper()
	j := &jobRig{scheduler: &scheduler{}, base: time.Now().UTC().Truncate(24 * time.Hour).Add(-12 * time.Hour)}
	j.rig = newRigWith(t, func(cfg *parts, _ *box) { cfg.Scheduler = j.scheduler })
	j.Client = j.as(t, odb.Operator)
	dev := j.as(t, odb.Developer)
	create(t, dev, "job", "nightly", `{"service":"demo.echo","cron":"30 2 * * *","zone":"Europe/Warsaw"}`)
	create(t, dev, "job", "hourly", `{"service":"demo.echo","cron":"0 * * * *","description":"Counts sheep"}`)
	create(t, dev, "job", "off", `{"service":"demo.echo","cron":"0 * * * *","enabled":false}`)
	var err error
	j.lead, err = j.store.TakeLease(t.Context(), "scheduler", "node-1", time.Hour)
	must(t, err)
	return j
}

// write adds runs of a job to the ledger.
func (j *jobRig) write(t *testing.T, job string, runs ...odb.Run) {
	t.Helper()
	def := must2(j.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "job", Name: job}))(t)
	for i := range runs {
		runs[i].ID, runs[i].Job, runs[i].Name, runs[i].Service = odb.NewID(), def.ID, job, "demo.echo"
		if runs[i].Origin == "" {
			runs[i].Origin = odb.BySchedule
		}
	}
	must(t, j.store.WriteRuns(t.Context(), j.lead, odb.RunSet{New: runs, Progress: &odb.Progress{Until: time.Now()}}))
}

func TestJobs(t *testing.T) {
	t.Parallel()
	j := newJobRig(t)
	ctx := t.Context()
	j.write(
		t, "hourly",
		odb.Run{Planned: j.base, State: odb.RunDone, Started: j.base.Add(20 * time.Second), Finished: j.base.Add(21 * time.Second), Attempt: 1, Output: "9", Size: 1},
		odb.Run{Planned: j.base.Add(time.Hour), State: odb.RunStarted, Started: j.base.Add(time.Hour)},
		odb.Run{Planned: j.base.Add(2 * time.Hour), State: odb.RunPlanned},
	)
	list := must2(j.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{}))(t)
	var got []string
	for _, one := range list.Items {
		got = append(got, fmt.Sprintf("%s %s %s %t %d %d", one.Job, one.State, one.When, one.Next.IsZero(), one.Running, one.Waiting))
	}
	want := []string{"hourly running 0 * * * * false 1 1", "nightly waiting 30 2 * * * false 0 0", "off disabled 0 * * * * true 0 0"}
	if !slices.Equal(got, want) {
		t.Errorf("jobs are %q, want %q", got, want)
	}
	if last := list.Items[0].Last; last == nil || last.State != "started" || list.Items[1].Last != nil {
		t.Errorf("the last run is %+v", last)
	}
	page := must2(j.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{Limit: 1}))(t)
	rest := must2(j.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{After: page.Next}))(t)
	if len(page.Items) != 1 || page.Next != "hourly" || len(rest.Items) != 2 || rest.Next != "" {
		t.Errorf("pages are %+v and %+v", page, rest)
	}
	for text, n := range map[string]int{"SHEEP": 1, "demo.echo": 3, "night": 1, "wolf": 0} {
		if found := must2(j.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{Q: text}))(t); len(found.Items) != n {
			t.Errorf("%d jobs have %q", len(found.Items), text)
		}
	}
	_, err := j.Call(ctx, jobapi.ListJobs, jobapi.ListJobsInput{State: "asleep"})
	problemOf(t, err, http.StatusBadRequest)

	runs := must2(j.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Job: "hourly", State: []string{"done"}}))(t).Items
	if len(runs) != 1 || runs[0].DelayMS != 20000 || !runs[0].Late || runs[0].TookMS != 1000 || runs[0].Output != "9" {
		t.Errorf("runs are %+v", runs)
	}
	first := must2(j.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Limit: 2}))(t)
	second := must2(j.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Limit: 2, Before: first.Next}))(t)
	if len(first.Items) != 2 || len(second.Items) != 1 || second.Next != "" || second.Items[0].State != "done" {
		t.Errorf("pages of runs are %+v and %+v", first, second)
	}
	if _, err = j.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{Job: "hurly"}); err == nil {
		t.Error("a job that is not there has runs")
	}
	if one := must2(j.Call(ctx, jobapi.ShowRun, wire.ID{ID: runs[0].ID}))(t); one.ID != runs[0].ID {
		t.Errorf("the run is %+v", one)
	}
}

// Who looks at the cluster as a whole learns what is wrong with its jobs.
func TestStatusTellsOfJobs(t *testing.T) {
	t.Parallel()
	j := newJobRig(t)
	ctx := t.Context()
	if w := must2(j.Call(ctx, statusapi.GetStatus, wire.None{}))(t).Warnings; len(w) > 0 {
		t.Errorf("all is well, but there are warnings: %q", w)
	}
	hourly := must2(j.Call(ctx, jobapi.ShowJob, wire.Name{Name: "hourly"}))(t).ID
	must(t, j.store.WriteRuns(ctx, j.lead, odb.RunSet{States: []odb.JobState{{Job: hourly, Failures: 2}}}))
	must2(j.Call(ctx, jobapi.PauseSchedule, wire.WithBody(jobapi.PauseJobs{Why: "audit"})))(t)
	got := strings.Join(must2(j.Call(ctx, statusapi.GetStatus, wire.None{}))(t).Warnings, "; ")
	if want := "jobs: all jobs are paused by operator: audit; jobs: the last run failed for hourly"; got != want {
		t.Errorf("warnings are %q, want %q", got, want)
	}
}

func TestNextCalls(t *testing.T) {
	t.Parallel()
	j := newJobRig(t)
	ctx := t.Context()
	next := must2(j.List(ctx, jobapi.NextCalls, jobapi.NextCallsInput{N: 60}))(t) // two nights: one may lack 02:30 when daylight saving starts
	if len(next) != 60 || !slices.ContainsFunc(next, func(p jobapi.Planned) bool { return p.Job == "nightly" && strings.Contains(p.Local, " 02:30:00 +0") }) {
		t.Errorf("the next calls are %+v", next)
	}
	from := time.Now().Add(100 * 24 * time.Hour)
	if one := must2(j.List(ctx, jobapi.NextCalls, jobapi.NextCallsInput{Job: "nightly", N: 1, From: from}))(t); len(one) != 1 || one[0].Planned.Before(from) {
		t.Errorf("the call after %s is %+v", from, one)
	}
	if of := must2(j.List(ctx, jobapi.NextOfJob, jobapi.NextOfJobInput{Name: "off", N: 3}))(t); len(of) != 0 {
		t.Errorf("a disabled job will be called %+v", of)
	}
	if hours := must2(j.List(ctx, jobapi.ScheduleLoad, jobapi.ScheduleLoadInput{Days: 2}))(t); len(hours) < 47 || hours[1].Jobs[0] != "hourly" {
		t.Errorf("the load is %+v", hours)
	}
	preview := must2(j.as(t, odb.Developer).Call(ctx, jobapi.PreviewJobOp, wire.WithBody(jobapi.PreviewJob{
		Spec: json.RawMessage(`{"service":"x","cron":"30 2 * * *","zone":"Europe/Warsaw"}`), N: 1, From: time.Date(2035, 3, 24, 12, 0, 0, 0, time.UTC),
	})))(t)
	if len(preview.Next) != 1 || !strings.Contains(preview.Next[0].Note, "02:30 does not exist") {
		t.Errorf("the preview is %+v", preview)
	}
	for spec, pointer := range map[string]string{`{"service":"x"}`: "/cron", `{"service":"x","cron":"99 * * * *"}`: "/cron", `{"service":"x","cron":"0 0 * * *","zone":"Warsaw"}`: "/zone", `{"service":"x","cron":"0 0 10 ? * 2-6"}`: "/cron", `{"service":"x","att":"2035-01-01"}`: "/att"} {
		if p := must2(j.as(t, odb.Developer).Call(ctx, jobapi.PreviewJobOp, wire.WithBody(jobapi.PreviewJob{Spec: json.RawMessage(spec)})))(t); len(p.Next) > 0 || len(p.Faults) == 0 || p.Faults[0].Pointer != pointer {
			t.Errorf("%s: preview is %+v, want a fault at %s", spec, p, pointer)
		}
	}
}

// What people do to jobs is in the ledger and in the audit log, and the leader hears of it.
func TestDriveJobs(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	j := newJobRig(t)
	ctx := t.Context()
	run := must2(j.Call(ctx, jobapi.RunJobOp, wire.WithNameAndBody("off", jobapi.RunJob{Payload: json.RawMessage(`{"a":1}`)})))(t)
	if seen := must2(j.Call(ctx, jobapi.ShowRun, wire.ID{ID: run.ID}))(t); seen.State != "planned" || seen.Origin != "hand" || seen.By != "operator" || string(seen.Payload) != `{"a":1}` {
		t.Errorf("the run is %+v", seen)
	}
	must2(j.Call(ctx, jobapi.CancelRun, wire.ID{ID: run.ID}))(t)
	j.scheduler.lost = run.ID
	_, err := j.Call(ctx, jobapi.CancelRun, wire.ID{ID: run.ID})
	problemOf(t, err, http.StatusConflict)
	j.write(t, "off", odb.Run{Planned: j.base, State: odb.RunDone})
	_, err = j.Call(ctx, jobapi.CancelRun, wire.ID{ID: must2(j.Call(ctx, jobapi.ListRuns, jobapi.ListRunsInput{State: []string{"done"}}))(t).Items[0].ID})
	if p := problemOf(t, err, http.StatusConflict); !strings.Contains(p.Detail, "already finished (done)") {
		t.Errorf("the refusal is %q", p.Detail)
	}
	until := time.Now().Add(3 * time.Hour).UTC().Truncate(time.Second)
	if p := must2(j.Call(ctx, jobapi.PauseJob, wire.WithNameAndBody("hourly", jobapi.PauseJobs{Until: until, Why: "audit"})))(t); p.State != "paused" || p.Pause.Why != "audit" || !p.Pause.Until.Equal(until) || p.Next.Before(until) {
		t.Errorf("the paused job is %+v", p)
	}
	if p := must2(j.Call(ctx, jobapi.ResumeJob, wire.Name{Name: "hourly"}))(t); p.State != "waiting" || p.Pause != nil {
		t.Errorf("the resumed job is %+v", p)
	}
	_, err = j.Call(ctx, jobapi.PauseJob, wire.WithNameAndBody("hourly", jobapi.PauseJobs{Until: time.Now().Add(-time.Hour)}))
	problemOf(t, err, http.StatusUnprocessableEntity)

	span := jobapi.Backfill{From: j.base, To: j.base.Add(3 * time.Hour), DryRun: true}
	for _, step := range []struct {
		dry           bool
		calls, before int
	}{{true, 3, 0}, {false, 3, 0}, {true, 0, 3}, {false, 0, 3}} {
		span.DryRun = step.dry
		if b := must2(j.Call(ctx, jobapi.BackfillOp, wire.WithNameAndBody("hourly", span)))(t); b.Calls != step.calls || b.Before != step.before || len(b.First) != step.calls {
			t.Errorf("%+v: backfilled %+v", step, b)
		}
	}
	for _, bad := range []jobapi.Backfill{{From: j.base, To: j.base}, {From: j.base, To: time.Now().Add(time.Hour)}, {From: j.base.AddDate(-2, 0, 0), To: j.base}} {
		_, err := j.Call(ctx, jobapi.BackfillOp, wire.WithNameAndBody("hourly", bad))
		problemOf(t, err, http.StatusUnprocessableEntity)
	}
	if n := j.scheduler.nudged.Load(); n != 5 {
		t.Errorf("the leader was nudged %d times, want 5", n)
	}
	j.endAudit()
	log := must2(j.store.ListAudit(context.Background(), odb.AuditQuery{Actor: "operator"}))(t)
	var did []string
	for _, e := range slices.Backward(log) {
		if e.Outcome == odb.AuditDone {
			did = append(did, e.Action+" "+e.Detail)
		}
	}
	if text := strings.Join(did, "\n"); !strings.Contains(text, "runJob 202: job run, job off") || !strings.Contains(text, "pauseJob 200: job paused, job hourly") || !strings.Contains(text, "why audit") {
		t.Errorf("the audit log has\n%s", text)
	}
}

func TestWhyNot(t *testing.T) {
	t.Parallel()
	j := newJobRig(t)
	ctx, dev := t.Context(), j.as(t, odb.Developer)
	why := func(name, at, want string) {
		t.Helper()
		if w := must2(j.Call(ctx, jobapi.GetWhyNot, jobapi.WhyNotInput{Name: name, At: at}))(t); !strings.Contains(w.Answer, want) || len(w.Facts) == 0 {
			t.Errorf("%s at %q: %q with %q, want %q", name, at, w.Answer, w.Facts, want)
		}
	}
	why("nightly", "2020-01-01 02:30", "Job nightly did not exist yet: it was created at")
	why("nightly", "2099-01-01 02:30", "The job is not due yet")
	why("nightly", "2099-01-01 03:30", "The schedule (30 2 * * *) does not include 2099-01-01 03:30")
	why("off", "2099-01-01 02:00", "The job has been disabled since")
	j.clock.freeze()
	j.clock.advance(48 * time.Hour)
	now := j.clock.now().UTC().Truncate(time.Hour)
	j.write(t, "hourly", odb.Run{Planned: now, State: odb.RunFailed, Reason: "no disk", Node: "node-1", CID: "cid-1", Started: now})
	why("hourly", now.Format("2006-01-02 15:04"), "but failed: no disk (correlation ID cid-1)")
	why("hourly", "", "but failed: no disk")
	def := must2(dev.Call(ctx, definitionapi.ShowDefinition, definitionapi.Key{Kind: "job", Name: "hourly"}))(t)
	must2(dev.DeleteDefinition(ctx, def, ""))(t)
	why("hourly", now.Format("2006-01-02 15:04"), "but failed: no disk")
	why("hourly", "2099-01-01 02:00", "Job hourly no longer existed: it was deleted at")
	_, err := j.Call(ctx, jobapi.GetWhyNot, jobapi.WhyNotInput{Name: "nightly", At: "some day"})
	if p := problemOf(t, err, http.StatusBadRequest); !strings.Contains(p.Detail, "yesterday 02:30") {
		t.Errorf("the refusal is %q", p.Detail)
	}
}

func TestRunsOmitSkippedFutureRows(t *testing.T) {
	t.Parallel()
	j := newJobRig(t)
	for day, state := range map[int]odb.RunState{0: odb.RunSkipped, 3: odb.RunSkipped, 4: odb.RunSkipped, 5: odb.RunSkipped, 6: odb.RunDone} {
		j.write(t, "hourly", odb.Run{Planned: j.base.AddDate(0, 0, day), State: state})
	}
	got := must2(j.Call(t.Context(), jobapi.ListRuns, jobapi.ListRunsInput{Job: "hourly", Limit: 2}))(t)
	if len(got.Items) != 2 || got.Items[0].State != "done" || !got.Items[1].Planned.Equal(j.base) || got.Next != "" {
		t.Errorf("got %+v, want the run that started early and the past one", got)
	}
}
