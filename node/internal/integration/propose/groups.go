package propose

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

const rowsPrefix = "$rows[]."

// WithoutFirstRow removes the fields of a group in which its rows can differ.
func WithoutFirstRow(source []model.SourceField, by []string) []model.SourceField {
	return slices.DeleteFunc(slices.Clone(source), func(f model.SourceField) bool { return isInRows(f.Path, source) && !slices.Contains(by, f.Path) })
}

// FollowRows adapts a target that has one result per row of a group. If it reads no row yet, its values move to the
// rows. A table reads the fields in by from the group, so that they can be the key for replacing rows.
func FollowRows(t *model.Target, source []model.SourceField, by []string) {
	mapping, err := json.Marshal(t.Fields)
	if err != nil || t.Each != groupRows.String() {
		return
	}
	toRows := rewriter(func(path model.Path) model.Path {
		if isInRows(path.String(), source) && !slices.Contains(by, path.String()) {
			return slices.Concat(groupRows, path)
		}
		return path
	})
	readsRows := strings.Contains(string(mapping), rowsPrefix)
	for _, f := range t.Fields {
		if f.Value == nil {
			continue
		}
		if !readsRows {
			toRows.value(f.Value)
		}
		if from := strings.TrimPrefix(f.Value.From, rowsPrefix); t.SQL != nil && slices.Contains(by, from) {
			f.Value.From = from
		}
	}
}

// Flatten turns the list in a target's document into rows, and its fields into columns.
func Flatten(t *model.Target) {
	var fields []model.Field
	used := map[string]bool{}
	for _, f := range t.Fields {
		used[strings.ToLower(f.To)] = true
	}
	for _, f := range t.Fields {
		if to := pathOf(f.To); listDepth(to) > 0 && lastName(to) >= 0 && f.Value != nil {
			if lists := listsIn([]model.SourceField{{Path: f.Value.From}}); t.Each == "" && len(lists) > 0 {
				t.Each = lists[len(lists)-1]
			}
			name := model.Path{to[lastName(to)]}.String()
			if i := slices.IndexFunc(fields, func(e model.Field) bool {
				return e.To == name && e.Value != nil && rowsPrefix+e.Value.From == f.Value.From
			}); i >= 0 {
				fields[i].Value.From = f.Value.From
				continue
			}
			f.To = columnName(namesOf(to), used).String()
			used[strings.ToLower(f.To)] = true
		}
		fields = append(fields, f)
	}
	t.Fields = fields
}
