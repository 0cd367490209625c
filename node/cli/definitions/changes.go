package definitions

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/cli/screen"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
)

// changeTable writes changes with what they change, field by field.
func changeTable(o *screen.Screen, changes []revisionapi.Change) {
	for _, c := range changes {
		sign, st := opSign(c.Op)
		name := screen.Clean(c.Kind + "/" + c.Name)
		if c.NewName != "" {
			name += " → " + screen.Clean(c.Kind+"/"+c.NewName)
		}
		o.Line("%s", o.Paint(st, sign+" "+string(c.Op)+" "+name))
		diffLines(o, c.Op, c.Diff)
	}
}

func diffLines(o *screen.Screen, op odb.Op, diff []odb.FieldDiff) {
	if op == odb.Delete {
		return // all of it goes; its name says enough
	}
	for _, f := range diff {
		after := o.Paint(screen.Green, valueText(f.After))
		if op == odb.Create {
			o.Line("    %s  %s", screen.Clean(f.Pointer), after)
			continue
		}
		o.Line("    %s  %s → %s", screen.Clean(f.Pointer), o.Paint(screen.Red, valueText(f.Before)), after)
	}
}

func opSign(op odb.Op) (string, screen.Style) {
	switch op {
	case odb.Create:
		return "+", screen.Green
	case odb.Delete:
		return "-", screen.Red
	case odb.Update, odb.Rename:
	}
	return "~", screen.Yellow
}

// maxValue is how many characters of a value a diff shows.
const maxValue = 120

func valueText(raw json.RawMessage) string {
	if len(raw) == 0 {
		return "(default)"
	}
	s := screen.Clean(string(raw))
	if utf8.RuneCountInString(s) > maxValue {
		s = textlimit.Runes(s, maxValue-1)
	}
	return s
}

// countChanges summarizes planned changes: "2 creates, 1 delete".
func countChanges(changes []revisionapi.Change) string {
	return countByOp(changes, screen.Plural)
}

// countApplied summarizes completed changes: "2 created, 1 deleted".
func countApplied(changes []revisionapi.Change) string {
	return countByOp(changes, func(n int, op string) string { return fmt.Sprintf("%d %sd", n, op) })
}

func countByOp(changes []revisionapi.Change, format func(n int, op string) string) string {
	counts := map[odb.Op]int{}
	for _, c := range changes {
		counts[c.Op]++
	}
	var parts []string
	for _, op := range []odb.Op{odb.Create, odb.Update, odb.Rename, odb.Delete} {
		if counts[op] > 0 {
			parts = append(parts, format(counts[op], string(op)))
		}
	}
	return strings.Join(parts, ", ")
}

// changedTo writes the outcome of a change set.
func (a *app) changedTo(applied revisionapi.Applied, verb string) error {
	return a.showApplied(appliedOutput{Applied: applied}, verb)
}

func (a *app) showApplied(applied appliedOutput, verb string) error {
	a.warnProblems(applied.Problems)
	a.warnAll(applied.Warnings)
	a.StateConsequences(applied.Consequences, applied.Warnings...)
	return a.Show(applied, func(o *screen.Screen) {
		if len(applied.Changes) == 0 {
			o.Line("nothing to change: the configuration already matches at revision %d", applied.Revision)
			return
		}
		changeTable(o, applied.Changes)
		if applied.DryRun {
			o.Line("%s: %s, based on revision %d", verb, countChanges(applied.Changes), applied.Revision)
			return
		}
		o.Line("%s: %s (revision %d)", verb, countApplied(applied.Changes), applied.Revision)
	})
}
