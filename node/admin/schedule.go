package admin

import (
	"cmp"
	"errors"
	"net/http"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

func (a *API) scheduleRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	n := param{"n", "integer", "how many: 1 to 1000; 10 when absent", false}
	return []route{
		{method: get, path: "/schedule", role: odb.Viewer, id: "schedule", summary: "How the scheduler stands: which node schedules, what waits and runs, and how late calls begin.", answer: client.Schedule{}, handle: a.schedule},
		{method: post, path: "/schedule/pause", role: odb.Operator, id: "pauseSchedule", summary: "Keep all jobs from being called by their schedule. Calls by hand go on.", body: client.PauseJobs{}, answer: client.Schedule{}, handle: a.pauseSchedule},
		{method: post, path: "/schedule/resume", role: odb.Operator, id: "resumeSchedule", summary: "End the pause of all jobs. A job that is paused by itself stays so.", answer: client.Schedule{}, handle: a.resumeSchedule},
		{
			method: get, path: "/schedule/next", role: odb.Viewer, id: "nextCalls", summary: "The next calls of all jobs, or of one, in the order of time.", answer: client.List[client.Planned]{}, handle: a.nextCalls,
			query: []param{n, {"from", "string", "only after this time (RFC 3339); now when absent", false}, {"job", "string", "only of this job", false}},
		},
		{
			method: get, path: "/schedule/load", role: odb.Viewer, id: "scheduleLoad", summary: "How many calls are planned in each hour of the next days; hours without any are left out.", answer: client.List[client.HourLoad]{}, handle: a.scheduleLoad,
			query: []param{{"days", "integer", "1 to 30; 30 when absent", false}},
		},
		{method: post, path: "/schedule/preview", role: odb.Developer, id: "previewJob", quiet: true, summary: "When a job would be called that is not saved, or what is wrong with it. Changes nothing.", body: client.PreviewJob{}, answer: client.JobPreview{}, handle: a.previewJob},
	}
}

func (a *API) jobRoutes() []route {
	get, post := http.MethodGet, http.MethodPost
	one := "/jobs/{name}"
	return []route{
		{
			method: get, path: "/jobs", role: odb.Viewer, id: "listJobs", summary: "How the jobs stand, page by page, by name. What they do is in their definitions.", answer: client.List[client.Job]{}, handle: a.listJobs,
			query: []param{
				{"q", "string", "part of the name, the service or the description, in any case", false},
				{"state", "string", "waiting, running, paused, disabled or over", false},
				{"limit", "integer", "at most so many; 100 when absent, at most 1000", false},
				{"after", "string", "next of the page before", false},
			},
		},
		{method: get, path: one, role: odb.Viewer, id: "showJob", summary: "How a job stands.", answer: client.Job{}, handle: a.showJob},
		{method: get, path: one + "/next", role: odb.Viewer, id: "nextOfJob", summary: "The next calls of a job.", query: []param{{"n", "integer", "how many: 1 to 1000; 10 when absent", false}}, answer: client.List[client.Planned]{}, handle: a.nextOfJob},
		{
			method: get, path: one + "/why", role: odb.Viewer, id: "whyNot", summary: "Why a job was or was not called at a time, in a sentence, with what it rests on.", answer: client.WhyNot{}, handle: a.whyNot,
			query: []param{{"at", "string", "a time in the job's time zone, such as 2027-03-28 02:30, yesterday 02:30 or 02:30; or one of RFC 3339; the last time it should have been called when absent", false}},
		},
		{method: post, path: one + "/run", role: odb.Operator, id: "runJob", status: http.StatusAccepted, summary: "Call a job now, a disabled or paused one, too. GET /runs/{id} tells what becomes of it.", body: client.RunJob{}, answer: client.Run{}, handle: a.runJob},
		{method: post, path: one + "/pause", role: odb.Operator, id: "pauseJob", summary: "Keep a job from being called by its schedule. Calls by hand go on.", body: client.PauseJobs{}, answer: client.Job{}, handle: a.pauseJob},
		{method: post, path: one + "/resume", role: odb.Operator, id: "resumeJob", summary: "End the pause of a job.", answer: client.Job{}, handle: a.resumeJob},
		{method: post, path: one + "/backfill", role: odb.Operator, id: "backfill", summary: "Call a job for the times of its rule that have passed; each time once, however often this is asked.", body: client.Backfill{}, answer: client.Backfilled{}, handle: a.backfill},
	}
}

func (a *API) runRoutes() []route {
	get := http.MethodGet
	return []route{
		{
			method: get, path: "/runs", role: odb.Viewer, id: "listRuns", summary: "Calls of jobs and what became of them, newest first.", answer: client.List[client.Run]{}, handle: a.listRuns,
			query: []param{
				{"job", "string", "only of this job", false},
				{"state", "array", "only in this state: planned, claimed, started, done, failed, timed_out, unknown or skipped; may be repeated", false},
				{"origin", "string", "only by schedule, backfill, hand or job", false},
				{"from", "string", "not planned before this time (RFC 3339)", false},
				{"to", "string", "planned before this time (RFC 3339)", false},
				{"own", "boolean", "only of the product's own jobs, or only of the others; both when absent", false},
				{"before", "string", "next of the page before", false},
				{"limit", "integer", "at most so many; 100 when absent, at most 1000", false},
			},
		},
		{method: get, path: "/runs/{id}", role: odb.Viewer, id: "showRun", summary: "One call of a job, with the end of the service's answer.", answer: client.Run{}, handle: a.showRun},
		{method: http.MethodPost, path: "/runs/{id}/cancel", role: odb.Operator, id: "cancelRun", summary: "End a call that waits or runs. It is not made again.", answer: client.Run{}, handle: a.cancelRun},
	}
}

// schedule tells how the scheduler stands: the leader knows most of it, the ledger the rest.
func (a *API) schedule(c *call) (any, error) {
	s := a.cfg.Scheduler.Schedule(c.Context())
	if s.Candidates == nil {
		s.Candidates = []string{}
	}
	if s.Housekeeper == nil {
		s.Housekeeper = []client.Housekeeper{}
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

func (a *API) scheduleLoad(c *call) (any, error) {
	days, err := c.queryInt("days")
	if err != nil {
		return nil, err
	}
	if days > 30 {
		return nil, refuse(http.StatusBadRequest, client.CodeBadRequest, "days is %d; 1 to 30 are allowed", days)
	}
	all, states, err := a.jobs(c)
	if err != nil {
		return nil, err
	}
	hours, err := all.Load(c.Context(), states, a.cfg.Now(), 24*int(cmp.Or(days, 30)))
	if err != nil {
		return nil, err
	}
	out := client.List[client.HourLoad]{Items: make([]client.HourLoad, len(hours))}
	for i, h := range hours {
		out.Items[i] = client.HourLoad{At: h.At.UTC(), Calls: h.Calls, Jobs: make([]string, len(h.Most))}
		for k, j := range h.Most {
			out.Items[i].Jobs[k] = j.Name
		}
	}
	return out, nil
}

// previewJob tells when a job would be called, or what is wrong with it.
func (a *API) previewJob(c *call) (any, error) {
	in, err := decode[client.PreviewJob](c)
	if err != nil {
		return nil, err
	}
	n, err := callCount(int64(in.N))
	if err != nil {
		return nil, err
	}
	snap, err := a.readable(c)
	if err != nil {
		return nil, err
	}
	out := client.JobPreview{Next: []client.Planned{}}
	spec, err := odb.Decode("job", in.Spec)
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
