package outlook

import (
	"reflect"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// Outlook is the forecast of when the jobs of one configuration will run. It is immutable and safe for
// concurrent use.
type Outlook struct {
	jobs   []*Job
	byName map[string]*Job
}

// Job is a job with its timetable.
type Job struct {
	odb.Definition
	Spec   *odb.JobSpec
	Faults []timetable.Fault // validation errors that prevent scheduling

	rule  timetable.Rule
	table *timetable.Table // nil if Faults is not empty
}

// New compiles the jobs of a configuration. It reuses unchanged timetables from prev, which may be
// nil.
func New(snap *odb.Snapshot, prev *Outlook) *Outlook {
	o := &Outlook{byName: map[string]*Job{}}
	for _, d := range odb.Each[*odb.JobSpec](snap) {
		j := newJob(d.Definition, d.S, snap, prev.Job(d.Name))
		o.jobs = append(o.jobs, j)
		o.byName[j.Name] = j
	}
	return o
}

// NewJob compiles one job. The calendars that the job refers to are looked up in snap.
func NewJob(def odb.Definition, spec *odb.JobSpec, snap *odb.Snapshot) *Job {
	return newJob(def, spec, snap, nil)
}

func newJob(def odb.Definition, spec *odb.JobSpec, snap *odb.Snapshot, prev *Job) *Job {
	j := &Job{Definition: def, Spec: spec, rule: spec.Rule(def.ID, snap)}
	if prev != nil && reflect.DeepEqual(prev.rule, j.rule) {
		j.table, j.Faults = prev.table, prev.Faults
		return j
	}
	j.table, j.Faults = timetable.New(j.rule)
	return j
}

// Jobs returns all jobs, sorted by name. The caller must not modify the slice.
func (o *Outlook) Jobs() []*Job { return o.jobs }

// Job returns the named job, or nil.
func (o *Outlook) Job(name string) *Job {
	if o == nil {
		return nil
	}
	return o.byName[name]
}

// Zone returns the time zone of the job's schedule.
func (j *Job) Zone() *time.Location {
	if j.table == nil {
		return time.UTC
	}
	return j.table.Zone()
}

// Note describes how a daylight saving transition affects the job's execution at the given time. It returns ""
// if there is no effect.
func (j *Job) Note(at time.Time) string {
	if j.table == nil {
		return ""
	}
	return j.table.Note(at)
}

// States holds the pauses and counters of jobs, by job ID.
type States map[string]odb.JobState

// StatesOf indexes list by job ID.
func StatesOf(list []odb.JobState) States {
	s := make(States, len(list))
	for _, one := range list {
		s[one.Job] = one
	}
	return s
}

// Pause returns the pause that applies to a job at the given time, or false if there is none. The
// job's own pause takes precedence over a pause of all jobs.
func (s States) Pause(jobID string, at time.Time) (odb.JobState, bool) {
	for _, key := range []string{jobID, odb.AllJobs} {
		if one := s[key]; one.Paused && (one.Until.IsZero() || at.Before(one.Until)) {
			return one, true
		}
	}
	return odb.JobState{}, false
}

// Over reports whether the job will never run again: it has reached its repeat limit or has no
// further firings.
func (j *Job) Over(states States, now time.Time) bool {
	if j.table == nil {
		return false
	}
	_, more := j.table.Next(now)
	return !more || j.remainingCalls(states) == 0
}

// remainingCalls returns how many calls the repeat limit still allows, or -1 if there is no limit.
func (j *Job) remainingCalls(states States) int {
	if j.Spec.Repeats == 0 {
		return -1
	}
	fired := int64(0)
	if one := states[j.ID]; one.Counted == j.Spec.Trigger() {
		fired = one.Fired
	}
	return int(max(0, int64(j.Spec.Repeats)-fired))
}
