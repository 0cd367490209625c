// Package crontab reads crontabs, those of users and those of the system, and makes jobs of
// their lines. A line starts a command, and a job calls a service: which one takes a
// command's place is said by the user. No command is run, and none gets into a job unless
// the user wants it, because there may be passwords in it.
package crontab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/shellword"
	"signalbox.internal/odb/timetable"
)

// Config says how to convert.
type Config struct {
	// Current are the definitions of the cluster; nil means that they are not known, and
	// services are believed to be there.
	Current []odb.Definition
	// Services has the service for a whole command, or for a program without its folder.
	Services map[string]string
	// Service takes the place of all other commands; empty leaves them out.
	Service string
	// Zone is the time zone of the box that the files are from.
	Zone string
	// System says that a user stands before each command.
	System bool
	// Commands gives each service the command as input: {"command": "backup.sh --full"}.
	Commands bool
	// Disabled switches new jobs off.
	Disabled bool
	// Add creates a job for a line that resembles an existing job without matching it,
	// instead of updating that job or leaving the line out.
	Add bool
}

// Convert makes jobs. What cannot become one is in the report, with the reason.
func Convert(files []File, cfg Config) importer.Result {
	c := converter{cfg: cfg, current: map[string]json.RawMessage{}, used: map[string]bool{}}
	for _, d := range cfg.Current {
		c.current[d.Key()] = d.Spec
	}
	tables, lines := make([]table, len(files)), make([][]*line, len(files))
	for i, f := range files {
		tables[i] = read(f, cfg.System)
		for _, e := range tables[i].entries {
			lines[i] = append(lines[i], c.prepare(e))
		}
	}
	assignJobs(slices.Concat(lines...), cfg)
	c.result.Report = importer.Report{Objects: []importer.Object{}, Variables: []importer.Variable{}, Notes: []string{}}
	for i, t := range tables {
		for _, l := range lines[i] {
			c.entry(l)
		}
		c.general(files[i].Name, t)
	}
	if cfg.Current == nil && len(c.result.Documents) > 0 {
		c.note("Job names were not checked against a cluster. Run signalbox plan to confirm that they do not replace or duplicate existing jobs.")
	}
	if c.others > 1 && cfg.Service != "" && !cfg.Commands {
		c.note("%d lines call %s, which cannot tell them apart; use --commands to pass it the command.", c.others, cfg.Service)
	}
	for _, old := range slices.Sorted(maps.Keys(cfg.Services)) {
		if !c.used[old] {
			c.note("No line matches the mapped command or program %q.", old)
		}
	}
	return c.result
}

type converter struct {
	cfg     Config
	current map[string]json.RawMessage // specs of the cluster, by kind/name
	used    map[string]bool
	local   bool // the zone of the box was used
	others  int  // lines for which no service of their own was named
	result  importer.Result
}

func (c *converter) note(text string, args ...any) {
	c.result.Report.Notes = append(c.result.Report.Notes, fmt.Sprintf(text, args...))
}

// line is an entry with what the import has decided about it.
type line struct {
	entry
	script
	service string
	whole   bool // the service replaces the whole command, not only its program
	local   bool // the entry has no zone of its own

	job      string     // name of its job
	existing *storedJob // that job, if it exists
	similar  *storedJob // an existing job that may or may not belong to the line
	repeats  *line      // an earlier line with the same schedule and command
}

func (l *line) place() string { return fmt.Sprintf("%s:%d", l.file, l.line) }

// prepare analyzes the command of an entry and finds its service.
func (c *converter) prepare(e entry) *line {
	l := &line{entry: e, local: e.zone == ""}
	l.zone = cmp.Or(e.zone, c.cfg.Zone)
	l.script = analyze(e.command, func(program string) string { return c.mapped(program, withoutType(program)) })
	if l.service = c.mapped(e.command, strings.ReplaceAll(e.command, "%", `\%`)); l.service != "" {
		l.whole = true
		return l
	}
	legacy := legacyProgram(e.command)
	if l.service = l.mappedTo; l.service == "" {
		l.service = c.mapped(legacy, withoutType(legacy))
	}
	if l.service == "" {
		l.service, l.whole = c.cfg.Service, c.cfg.Service != "" && c.cfg.Commands
		c.others++
	}
	return l
}

// mapped returns the service of the first key that has one.
func (c *converter) mapped(keys ...string) string {
	for _, key := range keys {
		if name := c.cfg.Services[key]; name != "" {
			c.used[key] = true
			return name
		}
	}
	return ""
}

// entry makes a job of a line, or says why there is none.
func (c *converter) entry(l *line) {
	o := importer.Object{Type: "line", Name: strings.TrimSpace(l.schedule + " " + l.program), Place: l.place()}
	report := &c.result.Report
	report.Counts.Objects++
	var raw json.RawMessage
	reason, remedy := c.obstacle(l)
	if reason == "" {
		raw, reason, remedy = c.job(l, &o)
	}
	if reason != "" {
		report.Counts.Left++
		o.Outcome, o.Reason, o.Remedy, o.Notes = importer.Left, reason, remedy, nil
		if l.existing != nil {
			o.Notes = []importer.Note{{Text: fmt.Sprintf("the job %s from an earlier import is unchanged; review it", l.job)}}
		}
	} else {
		report.Counts.Changed++
		o.Outcome, o.Kind, o.As = importer.Changed, "job", l.job
		c.result.Documents = append(c.result.Documents, odb.Document{Kind: o.Kind, Name: o.As, Spec: raw, From: o.Place})
	}
	report.Objects = append(report.Objects, o)
}

// obstacle returns why a line cannot become a job and what to do, or nothing.
func (c *converter) obstacle(l *line) (reason, remedy string) {
	const mapWhole = "write a service that replaces the whole command and import again with --map 'WHOLE COMMAND=SERVICE'"
	_, deployed := c.current["service/"+l.service]
	_, ambiguity := timetable.AmbiguousWeekdays(l.schedule)
	switch {
	case l.command == "":
		return "it is not a schedule followed by a command", "correct it and import again"
	case strings.EqualFold(l.schedule, "@reboot"):
		return "it runs at boot, but jobs run only on a schedule", ""
	case sixthField.MatchString(l.command):
		return "its schedule has more than five fields, which cron does not support", "remove the seconds or the year, or create the job with signalbox set job"
	case ambiguity != "":
		return ambiguity, "correct it and import again"
	case l.invalid && !l.whole:
		return "its command is not valid shell syntax", `correct it (cron ends a command at the first % that is not written \%) and import again`
	case l.conditional && !l.whole:
		return "its command has a condition or loop, which a job would ignore",
			"put the condition into the schedule (mon#1 is the first Monday, L the last day of the month), or " + mapWhole
	case len(l.others) > 0 && !l.whole:
		return "it also runs " + strings.Join(l.others, ", ") + ", which a job would omit", "split the line, map all its programs to one service, or " + mapWhole
	case l.service == "":
		return "it runs a command, but a job can only call a service",
			"write an equivalent service and import again with --map " + shellword.Quote(l.program+"=SERVICE")
	case !deployed && c.cfg.Current != nil:
		return fmt.Sprintf("its service %s is not in the cluster", l.service), "deploy it and import again"
	case l.repeats != nil:
		return "it duplicates " + l.repeats.place(), ""
	case l.similar != nil:
		return fmt.Sprintf("the existing job %s (%s, service %s) may be an earlier import of this line or another task", l.similar.name, l.similar.when(), l.similar.Service),
			"if it is this line's job, change it with signalbox set job, or delete it and import again; otherwise import again with --add"
	}
	return "", ""
}

// differences lists what the job does differently from the line, or from its last import.
func (l *line) differences() []string {
	notes := []string{fmt.Sprintf("the service %s is called instead of the command", l.service)}
	if l.whole && (l.conditional || l.invalid || len(l.others) > 0) {
		notes = append(notes, "the job runs at every scheduled time; the service must check the command's conditions and do all its steps")
	}
	notes = append(notes, l.dropped...)
	switch old := l.existing; {
	case old == nil:
	case !old.sameSchedule(l):
		notes = append(notes, fmt.Sprintf("the job's schedule changes from %s to %s in %s; --add creates a second job instead", old.when(), l.schedule, l.zone))
	case old.command == "":
		notes = append(notes, "an existing job with the same name and schedule is assumed to come from this line")
	}
	return notes
}

// job is the spec of a line's job; or the reason why there is none, with what to do.
func (c *converter) job(e *line, o *importer.Object) (raw json.RawMessage, reason, remedy string) {
	spec := c.stored(e.job)
	spec["service"], spec["cron"], spec["zone"] = e.service, e.schedule, e.zone
	say := func(text string, args ...any) {
		o.Notes = append(o.Notes, importer.Note{Text: fmt.Sprintf(text, args...)})
	}
	for _, note := range e.differences() {
		say("%s", note)
	}
	c.local = c.local || e.local
	if e.delay != "" && e.delay != "0" {
		spec["jitter"] = e.delay + "m"
	}
	if description := e.description(); description != "" {
		spec["description"] = description
	}
	if e.user != "" {
		say("the command ran as %s; services do not run as a separate system user", e.user)
	}
	if c.cfg.Commands {
		payload := map[string]string{"command": e.command}
		if e.input != "" {
			payload["input"] = e.input
		}
		spec["payload"] = payload
	} else if e.input != "" {
		say("the command's standard input (after %%) is not imported; use --commands to include it")
	}
	raw, err := json.Marshal(spec)
	if err == nil {
		_, err = odb.Decode("job", raw)
	}
	if err != nil {
		return nil, "the resulting job is invalid: " + importer.Reasons(err), "correct it and import again"
	}
	return raw, "", ""
}

// stored is the spec of a job that is here already, without what says when it is due: what
// was changed in it since it was imported stays. A new one is empty, or switched off.
func (c *converter) stored(name string) map[string]any {
	spec := map[string]any{}
	if raw, here := c.current["job/"+name]; here {
		_ = json.Unmarshal(raw, &spec) // what cannot be read is made anew
		delete(spec, "interval")
		delete(spec, "at")
	} else if c.cfg.Disabled {
		spec["enabled"] = false
	}
	return spec
}

// general tells once what is different for all lines of a file.
func (c *converter) general(file string, t table) {
	if len(t.names) > 0 {
		c.note("%s: environment variables (%s) are not passed to services.", file, strings.Join(t.names, ", "))
	}
	if t.mail {
		c.note("%s: job output is not emailed; view it with signalbox runs JOB.", file)
	}
	if c.local {
		c.note("%s: times are interpreted in %s; use --zone to choose another time zone.", file, c.cfg.Zone)
		c.local = false
	}
	if len(t.entries) > 0 {
		c.note("%s: cron starts a command even if the previous run has not finished; a job skips that run unless it has overlap=allow.", file)
	}
}
