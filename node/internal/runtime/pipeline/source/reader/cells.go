package reader

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/internal/payload"
	"signalbox.internal/node/internal/payload/footer"
	"signalbox.internal/node/internal/payload/records"
	"signalbox.internal/node/library/ordered"
)

// rowReader returns a function that arranges a record in the columns of its document. Those of JSON Lines are the
// fields of an example. Each call overwrites the cells of the previous one.
func rowReader(d records.Document, example records.Record) func(records.Record) footer.Row {
	var names, cells []string
	if _, ok := example.Value.(records.JSONText); ok && d.Format == "jsonl" {
		for name := range gjson.Parse(example.Raw).Map() {
			names = append(names, name)
		}
		slices.Sort(names)
	}
	return func(record records.Record) footer.Row {
		cells = appendCells(cells[:0], record, names)
		row := footer.Row{Cells: cells, Irregular: record.Err != nil && d.Format != payload.XLSX}
		if d.Format == "fixed" || d.Format == "lines" {
			row.Text = record.Raw
		}
		if d.Format == "fixed" && row.Irregular {
			row.Cells = strings.Fields(record.Raw)
		}
		return row
	}
}

func appendCells(cells []string, record records.Record, names []string) []string {
	add := func(value any) {
		text, _ := value.(string)
		if number, ok := value.(json.Number); ok {
			text = number.String()
		}
		cells = append(cells, strings.TrimSpace(text))
	}
	switch v := record.Value.(type) {
	case *records.TextRow:
		for _, field := range v.Fields() {
			cells = append(cells, strings.TrimSpace(field))
		}
	case *ordered.Object:
		for _, value := range v.All() {
			add(value)
		}
	case []any:
		for _, value := range v {
			add(value)
		}
	case []string:
		for _, value := range v {
			add(value)
		}
	case string:
		add(v)
	case records.JSONText:
		fields := gjson.Parse(record.Raw).Map()
		for _, name := range names {
			add(fields[name].String())
		}
	default: // it could not be parsed
		for field := range strings.SplitSeq(record.Raw, string(cmp.Or(record.Delimiter, '\t'))) {
			add(strings.Trim(field, `" `))
		}
	}
	return cells
}
