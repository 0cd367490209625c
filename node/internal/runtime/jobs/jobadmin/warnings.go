package jobadmin

import (
	"context"
	"strconv"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
	"signalbox.internal/scheduler/outlook"
)

var (
	jobAmbiguous      = message.Template{Code: "status_schedule", Text: "job {name}: {details}"}
	moreAmbiguous     = message.Template{Code: "status_schedules", Text: "{count} more jobs have an ambiguous schedule"}
	intervalAmbiguous = message.Template{Code: "schedule_minutes_or_months", Text: "{details}"}
	schedulerNotUp    = message.Template{Code: "status_scheduler", Text: "jobs: the scheduler is {state}"}
	allJobsPaused     = message.Template{Code: "status_jobs_paused", Text: "jobs: all jobs are paused"}
	pausedByFailures  = message.Template{Code: "status_job_paused", Text: "jobs: {name} was paused after repeated failures"}
	jobsFailed        = message.Template{Code: "status_jobs_failed", Text: "jobs: the last run failed for {list}"}
)

// Warnings reports problems of the scheduler and its jobs, for the cluster's status.
func (h *Handlers) Warnings(ctx context.Context) message.List {
	snap := h.Env.Running()
	if snap == nil {
		return nil
	}
	return append(h.stateWarnings(ctx, snap), scheduleWarnings(snap)...)
}

// scheduleWarnings summarizes a long list.
func scheduleWarnings(snap *odb.Snapshot) (out message.List) {
	for _, job := range odb.Each[*odb.JobSpec](snap) {
		if warning := job.S.Warning(); warning != "" {
			out.Add(jobAmbiguous.New("name", job.Name, "details", warning))
		}
	}
	const most = 5
	if rest := len(out) - most; rest > 1 {
		out = out[:most]
		out.Add(moreAmbiguous.New("count", strconv.Itoa(rest)).Extended("; signalbox jobs lists them"))
	}
	return out
}

// noticesOf returns the warning about a job's schedule with its cause.
func noticesOf(spec *odb.JobSpec) (out message.List) {
	if warning := spec.Warning(); warning != "" {
		out.Add(intervalAmbiguous.New("details", warning))
	}
	return out
}

// stateWarnings reports none while the ODB is unavailable.
func (h *Handlers) stateWarnings(ctx context.Context, snap *odb.Snapshot) (out message.List) {
	if len(snap.List("job")) == 0 || h.Away() {
		return nil
	}
	list, err := h.Env.Store.JobStates(ctx)
	if err != nil {
		return nil
	}
	states, now := outlook.StatesOf(list), h.Env.Now()
	if s := h.Scheduler.Schedule(ctx); s.State != "up" {
		out.Add(schedulerNotUp.New("state", s.State).Extended(": %s", s.Why))
	}
	if p, paused := states.Pause(odb.AllJobs, now); paused {
		out.Add(allJobsPaused.New().Extended("%s", pausedBy(p)))
	}
	var failing []string
	for _, d := range snap.List("job") {
		switch s := states[d.ID]; {
		case s.Paused && s.By == "":
			out.Add(pausedByFailures.New("name", d.Name))
		case s.Failures > 0:
			failing = append(failing, d.Name)
		}
	}
	if len(failing) > 0 {
		const most = 5
		out.Add(jobsFailed.Listing("list", failing, most))
	}
	return out
}

func pausedBy(s odb.JobState) string {
	text := ""
	if s.By != "" {
		text = " by " + s.By
	}
	if !s.Until.IsZero() {
		text += " until " + s.Until.UTC().Format(time.RFC3339)
	}
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}
