package admin

import (
	"cmp"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler/outlook"
)

func (a *API) scheduleRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	n := param{"n", "integer", "number of runs, 1 to 1000; default 10", false}
	return []route{
		{method: get, path: "/schedule", role: odb.Viewer, id: "schedule", summary: "Get the scheduler's status: its leader, queued and running jobs, and start delay.", answer: api.Schedule{}, handle: a.schedule},
		{method: post, path: "/schedule/pause", effect: destructive, role: odb.Operator, id: "pauseSchedule", times: timetable.Future, summary: "Pause scheduled runs of all jobs. Manual runs are still allowed.", body: api.PauseJobs{}, answer: api.Schedule{}, handle: a.pauseSchedule},
		{method: post, path: "/schedule/resume", effect: mutating, role: odb.Operator, id: "resumeSchedule", summary: "Lift the pause on all jobs. Individually paused jobs remain paused.", answer: api.Schedule{}, handle: a.resumeSchedule},
		{
			method: get, path: "/schedule/next", role: odb.Viewer, id: "nextCalls", times: timetable.Future, summary: "List upcoming runs of all jobs, or of one, in chronological order.", answer: api.List[api.Planned]{}, handle: a.nextCalls,
			query: []param{n, {"from", "string", "list runs after this time (" + timeHelp + "); defaults to now", false}, {"job", "string", "filter by job", false}},
		},
		{
			method: get, path: "/schedule/load", role: odb.Viewer, id: "scheduleLoad", summary: "Get the number of scheduled runs per hour for the coming days. Hours without runs are omitted.", answer: api.List[api.HourLoad]{}, handle: a.scheduleLoad,
			query: []param{{"days", "integer", "1 to 30; default 30", false}},
		},
		{method: post, path: "/schedule/preview", effect: readOnly, role: odb.Developer, id: "previewJob", times: timetable.Future, quiet: true, summary: "Preview the runs of an unsaved job, or list its validation errors. Changes nothing.", body: api.PreviewJob{}, answer: api.JobPreview{}, handle: a.previewJob},
	}
}

func (a *API) jobRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	one := "/jobs/{name}"
	return []route{
		{
			method: get, path: "/jobs", role: odb.Viewer, id: "listJobs", summary: "List the status of jobs in name order. Paginated. See the job definitions for their settings.", answer: api.List[api.Job]{}, handle: a.listJobs,
			query: []param{
				{"q", "string", "case-insensitive substring of the name, service or description", false},
				{"state", "string", "waiting, running, paused, disabled or over", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{method: get, path: one, role: odb.Viewer, id: "showJob", summary: "Get a job's status.", answer: api.Job{}, handle: a.showJob},
		{method: get, path: one + "/next", role: odb.Viewer, id: "nextOfJob", times: timetable.Future, summary: "List a job's upcoming runs.", query: []param{{"n", "integer", "number of runs, 1 to 1000; default 10", false}}, answer: api.List[api.Planned]{}, handle: a.nextOfJob},
		{
			method: get, path: one + "/why", role: odb.Viewer, id: "whyNot", summary: "Explain why a job did or did not run at a given time, with supporting facts.", answer: api.WhyNot{}, handle: a.whyNot,
			query: []param{{"at", "string", "a time in the job's time zone, such as 2027-03-28 02:30, yesterday 02:30 or 02:30, or an RFC 3339 time; defaults to the last scheduled time", false}},
		},
		{method: post, path: one + "/run", effect: mutating, role: odb.Operator, id: "runJob", status: http.StatusAccepted, summary: "Run a job now, even if it is disabled or paused. Poll GET /runs/{id} for the result.", body: api.RunJob{}, answer: api.Run{}, handle: a.runJob},
		{method: post, path: one + "/pause", effect: mutating, role: odb.Operator, id: "pauseJob", times: timetable.Future, summary: "Pause a job's scheduled runs. Manual runs are still allowed.", body: api.PauseJobs{}, answer: api.Job{}, handle: a.pauseJob},
		{method: post, path: one + "/resume", effect: mutating, role: odb.Operator, id: "resumeJob", summary: "Resume a paused job.", answer: api.Job{}, handle: a.resumeJob},
		{method: post, path: one + "/backfill", effect: mutating, dryRun: true, role: odb.Operator, id: "backfill", summary: "Run a job for past scheduled times. Each time is backfilled once, even if the request is repeated.", body: api.Backfill{}, answer: api.Backfilled{}, handle: a.backfill},
	}
}

func (a *API) runRoutes() []route {
	get := http.MethodGet
	return []route{
		{
			method: get, path: "/runs", role: odb.Viewer, id: "listRuns", summary: "List job runs and their outcomes, newest first.", answer: api.List[api.Run]{}, handle: a.listRuns,
			query: []param{
				{"job", "string", "filter by job", false},
				{"state", "array", "filter by state: planned, claimed, started, done, failed, timed_out, unknown or skipped; may be repeated", false},
				{"origin", "string", "filter by origin: schedule, backfill, hand or job", false},
				{"from", "string", "only runs scheduled at or after this time (" + timeHelp + ")", false},
				{"to", "string", "only runs scheduled before this time (" + timeHelp + ")", false},
				{"own", "boolean", "true for built-in jobs only, false to exclude them; defaults to all jobs", false},
				{"before", "string", "next from the previous page", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
			},
		},
		{method: get, path: "/runs/{id}", role: odb.Viewer, id: "showRun", summary: "Get a job run, including the end of the service's response.", answer: api.Run{}, handle: a.showRun},
		{method: http.MethodPost, path: "/runs/{id}/cancel", effect: mutating, role: odb.Operator, id: "cancelRun", summary: "Cancel a pending or running job run. It is not retried.", answer: api.Run{}, handle: a.cancelRun},
	}
}

// schedule tells how the scheduler stands: the leader knows most of it, the ledger the rest.
func (a *API) schedule(c *endpoint.Call) (any, error) {
	s := a.cfg.Scheduler.Schedule(c.Context())
	if s.Candidates == nil {
		s.Candidates = []string{}
	}
	if s.Housekeeper == nil {
		s.Housekeeper = []api.Housekeeper{}
	}
	states, err := a.cfg.Store.JobStates(c.Context())
	if err != nil {
		return nil, err
	}
	if pause, paused := outlook.StatesOf(states).Pause(odb.AllJobs, a.cfg.Now()); paused {
		s.Pause = pauseOf(pause)
		if s.State == "up" {
			s.State, s.Why = "paused", "all jobs are paused"
		}
	}
	for i := range s.Housekeeper {
		h := &s.Housekeeper[i]
		last, err := a.cfg.Store.ListRuns(c.Context(), odb.RunQuery{Job: h.Name, States: begun(), Limit: 1})
		if err != nil {
			return nil, err
		}
		if len(last) > 0 {
			run := runOf(last[0])
			h.Last = &run
		}
	}
	return s, nil
}

func (a *API) scheduleLoad(c *endpoint.Call) (any, error) {
	days, err := c.QueryInt("days")
	if err != nil {
		return nil, err
	}
	if days > 30 {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "days %d is out of range; use 1 to 30", days)
	}
	all, states, err := a.jobs(c)
	if err != nil {
		return nil, err
	}
	hours, err := all.Load(c.Context(), states, a.cfg.Now(), 24*int(cmp.Or(days, 30)))
	if err != nil {
		return nil, err
	}
	out := api.List[api.HourLoad]{Items: make([]api.HourLoad, len(hours))}
	for i, h := range hours {
		out.Items[i] = api.HourLoad{At: h.At.UTC(), Calls: h.Calls, Jobs: make([]string, len(h.Most))}
		for k, j := range h.Most {
			out.Items[i].Jobs[k] = j.Name
		}
	}
	return out, nil
}

// previewJob tells when a job would be called, or what is wrong with it.
func (a *API) previewJob(c *endpoint.Call) (any, error) {
	in, err := decode[api.PreviewJob](c)
	if err != nil {
		return nil, err
	}
	n, err := callCount(int64(in.N))
	if err != nil {
		return nil, err
	}
	snap, err := c.Readable()
	if err != nil {
		return nil, err
	}
	out := api.JobPreview{Next: []api.Planned{}}
	spec, err := odb.Resolve("job", in.Spec, snap.Variable)
	if e, ok := errors.AsType[*odb.Error](err); ok {
		out.Faults = e.Faults
		return out, nil
	}
	if err != nil {
		return nil, err
	}
	j := outlook.NewJob(odb.Definition{Kind: "job"}, spec.(*odb.JobSpec), snap) //nolint:errcheck // of that kind
	if warning := j.Spec.Warning(); warning != "" {
		out.Warnings = []string{warning}
	}
	for _, f := range j.Faults {
		out.Faults.Add("/"+f.Field, "%s", f.Text)
	}
	now := a.cfg.Now()
	if in.From.Before(now) {
		in.From = now
	}
	out.Next = calls(j.Next(nil, now, in.From, n)).Items
	return out, nil
}
