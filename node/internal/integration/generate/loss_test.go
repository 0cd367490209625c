package generate

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestWarnsOfLoss(t *testing.T) {
	for _, c := range []struct {
		code, steps, each, field string
		want                     bool
	}{
		{"absent_clears", "", "", "value: b", true},
		{"absent_clears", "", "", "value: b, retain: true", false},
		{"absent_clears", "", "", "value: a", false},
	} {
		m := mustParse(t, "{version: 1, name: x, source: {fields: [{path: a}, {path: b, optional: true}]}, steps: ["+c.steps+
			"], targets: [{each: '"+c.each+"', sql: {driver: sqlite, mode: upsert, key: [a]}, fields: [{to: a, value: a}, {to: b, "+c.field+"}]}]}")
		problems := Generate(m).Problems
		if slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Code == c.code }) != c.want {
			t.Errorf("%+v: got %v", c, problems)
		}
	}
}

func TestWarnsOfLossInReplacedRows(t *testing.T) {
	problems := Validate(mustParse(t, `{source: {fields: [a, {path: 'l[].b', optional: true}]},
  targets: [{each: 'l[]', sql: {driver: sqlite, mode: replace, key: [a]}, fields: [{to: a, value: a}, {to: b, value: 'l[].b'}]}]}`))
	if !slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Code == "absent_in_rows" }) {
		t.Errorf("got %v", problems)
	}
}

func TestReportFailsOnInvalid(t *testing.T) {
	for text, want := range map[string]string{
		"source: {query: {}}, targets: [{mail: {attachment: {format: xlsx}}}]":      "fail",
		"source: {request: {}}, targets: [{file: {format: csv}}]":                   "fail",
		"source: {query: {}}, targets: [{file: {format: csv}}], on_invalid: reject": "reject",
		"source: {query: {}}, targets: [{file: {format: csv, per: record}}]":        "",
		"source: {format: csv}, targets: [{file: {format: csv}}]":                   "",
	} {
		if got := newGenerator(mustParse(t, "{"+text+"}")).onInvalid(); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestWarnsOfRepeatedRowsAndTimes(t *testing.T) {
	for _, c := range []struct {
		code, source, zone, declared string
		want                         bool
	}{
		{"insert_per_run", "request: {}", "", "", true},
		{"insert_per_run", "format: csv", "", "", false},
		{"time_repeats", "zone: Europe/Berlin", "", "", true},
		{"time_repeats", "zone: Europe/Berlin", "UTC", "", false},
		{"time_repeats", "zone: Europe/Berlin", "", "timestamp", false},
		{"time_repeats", "zone: Asia/Tokyo", "", "", false},
		{"time_repeats", "zone: Europe/Berlin, date_format: dd.MM.yyyy", "", "", false},
	} {
		problems := Validate(mustParse(t, "{source: {"+c.source+"}, targets: [{zone: '"+c.zone+
			"', sql: {driver: mysql, mode: insert}, fields: [{to: a, value: a, type: datetime, declared: '"+c.declared+"'}]}]}"))
		if slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Code == c.code }) != c.want {
			t.Errorf("%+v: got %v", c, problems)
		}
	}
}
