package editor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
	"signalbox.internal/odb"
)

// sourceProblems returns the codes that the source of a start has before any sample.
func sourceProblems(t *testing.T, starter, address string) string {
	t.Helper()
	snapshot, err := odb.NewSnapshot(0, nil)
	check(t, err)
	items := Gallery("orders", "UTC", address).Items
	start := items[slices.IndexFunc(items, func(s integrationapi.Starter) bool { return s.ID == starter })]
	var codes []string
	for _, p := range (Editor{Snapshot: snapshot}).Preview(t.Context(), integrationapi.PreviewRequest{Model: start.Model}).Problems {
		if strings.HasPrefix(p.At, "source") && p.Code != "invalid" { // this test has no TCP connector
			codes = append(codes, p.Code)
		}
	}
	return strings.Join(codes, " ")
}

func TestStartsExplainTheirSource(t *testing.T) {
	for _, c := range []struct{ starter, address, want string }{
		{"layout-to-table", "", "sample_required"},
		{"route-hl7", "127.0.0.1:2575", "listens_locally"},
		{"route-hl7", "[::1]:2575", "listens_locally"},
		{"route-hl7", ":2575", ""},
	} {
		if got := sourceProblems(t, c.starter, c.address); got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.starter, c.address, got, c.want)
		}
	}
}

func TestChosenCellsGetTheTypeOfTheirValue(t *testing.T) {
	for format, want := range map[string]string{"xlsx": "[date text ]", "csv": "[ text ]"} {
		day := &model.Value{From: "day"}
		m := model.Model{
			Source:  model.Source{Format: "csv", Fields: []model.SourceField{{Path: "day", Type: "date"}}},
			Targets: []model.Target{{File: &model.Output{Format: format}, Fields: []model.Field{{To: "a", Value: day}, {To: "b", Value: day, Type: "text"}, {To: "c", Value: day}}}},
		}
		out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Model: m, Target: new(0), Chosen: []string{"a", "b"}})
		check(t, err)
		var types []string
		for _, f := range out.Model.Targets[0].Fields {
			types = append(types, f.Type)
		}
		if got := fmt.Sprint(types); got != want {
			t.Errorf("%s: got %s, want %s", format, got, want)
		}
	}
}
