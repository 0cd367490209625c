package generate_test

import (
	"log/slog"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

const formulaModel = `
name: stock
source:
  channel: {security: key}
  decimal: comma
  fields: [{path: Größe, type: decimal}, {path: item.state}]
steps:
  - filter: {any: [{field: item.state, is: one_of, values: [a, b], ignore_case: true}, {field: item.state, is: empty}]}
  - {name: double, compute: {op: multiply, args: [Größe, {constant: "2"}]}}
targets:
  - name: table
    connection: db
    when: {field: Größe, is: greater, value: "1"}
    sql: {driver: postgres, table: t, mode: insert}
    fields: [{to: size, type: decimal, value: $double}, {to: state, type: text, value: {op: upper, args: [item.state]}}]
`

// formulaProbe passes records through the node's evaluation alone, which gives no result for other code.
const formulaProbe = `
import { service as probeService } from "@signalbox/sdk";
export const probe = probeService({ name: "probe", handle(ctx, records) {
  for (const step of integration.steps) records = step.start({ ctx }).evaluate(records).filter(Boolean);
  return globalThis.__signalbox.conversions.evaluate(integration.targets[0].map, records, "");
} });`

// TestGeneratedFunctionsAreFormulas fails if the generator or the bundler prints code that the node no longer evaluates.
func TestGeneratedFunctionsAreFormulas(t *testing.T) {
	engine, err := quickjs.New(quickjs.Config{Log: slog.New(slog.DiscardHandler), LoadTimeout: testkit.Patience})
	must(t, err)
	t.Cleanup(engine.Close)
	m, err := generate.Parse([]byte(formulaModel))
	must(t, err)
	generated := generate.Generate(m)
	if !generate.Valid(generated.Problems) {
		t.Fatalf("problems: %+v", generated.Problems)
	}
	generated.Files["src/main.ts"] += formulaProbe
	invoker := service.NewInvoker(service.Config{Registry: deployGenerated(t, engine, "probe", generated.Files), Log: slog.New(slog.DiscardHandler)})

	const input = `[{"Größe": "1,5", "item": {"state": "a"}}, {"Größe": "2", "item": {"state": "c"}}, {"Größe": "0,5", "item": {"state": ""}}]`
	got, err := invoker.Invoke(t.Context(), &service.Call{Service: "probe", Input: []byte(input)})
	if want := `[[{"size":"3.0","state":"A"}],[]]`; err != nil || string(got) != want {
		t.Errorf("got %s, %v, want %s for\n%s", got, err, want, generated.Files["src/integration.ts"])
	}
}
