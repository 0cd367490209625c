package editor

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

const rowsPrefix = "$rows[]."

func (d *describer) groupBy() []string {
	for _, step := range d.out.Model.Steps {
		if step.Group != nil {
			return step.Group.By
		}
	}
	return nil
}

// isOtherTimeColumn reports whether a field that was a time now has another type, to which its rounding does not apply.
func isOtherTimeColumn(f, old model.Field) bool {
	wasTime := old.Type == "time" || old.Type == "datetime"
	return wasTime && (f.Type != old.Type || old.Declared != "" && f.Declared != old.Declared)
}

// roundTimes lets each new column accept times that are more precise than it is. A key is rounded only
// if that retains milliseconds, because it would otherwise merge rows.
func roundTimes(t *model.Target, previous []model.Field) {
	if t.SQL == nil {
		return
	}
	for i, f := range t.Fields {
		known := indexOf(previous, f.To)
		isNew := known < 0 || !isMapped(previous[known]) || isOtherTimeColumn(f, previous[known])
		if !isNew || f.Round != nil || isMapped(f) && f.Value.From == "$meta.time" {
			continue
		}
		places := columns.SecondPlaces(t.SQL.Driver, f)
		if places != nil && (*places >= columns.KeyPlaces || !slices.Contains(t.SQL.Key, columnName(f))) {
			t.Fields[i].Round = places
		}
	}
}

// withoutGroupValues omits the columns that would be equal in all rows of a group's mail: its key and its totals.
func withoutGroupValues(output *model.Output, fields []model.Field, by []string) []model.Field {
	if output == nil || output.Format != mailTable || output.Per != "record" {
		return fields
	}
	differing := slices.DeleteFunc(slices.Clone(fields), func(f model.Field) bool {
		path, inRows := strings.CutPrefix(f.Value.From, rowsPrefix)
		return !inRows || slices.Contains(by, path)
	})
	if len(differing) == 0 {
		return fields
	}
	return differing
}

// retainNotation makes a CSV file or a table in a mail copy the text of a CSV source. Computed numbers get the source's decimal mark.
func retainNotation(source model.Source, output *model.Output, fields []model.Field, isNew bool) {
	if output == nil || output.Format != "csv" && output.Format != mailTable || source.Format != "csv" {
		return
	}
	if isNew {
		output.Delimiter = cmp.Or(output.Delimiter, source.Delimiter)
		if source.Decimal == "comma" {
			output.Delimiter = cmp.Or(output.Delimiter, ";")
		}
	}
	for i, f := range fields {
		switch {
		case !strings.HasPrefix(strings.TrimPrefix(f.Value.From, rowsPrefix), "$"):
			fields[i].Type, fields[i].Guessed = "text", false
		case f.Type == "decimal" && source.Decimal == "comma":
			fields[i].Write = "comma"
		}
	}
}

// retainText makes a new table copy a database's text unchanged. An existing table gets trimmed text, because the
// padded values of a CHAR column would not match its keys.
func retainText(source model.Source, t *model.Target, fields []model.Field) {
	if t.SQL == nil || source.Query == nil && source.Channel["transport"] != "sql" {
		return
	}
	for i, f := range fields {
		fields[i].Exact = f.Type == "text"
	}
}
