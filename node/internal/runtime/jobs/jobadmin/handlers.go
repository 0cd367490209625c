// Package jobadmin handles the admin operations for jobs, their runs and the scheduler.
package jobadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/scheduler"
)

// Scheduler is the cluster's scheduler, as seen from any node.
type Scheduler interface {
	// Schedule returns its status, without pauses and runs.
	Schedule(ctx context.Context) jobapi.Schedule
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
	// RequireUpgraded returns an error until every member runs this release.
	RequireUpgraded func(ctx context.Context, usedBy string) error

	// Decide asks the leader to store a decision about a run, and reports whether it has.
	Decide func(context.Context, scheduler.Decision) (bool, error)

	outlooks outlooks
}

// Routes returns the operations with their handlers.
func (h *Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(jobapi.GetSchedule, h.schedule),
		endpoint.Handle(jobapi.PauseSchedule, h.pauseSchedule),
		endpoint.Handle(jobapi.ResumeSchedule, h.resumeSchedule),
		endpoint.Handle(jobapi.NextCalls, h.nextCalls),
		endpoint.Handle(jobapi.ScheduleLoad, h.scheduleLoad),
		endpoint.Handle(jobapi.PreviewJobOp, h.previewJob),
		endpoint.Handle(jobapi.ListJobs, h.listJobs),
		endpoint.Handle(jobapi.ShowJob, h.showJob),
		endpoint.Handle(jobapi.NextOfJob, h.nextOfJob),
		endpoint.Handle(jobapi.GetWhyNot, h.whyNot),
		endpoint.Handle(jobapi.RunJobOp, h.runJob),
		endpoint.Handle(jobapi.PauseJob, h.pauseJob),
		endpoint.Handle(jobapi.ResumeJob, h.resumeJob),
		endpoint.Handle(jobapi.BackfillOp, h.backfill),
		endpoint.Handle(jobapi.ListRuns, h.listRuns),
		endpoint.Handle(jobapi.ShowRun, h.showRun),
		endpoint.Handle(jobapi.CancelRun, h.cancelRun),
		endpoint.Handle(jobapi.RetryRun, h.retryRun),
		endpoint.Handle(jobapi.DismissRun, h.dismissRun),
	}
}
