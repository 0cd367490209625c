package definitions

import (
	"signalbox.internal/node/cli/command"
	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/internal/ops/importer"
)

// done shows the result and fails when something was left out.
func (im *importRun) done(out imported) error {
	err := im.a.Show(out, func(o *screen.Screen) { importReport(o, out) })
	n := out.Counts
	switch {
	case err != nil:
		return err
	case n.Objects == 0 && out.Code == nil:
		return command.Failf(command.ExitFailed, "import: the files contain no objects")
	case n.Left > 0:
		return command.Failf(command.ExitFailed, "import: %d of %s skipped; see the report for the reasons", n.Left, screen.Plural(n.Objects, "object")+screen.Pick(n.Left == 1, " was", " were"))
	}
	return nil
}

// importReport writes a report for people.
func importReport(o *screen.Screen, out imported) {
	if out.Code != nil {
		out.Code.show(o, out.DryRun)
		if len(out.Objects) == 0 {
			o.Line("no enmasse file was found; specify it after the folder to import channels, connections and jobs")
			return
		}
		o.Line("")
	}
	var rows [][]screen.Cell
	for _, x := range out.Objects {
		rows = append(rows, objectRows(x)...)
	}
	if len(rows) > 0 {
		o.Table([]string{"OUTCOME", "SOURCE", "DEFINITION", "NOTES"}, rows)
	}
	if len(out.Variables) > 0 {
		o.Line("")
		o.Line("Set these environment variables on every node:")
		rows := make([][]screen.Cell, len(out.Variables))
		for i, v := range out.Variables {
			rows[i] = screen.Row("  "+v.Name, v.Kind+"/"+v.As+" "+v.Field, v.Why)
		}
		o.Columns(rows)
	}
	if len(out.Notes) > 0 {
		o.Line("")
		o.Line("Notes:")
		for _, n := range out.Notes {
			o.Columns([][]screen.Cell{screen.Row(" ", n)})
		}
	}
	o.Line("")
	if len(out.Changes) > 0 {
		changeTable(o, out.Changes)
	}
	n := out.Counts
	o.Line("%s: %d taken, %d changed, %d left", screen.Plural(n.Objects, "object"), n.Taken, n.Changed, n.Left)
	switch {
	case out.File != "":
		o.Line("written to %s; nothing was applied", out.File)
	case n.Taken+n.Changed == 0:
		o.Line("nothing was applied")
	case len(out.Changes) == 0:
		o.Line("nothing to change: all importable objects already exist at revision %d", out.Revision)
	case out.DryRun:
		o.Line("dry run: %s, based on revision %d; nothing was changed", countChanges(out.Changes), out.Revision)
	default:
		o.Line("imported: %s (revision %d)", countApplied(out.Changes), out.Revision)
	}
}

// objectRows writes one object, a line for each thing to know about it.
func objectRows(x importer.Object) [][]screen.Cell {
	style := map[importer.Outcome]screen.Style{importer.Taken: screen.Green, importer.Changed: screen.Yellow, importer.Left: screen.Red}[x.Outcome]
	here := "-"
	if x.Kind != "" {
		here = x.Kind + "/" + x.As
	}
	var know []string
	for _, n := range x.Notes {
		if n.Attribute != "" {
			n.Text = n.Attribute + ": " + n.Text
		}
		know = append(know, n.Text)
	}
	if x.Reason != "" {
		know = append(know, x.Place+": "+x.Reason)
	}
	if x.Remedy != "" {
		know = append(know, "→ "+x.Remedy)
	}
	if len(know) == 0 {
		know = []string{""}
	}
	rows := make([][]screen.Cell, len(know))
	for i, k := range know {
		rows[i] = screen.Row("", "", "", k)
	}
	rows[0][0], rows[0][1], rows[0][2] = screen.Styled(style, string(x.Outcome)), screen.Text(x.Type+" "+x.Name), screen.Text(here)
	return rows
}
