package generate

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestProblemsOfResponses(t *testing.T) {
	const first = "{name: a, connection: c, http: {method: POST, error_response: reject}, response: a, response_example: '{\"id\": 1}'}"
	later := func(path string) string {
		return "{name: b, publish: {broker: topic, topic: t}, fields: {to: id, value: " + path + "}}"
	}
	targets := func(list ...string) string { return "targets: [" + strings.Join(list, ", ") + "]" }
	for name, c := range map[string]struct{ text, want string }{
		"valid":           {targets(first, later("$a.id")), ""},
		"too early":       {targets(later("$a.id"), first), "targets.0.fields.0.value field_unavailable"},
		"not in example":  {targets(first, later("$a.key")), "targets.1.fields.0.value field_unknown"},
		"name of a step":  {"steps: {name: a, compute: x}\n" + targets(first), "targets.0.response duplicate"},
		"invalid example": {targets(strings.Replace(first, "1}", "", 1)), "targets.0.response_example invalid"},
		"no response":     {targets("{name: b, publish: {broker: topic, topic: t}, unchanged: true, response: b}"), "targets.0.response inapplicable"},
		"per run": {
			targets(first, "{name: b, connection: c, file: {name: '{$a.id}', format: json}, unchanged: true}"), "targets.1.file.name field_per_run",
		},
		"default": {targets("{name: a, connection: c, http: {method: POST}}"), ""},
		"lists":   {targets("{name: a, connection: c, http: {method: POST}, success_when: {all: [{field: 'a[].b[].c', is: empty}, {field: 'd[]', is: empty}]}}"), ""},
		"two lists": {
			targets("{name: a, connection: c, http: {method: POST}, success_when: {field: 'a[].b', is: equal, other: 'c[].d'}}"),
			"targets.0.success_when.field field_repeated; targets.0.success_when.other field_repeated",
		},
		"condition": {targets("{name: a, connection: c, http: {method: POST}, success_when: {field: ok, is: equal}}"), "targets.0.success_when.value required"},
	} {
		problems := Validate(mustParse(t, "name: a\nsource: {channel: {security: key}}\n"+c.text))
		if got := strings.Join(mapped(problems, func(p model.Problem) string { return p.At + " " + p.Code }), "; "); got != c.want {
			t.Errorf("%s: got %q; want %q", name, got, c.want)
		}
	}
}

func TestStagesListResponses(t *testing.T) {
	stages := Stages(mustParse(t, cases(t)["response"][model.File]))
	paths := func(fields []model.SourceField) []string {
		return mapped(fields, func(f model.SourceField) string { return f.Path })
	}
	line := stages[0].Responses[1]
	const want = "[no $status $location $location_id] [lines[].$line.no lines[].$line.$status lines[].$line.$location lines[].$line.$location_id]"
	if got := fmt.Sprint(paths(line.Own), paths(line.Added)); got != want {
		t.Errorf("got %s; want %s", got, want)
	}
}
