package admin

import (
	"bytes"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

// runJob has a job called now.
func (a *API) runJob(c *endpoint.Call) (any, error) {
	in, err := decode[api.RunJob](c)
	if err != nil {
		return nil, err
	}
	j, _, err := a.job(c)
	if err != nil {
		return nil, err
	}
	run := odb.Run{Job: j.ID, Name: j.Name, Origin: odb.ByHand, Service: j.Spec.Service, By: c.Caller.Account}
	if payload := bytes.TrimSpace(in.Payload); len(payload) > 0 {
		run.Payload = payload
	}
	planned, err := a.askRuns(c, j.Name, []odb.Run{run})
	if err != nil {
		return nil, err
	}
	if len(planned) == 0 {
		return nil, endpoint.Reject(http.StatusConflict, api.CodeConflict, "another run was requested at the same instant; retry")
	}
	c.Audit("job run", "job", j.Name, "run", planned[0].ID)
	a.cfg.Scheduler.Nudge(c.Context())
	return runOf(planned[0]), nil
}

// readPause reads a pause that somebody wants.
func (a *API) readPause(c *endpoint.Call) (odb.JobState, error) {
	in, err := decode[api.PauseJobs](c)
	if err != nil {
		return odb.JobState{}, err
	}
	why, err := c.Reason(in.Why)
	if err != nil {
		return odb.JobState{}, err
	}
	var faults odb.Faults
	if !in.Until.IsZero() && !in.Until.After(a.cfg.Now()) {
		faults.Add("/until", "%s is in the past", in.Until.UTC().Format(time.RFC3339))
	}
	return odb.JobState{Paused: true, Until: in.Until, By: c.Caller.Account, Why: why}, faults.Err("pause", "")
}

// setPause pauses or resumes a job, or all.
func (a *API) setPause(c *endpoint.Call, s odb.JobState, what, name string) error {
	if err := a.cfg.Store.PauseJob(c.Context(), s); err != nil {
		return err
	}
	until := ""
	if !s.Until.IsZero() {
		until = s.Until.UTC().Format(time.RFC3339)
	}
	c.Audit(what, "job", name, "until", until, "why", s.Why)
	a.cfg.Scheduler.Nudge(c.Context())
	return nil
}

func (a *API) pauseJob(c *endpoint.Call) (any, error) {
	s, err := a.readPause(c)
	if err != nil {
		return nil, err
	}
	return a.changeJob(c, s, "job paused")
}

func (a *API) resumeJob(c *endpoint.Call) (any, error) {
	return a.changeJob(c, odb.JobState{By: c.Caller.Account}, "job resumed")
}

func (a *API) changeJob(c *endpoint.Call, s odb.JobState, what string) (any, error) {
	j, _, err := a.job(c)
	if err != nil {
		return nil, err
	}
	s.Job = j.ID
	if err := a.setPause(c, s, what, j.Name); err != nil {
		return nil, err
	}
	states, err := a.cfg.Store.JobStates(c.Context())
	if err != nil {
		return nil, err
	}
	return a.shownJob(c, j, outlook.StatesOf(states))
}

func (a *API) pauseSchedule(c *endpoint.Call) (any, error) {
	s, err := a.readPause(c)
	if err != nil {
		return nil, err
	}
	s.Job = odb.AllJobs
	if err := a.setPause(c, s, "all jobs paused", ""); err != nil {
		return nil, err
	}
	return a.schedule(c)
}

func (a *API) resumeSchedule(c *endpoint.Call) (any, error) {
	if err := a.setPause(c, odb.JobState{Job: odb.AllJobs, By: c.Caller.Account}, "all jobs resumed", ""); err != nil {
		return nil, err
	}
	return a.schedule(c)
}

// firstShown is how many calls of a backfill are listed.
const firstShown = 100

// backfill has a job called for times that have passed.
func (a *API) backfill(c *endpoint.Call) (any, error) {
	in, err := decode[api.Backfill](c)
	if err != nil {
		return nil, err
	}
	j, _, err := a.job(c)
	if err != nil {
		return nil, err
	}
	var faults odb.Faults
	switch now := a.cfg.Now(); {
	case !in.From.Before(in.To):
		faults.Add("/to", "must be after from")
	case in.To.After(now):
		faults.Add("/to", "must not be in the future; a backfill covers past times only")
	default:
		if n := j.Count(in.From, in.To); n > odb.MaxAskedRuns {
			faults.Add("/from", "the range contains %d runs; at most %d can be scheduled at once", n, odb.MaxAskedRuns)
		}
	}
	if err := faults.Err("backfill", j.Name); err != nil {
		return nil, err
	}
	due := j.Due(in.From, in.To)
	fresh, err := a.fillBack(c, j, due, in)
	if err != nil {
		return nil, err
	}
	out := api.Backfilled{Job: j.Name, Calls: len(fresh), Before: len(due) - len(fresh), DryRun: in.DryRun}
	out.First = calls(fresh[:min(len(fresh), firstShown)]).Items
	return out, nil
}

// fillBack plans the calls that no backfill has planned before, or only finds them.
func (a *API) fillBack(c *endpoint.Call, j *outlook.Job, due []outlook.Call, in api.Backfill) ([]outlook.Call, error) {
	if in.DryRun {
		return a.notFilled(c, j, due, in)
	}
	runs := make([]odb.Run, len(due))
	for i, one := range due {
		runs[i] = odb.Run{Job: j.ID, Name: j.Name, Planned: one.At, Origin: odb.ByBackfill, Service: j.Spec.Service, By: c.Caller.Account}
	}
	planned, err := a.askRuns(c, j.Name, runs)
	if err != nil {
		return nil, err
	}
	fresh := make([]outlook.Call, len(planned))
	for i, r := range planned {
		fresh[i] = outlook.Call{Job: j, At: r.Planned}
	}
	c.Audit("job backfilled", "job", j.Name, "from", in.From.UTC().Format(time.RFC3339), "to", in.To.UTC().Format(time.RFC3339), "calls", len(planned))
	a.cfg.Scheduler.Nudge(c.Context())
	return fresh, nil
}

// notFilled returns the calls that no backfill has planned.
func (a *API) notFilled(c *endpoint.Call, j *outlook.Job, due []outlook.Call, in api.Backfill) ([]outlook.Call, error) {
	there := map[int64]bool{}
	for q := (odb.RunQuery{Job: j.ID, Origin: odb.ByBackfill, From: in.From, To: in.To, Limit: 1000}); ; {
		page, err := a.cfg.Store.ListRuns(c.Context(), q)
		if err != nil {
			return nil, err
		}
		for _, r := range page {
			there[r.Planned.UnixMicro()] = true
		}
		if len(page) < q.Limit {
			break
		}
		q.Before = page[len(page)-1].ID
	}
	fresh := []outlook.Call{}
	for _, one := range due {
		if !there[one.At.UnixMicro()] {
			fresh = append(fresh, one)
		}
	}
	return fresh, nil
}
