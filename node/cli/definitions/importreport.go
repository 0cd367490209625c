package definitions

import (
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/importer"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
)

// done shows the result, and fails if the code has errors or anything was skipped.
func (im *importRun) done(out imported) error {
	err := im.a.Show(out, func(o *screen.Screen) { importReport(o, out) })
	n := out.Counts
	switch {
	case err != nil:
		return err
	case out.failed():
		return command.Failf(command.ExitFailed, "import: the code has %s, nothing was changed", screen.Plural(len(out.Code.Errors), "error")).
			Trying("correct the errors, or omit the files with --exclude PATTERN")
	case n.Objects == 0 && out.Code == nil:
		return command.Failf(command.ExitFailed, "import: the files contain no objects")
	case n.Left > 0:
		return command.Failf(command.ExitFailed, "import: %d of %s skipped; see the report for the reasons", n.Left, screen.Plural(n.Objects, "object")+screen.Pick(n.Left == 1, " was", " were"))
	}
	return nil
}

func (out imported) failed() bool { return out.Code != nil && len(out.Code.Errors) > 0 }

// importReport writes the report for a terminal. What needs attention comes last, next to the summary.
func importReport(o *screen.Screen, out imported) {
	showChanges(o, out.Changes)
	byOutcome := map[importer.Outcome][]importer.Object{}
	for _, x := range out.Objects {
		byOutcome[x.Outcome] = append(byOutcome[x.Outcome], x)
	}
	title := screen.Pick(out.failed(), "Would be imported", "Imported")
	showImported(o, screen.Green, title, byOutcome[importer.Taken])
	showImported(o, screen.Yellow, title+" with changes", byOutcome[importer.Changed])
	showSkipped(o, screen.Dim, "Not needed", byOutcome[importer.Ignored])
	section(o, screen.Bold, "Notes", out.Notes, func(note string) { o.Paragraph(screen.Plain, "  - ", note) })
	section(o, screen.Yellow, "Environment variables for definitions, to set on every node", out.Variables, func(v importer.Variable) {
		o.Paragraph(screen.Plain, "  - ", fmt.Sprintf("%s for %s/%s %s: %s", v.Name, v.Kind, v.As, v.Field, v.Why))
	})
	if out.Code != nil {
		showWarnings(o, out.Code.Warnings)
	}
	showSkipped(o, screen.Red, "Skipped", byOutcome[importer.Left])
	if out.Code != nil {
		showMessages(o, screen.Red, "Errors in the code", out.Code.Errors)
	}
	showSummary(o, out)
}

// section writes a heading and its items, unless there are none.
func section[T any](o *screen.Screen, style screen.Style, title string, items []T, show func(T)) {
	if len(items) == 0 {
		return
	}
	o.Line("%s", o.Paint(style, title+":"))
	for _, item := range items {
		show(item)
	}
	o.Line("")
}

// grouped returns the items with equal keys together, in the order of their first occurrence.
func grouped[T any](items []T, key func(T) string) (groups [][]T) {
	index := map[string]int{}
	for _, item := range items {
		i, ok := index[key(item)]
		if !ok {
			i, index[key(item)], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], item)
	}
	return groups
}

func showChanges(o *screen.Screen, changes []revisionapi.Change) {
	section(o, screen.Bold, "Changes", changes, func(c revisionapi.Change) {
		sign, style := opSign(c.Op)
		o.Paragraph(style, "  "+sign+" ", string(c.Op)+" "+c.Kind+"/"+c.Name)
		if c.Op == odb.Delete || c.Kind == "service" { // the summary has the package's version
			return
		}
		for _, f := range c.Diff {
			o.Paragraph(screen.Plain, "      ", f.Pointer+" "+screen.Pick(c.Op == odb.Create, "", valueText(f.Before)+" → ")+valueText(f.After))
		}
	})
}

// showImported lists objects with their definitions, and each distinct note once.
func showImported(o *screen.Screen, style screen.Style, title string, objects []importer.Object) {
	var notes []string
	section(o, style, title, objects, func(x importer.Object) {
		words := []string{x.Type, x.Name}
		if x.Kind != "" {
			words = append(words, "→", x.Kind+"/"+x.As)
		}
		for _, n := range x.Notes {
			text := strings.TrimPrefix(n.Attribute+": "+n.Text, ": ")
			if !slices.Contains(notes, text) {
				notes = append(notes, text)
			}
			words = append(words, fmt.Sprintf("[%d]", slices.Index(notes, text)+1))
		}
		o.Paragraph(screen.Plain, "  - ", strings.Join(words, " "))
	})
	for i, text := range notes {
		o.Paragraph(screen.Plain, fmt.Sprintf("  [%d] ", i+1), text)
	}
	if len(notes) > 0 {
		o.Line("")
	}
}

// showSkipped lists objects with their places. Those with the same reason and remedy share them.
func showSkipped(o *screen.Screen, style screen.Style, title string, objects []importer.Object) {
	groups := grouped(objects, func(x importer.Object) string { return x.Reason + "\n" + x.Remedy })
	section(o, style, title, groups, func(group []importer.Object) {
		for _, x := range group {
			o.Paragraph(screen.Plain, "  - ", x.Type+" "+x.Name+screen.Pick(x.Name == x.Place, "", " ("+x.Place+")"))
		}
		o.Paragraph(screen.Plain, "      ", group[0].Reason)
		if group[0].Remedy != "" {
			o.Paragraph(screen.Plain, "      → ", group[0].Remedy)
		}
	})
}

// showWarnings has one section for each code of a message. It omits columns, which most checks do not know.
func showWarnings(o *screen.Screen, warnings []api.BuildMessage) {
	byCode := map[string][]api.BuildMessage{}
	codes := []string{"api", "not_deployed", "environment", "path", "user_config", ""}
	titles := []string{
		"Unsupported API", "Classes that are not deployed", "Environment variables that the code needs",
		"Paths that the code needs", "Configuration that the code needs", "Warnings about the code",
	}
	for _, m := range warnings {
		code := screen.Pick(slices.Contains(codes, m.Code), m.Code, "")
		m.Column = 0
		byCode[code] = append(byCode[code], m)
	}
	for i, code := range codes {
		showMessages(o, screen.Yellow, titles[i], byCode[code])
	}
}

// showMessages writes each text once, with all its places.
func showMessages(o *screen.Screen, style screen.Style, title string, messages []api.BuildMessage) {
	section(o, style, title, grouped(messages, func(m api.BuildMessage) string { return m.Text }), func(group []api.BuildMessage) {
		o.Paragraph(screen.Plain, "  - ", group[0].String())
		var places []string
		for _, m := range group[1:] {
			places = append(places, fmt.Sprintf("%s:%d", m.File, m.Line))
		}
		if len(places) > 0 {
			o.Paragraph(screen.Plain, "    ", "also at "+strings.Join(places, ", "))
		}
	})
}

func showSummary(o *screen.Screen, out imported) {
	if c := out.Code; c != nil && !out.failed() {
		state := screen.Pick(c.Changed, screen.Pick(out.DryRun, "can be deployed", "deployed"), "unchanged")
		o.Paragraph(screen.Plain, "", fmt.Sprintf("package %s %s, version %s: %s", c.Package, state, screen.ShortHash(c.Hash), strings.Join(c.Services, ", ")))
	}
	n := out.Counts
	verb := screen.Pick(out.failed(), "importable", "imported")
	o.Line("%s: %d %s, %d %s with changes, %d skipped%s", screen.Plural(n.Objects, "object"), n.Taken, verb, n.Changed, verb, n.Left,
		screen.Pick(n.Ignored > 0, fmt.Sprintf(", %d not needed", n.Ignored), ""))
	switch {
	case out.File != "":
		o.Line("written to %s; nothing was applied", out.File)
	case out.failed(), out.Code == nil && n.Taken+n.Changed == 0:
		o.Line("nothing was applied")
	case len(out.Changes) == 0:
		o.Line("nothing to change: all importable objects already exist at revision %d", out.Revision)
	case out.DryRun:
		o.Line("dry run: %s, based on revision %d; nothing was changed", countChanges(out.Changes), out.Revision)
	default:
		o.Line("imported: %s (revision %d)", countApplied(out.Changes), out.Revision)
	}
}
