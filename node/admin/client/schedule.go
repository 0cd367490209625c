package client

import (
	"context"
	"encoding/json"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
)

// JobQuery is an alias for [api.JobQuery].
type JobQuery = api.JobQuery

// NextQuery is an alias for [api.NextQuery].
type NextQuery = api.NextQuery

// RunQuery is an alias for [api.RunQuery].
type RunQuery = api.RunQuery

// Schedule tells how the scheduler stands.
func (c *Client) Schedule(ctx context.Context) (Schedule, error) {
	return Call(ctx, c, jobapi.Schedule, wire.None{})
}

// PauseSchedule keeps all jobs from being called by their schedule.
func (c *Client) PauseSchedule(ctx context.Context, in PauseJobs) (Schedule, error) {
	return Call(ctx, c, jobapi.PauseSchedule, wire.Body[PauseJobs]{Body: in})
}

// ResumeSchedule ends the pause of all jobs; jobs that are paused by themselves stay so.
func (c *Client) ResumeSchedule(ctx context.Context) (Schedule, error) {
	return Call(ctx, c, jobapi.ResumeSchedule, wire.None{})
}

// NextCalls lists the next calls of all jobs, or of one, in the order of time.
func (c *Client) NextCalls(ctx context.Context, q NextQuery) ([]Planned, error) {
	return items(Call(ctx, c, jobapi.NextCalls, jobapi.NextCallsInput{N: q.N, From: q.From, Job: q.Job}))
}

// ScheduleLoad counts the calls of each hour of the next days, 1 to 30; 0 means 30.
// Hours without calls are left out.
func (c *Client) ScheduleLoad(ctx context.Context, days int) ([]HourLoad, error) {
	return items(Call(ctx, c, jobapi.ScheduleLoad, jobapi.ScheduleLoadInput{Days: days}))
}

// PreviewJob tells when a job would be called that is not saved.
func (c *Client) PreviewJob(ctx context.Context, in PreviewJob) (JobPreview, error) {
	return Call(ctx, c, jobapi.PreviewJob, wire.Body[PreviewJob]{Body: in})
}

// Jobs lists one page of the jobs, by name.
func (c *Client) Jobs(ctx context.Context, q JobQuery) (List[Job], error) {
	return Call(ctx, c, jobapi.ListJobs, jobapi.ListJobsInput{Q: q.Text, State: q.State, Limit: wire.Limit(q.Limit), After: q.After})
}

// Job tells how a job stands.
func (c *Client) Job(ctx context.Context, name string) (Job, error) {
	return Call(ctx, c, jobapi.ShowJob, wire.Name{Name: name})
}

// JobNext lists the next calls of a job; n is 1 to 1000, 0 means 10.
func (c *Client) JobNext(ctx context.Context, name string, n int) ([]Planned, error) {
	return items(Call(ctx, c, jobapi.NextOfJob, jobapi.NextOfJobInput{Name: name, N: n}))
}

// RunJob has a job called now and returns the run, which has not begun yet; a nil payload
// is the job's own.
func (c *Client) RunJob(ctx context.Context, name string, payload json.RawMessage) (Run, error) {
	return Call(ctx, c, jobapi.RunJob, wire.NameAndBody[RunJob]{Name: name, Body: RunJob{Payload: payload}})
}

// PauseJob keeps a job from being called by its schedule.
func (c *Client) PauseJob(ctx context.Context, name string, in PauseJobs) (Job, error) {
	return Call(ctx, c, jobapi.PauseJob, wire.NameAndBody[PauseJobs]{Name: name, Body: in})
}

// ResumeJob ends the pause of a job.
func (c *Client) ResumeJob(ctx context.Context, name string) (Job, error) {
	return Call(ctx, c, jobapi.ResumeJob, wire.Name{Name: name})
}

// Backfill has a job called for times that have passed.
func (c *Client) Backfill(ctx context.Context, name string, in Backfill) (Backfilled, error) {
	return Call(ctx, c, jobapi.Backfill, wire.NameAndBody[Backfill]{Name: name, Body: in})
}

// WhyNot tells why a job was or was not called at a time, which is as people write it:
// "2027-03-28 02:30" in the job's time zone, "yesterday 02:30", "02:30", or RFC 3339.
func (c *Client) WhyNot(ctx context.Context, name, at string) (WhyNot, error) {
	return Call(ctx, c, jobapi.WhyNot, jobapi.WhyNotInput{Name: name, At: at})
}

// Runs lists one page of the runs, newest first.
func (c *Client) Runs(ctx context.Context, q RunQuery) (List[Run], error) {
	return Call(ctx, c, jobapi.ListRuns, jobapi.ListRunsInput{
		Job:    q.Job,
		State:  q.States,
		Origin: odb.RunOrigin(q.Origin),
		From:   q.From,
		To:     q.To,
		Own:    q.Own,
		Before: q.Before,
		Limit:  wire.Limit(q.Limit),
	})
}

// Run returns one run.
func (c *Client) Run(ctx context.Context, id string) (Run, error) {
	return Call(ctx, c, jobapi.ShowRun, wire.ID{ID: id})
}

// CancelRun ends a run that waits or runs, and returns how it is then.
func (c *Client) CancelRun(ctx context.Context, id string) (Run, error) {
	return Call(ctx, c, jobapi.CancelRun, wire.ID{ID: id})
}
