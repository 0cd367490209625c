package outlook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"signalbox.internal/odb"
)

// Version is one version of a job's definition, which applies from the time From.
type Version struct {
	From time.Time
	By   string // author of the change; empty if unknown
	Job  *Job   // nil if the job was deleted
}

// Question is the input of [Why]: a job, its history, and the time for which to explain why the job did
// or did not run.
type Question struct {
	Name     string // of the job
	Span     Span
	Now      time.Time
	Versions []Version // oldest first; the last is current
	Runs     []odb.Run // the job's runs planned around Span, in any order
	States   States
	Until    time.Time // all firings up to this time are recorded as runs
	Kept     time.Time // start of the retention period; earlier runs may have been deleted
}

// Answer is the result of [Why]: the explanation of why a job did or did not run at a given time.
type Answer struct {
	Text  string   // one sentence
	Facts []string // supporting events, in time order
	Run   *odb.Run // the run planned at that time, or nil
	Zone  string   // time zone of the times in Text and Facts
}

// Why explains why a job did or did not run at the time that q asks about. q.Versions must not be
// empty.
func Why(q Question) Answer {
	w := q.analyze()
	return Answer{Text: w.explanationText(), Facts: w.facts(), Run: w.run, Zone: w.zone.String()}
}

// Wanted returns the time spans for which the caller must load the job's runs into q.Runs before calling [Why].
// q.Runs must also include the most recent run that was planned before the last of these spans.
func (q Question) Wanted() []Span {
	w := q.analyze()
	spans := []Span{w.Span}
	if alt, ok := w.Span.dstAlternative(w.zone); ok {
		spans = append(spans, alt)
	}
	if !w.due.IsZero() {
		spans = append(spans, Span{From: w.due, To: w.due.Add(time.Millisecond)})
	}
	return spans
}

// analyze returns an explainer with the job version, the firing and the run that q refers to.
func (q Question) analyze() *explainer {
	w := &explainer{Question: q, zone: time.UTC}
	for _, v := range q.Versions {
		if v.Job != nil {
			w.zone = v.Job.Zone()
		}
	}
	w.findFiringAndRun()
	return w
}

// explainer builds the explanation ([Answer]) of why a job did or did not run at a queried time. It
// holds the job version, the firing and the run for that time.
type explainer struct {
	Question
	zone    *time.Location
	version *Version  // active during Span; nil if the job did not exist yet
	due     time.Time // the firing within Span; zero if there was none
	run     *odb.Run
}

// findFiringAndRun determines the job version that was active at the queried time, the firing at that
// time and the matching run, and stores them in e.
func (e *explainer) findFiringAndRun() {
	spans, inGap := []Span{e.Span}, e.Span.inDSTGap(e.zone)
	if alt, ok := e.Span.dstAlternative(e.zone); ok {
		spans = append(spans, alt)
	}
	for i := range e.Versions {
		if v := &e.Versions[i]; !v.From.After(e.Span.From) || e.version == nil && v.From.Before(e.Span.To) {
			e.version = v
		}
	}
	for _, s := range spans {
		if e.version == nil || e.version.Job == nil || !e.due.IsZero() {
			continue
		}
		if at := e.version.Job.firstFiringIn(s); !inGap || e.version.Job.Note(at) != "" {
			e.due = at
		}
	}
	for i := range e.Runs {
		r := &e.Runs[i]
		inSpan := !inGap && slices.ContainsFunc(spans, func(s Span) bool { return !r.Planned.Before(s.From) && r.Planned.Before(s.To) })
		if due := r.Planned.Equal(e.due) && r.Origin == odb.BySchedule; !inSpan && !due {
			continue
		}
		if e.run == nil || relevance(r) > relevance(e.run) || relevance(r) == relevance(e.run) && r.Planned.Before(e.run.Planned) {
			e.run = r
		}
	}
}

// relevance ranks r among the runs that match the queried time; the run with the highest score is explained.
// Runs started by the schedule rank above all others. Within each of these two classes, unsuccessful runs rank
// higher.
func relevance(r *odb.Run) int {
	n := 0
	if r.Origin == odb.BySchedule {
		n = 2
	}
	if r.State != odb.RunDone {
		n++
	}
	return n
}

// firstFiringIn returns the job's first firing that its schedule places in s, or the zero time if there is
// none. The result includes the job's spread offset, a fixed delay that staggers jobs, so it can lie after s.
func (j *Job) firstFiringIn(s Span) time.Time {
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

// explanationText returns one sentence that says why the job did or did not run.
func (e *explainer) explanationText() string {
	switch {
	case e.run != nil:
		return e.explainRun(e.run)
	case e.version == nil:
		return fmt.Sprintf("Job %s did not exist yet: it was created at %s%s.", e.Name, e.formatTime(e.Versions[0].From), byUserText(e.Versions[0].By))
	case e.version.Job == nil:
		return fmt.Sprintf("Job %s no longer existed: it was deleted at %s%s.", e.Name, e.formatTime(e.version.From), byUserText(e.version.By))
	case e.version.Job.table == nil:
		f := e.version.Job.Faults[0]
		return fmt.Sprintf("The schedule was invalid at that time: %s %s.", f.Field, f.Text)
	case !e.version.Job.Spec.Enabled:
		was := "The job had been disabled"
		if e.Span.From.After(e.Now) {
			was = "The job has been disabled"
		}
		return was + e.disabledSinceText() + "."
	case e.due.IsZero():
		return e.explainNotDue(e.version.Job)
	}
	return e.explainMissingRun()
}

// disabledSinceText says when and by whom the job was disabled.
func (e *explainer) disabledSinceText() string {
	since := e.version
	for i := len(e.Versions) - 1; i >= 0; i-- {
		v := &e.Versions[i]
		if v.From.After(e.version.From) {
			continue
		}
		if v.Job == nil || v.Job.Spec.Enabled {
			break
		}
		since = v
	}
	return fmt.Sprintf(" since %s%s", e.formatTime(since.From), byUserText(since.By))
}

// byUserText returns " by <who>", or "" if who is empty.
func byUserText(who string) string {
	if who == "" {
		return ""
	}
	return " by " + who
}

// explainMissingRun explains why no run is recorded for a time at which the job was due.
func (e *explainer) explainMissingRun() string {
	at := e.formatTime(e.due)
	pause, paused := e.States.Pause(e.version.Job.ID, e.due)
	switch {
	case e.due.After(e.Now) && paused:
		return fmt.Sprintf("The job will not run at %s: %s.", at, pauseText(pause))
	case e.due.After(e.Now) && e.version.Job.remainingCalls(e.States) == 0:
		return fmt.Sprintf("The job will not run at %s: it has reached its repeat limit.", at)
	case e.due.After(e.Now):
		return fmt.Sprintf("The job is not due yet: it will run at %s.", at)
	case e.due.After(e.Until):
		return fmt.Sprintf("The job was due at %s, but no scheduler has been active since; the next scheduler leader will decide whether to run it.", at)
	case e.due.Before(e.Kept):
		return fmt.Sprintf("The job was due at %s, but runs from before %s are no longer retained.", at, e.formatTime(e.Kept))
	}
	if r := e.summaryRun(); r != nil {
		return fmt.Sprintf("The run at %s was skipped along with others: %s.", at, r.Reason)
	}
	if e.version.Job.remainingCalls(e.States) == 0 {
		return fmt.Sprintf("The job did not run at %s: it had reached its repeat limit.", at)
	}
	return fmt.Sprintf("The job was due at %s, but no run was recorded.", at)
}

// summaryRun returns the run record that represents a range of skipped firings, including the queried
// one, or nil if there is none.
func (e *explainer) summaryRun() *odb.Run {
	var last *odb.Run
	for i := range e.Runs {
		r := &e.Runs[i]
		if r.Origin == odb.BySchedule && r.Planned.Before(e.due) && (last == nil || r.Planned.After(last.Planned)) {
			last = r
		}
	}
	if last != nil && (last.State == odb.RunSkipped || last.State == odb.RunUnknown || last.State == odb.RunDismissed) {
		return last
	}
	return nil
}

// pauseText describes a pause: whether it covers one job or all jobs, who set it, and why.
func pauseText(s odb.JobState) string {
	text := "it is paused"
	if s.Job == odb.AllJobs {
		text = "all jobs are paused"
	}
	text += byUserText(s.By)
	if s.Why != "" {
		text += " (" + s.Why + ")"
	}
	return text
}

// explainRun describes the outcome of r.
func (e *explainer) explainRun(r *odb.Run) string {
	at := e.formatTime(r.Planned)
	if e.Span.inDSTGap(e.zone) && e.version != nil && e.version.Job != nil {
		if note := e.version.Job.Note(r.Planned); note != "" {
			at += " (" + note + ")"
		}
	}
	reason := ""
	if r.Reason != "" {
		reason = ": " + strings.TrimRight(r.Reason, ". ")
	}
	switch r.State {
	case odb.RunDone:
		return fmt.Sprintf("The job ran at %s%s and succeeded%s.", at, onNodeText(r.Node), startDelayText(r))
	case odb.RunFailed, odb.RunTimedOut:
		what := "failed"
		if r.State == odb.RunTimedOut {
			what = "timed out"
		}
		return fmt.Sprintf("The job ran at %s%s, but %s%s (correlation ID %s).", at, onNodeText(r.Node), what, reason, r.CID)
	case odb.RunUnknown, odb.RunDismissed:
		return fmt.Sprintf("The outcome of the run at %s is unknown%s.", at, reason)
	case odb.RunSkipped:
		return fmt.Sprintf("The run at %s was skipped%s.", at, reason)
	case odb.RunStarted:
		return fmt.Sprintf("The job started at %s%s and is still running.", at, onNodeText(r.Node))
	case odb.RunPlanned, odb.RunClaimed:
	}
	if reason == "" {
		reason = ": it is queued" + e.groupText()
	}
	return fmt.Sprintf("The run due at %s has not started yet%s.", at, reason)
}

// groupText names the group that a queued run may be waiting for.
func (e *explainer) groupText() string {
	if e.version == nil || e.version.Job == nil || e.version.Job.Spec.Group == "" {
		return ""
	}
	return " in group " + e.version.Job.Spec.Group
}

// onNodeText returns " on <node>", or "" if node is empty.
func onNodeText(node string) string {
	if node == "" {
		return ""
	}
	return " on " + node
}

// startDelayText describes how late the first attempt of r started, or returns "" for a retry or a
// delay below one minute.
func startDelayText(r *odb.Run) string {
	if d := r.Started.Sub(r.Planned); d >= time.Minute && r.Attempt <= 1 {
		return fmt.Sprintf(", but started %s late", d.Round(time.Second))
	}
	return ""
}

// formatTime formats t in the job's time zone.
func (e *explainer) formatTime(t time.Time) string {
	layout := "2006-01-02 15:04"
	if t.Second() != 0 {
		layout = time.DateTime
	}
	return t.In(e.zone).Format(layout)
}
