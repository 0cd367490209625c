package outlook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb/timetable"
)

// explainNotDue returns a sentence that says why j was not due at the queried time, and gives its
// nearest firings.
func (e *explainer) explainNotDue(j *Job) string {
	queriedTime := e.spanText()
	if e.Span.inDSTGap(e.zone) {
		skips := ""
		if j.Spec.Gap == "skip" {
			skips = ", and the job skips runs in that hour (gap: skip)"
		}
		return fmt.Sprintf("Clocks went forward, so %s did not exist%s%s.", queriedTime, skips, e.nearestFiringsText(j))
	}
	unbounded := j.rule
	unbounded.Except, unbounded.Start, unbounded.End = nil, "", ""
	if unbounded.Interval != "" {
		unbounded.Start = j.rule.Start // intervals count from Start
	}
	unboundedJob := *j
	if unboundedJob.table, _ = timetable.New(unbounded); unboundedJob.table != nil && !unboundedJob.firstFiringIn(e.Span).IsZero() {
		if day := e.Span.From.In(j.Zone()); j.calendarExcludes(day) {
			return fmt.Sprintf("The job does not run on %s: calendar %s excludes that day%s.", day.Format(time.DateOnly), strings.Join(j.Spec.Except, " or "), e.nearestFiringsText(j))
		}
		return fmt.Sprintf("%s is outside the job's active period%s%s.", queriedTime, activePeriodText(j), e.nearestFiringsText(j))
	}
	return fmt.Sprintf("The schedule (%s) does not include %s%s.", j.When(), queriedTime, e.nearestFiringsText(j))
}

// spanText formats the time that the user asked about (e.Span) as a date, or as a date and time.
func (e *explainer) spanText() string {
	switch {
	case e.Span.wall.IsZero():
		return e.formatTime(e.Span.From)
	case e.Span.To.Sub(e.Span.From) > time.Hour:
		return e.Span.wall.Format(time.DateOnly)
	}
	layout := "2006-01-02 15:04"
	if e.Span.wall.Second() != 0 {
		layout = time.DateTime
	}
	return e.Span.wall.Format(layout)
}

// calendarExcludes reports whether one of the job's exclusion calendars contains day.
func (j *Job) calendarExcludes(day time.Time) bool {
	days, err := timetable.ParseDays(j.rule.Except)
	return err == nil && days.Has(day)
}

// activePeriodText returns a phrase such as ", from X until Y" for the job's start and end, or ""
// if it has neither.
func activePeriodText(j *Job) string {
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

// nearestFiringsText describes j's last firing before and first firing after the queried time.
func (e *explainer) nearestFiringsText(j *Job) string {
	var parts []string
	if at, ok := j.lastFiringBefore(e.Span.From); ok {
		parts = append(parts, "the previous run was due at "+e.formatTime(at))
	}
	if at, ok := j.table.Next(e.Span.To.Add(-1)); ok {
		is := "is"
		if at.Before(e.Now) {
			is = "was"
		}
		parts = append(parts, fmt.Sprintf("the next run %s due at %s", is, e.formatTime(at)))
	}
	if len(parts) == 0 {
		return ""
	}
	return "; " + strings.Join(parts, ", ")
}

// maxLookBack is how far back lastFiringBefore searches.
const maxLookBack = 5 * 366 * 24 * time.Hour

// lastFiringBefore returns the last firing before at, or false if there is none within five years.
func (j *Job) lastFiringBefore(at time.Time) (time.Time, bool) {
	for span := time.Minute; span < 4*maxLookBack; span *= 4 {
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

// Lately returns the one-second span of the job's most recent firing. If the job has not fired between since
// and now, it returns the span of the next firing. It returns false if neither firing exists.
func (j *Job) Lately(since, now time.Time) (Span, bool) {
	if j.table == nil {
		return Span{}, false
	}
	at, ok := j.lastFiringBefore(now)
	if !ok || at.Before(since) {
		at, ok = j.table.Next(now)
	}
	at = at.Add(-j.rule.Shift)
	return Span{From: at, To: at.Add(time.Second)}, ok
}

// When returns the job's schedule as text: its cron expression, "every <interval>" or "once at
// <time>".
func (j *Job) When() string {
	switch {
	case j.Spec.Cron != "":
		return j.Spec.Cron
	case j.Spec.Interval != "":
		return "every " + j.Spec.Interval
	}
	return "once at " + j.Spec.At
}

// sameSchedule reports whether two versions have the same schedule as displayed to users.
func (v Version) sameSchedule(other Version) bool {
	return v.Job != nil && other.Job != nil && v.Job.Spec.Enabled == other.Job.Spec.Enabled && v.Job.When() == other.Job.When() && v.Job.Spec.Zone == other.Job.Spec.Zone
}

// facts lists, in time order, the events that support the explanation: changes to the job's schedule,
// and the planning, start and end of the matching run.
func (e *explainer) facts() []string {
	type fact struct {
		at   time.Time
		text string
	}
	var all []fact
	add := func(at time.Time, format string, args ...any) {
		all = append(all, fact{at, e.formatTime(at) + " " + fmt.Sprintf(format, args...)})
	}
	for i, v := range e.Versions {
		if v.From.IsZero() || i > 0 && v.sameSchedule(e.Versions[i-1]) {
			continue
		}
		what := "changed"
		switch {
		case v.Job == nil:
			what = "deleted"
		case i == 0 || e.Versions[i-1].Job == nil:
			what = "created"
		}
		if v.Job != nil {
			what += ": " + v.Job.When()
			if !v.Job.Spec.Enabled {
				what += ", disabled"
			}
		}
		add(v.From, "the job was %s%s", what, byUserText(v.By))
	}
	if r := e.run; r != nil {
		add(r.Planned, "planned (%s)%s", r.Origin, byUserText(r.By))
		if !r.Started.IsZero() {
			add(r.Started, "started%s, attempt %d", onNodeText(r.Node), max(1, r.Attempt))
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
