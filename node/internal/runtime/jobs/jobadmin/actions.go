package jobadmin

import (
	"bytes"
	"net/http"
	"strconv"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/scheduler/outlook"
)

var (
	timeInPast      = message.Template{Code: "time_in_past", Text: "{at} is in the past"}
	backfillOrder   = message.Template{Code: "backfill_order", Text: "must be after from"}
	backfillFuture  = message.Template{Code: "backfill_future", Text: "must not be in the future; a backfill covers past times only"}
	backfillTooLong = message.Template{Code: "backfill_too_long", Text: "the range contains {count} runs; at most {max} can be scheduled at once"}
)

// runJob has a job called now.
func (h *Handlers) runJob(c *endpoint.Call, in wire.NameAndBody[jobapi.RunJob]) (jobapi.Run, error) {
	j, _, err := h.job(c, in.Name)
	if err != nil {
		return jobapi.Run{}, err
	}
	run := odb.Run{Job: j.ID, Name: j.Name, Origin: odb.ByHand, Service: j.Spec.Service, By: c.Caller.Account}
	if payload := bytes.TrimSpace(in.Body.Payload); len(payload) > 0 {
		run.Payload = payload
	}
	planned, err := h.AskRuns(c, j.Name, []odb.Run{run})
	if err != nil {
		return jobapi.Run{}, err
	}
	if len(planned) == 0 {
		return jobapi.Run{}, endpoint.Reject(http.StatusConflict, api.CodeConflict, "another run was requested at the same instant; retry")
	}
	c.Audit("job run", "job", j.Name, "run", planned[0].ID)
	h.Scheduler.Nudge(c.Context())
	return RunOf(planned[0]), nil
}

// readPause reads a pause that somebody wants.
func (h *Handlers) readPause(c *endpoint.Call, in jobapi.PauseJobs) (odb.JobState, error) {
	why, err := c.Reason(in.Why)
	if err != nil {
		return odb.JobState{}, err
	}
	var faults odb.Faults
	if !in.Until.IsZero() && !in.Until.After(h.Env.Now()) {
		faults.Report("/until", timeInPast.New("at", in.Until.UTC().Format(time.RFC3339)))
	}
	return odb.JobState{Paused: true, Until: in.Until, By: c.Caller.Account, Why: why}, faults.Err("pause", "")
}

// setPause pauses or resumes a job, or all.
func (h *Handlers) setPause(c *endpoint.Call, s odb.JobState, what, name string) error {
	if err := h.Env.Store.PauseJob(c.Context(), s); err != nil {
		return err
	}
	until := ""
	if !s.Until.IsZero() {
		until = s.Until.UTC().Format(time.RFC3339)
	}
	c.Audit(what, "job", name, "until", until, "why", s.Why)
	h.Scheduler.Nudge(c.Context())
	return nil
}

func (h *Handlers) pauseJob(c *endpoint.Call, in wire.NameAndBody[jobapi.PauseJobs]) (jobapi.Job, error) {
	s, err := h.readPause(c, in.Body)
	if err != nil {
		return jobapi.Job{}, err
	}
	return h.changeJob(c, in.Name, s, "job paused")
}

func (h *Handlers) resumeJob(c *endpoint.Call, in wire.Name) (jobapi.Job, error) {
	return h.changeJob(c, in.Name, odb.JobState{By: c.Caller.Account}, "job resumed")
}

func (h *Handlers) changeJob(c *endpoint.Call, name string, s odb.JobState, what string) (jobapi.Job, error) {
	j, _, err := h.job(c, name)
	if err != nil {
		return jobapi.Job{}, err
	}
	s.Job = j.ID
	if err := h.setPause(c, s, what, j.Name); err != nil {
		return jobapi.Job{}, err
	}
	states, err := h.Env.Store.JobStates(c.Context())
	if err != nil {
		return jobapi.Job{}, err
	}
	return h.shownJob(c, j, outlook.StatesOf(states))
}

func (h *Handlers) pauseSchedule(c *endpoint.Call, in wire.Body[jobapi.PauseJobs]) (jobapi.Schedule, error) {
	s, err := h.readPause(c, in.Body)
	if err != nil {
		return jobapi.Schedule{}, err
	}
	s.Job = odb.AllJobs
	if err := h.setPause(c, s, "all jobs paused", ""); err != nil {
		return jobapi.Schedule{}, err
	}
	return h.schedule(c, wire.None{})
}

func (h *Handlers) resumeSchedule(c *endpoint.Call, _ wire.None) (jobapi.Schedule, error) {
	if err := h.setPause(c, odb.JobState{Job: odb.AllJobs, By: c.Caller.Account}, "all jobs resumed", ""); err != nil {
		return jobapi.Schedule{}, err
	}
	return h.schedule(c, wire.None{})
}

// firstShown is how many calls of a backfill are listed.
const firstShown = 100

// backfill has a job called for times that have passed.
func (h *Handlers) backfill(c *endpoint.Call, in wire.NameAndBody[jobapi.Backfill]) (jobapi.Backfilled, error) {
	j, _, err := h.job(c, in.Name)
	if err != nil {
		return jobapi.Backfilled{}, err
	}
	var faults odb.Faults
	switch now := h.Env.Now(); {
	case !in.Body.From.Before(in.Body.To):
		faults.Report("/to", backfillOrder.New())
	case in.Body.To.After(now):
		faults.Report("/to", backfillFuture.New())
	default:
		if n := j.Count(in.Body.From, in.Body.To); n > odb.MaxAskedRuns {
			faults.Report("/from", backfillTooLong.New("count", strconv.Itoa(n), "max", strconv.Itoa(odb.MaxAskedRuns)))
		}
	}
	if err := faults.Err("backfill", j.Name); err != nil {
		return jobapi.Backfilled{}, err
	}
	due := j.Due(in.Body.From, in.Body.To)
	fresh, err := h.fillBack(c, j, due, in.Body)
	if err != nil {
		return jobapi.Backfilled{}, err
	}
	out := jobapi.Backfilled{Job: j.Name, Calls: len(fresh), Before: len(due) - len(fresh), DryRun: in.Body.DryRun}
	out.First = calls(fresh[:min(len(fresh), firstShown)]).Items
	return out, nil
}

// fillBack plans the calls that no backfill has planned before, or only finds them.
func (h *Handlers) fillBack(c *endpoint.Call, j *outlook.Job, due []outlook.Call, in jobapi.Backfill) ([]outlook.Call, error) {
	if in.DryRun {
		return h.notFilled(c, j, due, in)
	}
	runs := make([]odb.Run, len(due))
	for i, one := range due {
		runs[i] = odb.Run{Job: j.ID, Name: j.Name, Planned: one.At, Origin: odb.ByBackfill, Service: j.Spec.Service, By: c.Caller.Account}
	}
	planned, err := h.AskRuns(c, j.Name, runs)
	if err != nil {
		return nil, err
	}
	fresh := make([]outlook.Call, len(planned))
	for i, r := range planned {
		fresh[i] = outlook.Call{Job: j, At: r.Planned}
	}
	c.Audit("job backfilled", "job", j.Name, "from", in.From.UTC().Format(time.RFC3339), "to", in.To.UTC().Format(time.RFC3339), "calls", len(planned))
	h.Scheduler.Nudge(c.Context())
	return fresh, nil
}

// notFilled returns the calls that no backfill has planned.
func (h *Handlers) notFilled(c *endpoint.Call, j *outlook.Job, due []outlook.Call, in jobapi.Backfill) ([]outlook.Call, error) {
	there := map[int64]bool{}
	for q := (odb.RunQuery{Job: j.ID, Origin: odb.ByBackfill, From: in.From, To: in.To, Limit: 1000}); ; {
		page, err := h.Env.Store.ListRuns(c.Context(), q)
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
