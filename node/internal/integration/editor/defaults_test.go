package editor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/integration/propose"
	"signalbox.internal/node/wire/integrationapi"
)

func parseModel(t *testing.T, text string) model.Model {
	t.Helper()
	m, err := generate.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func mappingOf(t model.Target) string {
	parts := []string{t.Each}
	for _, f := range t.Fields {
		parts = append(parts, fmt.Sprintf("%s=%s:%s", f.To, f.Value.From, f.Type))
	}
	return strings.Join(parts, " ")
}

func TestGroupedTargets(t *testing.T) {
	for _, c := range [][2]string{
		{"file: {format: csv, per: record}", "$rows[] a=$rows[].a:text b=$rows[].b:text"},
		{"file: {format: json, per: record}", " a=a:text rows[].a=$rows[].a:text rows[].b=$rows[].b:date"},
		{"file: {format: csv}, each: '$rows[]', fields: [{to: a, value: a}, {to: x, value: b}]", "$rows[] a=a: x=$rows[].b:"},
		{"file: {format: csv}, each: '$rows[]', fields: [{to: x, value: b}, {to: y, value: '$rows[].b'}]", "$rows[] x=b: y=$rows[].b:"},
		{"file: {format: csv}, fields: [{to: a, value: a}, {to: 'r[].a', value: '$rows[].a'}, {to: 'r[].b', value: '$rows[].b'}]", "$rows[] a=$rows[].a: b=$rows[].b:"},
		{"sql: {driver: sqlite, create: true, mode: insert}", " a=a:text"},
		{"sql: {driver: sqlite, create: true, mode: replace, key: [a]}", "$rows[] a=a:text b=$rows[].b:date"},
	} {
		m := parseModel(t, "{source: {format: csv, fields: [a, {path: b, type: date}]}, steps: [{group: {by: [a]}}], targets: [{"+c[0]+"}]}")
		out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: new(0), Model: m})
		if got := mappingOf(out.Model.Targets[0]); err != nil || got != c[1] {
			t.Errorf("%s: got %q, %v %s", c[0], got, err, out.Error)
		}
	}
}

func TestOptionalFieldGetsNoPreset(t *testing.T) {
	m := parseModel(t, "{source: {fields: [a, b, {path: c, optional: true}]}, targets: [{sql: {driver: sqlite, create: true, mode: upsert, key: [a]}}]}")
	out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: new(0), Model: m})
	if err != nil || slices.ContainsFunc(out.Model.Targets[0].Fields, func(f model.Field) bool { return f.Retain }) {
		t.Errorf("got %+v, %v", out, err)
	}
}

func TestCopyOfDatabaseIsExact(t *testing.T) {
	for source, want := range map[string]bool{"query: {connection: db, sql: SELECT 1}": true, "channel: {transport: sql}": true, "format: csv": false} {
		m := parseModel(t, "{source: {"+source+", fields: [a, {path: b, type: date}]}, targets: [{sql: {driver: sqlite, create: true, mode: insert}}]}")
		out, err := Editor{}.Describe(t.Context(), integrationapi.DescribeRequest{Target: new(0), Model: m})
		if fields := out.Model.Targets[0].Fields; err != nil || len(fields) != 2 || fields[0].Exact != want || fields[1].Exact {
			t.Errorf("%s: got %+v, %v; want exact to be %t for the text, and false for the date", source, fields, err, want)
		}
	}
}

func TestRepairRenamedListWithOneElement(t *testing.T) {
	m := parseModel(t, `{source: {format: xml, fields: [i.no, 'i.line[].qty', 'i.line[].sku', {path: 'i.line[].note', optional: true}]},
  targets: [{file: {format: csv}, each: 'i.line[]', fields: [{to: n, value: i.no}, {to: q, value: 'i.line[].qty'}, {to: s, value: 'i.line[].sku'}]}]}`)
	found, err := propose.Analyze([]json.RawMessage{[]byte(`{"i":{"no":"1","pos":{"qty":"2","code":"A"}}}`)}, m.Source)
	if err != nil {
		t.Fatal(err)
	}
	difference := propose.Compare(m.Source.Fields, found.Fields)
	m.Source.Fields = mergeSourceFields(m.Source.Fields, found.Fields, difference.Missing)
	if err := rename(&m, "i.line[].qty", difference.Renamed["i.line[].qty"]); err != nil {
		t.Fatal(err)
	}
	reopened := integrationapi.Analysis{Model: m, Renamed: map[string]string{}}
	if addUnrepaired(&reopened); !slices.Equal(reopened.Removed, []string{"i.pos[].sku"}) || !slices.Contains(reopened.Added, "i.pos[].code") {
		t.Errorf("after a partial repair: removed %v, added %v", reopened.Removed, reopened.Added)
	}
	err = rename(&m, "i.line[].sku", "i.pos[].code")
	if got := mappingOf(m.Targets[0]); err != nil || got != "i.pos[] n=i.no: q=i.pos[].qty: s=i.pos[].code:" {
		t.Errorf("got %q, %v", got, err)
	}
}
