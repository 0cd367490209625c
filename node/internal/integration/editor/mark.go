package editor

import (
	"slices"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
)

func toMark(m *model.Model) {
	m.Targets = append(m.Targets, model.Target{Name: "mark", SQL: &model.SQL{Mode: "update"}})
}

// proposeMarkConnection gives an update without a connection that of the job's query.
func proposeMarkConnection(m model.Model, t *model.Target) {
	if query := m.Source.Query; query != nil && t.SQL != nil && t.SQL.Mode == "update" && t.Connection == "" {
		t.Connection = query.Connection
	}
}

// proposeMark maps only the key of a table that the job's query reads. Writing any other column back would undo
// the changes that others make during the run.
func proposeMark(m model.Model, t *model.Target) {
	if !generate.WritesBack(m, *t) || t.SQL.Mode == "replace" || t.SQL.Mode == "mirror" {
		return
	}
	t.SQL.Mode = "update"
	for i, f := range t.Fields {
		if !slices.Contains(t.SQL.Key, columnName(f)) {
			t.Fields[i].Value = nil
		}
	}
}
