package generate

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestProblemsOfConditionsAndOutputs(t *testing.T) {
	filter := func(condition string) string { return "steps: [{filter: {" + condition + "}}]" }
	file := func(settings string) string { return "targets: [{file: {name: a, " + settings + "}}]" }
	for name, c := range map[string]struct {
		parts, problem string
		want           bool
	}{
		"two texts":         {filter("field: a, is: less, other: b"), "steps.0.filter.type type_required", true},
		"local date":        {filter("field: a, is: less, value: 01.03.2027"), "steps.0.filter.type type_required", true},
		"chosen type":       {filter("field: a, is: less, other: b, type: text"), "steps.0.filter.type type_required", false},
		"letter":            {filter("field: a, is: less, value: M"), "steps.0.filter.type type_required", false},
		"case of a number":  {filter("field: a, is: less, value: 1, ignore_case: true"), "steps.0.filter.ignore_case inapplicable", true},
		"other line end":    {file("format: csv, line_end: cr"), "targets.0.file.line_end choice", true},
		"header of JSON":    {file("format: json, header: false"), "targets.0.file.header inapplicable", true},
		"table and file":    {"targets: [{mail: {table: {}, attachment: {format: csv}}}]", "targets.0.mail one_of", true},
		"field in a footer": {"targets: [{mail: {table: {footer: '{a}'}}}]", "targets.0.mail.table.footer field_per_run", true},
		"each without join": {"steps: [{name: x, compute: {op: upper, each: l, args: a}}]", "steps.0.compute.each inapplicable", true},
	} {
		problems := Validate(mustParse(t, "source: {channel: {transport: imap}, fields: [a, b]}\n"+c.parts))
		if got := slices.ContainsFunc(problems, func(p model.Problem) bool { return p.At+" "+p.Code == c.problem }); got != c.want {
			t.Errorf("%s: got %v, want %q to be reported: %t", name, problems, c.problem, c.want)
		}
	}
}

func validResult(t *testing.T, text string) Result {
	t.Helper()
	r := Generate(mustParse(t, "name: a\n"+text))
	if !Valid(r.Problems) {
		t.Fatalf("%s: %v", text, r.Problems)
	}
	return r
}

// A part of a group that stood for the whole would give wrong values.
func TestGroupIsStreamedOnlyIfNothingNeedsAllRows(t *testing.T) {
	const file = "{name: f, connection: c, each: '$rows[]', file: {name: '{a}', format: csv, per: record}, fields: [{to: b, value: '$rows[].b'}, FIELD]}"
	with := func(value string) string { return strings.Replace(file, "FIELD", "{to: x, value: "+value+"}", 1) }
	other := func(settings string) string {
		return with("a") + ", {name: g, publish: {broker: topic, topic: t}, " + settings + "}"
	}
	for name, c := range map[string]struct {
		step, targets string
		want          bool
	}{
		"rows and a total":  {"", with("$n"), true},
		"filter of a total": {"{filter: {field: $n, is: greater, value: 1}}", other("fields: [{to: n, value: $n}]"), true},
		"sum":               {"", with("{op: abs, args: {op: sum, args: '$rows[].b'}}"), false},
		"join":              {"", with("{op: join, each: '$rows[]', args: [{constant: +}, '$rows[].b']}"), false},
		"expression":        {"", with("{expression: record.$rows.length}"), false},
		"step":              {"{name: x, compute: {op: count, args: '$rows[].b'}}", with("a"), false},
		"unchanged rows":    {"", other("each: '$rows[]', unchanged: true"), false},
		"request per row":   {"", other("each: '$rows[]', fields: [{to: a, value: a}]"), false},
	} {
		r := validResult(t, "source: {channel: {}}\nsteps: [{group: {by: a, totals: {name: n, op: count}}}, "+c.step+"]\ntargets: ["+c.targets+"]")
		if got := mustLoad(t, r).Steps[0].Group.Streamed; got != c.want {
			t.Errorf("%s: got streaming: %t, want %t", name, got, c.want)
		}
	}
}

func TestLeadingFiltersOnMetadataApplyEarly(t *testing.T) {
	const sender, field = "{field: $meta.sender, is: not_empty}", "{field: a, is: not_empty}"
	for steps, want := range map[string]string{
		"{filter: " + sender + "}":                           "only",
		"{filter: {all: [" + field + ", " + sender + "]}}":   "only",
		"{filter: {any: [" + field + ", " + sender + "]}}":   "",
		"{filter: {field: $meta.stem, is: equal, value: a}}": "onlyFiles",
		"{filter: {field: $meta.line, is: less, value: 3}}":  "",
		"{group: {by: a}}, {filter: " + sender + "}":         "",
	} {
		g := newGenerator(mustParse(t, "source: {channel: {transport: imap, connection: c}, attachments: '*', format: csv}\nsteps: ["+steps+"]"))
		g.steps()
		only, onlyFiles := g.earlyFilters()
		if g.errors > 0 || (only != nil) != (want == "only") || (onlyFiles != nil) != (want == "onlyFiles") {
			t.Errorf("%s: got only: %t, onlyFiles: %t and %v; want %q", steps, only != nil, onlyFiles != nil, g.problems, want)
		}
	}
}
