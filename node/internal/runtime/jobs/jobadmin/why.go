package jobadmin

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/odb"
	"signalbox.internal/scheduler/outlook"
)

// whyNot tells why a job was or was not called at a time.
func (h *Handlers) whyNot(c *endpoint.Call, in jobapi.WhyNotInput) (jobapi.WhyNot, error) {
	q := outlook.Question{Name: odb.CleanName(in.Name), Now: h.Env.Now()}
	snap, err := c.Readable()
	if err != nil {
		return jobapi.WhyNot{}, err
	}
	log, id, err := h.jobLog(c, snap, q.Name)
	if err != nil {
		return jobapi.WhyNot{}, err
	}
	if len(log) == 0 {
		return jobapi.WhyNot{}, endpoint.NotFound("job", q.Name)
	}
	now := versions(log, id, snap) // with the calendars of now, to know the zone and the last call
	if q.Span, err = askedSpan(in.At, now, q.Now); err != nil {
		return jobapi.WhyNot{}, err
	}
	then, err := h.calendarsAt(c, snap, q.Span.From)
	if err != nil {
		return jobapi.WhyNot{}, err
	}
	q.Versions = versions(log, id, then)
	if err := h.readLedger(c, &q, id); err != nil {
		return jobapi.WhyNot{}, err
	}
	answer := outlook.Why(q)
	out := jobapi.WhyNot{Job: q.Name, At: q.Span.From.UTC(), Answer: answer.Text, Facts: answer.Facts, Zone: answer.Zone}
	if answer.Run != nil {
		run := RunOf(*answer.Run)
		out.Run = &run
	}
	return out, nil
}

// jobLog returns what the change log has of a job, oldest first, and the job's id. Of a name
// that is free it is the job that had it last.
func (h *Handlers) jobLog(c *endpoint.Call, snap *odb.Snapshot, name string) (log []odb.Revision, id string, err error) {
	log, err = h.Env.Store.History(c.Context(), odb.HistoryQuery{Kind: "job", Name: name, Limit: 1000})
	if err != nil {
		return nil, "", err
	}
	def, there := snap.Get("job", name)
	id = def.ID
	for _, r := range log {
		for _, e := range slices.Backward(r.Changes) {
			if id == "" && e.Kind == "job" && (e.Name == name || e.OldName == name) {
				id = e.ID
			}
		}
	}
	if len(log) == 0 && there { // the history was cut off
		log = []odb.Revision{{Changes: []odb.LogEntry{{ID: id, Kind: "job", Name: name, Before: def.Spec, After: def.Spec, Version: def.Version, At: def.Updated}}}}
	}
	slices.Reverse(log)
	return log, id, nil
}

// versions returns the versions of a job. What was there before the log begins has no time.
func versions(log []odb.Revision, id string, calendars *odb.Snapshot) []outlook.Version {
	var all []outlook.Version
	add := func(e odb.LogEntry, at time.Time, by string, text json.RawMessage) {
		v := outlook.Version{From: at, By: by}
		if spec, err := odb.Decode("job", text); err == nil {
			v.Job = outlook.NewJob(odb.Definition{ID: id, Kind: "job", Name: e.Name}, spec.(*odb.JobSpec), calendars) //nolint:errcheck // of that kind
		}
		all = append(all, v)
	}
	for _, r := range log {
		for _, e := range r.Changes {
			if e.ID != id {
				continue
			}
			if len(all) == 0 && e.Before != nil {
				add(e, time.Time{}, "", e.Before)
			}
			add(e, e.At, r.Actor.Name, e.After)
		}
	}
	return all
}

// askedSpan reads the time that is asked about; without one it is the last time that the job
// was due.
func askedSpan(at string, versions []outlook.Version, now time.Time) (outlook.Span, error) {
	zone := time.UTC
	var last *outlook.Job
	for _, v := range versions {
		if v.Job != nil {
			last, zone = v.Job, v.Job.Zone()
		}
	}
	if at != "" {
		span, err := outlook.ParseSpan(at, zone, now)
		if err != nil {
			return span, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "%s", err)
		}
		return span, nil
	}
	if last != nil {
		if span, ok := last.Lately(versions[0].From, now); ok {
			return span, nil
		}
	}
	return outlook.Span{From: now, To: now.Add(time.Second)}, nil
}

// calendarsAt returns the calendars as they were at a time.
func (h *Handlers) calendarsAt(c *endpoint.Call, snap *odb.Snapshot, at time.Time) (*odb.Snapshot, error) {
	changes, err := h.Env.Store.History(c.Context(), odb.HistoryQuery{Kind: "calendar", Limit: 1000})
	if err != nil {
		return nil, err
	}
	specs := map[string]json.RawMessage{}
	for _, d := range snap.List("calendar") {
		specs[d.Name] = d.Spec
	}
	for _, r := range changes {
		if !r.At.After(at) {
			break
		}
		for _, e := range slices.Backward(r.Changes) {
			if e.Kind != "calendar" {
				continue
			}
			delete(specs, e.Name)
			if e.Before != nil {
				specs[e.Name] = e.Before // by its name of now, which the jobs of now have
			}
		}
	}
	var defs []odb.Definition
	for name, spec := range specs {
		defs = append(defs, odb.Definition{Kind: "calendar", Name: name, Spec: spec})
	}
	then, _ := odb.NewSnapshot(snap.Revision(), defs) //nolint:errcheck // one that cannot be read excepts nothing
	return then, nil
}

// readLedger reads what the ledger knows around the time of a question.
func (h *Handlers) readLedger(c *endpoint.Call, q *outlook.Question, id string) error {
	ctx, store := c.Context(), h.Env.Store
	progress, err := store.Progress(ctx)
	if err != nil {
		return err
	}
	states, err := store.JobStates(ctx)
	if err != nil {
		return err
	}
	retention, err := odb.ReadRetention(ctx, store)
	if err != nil {
		return err
	}
	q.Until, q.States = progress.Until, h.withClusterPause(outlook.StatesOf(states))
	if retention.RunDays > 0 {
		q.Kept = q.Now.AddDate(0, 0, -retention.RunDays)
	}
	wanted := q.Wanted()
	queries := []odb.RunQuery{{Job: id, Origin: odb.BySchedule, To: wanted[len(wanted)-1].From, Limit: 1}}
	for _, s := range wanted {
		queries = append(queries, odb.RunQuery{Job: id, From: s.From, To: s.To, Oldest: true, Limit: 100})
	}
	for _, query := range queries {
		runs, err := store.ListRuns(ctx, query)
		if err != nil {
			return err
		}
		for _, r := range runs {
			q.Runs = append(q.Runs, visibleRun(c, r))
		}
	}
	return nil
}
