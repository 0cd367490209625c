package scheduler

import (
	"fmt"
	"reflect"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// jobSet holds the compiled jobs of one configuration. It is immutable.
type jobSet struct {
	snap *odb.Snapshot      // nil before the first Apply
	jobs map[string]*jobDef // by job ID
	ids  map[string]string  // user job IDs by name
}

// jobDef is one version of a job's definition. It is immutable.
type jobDef struct {
	id, name string
	version  int64
	updated  time.Time
	spec     *odb.JobSpec
	rule     timetable.Rule
	table    *timetable.Table // nil if the rule is invalid
	builtin  *Own             // nil for user jobs
}

// builtinJobSet returns a jobSet that holds only the given built-in jobs. It fails if a schedule is invalid or
// a name is repeated.
func builtinJobSet(builtins []Own) (*jobSet, error) {
	b := &jobSet{jobs: map[string]*jobDef{}, ids: map[string]string{}}
	for _, o := range builtins {
		table, errs := timetable.New(o.Rule)
		if len(errs) > 0 {
			return nil, fmt.Errorf("schedule built-in job %s: %s %s", o.Name, errs[0].Field, errs[0].Text)
		}
		if b.jobs[o.Name] != nil {
			return nil, fmt.Errorf("schedule built-in job %s: duplicate name", o.Name)
		}
		spec := &odb.JobSpec{
			Enabled: true, Missed: "once", MissedWindow: odb.Duration(7 * 24 * time.Hour), Overlap: "skip",
			Lost: "again", Timeout: odb.Duration(o.Timeout), MaxOfGroup: 1,
		}
		if o.Timeout == 0 {
			spec.Timeout = odb.Duration(time.Hour)
		}
		b.jobs[o.Name] = &jobDef{id: o.Name, name: o.Name, spec: spec, rule: o.Rule, table: table, builtin: &o}
	}
	return b, nil
}

// withSnapshot returns a new jobSet with the same built-in jobs and the user jobs of snap. It also
// returns a problem for each job that cannot be scheduled.
func (js *jobSet) withSnapshot(snap *odb.Snapshot) (*jobSet, []odb.Problem) {
	next := &jobSet{snap: snap, jobs: map[string]*jobDef{}, ids: map[string]string{}}
	for id, p := range js.jobs {
		if p.builtin != nil {
			next.jobs[id] = p
		}
	}
	var problems []odb.Problem
	for _, d := range odb.Each[*odb.JobSpec](snap) {
		p, problem := js.compileJob(d, snap)
		if problem != "" {
			problems = append(problems, odb.Problem{Kind: d.Kind, Name: d.Name, Reason: problem})
		}
		next.jobs[d.ID], next.ids[d.Name] = p, d.ID
	}
	return next, problems
}

// compileJob builds the jobDef for definition d, reusing the existing timetable if the schedule
// rule is unchanged. problem is not empty if the rule is invalid.
func (js *jobSet) compileJob(d odb.Named[*odb.JobSpec], snap *odb.Snapshot) (def *jobDef, problem string) {
	def = &jobDef{id: d.ID, name: d.Name, version: d.Version, updated: d.Updated, spec: d.S, rule: d.S.Rule(d.ID, snap)}
	if old := js.jobs[d.ID]; old != nil && old.table != nil && reflect.DeepEqual(old.rule, def.rule) {
		if old.version == def.version && old.name == def.name {
			return old, ""
		}
		def.rule, def.table = old.rule, old.table
		return def, ""
	}
	table, errs := timetable.New(def.rule)
	if len(errs) > 0 {
		return def, fmt.Sprintf("the job is not scheduled: %s %s", errs[0].Field, errs[0].Text)
	}
	def.table = table
	return def, ""
}

// tableFor returns the timetable for rule, or nil if rule is invalid. It reuses d's timetable if
// rule equals d's rule.
func (d *jobDef) tableFor(rule timetable.Rule) *timetable.Table {
	if reflect.DeepEqual(d.rule, rule) {
		return d.table
	}
	table, _ := timetable.New(rule)
	return table
}

// revision returns the configuration revision of the jobs, or 0 before the first Apply.
func (js *jobSet) revision() int64 {
	if js.snap == nil {
		return 0
	}
	return js.snap.Revision()
}
