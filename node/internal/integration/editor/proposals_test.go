package editor

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
)

func TestFileOfGroupHasAllRows(t *testing.T) {
	out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: new(0), Model: model.Model{
		Source:  model.Source{Format: "csv", Fields: []model.SourceField{{Path: "a"}, {Path: "b"}}},
		Steps:   []model.Step{{Group: &model.Group{By: []string{"a"}}}},
		Targets: []model.Target{{File: &model.Output{Format: "csv", Per: "record"}}},
	}})
	got := []string{out.Model.Targets[0].Each}
	for _, f := range out.Model.Targets[0].Fields {
		got = append(got, f.To+"="+f.Value.From)
	}
	if err != nil || !slices.Equal(got, []string{"$rows[]", "a=$rows[].a", "b=$rows[].b"}) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestRenameStep(t *testing.T) {
	value := &model.Value{Template: "{$a.id} {$ab} {$rows[].$a} {a}"}
	err := rename(&model.Model{Steps: []model.Step{{Compute: value}}}, "$a", "$c")
	if err != nil || value.Template != "{$c.id} {$ab} {$rows[].$c} {a}" {
		t.Errorf("got %q, %v", value.Template, err)
	}
}

func TestObjectBecomesText(t *testing.T) {
	got := propose.Compare([]model.SourceField{{Path: "address.city"}}, []model.SourceField{{Path: "address", Type: "text"}})
	if got.Renamed["address.city"] != "address" {
		t.Errorf("got %+v", got)
	}
}
