package crontab

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/importer"
	"signalbox.internal/odb"
)

// Stdin is the name of a crontab that was read from standard input. Two crontabs with this
// name are not assumed to be the same file.
const Stdin = "standard input"

func isStream(file string) bool { return file == Stdin || strings.HasPrefix(file, "/dev/") }

// An imported job records its origin in its description, which every release can store. It
// records digests, because commands can contain passwords.
const originFormat = "[crontab command %s, file %s]"

var originPattern = regexp.MustCompile(`\[crontab command ([0-9a-f]+), file ([0-9a-f]+)\]`)

// storedJob is a job of the cluster.
type storedJob struct {
	odb.JobSpec
	name          string
	command, file string // digests; empty if an earlier release or a user created the job
	payload       string // the command in its payload, if any
	claimed       bool   // by a line of this import
}

func storedJobs(current []odb.Definition) (jobs []*storedJob) {
	for _, d := range current {
		if d.Kind != "job" {
			continue
		}
		j := &storedJob{name: d.Name}
		_ = json.Unmarshal(d.Plain(), &j.JobSpec) // an unreadable job still occupies its name
		j.Zone = cmp.Or(j.Zone, "UTC")
		if m := originPattern.FindStringSubmatch(j.Description); m != nil {
			j.command, j.file = m[1], m[2]
		}
		var spec struct{ Payload struct{ Command string } }
		_ = json.Unmarshal(d.Spec, &spec) // a payload can have any shape
		j.payload = spec.Payload.Command
		jobs = append(jobs, j)
	}
	return jobs
}

func (j *storedJob) when() string { return j.Cron + j.Interval + j.At + " in " + j.Zone }

func (j *storedJob) sameSchedule(l *line) bool {
	return strings.EqualFold(strings.Join(strings.Fields(j.Cron), " "), l.schedule) && j.Zone == l.zone
}

// sameCommand reports whether the job is known to come from the line's command.
func (j *storedJob) sameCommand(l *line, k lineKeys) bool {
	if j.command != "" {
		return j.command == k.command
	}
	return slices.Contains(k.legacyNames[1:], j.name) || j.name == k.legacyNames[0] && j.payload == l.command
}

// namesake reports whether only its name links the job to the line.
func (j *storedJob) namesake(k lineKeys) bool {
	return j.command == "" && j.payload == "" && j.name == k.legacyNames[0]
}

// lineKeys are the values by which the job of a line is found.
type lineKeys struct {
	command, file string
	legacyNames   []string
}

func (l *line) keys() lineKeys {
	return lineKeys{
		command:     importer.Digest(l.user + "\n" + strings.Join(strings.Fields(l.command), " ") + "\n" + l.input),
		file:        importer.Digest(path.Clean(l.file)),
		legacyNames: l.names(legacyProgram(l.command)),
	}
}

// names returns the possible names of the line's job, from the shortest to the most specific.
func (l *line) names(program string) []string {
	base := cmp.Or(importer.CleanName(withoutType(program)), "command")
	return []string{base, suffixed(base, l.command), suffixed(base, l.schedule+" "+l.user+" "+l.command)}
}

func suffixed(base, text string) string {
	return importer.CleanName(base + "-" + importer.Digest(text))
}

// description returns the line's comment, or else the job's own description, with the origin.
func (l *line) description() string {
	k := l.keys()
	text, origin := l.comment, fmt.Sprintf(originFormat, k.command, k.file)
	if old := l.existing; old != nil {
		text = cmp.Or(text, originPattern.ReplaceAllString(old.Description, ""))
		origin = originPattern.FindString(old.Description) // importing the same line again changes nothing
	}
	return strings.TrimSpace(strings.TrimSpace(text) + "\n" + origin)
}

// matchRule says whether a job belongs to a line.
type matchRule func(*storedJob, *line, lineKeys) bool

// assignJobs finds the existing job of each line and names the new ones.
func assignJobs(lines []*line, cfg Config) {
	jobs, keys, first := storedJobs(cfg.Current), map[*line]lineKeys{}, map[[3]string]*line{}
	var open []*line
	for _, l := range lines {
		keys[l] = l.keys()
		id := [3]string{l.schedule, l.zone, l.user + "\n" + l.command + "\n" + l.input}
		if l.repeats = first[id]; l.repeats == nil {
			first[id], open = l, append(open, l)
		}
	}
	find := func(l *line, rule matchRule) *storedJob {
		k := keys[l]
		if i := slices.IndexFunc(jobs, func(j *storedJob) bool { return !j.claimed && rule(j, l, k) }); i >= 0 {
			return jobs[i]
		}
		return nil
	}
	for _, rule := range matchRules(cfg) {
		open = slices.DeleteFunc(open, func(l *line) bool {
			if l.existing = find(l, rule); l.existing != nil {
				l.job, l.existing.claimed = l.existing.name, true
			}
			return l.existing != nil
		})
	}
	if !cfg.Add {
		for _, l := range open {
			l.similar = find(l, resembles)
		}
	}
	nameJobs(open, jobs)
}

// matchRules returns the rules by which lines claim jobs, the most certain first.
func matchRules(cfg Config) []matchRule {
	return []matchRule{
		func(j *storedJob, l *line, k lineKeys) bool { return j.sameCommand(l, k) && j.sameSchedule(l) },
		func(j *storedJob, l *line, k lineKeys) bool { // nothing about the job would change
			return j.namesake(k) && j.sameSchedule(l) && j.Service == l.service && !cfg.Commands
		},
		func(j *storedJob, l *line, k lineKeys) bool { // the schedule was edited
			return j.command == k.command && j.file == k.file && !isStream(l.file) && !cfg.Add
		},
	}
}

// resembles reports whether a job could be an import of an earlier version of the line.
func resembles(j *storedJob, l *line, k lineKeys) bool {
	if j.sameCommand(l, k) || j.namesake(k) {
		return true
	}
	// The command may have been edited.
	base := k.legacyNames[0]
	related := (j.file == k.file || j.file == "") && j.Service == l.service && j.sameSchedule(l)
	return related && slices.ContainsFunc([]string{base, l.names(l.program)[0]}, func(base string) bool {
		return j.name == base || strings.HasPrefix(j.name, base+"-")
	})
}

// nameJobs gives each line its shortest name that no other line or job has.
func nameJobs(lines []*line, jobs []*storedJob) {
	taken, wanted := map[string]bool{}, map[string]int{}
	for _, j := range jobs {
		taken[j.name] = true
	}
	for _, l := range lines {
		for _, name := range l.names(l.program) {
			wanted[name]++
		}
	}
	for _, l := range lines {
		names := l.names(l.program)
		l.job = names[len(names)-1]
		if i := slices.IndexFunc(names, func(name string) bool { return wanted[name] == 1 && !taken[name] }); i >= 0 {
			l.job = names[i]
		}
		for n := 2; taken[l.job]; n++ {
			l.job = suffixed(names[0], fmt.Sprint(l.schedule, l.command, n))
		}
		taken[l.job] = true
	}
}
