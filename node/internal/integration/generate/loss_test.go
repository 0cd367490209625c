package generate

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestReportFailsOnInvalid(t *testing.T) {
	for text, want := range map[string]string{
		"source: {query: {}}, targets: [{mail: {attachment: {format: xlsx}}}]":      "fail",
		"source: {request: {}}, targets: [{file: {format: csv}}]":                   "fail",
		"source: {query: {}}, targets: [{file: {format: csv}}], on_invalid: reject": "reject",
		"source: {query: {}}, targets: [{file: {format: csv, per: record}}]":        "",
		"targets: [{file: {layout: [{columns: [{total: {op: count}}]}]}}]":          "fail",
		"targets: [{file: {format: xlsx, layout: [{name: item}, {name: sum}]}}]":    "fail",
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
