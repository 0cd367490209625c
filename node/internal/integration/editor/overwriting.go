package editor

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/library/edi"
)

// This file proposes the keys and modes with which a record that arrives again adds no rows.

// uniqueKeys returns those of an existing table. A new one for changed records gets their ID as its key.
func (d *describer) uniqueKeys(t *model.Target) [][]string {
	isNew := t.SQL.Create && len(d.out.Keys) == 0
	if isNew && t.Each == "" && edi.IsStandard(d.out.Model.Source.Format) {
		// Two buyers can use one document number, so only the same message replaces a row.
		return [][]string{
			{"sender", "interchange_number", "group_number", "message_number", "document_number"},
			{"sender", "interchange_number", "group_number", "message_number", "order_number"},
			{"sender", "interchange_number", "message_number", "document_number"},
			{"sender", "interchange_number", "message_number", "order_number"},
		}
	}
	if !isNew || d.out.Model.Source.Position == nil || t.Each != "" {
		return d.out.Keys
	}
	for _, f := range t.Fields {
		if name := columnName(f); strings.EqualFold(name, "id") { // several records can share a code or a number
			return [][]string{{name}}
		}
	}
	return nil
}

// proposeReplace lets a table of lines replace those of its record, by the columns that have the key of the header.
func proposeReplace(m model.Model, t *model.Target) {
	if generate.RepeatsLines(m, *t) {
		t.SQL.Mode = "replace"
	}
	header := slices.IndexFunc(m.Targets, func(other model.Target) bool { return generate.IsHeaderOf(other, *t) })
	if t.SQL.Mode != "replace" || len(t.SQL.Key) > 0 || header < 0 {
		return
	}
	var key []string
	for _, path := range sourcesOfKey(m.Targets[header]) {
		i := slices.IndexFunc(t.Fields, func(f model.Field) bool { return isMapped(f) && f.Value.From == path })
		if i < 0 || path == "" {
			return
		}
		key = append(key, columnName(t.Fields[i]))
	}
	t.SQL.Key = key
}
