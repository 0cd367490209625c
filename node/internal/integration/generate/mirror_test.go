package generate

import (
	"cmp"
	"slices"
	"testing"

	"signalbox.internal/node/internal/integration/model"
)

func TestProblemsOfMirrorsAndEmptyValues(t *testing.T) {
	const (
		compute = "{name: k, compute: {op: upper, args: a}}"
		changed = "{changed: {key: a}}"
		lines   = "{changed: {key: [a, b]}}"
		routed  = "{name: o, http: {method: POST}, when: {field: a, is: empty}},"
		query   = "{name: l, lookup: {query: {sql: SELECT 1}}}"
		partly  = "{changed: {key: a, compare: b}}"
		filter  = "{filter: {any: [{field: a, is: empty}, {field: c, is: empty}]}}"
	)
	for name, c := range map[string]struct {
		source, steps, before, sql, key, value, when, code string
		want                                               bool
	}{
		"webhook":             {source: "channel: {}", code: "mirror_source", want: true},
		"file":                {code: "mirror_source"},
		"subfolders":          {source: "channel: {transport: file, file: {subfolders: 1}}", code: "mirror_subfolders", want: true},
		"partial response":    {source: "job: {}, request: {allow_partial: true}", code: "mirror_partial", want: true},
		"claiming query":      {source: "job: {}, query: {sql: 'UPDATE t SET a = 1 RETURNING a'}", code: "mirror_incremental", want: true},
		"shared table":        {before: "{name: o, sql: {table: T, mode: insert}},", code: "mirror_shared", want: true},
		"key before changed":  {steps: compute + "," + changed, key: "$k", code: "mirror_changed"},
		"key after changed":   {steps: changed + "," + compute, key: "$k", code: "mirror_changed", want: true},
		"expression":          {steps: changed + "," + compute, key: "{expression: record.a}", code: "mirror_changed", want: true},
		"unused step":         {steps: changed + "," + compute, code: "mirror_changed"},
		"when after changed":  {steps: changed + "," + compute, when: "when: {field: $k, is: not_empty},", code: "mirror_changed", want: true},
		"group after changed": {steps: changed + ", {group: {by: a}}", code: "mirror_changed", want: true},
		"uncompared filter":   {steps: partly + "," + filter, code: "mirror_filter", want: true},
		"earlier filter":      {steps: filter + "," + partly, code: "mirror_filter"},
		"compared record":     {steps: changed + "," + filter, code: "mirror_filter"},
		"compared filter":     {steps: partly + ", {filter: {field: b, is: equal, other: a}}", code: "mirror_filter"},
		"filter of an upsert": {steps: partly + "," + filter, sql: "mode: upsert", code: "mirror_filter"},
		"opaque filter":       {steps: partly + ", {filter: {expression: record.c}}", code: "mirror_filter", want: true},
		"filter on metadata":  {steps: changed + ", {filter: {field: $meta.file, is: empty}}", code: "mirror_filter", want: true},
		"skipping lookup":     {steps: partly + ", {name: l, lookup: {query: {sql: SELECT 1}, on_missing: skip}}", code: "mirror_filter", want: true},
		"skipping request":    {steps: changed + ", {name: l, lookup: {request: {path: /a}, on_missing: skip}}", code: "mirror_lookup", want: true},
		"filter after query":  {steps: changed + "," + query + "," + filter, code: "mirror_lookup", want: true},
		"filter before query": {steps: changed + "," + filter + "," + query, code: "mirror_lookup"},
		"skipping table":      {steps: changed + ", {name: l, lookup: {table: {table: a}, on_missing: skip}}", code: "mirror_lookup"},
		"queried header":      {steps: lines + "," + query, value: "$l.b", code: "mirror_lookup"},
		"header of lines":     {steps: lines, code: "mirror_repeats"},
		"otherwise header":    {steps: lines, before: routed, when: "otherwise: true,", code: "mirror_repeats", want: true},
		"row per record":      {steps: changed, before: routed, when: "otherwise: true,", code: "mirror_repeats"},
		"key of a response":   {before: "{name: o, http: {method: POST}, response: r},", key: "$r.id", code: "mirror_response", want: true},
		"percentage":          {sql: "mode: mirror, max_removed: 101", code: "range", want: true},
		"limit of an upsert":  {sql: "mode: upsert, max_removed: 1", code: "inapplicable", want: true},
		"retaining mirror":    {sql: "mode: mirror, on_empty: retain", code: "inapplicable", want: true},
	} {
		problems := Validate(mustParse(t, "{source: {"+cmp.Or(c.source, "channel: {transport: file}")+"}, steps: ["+c.steps+"], targets: ["+c.before+
			"{name: t, "+c.when+" sql: {driver: sqlite, table: t, key: a, "+cmp.Or(c.sql, "mode: mirror")+"}, fields: [{to: a, value: "+cmp.Or(c.key, "a")+"}, {to: b, value: "+cmp.Or(c.value, "b")+"}]}]}"))
		if got := slices.ContainsFunc(problems, func(p model.Problem) bool { return p.Code == c.code }); got != c.want {
			t.Errorf("%s: got %v, want %s to be reported: %t", name, problems, c.code, c.want)
		}
	}
}

func TestMirrorMapsUnchangedRecords(t *testing.T) {
	for value, want := range map[string]struct{ maps, warns bool }{
		"b": {maps: true}, "$early": {maps: true}, "$later": {}, "{template: 'x{$later}'}": {}, "{expression: record.b}": {}, "$r.id": {warns: true},
	} {
		r := Generate(mustParse(t, `{name: a, source: {job: {interval: 1h}}, order: listed,
  steps: [{name: early, compute: b}, {changed: {key: [a, b]}}, {name: later, compute: b}],
  targets: [{name: o, connection: api, http: {method: POST}, response: r, fields: [{to: json.a, value: a}]},
    {name: t, connection: c, sql: {driver: sqlite, table: t, key: a, mode: mirror}, fields: [{to: a, value: a}, {to: b, value: `+value+`}]}]}`))
		maps := mustLoad(t, r).Targets[1].MapsUnchanged
		warns := slices.ContainsFunc(r.Problems, func(p model.Problem) bool { return p.Code == "mirror_repeats" })
		if !Valid(r.Problems) || maps != want.maps || warns != want.warns {
			t.Errorf("%s: got mapsUnchanged %t and %v, want %+v", value, maps, r.Problems, want)
		}
	}
}

// A record that an earlier step rejects would otherwise get the key's default, and its row would be removed.
func TestMirrorKeyNamesTheStepsThatItNeeds(t *testing.T) {
	r := Generate(mustParse(t, `{name: a, source: {job: {interval: 1h}}, steps: [{name: k, compute: {op: upper, args: a}}, {name: l, compute: b}],
  targets: [{name: t, connection: c, sql: {driver: sqlite, table: t, key: a, mode: mirror}, fields: [{to: a, value: {from: $k, default: x}}, {to: b, value: $l}]}]}`))
	if steps := mustLoad(t, r).Targets[0].Mirroring().Steps; !Valid(r.Problems) || steps != 1 {
		t.Errorf("got %v and a key that needs %d steps, want one", r.Problems, steps)
	}
}
