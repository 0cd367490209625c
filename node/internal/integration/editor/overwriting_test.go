package editor

import (
	"fmt"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

func TestProposedTablesAddNoRowsAgain(t *testing.T) {
	newTable := func(each string) model.Target {
		return model.Target{Each: each, SQL: &model.SQL{Driver: "sqlite", Table: "t", Mode: "insert", Create: true}}
	}
	header := model.Target{
		SQL:    &model.SQL{Driver: "sqlite", Table: "orders", Mode: "upsert", Key: []string{"no"}},
		Fields: []model.Field{{To: "no", Value: &model.Value{From: "id"}}},
	}
	flat := []model.SourceField{{Path: "id"}, {Path: "code"}, {Path: "modified"}}
	nested := []model.SourceField{{Path: "id"}, {Path: "taxes[].rate"}}
	position := &model.Position{Field: "modified", Type: "datetime"}
	for name, c := range map[string]struct {
		source  model.Source
		targets []model.Target
		want    string
	}{
		"changed records":       {model.Source{Fields: flat, Position: position}, []model.Target{newTable("")}, "upsert [id]"},
		"without an ID":         {model.Source{Fields: flat[1:], Position: position}, []model.Target{newTable("")}, "insert []"},
		"without a position":    {model.Source{Fields: flat}, []model.Target{newTable("")}, "insert []"},
		"lines of a header":     {model.Source{Fields: nested}, []model.Target{header, newTable("taxes[]")}, "replace [id]"},
		"lines without headers": {model.Source{Fields: nested}, []model.Target{newTable("taxes[]")}, "insert []"},
	} {
		c.source.Format = "json"
		last := len(c.targets) - 1
		out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: &last, Model: model.Model{Source: c.source, Targets: c.targets}})
		if err != nil {
			t.Fatal(err)
		}
		if sql := out.Model.Targets[last].SQL; fmt.Sprint(sql.Mode, " ", sql.Key) != c.want {
			t.Errorf("%s: got %s %v, want %s", name, sql.Mode, sql.Key, c.want)
		}
	}
}
