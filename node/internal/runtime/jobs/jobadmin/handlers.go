// Package jobadmin handles the admin operations for jobs, their runs and the scheduler.
package jobadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/feature"
	"signalbox.internal/node/wire/jobs"
	"signalbox.internal/scheduler"
)

// Scheduler is the cluster's scheduler, as seen from any node.
type Scheduler interface {
	// Schedule returns its status, without pauses and runs.
	Schedule(ctx context.Context) api.Schedule
	// Nudge makes the leader read the requested runs and pauses now.
	Nudge(ctx context.Context)
	// Cancel asks the leader to cancel a run. It returns false if the leader does not know the run.
	Cancel(ctx context.Context, run, by string) (bool, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Env       *endpoint.Env
	Scheduler Scheduler
	Away      func() bool // reports whether the ODB is unavailable
	Gate      func() feature.Gate

	// Decide asks the leader to store a decision about a run, and reports whether it has.
	Decide func(context.Context, scheduler.Decision) (bool, error)

	outlooks outlooks
}

// Routes returns the operations with their handlers.
func (h *Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(jobs.Schedule, h.schedule),
		endpoint.Handle(jobs.PauseSchedule, h.pauseSchedule),
		endpoint.Handle(jobs.ResumeSchedule, h.resumeSchedule),
		endpoint.Handle(jobs.NextCalls, h.nextCalls),
		endpoint.Handle(jobs.ScheduleLoad, h.scheduleLoad),
		endpoint.Handle(jobs.PreviewJob, h.previewJob),
		endpoint.Handle(jobs.ListJobs, h.listJobs),
		endpoint.Handle(jobs.ShowJob, h.showJob),
		endpoint.Handle(jobs.NextOfJob, h.nextOfJob),
		endpoint.Handle(jobs.WhyNot, h.whyNot),
		endpoint.Handle(jobs.RunJob, h.runJob),
		endpoint.Handle(jobs.PauseJob, h.pauseJob),
		endpoint.Handle(jobs.ResumeJob, h.resumeJob),
		endpoint.Handle(jobs.Backfill, h.backfill),
		endpoint.Handle(jobs.ListRuns, h.listRuns),
		endpoint.Handle(jobs.ShowRun, h.showRun),
		endpoint.Handle(jobs.CancelRun, h.cancelRun),
		endpoint.Handle(jobs.RetryRun, h.retryRun),
		endpoint.Handle(jobs.DismissRun, h.dismissRun),
	}
}
