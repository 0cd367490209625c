package jobadmin

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

// outlooks keeps the timetables of the last configuration that somebody asked about.
type outlooks struct {
	mu       sync.Mutex
	revision int64
	last     *outlook.Outlook
}

// of returns the timetables of a configuration.
func (o *outlooks) of(snap *odb.Snapshot) *outlook.Outlook {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last == nil || o.revision != snap.Revision() {
		o.last, o.revision = outlook.New(snap, o.last), snap.Revision()
	}
	return o.last
}

// Jobs returns the configured jobs and their stored states.
func (h *Handlers) Jobs(c *endpoint.Call) (*outlook.Outlook, outlook.States, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, nil, err
	}
	states, err := h.Env.Store.JobStates(c.Context())
	return h.outlooks.of(snap), outlook.StatesOf(states), err
}

// job returns the job with a name.
func (h *Handlers) job(c *endpoint.Call, name string) (*outlook.Job, outlook.States, error) {
	all, states, err := h.Jobs(c)
	if err != nil {
		return nil, nil, err
	}
	name = odb.CleanName(name)
	j := all.Job(name)
	if j == nil {
		return nil, nil, endpoint.NotFound("job", name)
	}
	return j, states, nil
}

// listJobs answers one page, by name.
func (h *Handlers) listJobs(c *endpoint.Call, in jobapi.ListJobsInput) (api.List[jobapi.Job], error) {
	all, states, err := h.Jobs(c)
	if err != nil {
		return api.List[jobapi.Job]{}, err
	}
	open, err := h.openRuns(c.Context(), "")
	if err != nil {
		return api.List[jobapi.Job]{}, err
	}
	text := strings.ToLower(in.Q)
	known := []string{"", jobWaiting, jobRunning, jobPaused, jobDisabled, jobOver}
	if !slices.Contains(known, in.State) {
		return api.List[jobapi.Job]{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter state %.50q; expected one of %s", in.State, strings.Join(known[1:], ", "))
	}
	page := api.List[jobapi.Job]{Items: []jobapi.Job{}}
	for _, j := range all.Jobs() {
		if j.Name <= in.After || !strings.Contains(strings.ToLower(j.Name+"\n"+j.Spec.Service+"\n"+j.Spec.Description), text) {
			continue
		}
		shown := h.JobOf(j, states, open, h.Env.Now())
		if in.State != "" && shown.State != in.State {
			continue
		}
		if len(page.Items) == int(in.Limit) {
			page.Next = page.Items[in.Limit-1].Job
			break
		}
		page.Items = append(page.Items, shown)
	}
	return page, h.lastRuns(c, page.Items)
}

func (h *Handlers) showJob(c *endpoint.Call, in wire.Name) (jobapi.Job, error) {
	j, states, err := h.job(c, in.Name)
	if err != nil {
		return jobapi.Job{}, err
	}
	return h.shownJob(c, j, states)
}

func (h *Handlers) shownJob(c *endpoint.Call, j *outlook.Job, states outlook.States) (jobapi.Job, error) {
	open, err := h.openRuns(c.Context(), j.ID)
	if err != nil {
		return jobapi.Job{}, err
	}
	one := []jobapi.Job{h.JobOf(j, states, open, h.Env.Now())}
	if err := h.lastRuns(c, one); err != nil {
		return jobapi.Job{}, err
	}
	return one[0], nil
}

// The states of a job.
const (
	jobWaiting  = "waiting"
	jobRunning  = "running"
	jobPaused   = "paused"
	jobDisabled = "disabled"
	jobOver     = "over"
)

// JobOf returns the status of a job, without its last run. open has the runs that are queued or running.
func (h *Handlers) JobOf(j *outlook.Job, states outlook.States, open []odb.Run, now time.Time) jobapi.Job {
	out := jobapi.Job{
		Job: j.Name, ID: j.ID, Service: j.Spec.Service, When: j.When(), Zone: j.Spec.Zone, State: jobWaiting,
		Failures: states[j.ID].Failures, Text: j.Spec.Description, Warning: j.Spec.Warning(), Notices: noticesOf(j.Spec),
	}
	for _, r := range open {
		switch {
		case r.Job != j.ID:
		case r.State == odb.RunPlanned:
			out.Waiting++
		default:
			out.Running++
		}
	}
	held := h.Env.Running().Pause().Holds(j.ID)
	if next := j.Next(states, now, now, 1); len(next) > 0 && !held {
		out.Next = next[0].At
	}
	pause, paused := states.Pause(j.ID, now)
	if paused {
		out.Pause = pauseOf(pause)
		out.Cause = out.Pause.Cause
	} else if held {
		out.Cause = base.NewCause(base.CauseClusterPaused, "kind", "job", "name", out.Job)
	}
	switch {
	case out.Running > 0:
		out.State = jobRunning
	case !j.Spec.Enabled:
		out.State = jobDisabled
	case paused || held:
		out.State = jobPaused
	case out.Next.IsZero():
		out.State = jobOver
	}
	return out
}

func pauseOf(s odb.JobState) *jobapi.Pause {
	cause := base.NewCause(base.CauseOperator, "by", s.By)
	if s.By == "" {
		cause = base.NewCause(base.CauseJobFailures)
	}
	return &jobapi.Pause{Since: s.Since, Until: s.Until, By: s.By, Why: s.Why, All: s.Job == odb.AllJobs, Cause: cause}
}

// calls answers calls that are to come.
func calls(list []outlook.Call) api.List[jobapi.Planned] {
	out := api.List[jobapi.Planned]{Items: []jobapi.Planned{}}
	for _, one := range list {
		out.Items = append(out.Items, jobapi.Planned{
			Job: one.Job.Name, Planned: one.At, Local: one.At.In(one.Job.Zone()).Format("2006-01-02 15:04:05 -07:00"), Note: one.Job.Note(one.At),
			Warning: one.Job.Spec.Warning(), Notices: noticesOf(one.Job.Spec),
		})
	}
	return out
}

func callCount(n int) (int, error) {
	if n < 0 || n > 1000 {
		return 0, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "n %d is out of range; use 1 to 1000", n)
	}
	if n == 0 {
		return 10, nil
	}
	return n, nil
}

func (h *Handlers) nextOfJob(c *endpoint.Call, in jobapi.NextOfJobInput) (api.List[jobapi.Planned], error) {
	n, err := callCount(in.N)
	if err != nil {
		return api.List[jobapi.Planned]{}, err
	}
	j, states, err := h.job(c, in.Name)
	if err != nil {
		return api.List[jobapi.Planned]{}, err
	}
	now := h.Env.Now()
	return calls(j.Next(h.withClusterPause(states), now, now, n)), nil
}

func (h *Handlers) nextCalls(c *endpoint.Call, in jobapi.NextCallsInput) (api.List[jobapi.Planned], error) {
	n, err := callCount(in.N)
	if err != nil {
		return api.List[jobapi.Planned]{}, err
	}
	all, states, err := h.Jobs(c)
	if err != nil {
		return api.List[jobapi.Planned]{}, err
	}
	now := h.Env.Now()
	from := in.From
	if from.Before(now) {
		from = now
	}
	name := odb.CleanName(in.Job)
	if name == "" {
		return calls(all.Next(h.withClusterPause(states), now, from, n)), nil
	}
	j := all.Job(name)
	if j == nil {
		return api.List[jobapi.Planned]{}, endpoint.NotFound("job", name)
	}
	return calls(j.Next(h.withClusterPause(states), now, from, n)), nil
}
