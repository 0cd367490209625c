package reference

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/cli"
)

// help is the output of --help, which shows exactly the commands and flags that are visible.
type help struct {
	description string
	sections    map[string]string // by title, such as "Usage" or "Flags"
	lists       []string          // titles of the sections that list commands, in order
}

var (
	sectionTitle = regexp.MustCompile(`^(\S.*):\n$`)
	flagLine     = regexp.MustCompile(`^  (?:(-\w), |    )(--\S+)(?: (\S+))? {3,}(.*?)(?: \(default ("[^"]*"|\S+)\))?$`)
)

func readHelp(t *testing.T, path []string) help {
	t.Helper()
	var out strings.Builder
	env := cli.Env{Args: slices.Concat(path, []string{"--help"}), Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out}
	exit := cli.Main(t.Context(), env)
	description, rest, found := strings.Cut(out.String(), "\nUsage:\n")
	if exit != 0 || !found {
		t.Fatalf("signalbox %s --help exited with %d:\n%s", strings.Join(path, " "), exit, out.String())
	}
	h, title := help{description: description, sections: map[string]string{}}, "Usage"
	for line := range strings.Lines(rest) {
		if m := sectionTitle.FindStringSubmatch(line); m != nil {
			title = m[1]
			if !slices.Contains([]string{"Examples", "Flags", "Global flags"}, title) {
				h.lists = append(h.lists, title)
			}
		} else if !strings.HasPrefix(line, `Run "signalbox`) {
			h.sections[title] += line
		}
	}
	return h
}

func writeCommands(t *testing.T, p *page) {
	top := readHelp(t, nil)
	writeDescription(p, top.description)
	p.block(top.sections["Examples"])
	p.heading(2, "Global flags")
	writeFlags(t, p, top.sections["Global flags"]+top.sections["Flags"])
	p.heading(2, "Command overview")
	var overview [][]string
	for _, group := range top.lists {
		var links []string
		names, _ := listed(nil, top.sections[group])
		for _, name := range names {
			links = append(links, link(code(name), "signalbox "+name))
		}
		overview = append(overview, []string{link(group, group), strings.Join(links, ", ")})
	}
	p.table([]string{"Group", "Commands"}, overview)
	for _, group := range top.lists {
		p.heading(2, group)
		writeList(t, p, nil, top.sections[group])
	}
}

// listed returns the names in a list of the subcommands of path, and a table row for each.
func listed(path []string, list string) (names []string, rows [][]string) {
	for line := range strings.Lines(strings.TrimSpace(list)) {
		name, summary, _ := strings.Cut(strings.TrimSpace(line), " ")
		full := strings.Join(slices.Concat(path, []string{name}), " ")
		names = append(names, name)
		rows = append(rows, []string{link(code(full), "signalbox "+full), prose(strings.TrimSpace(summary))})
	}
	return names, rows
}

// writeList writes a table of the subcommands of path, followed by a section for each.
func writeList(t *testing.T, p *page, path []string, list string) {
	names, rows := listed(path, list)
	p.table([]string{"Command", "Description"}, rows)
	for _, name := range names {
		sub := slices.Concat(path, []string{name})
		h := readHelp(t, sub)
		p.heading(min(2+len(sub), 4), "signalbox "+strings.Join(sub, " "))
		p.block(h.sections["Usage"])
		writeDescription(p, h.description)
		writeFlags(t, p, h.sections["Flags"])
		if h.sections["Examples"] != "" {
			p.paragraph("Examples:")
			p.block(h.sections["Examples"])
		}
		writeList(t, p, sub, h.sections["Commands"])
	}
}

// writeDescription joins wrapped lines into paragraphs and keeps indented lines as they are.
func writeDescription(p *page, text string) {
	for paragraph := range strings.SplitSeq(strings.TrimRight(text, "\n"), "\n\n") {
		lines := strings.Split(paragraph, "\n")
		for len(lines) > 0 {
			indented := strings.HasPrefix(lines[0], " ")
			n := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, " ") != indented })
			if n < 0 {
				n = len(lines)
			}
			if indented {
				p.block(strings.Join(lines[:n], "\n"))
			} else {
				p.paragraph(prose(strings.Join(lines[:n], " ")))
			}
			lines = lines[n:]
		}
	}
}

func writeFlags(t *testing.T, p *page, usages string) {
	t.Helper()
	var rows [][]string
	for line := range strings.SplitSeq(usages, "\n") {
		m := flagLine.FindStringSubmatch(line)
		switch {
		case line == "":
		case m == nil:
			t.Errorf("cannot parse the flag %q", line)
		case m[2] != "--help":
			name := code(strings.TrimSpace(m[2] + " " + m[3]))
			if m[1] != "" {
				name = code(m[1]) + ", " + name
			}
			rows = append(rows, []string{name, code(strings.Trim(m[5], `"`)), prose(m[4])})
		}
	}
	p.table([]string{"Flag", "Default", "Description"}, rows)
}
