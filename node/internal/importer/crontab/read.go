package crontab

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/odb/textfile"
)

// File is a crontab in UTF-8.
type File struct{ Name, Text string }

// entry is one line that starts a command.
type entry struct {
	file     string
	line     int
	schedule string
	user     string // of system crontabs
	command  string
	input    string // what the command reads, after a %
	comment  string // the line above it
	zone     string // of CRON_TZ; empty: the box's
	delay    string // of RANDOM_DELAY, in minutes
}

// table is what was read of a file.
type table struct {
	entries []entry
	names   []string // of variables that are for commands
	mail    bool     // MAILTO names somebody
}

// setting is a line that sets a variable: its name may be quoted, its value too.
var setting = regexp.MustCompile(`^("[^"]*"|'[^']*'|[A-Za-z_][A-Za-z0-9_]*)\s*=\s*(.*)$`)

// sixthField matches a command that starts with what is left of a schedule with seconds or a year.
var sixthField = regexp.MustCompile(`(?i)^(?:[*?]|[0-9]+|sun|mon|tue|wed|thu|fri|sat)(?:[-,/#](?:[0-9]+|sun|mon|tue|wed|thu|fri|sat)|L)*\s+\S`)

// read reads a crontab. system says that a user stands before each command; files that are
// known to be so, or have root there, are read so in any case.
func read(f File, system bool) table {
	var t table
	lines := strings.Split(textfile.Lines(f.Text), "\n")
	system = system || isSystem(f.Name, lines)
	zone, delay, comment := "", "", ""
	for i, line := range lines {
		line = strings.TrimSpace(strings.ReplaceAll(line, "\u00a0", " ")) // as copied from a web page
		if text, ok := strings.CutPrefix(line, "#"); ok {
			if comment = strings.TrimSpace(text); isSchedule(comment) || strings.HasPrefix(comment, "m h ") {
				comment = "" // a line that was switched off, or the names of the columns
			}
			continue
		}
		if m := setting.FindStringSubmatch(line); m != nil {
			name, value := strings.Trim(m[1], `"'`), unquote(m[2])
			switch name {
			case "CRON_TZ":
				zone = value
			case "RANDOM_DELAY":
				delay = value
			case "MAILTO":
				t.mail = t.mail || value != ""
			default:
				t.names = append(t.names, name)
			}
		} else if line != "" {
			e := split(line, system)
			e.file, e.line, e.comment, e.zone, e.delay = f.Name, i+1, comment, zone, delay
			t.entries = append(t.entries, e)
		}
		comment = ""
	}
	slices.Sort(t.names)
	t.names = slices.Compact(t.names)
	return t
}

// isSystem says whether commands have users before them: in /etc/crontab and /etc/cron.d,
// and wherever one is root, which is no command.
func isSystem(name string, lines []string) bool {
	dir, file := path.Split(strings.ReplaceAll(name, `\`, "/"))
	if dir == "/etc/" && file == "crontab" || path.Base(dir) == "cron.d" {
		return true
	}
	return slices.ContainsFunc(lines, func(line string) bool {
		line = strings.TrimSpace(line)
		return isSchedule(line) && split(line, true).user == "root"
	})
}

// isSchedule says whether a line begins as one that starts a command does.
func isSchedule(line string) bool {
	fields := strings.Fields(line)
	if len(fields) > 1 && strings.HasPrefix(fields[0], "@") {
		return true
	}
	return len(fields) > 5 && !slices.ContainsFunc(fields[:2], func(f string) bool { return strings.Trim(f, "0123456789*/,-~") != "" })
}

// split takes a line apart. A line without a command has an empty one.
func split(line string, system bool) entry {
	line = strings.TrimPrefix(line, "-") // of SUSE: without a line in the log
	count := 5
	if strings.HasPrefix(line, "@") {
		count = 1
	}
	schedule, rest := words(line, count)
	e := entry{schedule: schedule}
	if system {
		e.user, rest = words(rest, 1)
	}
	e.command, e.input = percent(rest)
	return e
}

// words cuts the first words of a text off, and puts one blank between them.
func words(text string, count int) (first, rest string) {
	var list []string
	rest = strings.TrimSpace(text)
	for range count {
		end := strings.IndexAny(rest, " \t")
		if end < 0 {
			end = len(rest)
		}
		list = append(list, rest[:end])
		rest = strings.TrimSpace(rest[end:])
	}
	return strings.TrimSpace(strings.Join(list, " ")), rest
}

// percent ends a command at the first %; what comes then is its input, each further % a new
// line. \% is a %.
func percent(text string) (command, input string) {
	var parts []string
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' && i+1 < len(text) && text[i+1] == '%':
			b.WriteByte('%')
			i++
		case text[i] == '%':
			parts = append(parts, b.String())
			b.Reset()
		default:
			b.WriteByte(text[i])
		}
	}
	parts = append(parts, b.String())
	return strings.TrimSpace(parts[0]), strings.Join(parts[1:], "\n")
}

func unquote(text string) string {
	text = strings.TrimSpace(text)
	if n := len(text); n > 1 && (text[0] == '"' || text[0] == '\'') && text[n-1] == text[0] {
		return text[1 : n-1]
	}
	return text
}

// withoutType is the name of a program without the ending that tells its language.
func withoutType(name string) string {
	for _, ending := range []string{".sh", ".bash", ".py", ".pl", ".php", ".rb", ".js"} {
		name = strings.TrimSuffix(name, ending)
	}
	return name
}
