package outlook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// Version is a job's definition from a time on.
type Version struct {
	From time.Time
	By   string // who made it so; empty: nobody knows
	Job  *Job   // nil: the job was deleted
}

// Question asks why a job was or was not called at a time.
type Question struct {
	Name     string
	Span     Span
	Now      time.Time
	Versions []Version // oldest first, the last one is in force
	Runs     []odb.Run // of the job, planned around the time, in any order
	States   States    //
	Until    time.Time // everything planned up to here is in the ledger
	Kept     time.Time // runs that were planned before may have been removed
}

// Answer says why.
type Answer struct {
	Text  string   // one sentence
	Facts []string // what it rests on, in the order of time
	Run   *odb.Run // the one that was planned then; nil: there is none
	Zone  string   // whose clocks show the times in Text and Facts
}

// Why answers a question. It has one version at least.
func Why(q Question) Answer {
	w := q.look()
	return Answer{Text: w.sentence(), Facts: w.facts(), Run: w.run, Zone: w.zone.String()}
}

// Wanted returns the times of which a question needs the runs, before it has any. Beside them
// it needs the last run that was planned before the last of these times.
func (q Question) Wanted() []Span {
	w := q.look()
	spans := []Span{w.Span}
	if again, twice := w.Span.second(w.zone); twice {
		spans = append(spans, again)
	}
	if !w.due.IsZero() {
		spans = append(spans, Span{From: w.due, To: w.due.Add(time.Millisecond)})
	}
	return spans
}

func (q Question) look() *why {
	w := &why{Question: q, zone: time.UTC}
	for _, v := range q.Versions {
		if v.Job != nil {
			w.zone = v.Job.Zone()
		}
	}
	w.find()
	return w
}

// why is what is found out about a question.
type why struct {
	Question
	zone *time.Location
	then *Version  // that decided about the time; nil: there was none yet
	due  time.Time // when the job was due within the time; zero: it was not
	run  *odb.Run
}

// find looks up what was in force, what was due, and what the ledger has of it.
func (w *why) find() {
	spans, leftOut := []Span{w.Span}, w.Span.leftOut(w.zone)
	if again, twice := w.Span.second(w.zone); twice {
		spans = append(spans, again)
	}
	for i := range w.Versions {
		if v := &w.Versions[i]; !v.From.After(w.Span.From) || w.then == nil && v.From.Before(w.Span.To) {
			w.then = v
		}
	}
	for _, s := range spans {
		if w.then == nil || w.then.Job == nil || !w.due.IsZero() {
			continue
		}
		if at := w.then.Job.dueIn(s); !leftOut || w.then.Job.Note(at) != "" {
			w.due = at
		}
	}
	for i := range w.Runs {
		r := &w.Runs[i]
		asked := !leftOut && slices.ContainsFunc(spans, func(s Span) bool { return !r.Planned.Before(s.From) && r.Planned.Before(s.To) })
		if due := r.Planned.Equal(w.due) && r.Origin == odb.BySchedule; !asked && !due {
			continue
		}
		if w.run == nil || rank(r) > rank(w.run) || rank(r) == rank(w.run) && r.Planned.Before(w.run.Planned) {
			w.run = r
		}
	}
}

// rank orders runs by how likely somebody asks about them: those of the schedule first, and
// among these those that went wrong.
func rank(r *odb.Run) int {
	n := 0
	if r.Origin == odb.BySchedule {
		n = 2
	}
	if r.State != odb.RunDone {
		n++
	}
	return n
}

// dueIn is the first time in a span at which the job is due, later by what it is spread by;
// zero when there is none.
func (j *Job) dueIn(s Span) time.Time {
	if j.table == nil {
		return time.Time{}
	}
	shift := j.rule.Shift
	at, ok := j.table.Next(s.From.Add(shift - 1))
	if !ok || !at.Before(s.To.Add(shift)) {
		return time.Time{}
	}
	return at
}

// sentence is the answer.
func (w *why) sentence() string {
	switch {
	case w.run != nil:
		return w.ofRun(w.run)
	case w.then == nil:
		return fmt.Sprintf("Job %s did not exist yet: it was created at %s%s.", w.Name, w.clock(w.Versions[0].From), by(w.Versions[0].By))
	case w.then.Job == nil:
		return fmt.Sprintf("Job %s no longer existed: it was deleted at %s%s.", w.Name, w.clock(w.then.From), by(w.then.By))
	case w.then.Job.table == nil:
		f := w.then.Job.Faults[0]
		return fmt.Sprintf("The schedule was invalid at that time: %s %s.", f.Field, f.Text)
	case !w.then.Job.Spec.Enabled:
		was := "The job had been disabled"
		if w.Span.From.After(w.Now) {
			was = "The job has been disabled"
		}
		return was + w.disabledBy() + "."
	case w.due.IsZero():
		return w.notDue(w.then.Job)
	}
	return w.noRow()
}

// disabledBy says since when and by whom the job was disabled.
func (w *why) disabledBy() string {
	since := w.then
	for i := len(w.Versions) - 1; i >= 0; i-- {
		v := &w.Versions[i]
		if v.From.After(w.then.From) {
			continue
		}
		if v.Job == nil || v.Job.Spec.Enabled {
			break
		}
		since = v
	}
	return fmt.Sprintf(" since %s%s", w.clock(since.From), by(since.By))
}

func by(who string) string {
	if who == "" {
		return ""
	}
	return " by " + who
}

// noRow says why the ledger has nothing of a time at which the job was due.
func (w *why) noRow() string {
	at := w.clock(w.due)
	pause, paused := w.States.Pause(w.then.Job.ID, w.due)
	switch {
	case w.due.After(w.Now) && paused:
		return fmt.Sprintf("The job will not run at %s: %s.", at, pauseText(pause))
	case w.due.After(w.Now) && w.then.Job.left(w.States) == 0:
		return fmt.Sprintf("The job will not run at %s: it has reached its repeat limit.", at)
	case w.due.After(w.Now):
		return fmt.Sprintf("The job is not due yet: it will run at %s.", at)
	case w.due.After(w.Until):
		return fmt.Sprintf("The job was due at %s, but no scheduler has been active since; the next scheduler leader will decide whether to run it.", at)
	case w.due.Before(w.Kept):
		return fmt.Sprintf("The job was due at %s, but runs from before %s are no longer retained.", at, w.clock(w.Kept))
	}
	if r := w.stands(); r != nil {
		return fmt.Sprintf("The run at %s was skipped along with others: %s.", at, r.Reason)
	}
	if w.then.Job.left(w.States) == 0 {
		return fmt.Sprintf("The job did not run at %s: it had reached its repeat limit.", at)
	}
	return fmt.Sprintf("The job was due at %s, but no run was recorded.", at)
}

// stands finds the run that stands for several that were left out together.
func (w *why) stands() *odb.Run {
	var last *odb.Run
	for i := range w.Runs {
		r := &w.Runs[i]
		if r.Origin == odb.BySchedule && r.Planned.Before(w.due) && (last == nil || r.Planned.After(last.Planned)) {
			last = r
		}
	}
	if last != nil && (last.State == odb.RunSkipped || last.State == odb.RunUnknown) {
		return last
	}
	return nil
}

func pauseText(s odb.JobState) string {
	text := "it is paused"
	if s.Job == odb.AllJobs {
		text = "all jobs are paused"
	}
	if text += by(s.By); s.Why != "" {
		text += " (" + s.Why + ")"
	}
	return text
}

// ofRun says what became of a run.
func (w *why) ofRun(r *odb.Run) string {
	at := w.clock(r.Planned)
	if w.Span.leftOut(w.zone) && w.then != nil && w.then.Job != nil {
		if note := w.then.Job.Note(r.Planned); note != "" {
			at += " (" + note + ")"
		}
	}
	reason := ""
	if r.Reason != "" {
		reason = ": " + strings.TrimRight(r.Reason, ". ")
	}
	switch r.State {
	case odb.RunDone:
		return fmt.Sprintf("The job ran at %s%s and succeeded%s.", at, on(r.Node), late(r))
	case odb.RunFailed, odb.RunTimedOut:
		what := "failed"
		if r.State == odb.RunTimedOut {
			what = "timed out"
		}
		return fmt.Sprintf("The job ran at %s%s, but %s%s (correlation ID %s).", at, on(r.Node), what, reason, r.CID)
	case odb.RunUnknown:
		return fmt.Sprintf("The outcome of the run at %s is unknown%s.", at, reason)
	case odb.RunSkipped:
		return fmt.Sprintf("The run at %s was skipped%s.", at, reason)
	case odb.RunStarted:
		return fmt.Sprintf("The job started at %s%s and is still running.", at, on(r.Node))
	case odb.RunPlanned, odb.RunClaimed:
	}
	if reason == "" {
		reason = ": it is queued" + w.ofGroup()
	}
	return fmt.Sprintf("The run due at %s has not started yet%s.", at, reason)
}

// ofGroup names what a run may wait for.
func (w *why) ofGroup() string {
	if w.then == nil || w.then.Job == nil || w.then.Job.Spec.Group == "" {
		return ""
	}
	return " in group " + w.then.Job.Spec.Group
}

func on(node string) string {
	if node == "" {
		return ""
	}
	return " on " + node
}

// late says how late a run began, if that matters.
func late(r *odb.Run) string {
	if d := r.Started.Sub(r.Planned); d >= time.Minute && r.Attempt <= 1 {
		return fmt.Sprintf(", but started %s late", d.Round(time.Second))
	}
	return ""
}

// clock writes an instant as clocks in the job's zone show it.
func (w *why) clock(t time.Time) string {
	layout := "2006-01-02 15:04"
	if t.Second() != 0 {
		layout = time.DateTime
	}
	return t.In(w.zone).Format(layout)
}
