package zato

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/odb/timetable"
)

// schedulerAttributes says what becomes of the attributes of scheduler jobs.
func schedulerAttributes() []attribute {
	return slices.Concat(
		mapped("service", "service", "service_name"),
		mapped("cron, interval, at", "job_type"),
		mapped("start, at", "start_date"),
		formed(isWhole, mapped("interval", "weeks", "days", "hours", "minutes", "seconds")),
		formed(isWhole, mapped("repeats", "repeats", "max_repeats")),
		mapped("cron", "cron_definition"),
		formed(nil, mapped("payload", "extra")),
		mapped("zone", "timezone"),
		formed(isWhole, mapped("jitter", "jitter_ms")),
		formed(isWhole, mapped("timeout", "max_execution_time_ms")),
		mapped("on_success", "on_success_job"),
		mapped("on_error", "on_error_job"),
		noted(isSet, "a job can trigger another job, but not a service; create a job for that service and set it in on_success", "on_success_service"),
		noted(isSet, "a job can trigger another job, but not a service; create a job for that service and set it in on_error", "on_error_service"),
		noted(isSet, "create a calendar with these days and set it in except", "calendar"),
		noted(isSet, "the missed field controls missed runs; the most recent one is caught up", "on_missed"),
		harmless("internal Zato ID or metadata", "service_id", "job_id"),
	)
}

// schedule makes a job.
func (c *converter) schedule(j *job) {
	c.service(j)
	kind := j.text("job_type")
	if kind == "" {
		switch {
		case j.text("cron_definition") != "":
			kind = "cron_style"
		case j.interval() != "":
			kind = "interval_based"
		default:
			kind = "one_time"
		}
	}
	start := j.text("start_date")
	switch kind {
	case "one_time":
		if start == "" {
			j.leave("add a start_date and import again", "it has no start_date")
		}
		j.set("at", start)
	case "interval_based":
		if j.interval() == "" {
			j.leave("set weeks, days, hours, minutes or seconds and import again", "it has no interval")
		}
		j.set("interval", j.interval())
		j.setText("start", start)
		if n, _ := integer(firstSet(j.o.attrs["repeats"], j.o.attrs["max_repeats"])); n > 0 {
			j.set("repeats", n)
		}
	case "cron_style":
		cron := j.text("cron_definition")
		j.set("cron", cron)
		if _, ambiguity := timetable.AmbiguousWeekdays(cron); ambiguity != "" {
			j.leave("correct its cron_definition and import again", "%s", ambiguity)
		}
		if len(strings.Fields(cron)) == 6 {
			j.note("cron_definition", "Signalbox reads the first of six fields as seconds, but Zato's cron library reads the last as the year; check with signalbox next")
		}
		j.setText("start", start)
	default:
		j.leave("correct it and import again", "its job_type is unknown")
	}
	j.setText("zone", j.text("timezone"))
	for attr, field := range map[string]string{"jitter_ms": "jitter", "max_execution_time_ms": "timeout"} {
		if n, ok := integer(j.o.attrs[attr]); ok && n > 0 {
			j.set(field, fmt.Sprintf("%dms", n))
		}
	}
	j.payload()
}

// generalJobs tells once what is different for all jobs.
func (c *converter) generalJobs() []string {
	out := []string{
		"Jobs: imported jobs run as soon as they are enabled. Disable them in Zato, or both systems will run them.",
		"Jobs: a run is skipped while the previous one is in progress. Set overlap=allow to run both, as Zato 2.x and 3.x do.",
	}
	switch {
	case c.unsaid[familyJob] && c.cfg.Disabled:
		out = append(out, "Jobs: the files do not record which jobs are disabled. New jobs are disabled; enable each one you need with: signalbox set job NAME enabled=true")
	case c.unsaid[familyJob]:
		out = append(out, "Jobs: the files do not record which jobs are disabled (4.x exports never do). New jobs are ENABLED. Import with --disabled to enable them one by one.")
	}
	return out
}

// setText sets a field if there is something to set.
func (j *job) setText(field, text string) {
	if text != "" {
		j.set(field, text)
	}
}

// interval is the time between two calls as ours are written; empty if there is none.
func (j *job) interval() string {
	var b strings.Builder
	for _, unit := range []string{"weeks", "days", "hours", "minutes", "seconds"} {
		if n, ok := integer(j.o.attrs[unit]); ok && n > 0 {
			fmt.Fprintf(&b, "%d%c", n, unit[0])
		}
	}
	return b.String()
}

// payload takes the text that the service gets: JSON as what it says, another as a text.
// Exports of 4.x have a list of its lines.
func (j *job) payload() {
	text := scalarText(j.o.attrs["extra"])
	if lines, ok := j.o.attrs["extra"].([]any); ok {
		all := make([]string, len(lines))
		for i, line := range lines {
			all[i] = scalarText(line)
		}
		text = strings.Join(all, "\n")
	}
	switch {
	case strings.TrimSpace(text) == "":
	case json.Valid([]byte(text)):
		j.set("payload", json.RawMessage(text))
	default:
		j.set("payload", text)
	}
}

// chain names the jobs that are called after others. It runs when it is known which jobs
// there will be; a chain that comes back to where it began would be refused.
func (c *converter) chain() {
	next := map[string][]string{}
	for _, j := range c.jobs {
		if j.o.typ.family != familyJob || j.left() {
			continue
		}
		for _, pair := range [][2]string{{"on_success_job", "on_success"}, {"on_error_job", "on_error"}} {
			attr, field := pair[0], pair[1]
			theirs := j.text(attr)
			if theirs == "" {
				continue
			}
			name := theirs
			other := c.find(familyJob, theirs)
			if other != nil {
				name = other.as
			}
			switch {
			case other != nil && other.left(), other == nil && !c.exists("job", name):
				j.note(attr, "the job %s was not found; set another one in %s", shownName(theirs), field)
			case reaches(next, name, j.as):
				j.note(attr, "the jobs would trigger each other in a loop; %s is left empty", field)
			default:
				next[j.as] = append(next[j.as], name)
				j.set(field, name)
			}
		}
	}
}

// reaches says whether one job leads to another one.
func reaches(next map[string][]string, from, to string) bool {
	seen := map[string]bool{}
	for open := []string{from}; len(open) > 0; open = open[1:] {
		if open[0] == to {
			return true
		}
		if !seen[open[0]] {
			seen[open[0]] = true
			open = append(open, next[open[0]]...)
		}
	}
	return false
}

// firstSet is the first value that says anything.
func firstSet(values ...any) any {
	for _, v := range values {
		if isSet(v) {
			return v
		}
	}
	return nil
}
