package outlook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb/timetable"
)

// notDue says why a job was not due at the time that was asked about, and when it was.
func (w *why) notDue(j *Job) string {
	asked := w.asked()
	if w.Span.leftOut(w.zone) {
		skips := ""
		if j.Spec.Gap == "skip" {
			skips = ", and the job skips runs in that hour (gap: skip)"
		}
		return fmt.Sprintf("Clocks went forward, so %s did not exist%s%s.", asked, skips, w.nearest(j))
	}
	free := j.rule
	free.Except, free.Start, free.End = nil, "", ""
	if free.Interval != "" {
		free.Start = j.rule.Start // it is counted from there
	}
	always := *j
	if always.table, _ = timetable.New(free); always.table != nil && !always.dueIn(w.Span).IsZero() {
		if day := w.Span.From.In(j.Zone()); j.excepts(day) {
			return fmt.Sprintf("The job does not run on %s: calendar %s excludes that day%s.", day.Format(time.DateOnly), strings.Join(j.Spec.Except, " or "), w.nearest(j))
		}
		return fmt.Sprintf("%s is outside the job's active period%s%s.", asked, bounds(j), w.nearest(j))
	}
	return fmt.Sprintf("The schedule (%s) does not include %s%s.", j.When(), asked, w.nearest(j))
}

// asked writes the time that was asked about.
func (w *why) asked() string {
	switch {
	case w.Span.wall.IsZero():
		return w.clock(w.Span.From)
	case w.Span.To.Sub(w.Span.From) > time.Hour:
		return w.Span.wall.Format(time.DateOnly)
	}
	layout := "2006-01-02 15:04"
	if w.Span.wall.Second() != 0 {
		layout = time.DateTime
	}
	return w.Span.wall.Format(layout)
}

func (j *Job) excepts(day time.Time) bool {
	days, err := timetable.ParseDays(j.rule.Except)
	return err == nil && days.Has(day)
}

func bounds(j *Job) string {
	var parts []string
	if j.Spec.Start != "" {
		parts = append(parts, "from "+j.Spec.Start)
	}
	if j.Spec.End != "" {
		parts = append(parts, "until "+j.Spec.End)
	}
	if len(parts) == 0 {
		return ""
	}
	return ", " + strings.Join(parts, " ")
}

// nearest names the calls before and after the time that was asked about.
func (w *why) nearest(j *Job) string {
	var parts []string
	if at, ok := j.before(w.Span.From); ok {
		parts = append(parts, "the previous run was due at "+w.clock(at))
	}
	if at, ok := j.table.Next(w.Span.To.Add(-1)); ok {
		is := "is"
		if at.Before(w.Now) {
			is = "was"
		}
		parts = append(parts, fmt.Sprintf("the next run %s due at %s", is, w.clock(at)))
	}
	if len(parts) == 0 {
		return ""
	}
	return "; " + strings.Join(parts, ", ")
}

// lookBack is how far before looks for a call.
const lookBack = 5 * 366 * 24 * time.Hour

// before is the last time before an instant at which the job was due; false when there is none
// in five years.
func (j *Job) before(at time.Time) (time.Time, bool) {
	for span := time.Minute; span < 4*lookBack; span *= 4 {
		var last time.Time
		for t, ok := j.table.Next(at.Add(-span)); ok && t.Before(at); t, ok = j.table.Next(t) {
			last = t
		}
		if !last.IsZero() {
			return last, true
		}
	}
	return time.Time{}, false
}

// Lately is the last time at which the job was due since another time, or the next one when
// there was none; false when there is neither.
func (j *Job) Lately(since, now time.Time) (Span, bool) {
	if j.table == nil {
		return Span{}, false
	}
	at, ok := j.before(now)
	if !ok || at.Before(since) {
		at, ok = j.table.Next(now)
	}
	at = at.Add(-j.rule.Shift)
	return Span{From: at, To: at.Add(time.Second)}, ok
}

// When is the job's rule, as the definition has it.
func (j *Job) When() string {
	switch {
	case j.Spec.Cron != "":
		return j.Spec.Cron
	case j.Spec.Interval != "":
		return "every " + j.Spec.Interval
	}
	return "once at " + j.Spec.At
}

// same says that two versions of a job are called at the same times, as far as people see.
func (v Version) same(other Version) bool {
	return v.Job != nil && other.Job != nil && v.Job.Spec.Enabled == other.Job.Spec.Enabled && v.Job.When() == other.Job.When() && v.Job.Spec.Zone == other.Job.Spec.Zone
}

// facts is what the ledger and the history know around the time.
func (w *why) facts() []string {
	type fact struct {
		at   time.Time
		text string
	}
	var all []fact
	add := func(at time.Time, format string, args ...any) {
		all = append(all, fact{at, w.clock(at) + " " + fmt.Sprintf(format, args...)})
	}
	for i, v := range w.Versions {
		if v.From.IsZero() || i > 0 && v.same(w.Versions[i-1]) {
			continue
		}
		what := "changed"
		switch {
		case v.Job == nil:
			what = "deleted"
		case i == 0 || w.Versions[i-1].Job == nil:
			what = "created"
		}
		if v.Job != nil {
			what += ": " + v.Job.When()
			if !v.Job.Spec.Enabled {
				what += ", disabled"
			}
		}
		add(v.From, "the job was %s%s", what, by(v.By))
	}
	if r := w.run; r != nil {
		add(r.Planned, "planned (%s)%s", r.Origin, by(r.By))
		if !r.Started.IsZero() {
			add(r.Started, "started%s, attempt %d", on(r.Node), max(1, r.Attempt))
		}
		if !r.Finished.IsZero() {
			add(r.Finished, "%s", strings.ReplaceAll(string(r.State), "_", " "))
		}
	}
	slices.SortStableFunc(all, func(a, b fact) int { return a.at.Compare(b.at) })
	out := make([]string, len(all))
	for i, f := range all {
		out[i] = f.text
	}
	return out
}
