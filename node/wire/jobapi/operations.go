// Package jobapi declares the admin operations for jobs, their runs and the scheduler.
package jobapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// GetSchedule is GET /schedule.
var GetSchedule = wire.Op[wire.None, Schedule]{
	ID:      "schedule",
	Method:  http.MethodGet,
	Path:    "/schedule",
	Role:    odb.Viewer,
	Summary: "Get the scheduler's status: its leader, queued and running jobs, and start delay.",
}

// PauseSchedule is POST /schedule/pause.
var PauseSchedule = wire.Op[wire.Body[PauseJobs], Schedule]{
	ID:      "pauseSchedule",
	Method:  http.MethodPost,
	Path:    "/schedule/pause",
	Role:    odb.Operator,
	Effect:  wire.Destructive,
	Times:   timetable.Future,
	Summary: "Pause scheduled runs of all jobs. Manual runs are still allowed.",
}

// ResumeSchedule is POST /schedule/resume.
var ResumeSchedule = wire.Op[wire.None, Schedule]{
	ID:      "resumeSchedule",
	Method:  http.MethodPost,
	Path:    "/schedule/resume",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Lift the pause on all jobs. Individually paused jobs remain paused.",
}

// NextCallsInput is the input of [NextCalls].
type NextCallsInput struct {
	N    int       `query:"n" help:"number of runs, 1 to 1000; default 10"`
	From time.Time `query:"from" help:"list runs after this time ({time}); defaults to now"`
	Job  string    `query:"job" help:"filter by job"`
}

// NextCalls is GET /schedule/next.
var NextCalls = wire.Op[NextCallsInput, api.List[Planned]]{
	ID:      "nextCalls",
	Method:  http.MethodGet,
	Path:    "/schedule/next",
	Role:    odb.Viewer,
	Times:   timetable.Future,
	Summary: "List upcoming runs of all jobs, or of one, in chronological order.",
}

// ScheduleLoadInput is the input of [ScheduleLoad].
type ScheduleLoadInput struct {
	Days int `query:"days" help:"1 to 30; default 30"`
}

// ScheduleLoad is GET /schedule/load.
var ScheduleLoad = wire.Op[ScheduleLoadInput, api.List[HourLoad]]{
	ID:      "scheduleLoad",
	Method:  http.MethodGet,
	Path:    "/schedule/load",
	Role:    odb.Viewer,
	Summary: "Get the number of scheduled runs per hour for the coming days. Hours without runs are omitted.",
}

// PreviewJobOp is POST /schedule/preview.
var PreviewJobOp = wire.Op[wire.Body[PreviewJob], JobPreview]{
	ID:      "previewJob",
	Method:  http.MethodPost,
	Path:    "/schedule/preview",
	Role:    odb.Developer,
	Effect:  wire.ReadOnly,
	Times:   timetable.Future,
	Audit:   wire.AuditDenied,
	Summary: "Preview the runs of an unsaved job, or list its validation errors. Changes nothing.",
}

// ListJobsInput is the input of [ListJobs].
type ListJobsInput struct {
	Q     string     `query:"q" help:"case-insensitive substring of the name, service or description"`
	State string     `query:"state" help:"waiting, running, paused, disabled or over"`
	Limit wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
	After string     `query:"after" help:"next from the previous page"`
}

// ListJobs is GET /jobs.
var ListJobs = wire.Op[ListJobsInput, api.List[Job]]{
	ID:      "listJobs",
	Method:  http.MethodGet,
	Path:    "/jobs",
	Role:    odb.Viewer,
	Summary: "List the status of jobs in name order. Paginated. See the job definitions for their settings.",
}

// ShowJob is GET /jobs/{name}.
var ShowJob = wire.Op[wire.Name, Job]{
	ID:      "showJob",
	Method:  http.MethodGet,
	Path:    "/jobs/{name}",
	Role:    odb.Viewer,
	Summary: "Get a job's status.",
}

// NextOfJobInput is the input of [NextOfJob].
type NextOfJobInput struct {
	Name string `path:"name"`
	N    int    `query:"n" help:"number of runs, 1 to 1000; default 10"`
}

// NextOfJob is GET /jobs/{name}/next.
var NextOfJob = wire.Op[NextOfJobInput, api.List[Planned]]{
	ID:      "nextOfJob",
	Method:  http.MethodGet,
	Path:    "/jobs/{name}/next",
	Role:    odb.Viewer,
	Times:   timetable.Future,
	Summary: "List a job's upcoming runs.",
}

// WhyNotInput is the input of [GetWhyNot].
type WhyNotInput struct {
	Name string `path:"name"`
	At   string `query:"at" help:"a time in the job's time zone, such as 2027-03-28 02:30, yesterday 02:30 or 02:30, or an RFC 3339 time; defaults to the last scheduled time"`
}

// GetWhyNot is GET /jobs/{name}/why.
var GetWhyNot = wire.Op[WhyNotInput, WhyNot]{
	ID:      "whyNot",
	Method:  http.MethodGet,
	Path:    "/jobs/{name}/why",
	Role:    odb.Viewer,
	Summary: "Explain why a job did or did not run at a given time, with supporting facts.",
}

// RunJobOp is POST /jobs/{name}/run.
var RunJobOp = wire.Op[wire.NameAndBody[RunJob], Run]{
	ID:      "runJob",
	Method:  http.MethodPost,
	Path:    "/jobs/{name}/run",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Status:  http.StatusAccepted,
	Summary: "Run a job now, even if it is disabled or paused. Poll GET /runs/{id} for the result.",
}

// PauseJob is POST /jobs/{name}/pause.
var PauseJob = wire.Op[wire.NameAndBody[PauseJobs], Job]{
	ID:      "pauseJob",
	Method:  http.MethodPost,
	Path:    "/jobs/{name}/pause",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Times:   timetable.Future,
	Summary: "Pause a job's scheduled runs. Manual runs are still allowed.",
}

// ResumeJob is POST /jobs/{name}/resume.
var ResumeJob = wire.Op[wire.Name, Job]{
	ID:      "resumeJob",
	Method:  http.MethodPost,
	Path:    "/jobs/{name}/resume",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Resume a paused job.",
}

// BackfillOp is POST /jobs/{name}/backfill.
var BackfillOp = wire.Op[wire.NameAndBody[Backfill], Backfilled]{
	ID:      "backfill",
	Method:  http.MethodPost,
	Path:    "/jobs/{name}/backfill",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	DryRun:  true,
	Summary: "Run a job for past scheduled times. Each time is backfilled once, even if the request is repeated.",
}

// ListRunsInput is the input of [ListRuns].
type ListRunsInput struct {
	Job    string        `query:"job" help:"filter by job"`
	State  []string      `query:"state" help:"filter by state: planned, claimed, started, done, failed, timed_out, unknown, dismissed or skipped; may be repeated"`
	Origin odb.RunOrigin `query:"origin" help:"filter by origin: schedule, backfill, hand or job"`
	From   time.Time     `query:"from" help:"only runs scheduled at or after this time ({time})"`
	To     time.Time     `query:"to" help:"only runs scheduled before this time ({time})"`
	Own    *bool         `query:"own" help:"true for built-in jobs only, false to exclude them; defaults to all jobs"`
	Before string        `query:"before" help:"next from the previous page"`
	Limit  wire.Limit    `query:"limit" help:"maximum number of results; default 100, at most 1000"`
}

// ListRuns is GET /runs.
var ListRuns = wire.Op[ListRunsInput, api.List[Run]]{
	ID:      "listRuns",
	Method:  http.MethodGet,
	Path:    "/runs",
	Role:    odb.Viewer,
	Summary: "List job runs and their outcomes, newest first. Payloads and outputs require messages.read_role, and reading them is audited.",
}

// ShowRun is GET /runs/{id}.
var ShowRun = wire.Op[wire.ID, Run]{
	ID:      "showRun",
	Method:  http.MethodGet,
	Path:    "/runs/{id}",
	Role:    odb.Viewer,
	Summary: "Get a job run. Its payload and the end of the service's response require messages.read_role, and reading them is audited.",
}

// CancelRun is POST /runs/{id}/cancel.
var CancelRun = wire.Op[wire.ID, Run]{
	ID:      "cancelRun",
	Method:  http.MethodPost,
	Path:    "/runs/{id}/cancel",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Cancel a pending or running job run. It is not retried.",
}

// RunDecision names what an operator has examined.
type RunDecision struct {
	Attempt int `json:"attempt,omitempty" jsonschema:"the attempt that was checked in the remote system; the request fails if the run has had another since"`
}

// DecideRunInput is the input of [RetryRun] and [DismissRun].
type DecideRunInput struct {
	ID   string      `path:"id"`
	Body RunDecision `body:"json"`
}

// RetryRun is POST /runs/{id}/retry.
var RetryRun = wire.Op[DecideRunInput, Run]{
	ID:      "retryRun",
	Method:  http.MethodPost,
	Path:    "/runs/{id}/retry",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Start another attempt of a job run whose outcome is unknown, with the same idempotency key.",
}

// DismissRun is POST /runs/{id}/dismiss.
var DismissRun = wire.Op[DecideRunInput, Run]{
	ID:      "dismissRun",
	Method:  http.MethodPost,
	Path:    "/runs/{id}/dismiss",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	Summary: "Record that a job run whose outcome is unknown needs no further attempt.",
}
