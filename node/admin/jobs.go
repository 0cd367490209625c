package admin

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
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

// jobs returns the jobs as they are configured, and what the ledger knows of them.
func (a *API) jobs(c *endpoint.Call) (*outlook.Outlook, outlook.States, error) {
	snap, err := c.Readable()
	if err != nil {
		return nil, nil, err
	}
	states, err := a.cfg.Store.JobStates(c.Context())
	return a.outlooks.of(snap), outlook.StatesOf(states), err
}

// job returns the job that the path names.
func (a *API) job(c *endpoint.Call) (*outlook.Job, outlook.States, error) {
	all, states, err := a.jobs(c)
	if err != nil {
		return nil, nil, err
	}
	name := odb.CleanName(c.Param("name"))
	j := all.Job(name)
	if j == nil {
		return nil, nil, endpoint.NotFound("job", name)
	}
	return j, states, nil
}

// listJobs answers one page, by name.
func (a *API) listJobs(c *endpoint.Call) (any, error) {
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	all, states, err := a.jobs(c)
	if err != nil {
		return nil, err
	}
	open, err := a.openRuns(c.Context(), "")
	if err != nil {
		return nil, err
	}
	query := c.URL.Query()
	text, state, after := strings.ToLower(query.Get("q")), query.Get("state"), query.Get("after")
	known := []string{"", jobWaiting, jobRunning, jobPaused, jobDisabled, jobOver}
	if !slices.Contains(known, state) {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter state %.50q; expected one of %s", state, strings.Join(known[1:], ", "))
	}
	page := api.List[api.Job]{Items: []api.Job{}}
	for _, j := range all.Jobs() {
		if j.Name <= after || !strings.Contains(strings.ToLower(j.Name+"\n"+j.Spec.Service+"\n"+j.Spec.Description), text) {
			continue
		}
		shown := a.jobOf(j, states, open, a.cfg.Now())
		if state != "" && shown.State != state {
			continue
		}
		if len(page.Items) == limit {
			page.Next = page.Items[limit-1].Job
			break
		}
		page.Items = append(page.Items, shown)
	}
	return page, a.lastRuns(c, page.Items)
}

func (a *API) showJob(c *endpoint.Call) (any, error) {
	j, states, err := a.job(c)
	if err != nil {
		return nil, err
	}
	return a.shownJob(c, j, states)
}

func (a *API) shownJob(c *endpoint.Call, j *outlook.Job, states outlook.States) (any, error) {
	open, err := a.openRuns(c.Context(), j.ID)
	if err != nil {
		return nil, err
	}
	one := []api.Job{a.jobOf(j, states, open, a.cfg.Now())}
	if err := a.lastRuns(c, one); err != nil {
		return nil, err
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

// jobOf tells how a job stands, but for its last run.
func (a *API) jobOf(j *outlook.Job, states outlook.States, open []odb.Run, now time.Time) api.Job {
	out := api.Job{
		Job: j.Name, ID: j.ID, Service: j.Spec.Service, When: j.When(), Zone: j.Spec.Zone, State: jobWaiting,
		Failures: states[j.ID].Failures, Text: j.Spec.Description, Warning: j.Spec.Warning(),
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
	held := a.cfg.Snapshot().Pause().Holds(j.ID)
	if next := j.Next(states, now, now, 1); len(next) > 0 && !held {
		out.Next = next[0].At
	}
	pause, paused := states.Pause(j.ID, now)
	if paused {
		out.Pause = pauseOf(pause)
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

func pauseOf(s odb.JobState) *api.Pause {
	return &api.Pause{Since: s.Since, Until: s.Until, By: s.By, Why: s.Why, All: s.Job == odb.AllJobs}
}

// calls answers calls that are to come.
func calls(list []outlook.Call) api.List[api.Planned] {
	out := api.List[api.Planned]{Items: []api.Planned{}}
	for _, one := range list {
		out.Items = append(out.Items, api.Planned{
			Job: one.Job.Name, Planned: one.At, Local: one.At.In(one.Job.Zone()).Format("2006-01-02 15:04:05 -07:00"), Note: one.Job.Note(one.At),
			Warning: one.Job.Spec.Warning(),
		})
	}
	return out
}

// howMany reads how many calls are wanted.
func howMany(c *endpoint.Call) (int, error) {
	n, err := c.QueryInt("n")
	if err != nil {
		return 0, err
	}
	return callCount(n)
}

func callCount(n int64) (int, error) {
	if n < 0 || n > 1000 {
		return 0, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "n %d is out of range; use 1 to 1000", n)
	}
	if n == 0 {
		return 10, nil
	}
	return int(n), nil
}

func (a *API) nextOfJob(c *endpoint.Call) (any, error) {
	n, err := howMany(c)
	if err != nil {
		return nil, err
	}
	j, states, err := a.job(c)
	if err != nil {
		return nil, err
	}
	now := a.cfg.Now()
	return calls(j.Next(a.withClusterPause(states), now, now, n)), nil
}

func (a *API) nextCalls(c *endpoint.Call) (any, error) {
	n, err := howMany(c)
	if err != nil {
		return nil, err
	}
	from, err := c.QueryTime("from")
	if err != nil {
		return nil, err
	}
	all, states, err := a.jobs(c)
	if err != nil {
		return nil, err
	}
	now := a.cfg.Now()
	if from.Before(now) {
		from = now
	}
	name := odb.CleanName(c.URL.Query().Get("job"))
	if name == "" {
		return calls(all.Next(a.withClusterPause(states), now, from, n)), nil
	}
	j := all.Job(name)
	if j == nil {
		return nil, endpoint.NotFound("job", name)
	}
	return calls(j.Next(a.withClusterPause(states), now, from, n)), nil
}
