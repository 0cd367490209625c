package client

import (
	"context"
	"encoding/json"
	"net/url"
	"strconv"
	"time"

	"signalbox.internal/node/api"
)

// JobQuery is an alias for [api.JobQuery].
type JobQuery = api.JobQuery

// NextQuery is an alias for [api.NextQuery].
type NextQuery = api.NextQuery

// RunQuery is an alias for [api.RunQuery].
type RunQuery = api.RunQuery

// Schedule tells how the scheduler stands.
func (c *Client) Schedule(ctx context.Context) (Schedule, error) {
	var s Schedule
	err := c.get(ctx, path("schedule"), nil, &s)
	return s, err
}

// PauseSchedule keeps all jobs from being called by their schedule.
func (c *Client) PauseSchedule(ctx context.Context, in PauseJobs) (Schedule, error) {
	var s Schedule
	err := c.post(ctx, path("schedule", "pause"), in, &s)
	return s, err
}

// ResumeSchedule ends the pause of all jobs; jobs that are paused by themselves stay so.
func (c *Client) ResumeSchedule(ctx context.Context) (Schedule, error) {
	var s Schedule
	err := c.post(ctx, path("schedule", "resume"), nil, &s)
	return s, err
}

// NextCalls lists the next calls of all jobs, or of one, in the order of time.
func (c *Client) NextCalls(ctx context.Context, q NextQuery) ([]Planned, error) {
	v := url.Values{}
	set(v, "job", q.Job)
	setInt(v, "n", q.N)
	setTime(v, "from", q.From)
	var l List[Planned]
	err := c.get(ctx, path("schedule", "next"), v, &l)
	return l.Items, err
}

// ScheduleLoad counts the calls of each hour of the next days, 1 to 30; 0 means 30.
// Hours without calls are left out.
func (c *Client) ScheduleLoad(ctx context.Context, days int) ([]HourLoad, error) {
	v := url.Values{}
	setInt(v, "days", days)
	var l List[HourLoad]
	err := c.get(ctx, path("schedule", "load"), v, &l)
	return l.Items, err
}

// PreviewJob tells when a job would be called that is not saved.
func (c *Client) PreviewJob(ctx context.Context, in PreviewJob) (JobPreview, error) {
	var p JobPreview
	err := c.post(ctx, path("schedule", "preview"), in, &p)
	return p, err
}

// Jobs lists one page of the jobs, by name.
func (c *Client) Jobs(ctx context.Context, q JobQuery) (List[Job], error) {
	v := url.Values{}
	set(v, "q", q.Text)
	set(v, "state", q.State)
	setInt(v, "limit", q.Limit)
	set(v, "after", q.After)
	var l List[Job]
	err := c.get(ctx, path("jobs"), v, &l)
	return l, err
}

// Job tells how a job stands.
func (c *Client) Job(ctx context.Context, name string) (Job, error) {
	var j Job
	err := c.get(ctx, path("jobs", name), nil, &j)
	return j, err
}

// JobNext lists the next calls of a job; n is 1 to 1000, 0 means 10.
func (c *Client) JobNext(ctx context.Context, name string, n int) ([]Planned, error) {
	v := url.Values{}
	setInt(v, "n", n)
	var l List[Planned]
	err := c.get(ctx, path("jobs", name, "next"), v, &l)
	return l.Items, err
}

// RunJob has a job called now and returns the run, which has not begun yet; a nil payload
// is the job's own.
func (c *Client) RunJob(ctx context.Context, name string, payload json.RawMessage) (Run, error) {
	var r Run
	err := c.post(ctx, path("jobs", name, "run"), RunJob{Payload: payload}, &r)
	return r, err
}

// PauseJob keeps a job from being called by its schedule.
func (c *Client) PauseJob(ctx context.Context, name string, in PauseJobs) (Job, error) {
	var j Job
	err := c.post(ctx, path("jobs", name, "pause"), in, &j)
	return j, err
}

// ResumeJob ends the pause of a job.
func (c *Client) ResumeJob(ctx context.Context, name string) (Job, error) {
	var j Job
	err := c.post(ctx, path("jobs", name, "resume"), nil, &j)
	return j, err
}

// Backfill has a job called for times that have passed.
func (c *Client) Backfill(ctx context.Context, name string, in Backfill) (Backfilled, error) {
	var b Backfilled
	err := c.post(ctx, path("jobs", name, "backfill"), in, &b)
	return b, err
}

// WhyNot tells why a job was or was not called at a time, which is as people write it:
// "2027-03-28 02:30" in the job's time zone, "yesterday 02:30", "02:30", or RFC 3339.
func (c *Client) WhyNot(ctx context.Context, name, at string) (WhyNot, error) {
	v := url.Values{}
	set(v, "at", at)
	var w WhyNot
	err := c.get(ctx, path("jobs", name, "why"), v, &w)
	return w, err
}

// Runs lists one page of the runs, newest first.
func (c *Client) Runs(ctx context.Context, q RunQuery) (List[Run], error) {
	v := url.Values{"state": q.States}
	set(v, "job", q.Job)
	set(v, "origin", q.Origin)
	setTime(v, "from", q.From)
	setTime(v, "to", q.To)
	if q.Own != nil {
		v.Set("own", strconv.FormatBool(*q.Own))
	}
	set(v, "before", q.Before)
	setInt(v, "limit", q.Limit)
	var l List[Run]
	err := c.get(ctx, path("runs"), v, &l)
	return l, err
}

// Run returns one run.
func (c *Client) Run(ctx context.Context, id string) (Run, error) {
	var r Run
	err := c.get(ctx, path("runs", id), nil, &r)
	return r, err
}

// CancelRun ends a run that waits or runs, and returns how it is then.
func (c *Client) CancelRun(ctx context.Context, id string) (Run, error) {
	var r Run
	err := c.post(ctx, path("runs", id, "cancel"), nil, &r)
	return r, err
}

// setTime adds a query parameter unless the time is zero.
func setTime(q url.Values, name string, t time.Time) {
	if !t.IsZero() {
		q.Set(name, t.UTC().Format(time.RFC3339Nano))
	}
}
