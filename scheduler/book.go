package scheduler

import (
	"fmt"
	"reflect"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// book has the jobs of one configuration, ready to use. It never changes.
type book struct {
	snap *odb.Snapshot // nil: none was applied
	jobs map[string]*page
	ids  map[string]string // of users' jobs by their name
}

// page is one version of a job. It never changes.
type page struct {
	id, name string
	version  int64
	updated  time.Time
	spec     *odb.JobSpec
	rule     timetable.Rule
	table    *timetable.Table // nil: the rule cannot be read
	own      *Own             // nil: it is a user's
}

// ownBook returns a book that has the product's own jobs alone.
func ownBook(own []Own) (*book, error) {
	b := &book{jobs: map[string]*page{}, ids: map[string]string{}}
	for _, o := range own {
		table, faults := timetable.New(o.Rule)
		if len(faults) > 0 {
			return nil, fmt.Errorf("schedule built-in job %s: %s %s", o.Name, faults[0].Field, faults[0].Text)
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
		b.jobs[o.Name] = &page{id: o.Name, name: o.Name, spec: spec, rule: o.Rule, table: table, own: &o}
	}
	return b, nil
}

// turn returns the book of another configuration, and the jobs in it that cannot be scheduled.
func (b *book) turn(snap *odb.Snapshot) (*book, []odb.Problem) {
	next := &book{snap: snap, jobs: map[string]*page{}, ids: map[string]string{}}
	for id, p := range b.jobs {
		if p.own != nil {
			next.jobs[id] = p
		}
	}
	var problems []odb.Problem
	for _, d := range odb.Each[*odb.JobSpec](snap) {
		p, fault := b.page(d, snap)
		if fault != "" {
			problems = append(problems, odb.Problem{Kind: d.Kind, Name: d.Name, Reason: fault})
		}
		next.jobs[d.ID], next.ids[d.Name] = p, d.ID
	}
	return next, problems
}

// page reads one version of a job. What b knows of its rule is not read again.
func (b *book) page(d odb.Named[*odb.JobSpec], snap *odb.Snapshot) (p *page, fault string) {
	p = &page{id: d.ID, name: d.Name, version: d.Version, updated: d.Updated, spec: d.S, rule: d.S.Rule(d.ID, snap)}
	if old := b.jobs[d.ID]; old != nil && old.table != nil && reflect.DeepEqual(old.rule, p.rule) {
		if old.version == p.version && old.name == p.name {
			return old, ""
		}
		p.rule, p.table = old.rule, old.table
		return p, ""
	}
	table, faults := timetable.New(p.rule)
	if len(faults) > 0 {
		return p, fmt.Sprintf("the job is not scheduled: %s %s", faults[0].Field, faults[0].Text)
	}
	p.table = table
	return p, ""
}

// tableOf reads another rule of the job; nil: it cannot be read.
func (p *page) tableOf(rule timetable.Rule) *timetable.Table {
	if reflect.DeepEqual(p.rule, rule) {
		return p.table
	}
	table, _ := timetable.New(rule)
	return table
}

func (b *book) revision() int64 {
	if b.snap == nil {
		return 0
	}
	return b.snap.Revision()
}
