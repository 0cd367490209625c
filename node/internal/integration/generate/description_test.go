package generate

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

func TestDescriptionRetainsWhatJSONOmits(t *testing.T) {
	m := mustParse(t, "{name: a, source: {channel: {}}, targets: [{name: t, connection: c, file: {name: '{$meta.query.n}', format: json}, unchanged: true}]}")
	m.Source.QueryRows = true
	in := mustLoad(t, Generate(m))
	if in.Targets[0].Writer.Run == nil {
		t.Error("the target is invalid, although an empty channel is an HTTP channel")
	}
	if in.OnInvalid != pipeline.Fail {
		t.Errorf("got on_invalid %q, want that of a query", in.OnInvalid)
	}
}

func TestExpressionsAreCalledByIndex(t *testing.T) {
	r := validResult(t, `source: {channel: {}}
steps: [{filter: {expression: "'unused'"}}]
targets: [{name: t, each: 'l[]', publish: {broker: topic, topic: t}, fields: [{to: a, value: {expression: item.a}}]}]`)
	program, err := Load(r.Description, func(_ *pipeline.Run, e pipeline.Expression, record any, _ *pipeline.Meta, item any) (any, error) {
		return fmt.Sprint(e.Index, " ", value.Get(record, "id"), " ", item), nil
	})
	if err != nil || r.Expressions != 2 || strings.Index(r.Module, "      'unused'") > strings.Index(r.Module, "      item.a") {
		t.Fatalf("got %v, and %d expressions in\n%s", err, r.Expressions, r.Module)
	}
	const want = `[{"topic":"t","json":{"a":"1 x y"}}]`
	if got := mapRecord(t, program.Integration, value.Of("id", "x", "l", []any{"y"})); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestServicesListTheirUses(t *testing.T) {
	r := validResult(t, `source: {job: {interval: 1h}, query: {connection: db, sql: SELECT 1}}
targets:
  - {name: q, connection: api, http: {method: POST}, queue: true, fields: [{to: json.a, value: {from: a, dictionary: {name: d, from: x, to: y}}}]}
  - {name: f, connection: out, file: {name: a, format: json, pgp: {encrypt: [k]}}, unchanged: true}`)
	var got []string
	for _, s := range r.Services {
		for _, use := range s.Uses {
			got = append(got, fmt.Sprint(s.Name, " ", s.Queue, " ", use.Kind, "/", use.Name))
		}
	}
	const want = "a.run -1 sql/db, a.run -1 topic/a.queue.q, a.run -1 dictionary/d, a.run -1 security/k, a.run -1 file/out, a.queue.q 0 http/api"
	if strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
