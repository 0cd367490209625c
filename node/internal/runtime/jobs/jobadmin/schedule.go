package jobadmin

import (
	"cmp"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler/outlook"
)

// schedule tells how the scheduler stands: the leader knows most of it, the ledger the rest.
func (h *Handlers) schedule(c *endpoint.Call, _ wire.None) (jobapi.Schedule, error) {
	s := h.Scheduler.Schedule(c.Context())
	if s.Candidates == nil {
		s.Candidates = []string{}
	}
	if s.Housekeeper == nil {
		s.Housekeeper = []jobapi.Housekeeper{}
	}
	states, err := h.Env.Store.JobStates(c.Context())
	if err != nil {
		return jobapi.Schedule{}, err
	}
	if pause, paused := outlook.StatesOf(states).Pause(odb.AllJobs, h.Env.Now()); paused {
		s.Pause = pauseOf(pause)
		if s.State == "up" {
			s.State, s.Why = "paused", "all jobs are paused"
		}
	}
	for i := range s.Housekeeper {
		keeper := &s.Housekeeper[i]
		last, err := h.Env.Store.ListRuns(c.Context(), odb.RunQuery{Job: keeper.Name, States: begun(), Limit: 1})
		if err != nil {
			return jobapi.Schedule{}, err
		}
		if len(last) > 0 {
			run := RunOf(last[0])
			keeper.Last = &run
		}
	}
	return s, nil
}

func (h *Handlers) scheduleLoad(c *endpoint.Call, in jobapi.ScheduleLoadInput) (api.List[jobapi.HourLoad], error) {
	if in.Days > 30 {
		return api.List[jobapi.HourLoad]{}, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "days %d is out of range; use 1 to 30", in.Days)
	}
	all, states, err := h.Jobs(c)
	if err != nil {
		return api.List[jobapi.HourLoad]{}, err
	}
	hours, err := all.Load(c.Context(), states, h.Env.Now(), 24*cmp.Or(in.Days, 30))
	if err != nil {
		return api.List[jobapi.HourLoad]{}, err
	}
	out := api.List[jobapi.HourLoad]{Items: make([]jobapi.HourLoad, len(hours))}
	for i, hour := range hours {
		out.Items[i] = jobapi.HourLoad{At: hour.At.UTC(), Calls: hour.Calls, Jobs: make([]string, len(hour.Most))}
		for k, j := range hour.Most {
			out.Items[i].Jobs[k] = j.Name
		}
	}
	return out, nil
}

// previewJob tells when a job would be called, or what is wrong with it.
func (h *Handlers) previewJob(c *endpoint.Call, in wire.Body[jobapi.PreviewJob]) (jobapi.JobPreview, error) {
	n, err := callCount(in.Body.N)
	if err != nil {
		return jobapi.JobPreview{}, err
	}
	snap, err := c.Readable()
	if err != nil {
		return jobapi.JobPreview{}, err
	}
	out := jobapi.JobPreview{Next: []jobapi.Planned{}}
	spec, err := odb.Resolve("job", in.Body.Spec, snap.Variable)
	if e, ok := errors.AsType[*odb.Error](err); ok {
		out.Faults = e.Faults
		return out, nil
	}
	if err != nil {
		return jobapi.JobPreview{}, err
	}
	j := outlook.NewJob(odb.Definition{Kind: "job"}, spec.(*odb.JobSpec), snap) //nolint:errcheck // of that kind
	notices := noticesOf(j.Spec)
	out.Warnings, out.Notices = notices.Texts(), notices
	for _, f := range j.Faults {
		out.Faults.Report("/"+f.Field, &f.Notice)
	}
	if _, reason := timetable.AmbiguousWeekdays(j.Spec.Cron); reason != "" {
		out.Faults.Add("/cron", "%s", reason)
		return out, nil
	}
	now := h.Env.Now()
	if in.Body.From.Before(now) {
		in.Body.From = now
	}
	out.Next = calls(j.Next(nil, now, in.Body.From, n)).Items
	return out, nil
}
