package odb

import (
	"strings"

	"signalbox.internal/odb/textlimit"
)

// The longest texts of a run and of a job's state, in characters; see the schema.
const (
	maxRunJob     = 60
	maxRunName    = 150
	maxRunReason  = 1000
	maxRunBy      = 200
	maxRunCID     = 64
	maxRunVersion = 64
	maxRunCounted = 400
)

// Clean returns the run as every database can hold it. Texts that are too long are cut;
// what else is wrong is Invalid.
func (r Run) Clean() (Run, error) {
	var f Faults
	if !IsID(r.ID) {
		f.Add("/id", "must be a valid ID, got %.40q", r.ID)
	}
	if r.Job == "" || cutText(r.Job, maxRunJob) != r.Job {
		f.Add("/job_id", "%.80q is invalid; must be a string of at most %d characters", r.Job, maxRunJob)
	}
	if r.Name == "" {
		f.Add("/job", "the job name is missing")
	}
	if r.Planned.IsZero() {
		f.Add("/planned", "the scheduled time is missing")
	}
	if !r.Origin.valid() {
		f.Add("/origin", "must be schedule, backfill, hand or job, got %.20q", r.Origin)
	}
	if !r.State.valid() {
		f.Add("/state", "unknown state %.20q", r.State)
	}
	if r.After != "" && !IsID(r.After) {
		f.Add("/after", "must be a run ID, got %.40q", r.After)
	}
	if len(r.Payload) > 0 {
		var payload JSON
		if err := payload.UnmarshalJSON(r.Payload); err != nil {
			f.Add("/payload", "%v", err)
		}
		r.Payload = payload.Raw()
	}
	for _, x := range []struct {
		text  *string
		limit int
	}{
		{&r.Name, maxRunName},
		{&r.Reason, maxRunReason},
		{&r.By, maxRunBy},
		{&r.Node, maxRunName},
		{&r.CID, maxRunCID},
		{&r.Service, maxRunName},
		{&r.Version, maxRunVersion},
	} {
		*x.text = cutText(*x.text, x.limit)
	}
	r.Output = tail(r.Output, MaxRunOutput)
	return r, f.Err("write run", r.Name)
}

func (s RunState) valid() bool {
	switch s {
	case RunPlanned, RunClaimed, RunStarted, RunDone, RunFailed, RunTimedOut, RunUnknown, RunSkipped, RunDismissed:
		return true
	}
	return false
}

func (o RunOrigin) valid() bool {
	return o == BySchedule || o == ByBackfill || o == ByHand || o == ByJob
}

// tail returns the end of a text, of at most so many bytes, in UTF-8 without NUL.
func tail(s string, limit int) string {
	return strings.ReplaceAll(strings.ToValidUTF8(textlimit.Suffix(s, limit), "?"), "\x00", "?")
}

// Clean returns the state as every database can hold it, as [Run.Clean] does.
func (s JobState) Clean() (JobState, error) {
	var f Faults
	if s.Job == "" || cutText(s.Job, maxRunJob) != s.Job {
		f.Add("/job", "%.80q is invalid; must be a string of at most %d characters", s.Job, maxRunJob)
	}
	if cutText(s.Counted, maxRunCounted) != s.Counted {
		f.Add("/counted", "must be a string of at most %d characters", maxRunCounted)
	}
	s.By, s.Why = cutText(s.By, maxRunBy), cutText(s.Why, maxRunReason)
	return s, f.Err("write job state", s.Job)
}
