package quickjs_test

import (
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

const ordersModel = `version: 1
name: orders
source:
  format: csv
  channel: {path: /orders, method: POST}
  fields: [{path: n}]
steps:
  - {name: twice, compute: {expression: "Number(record.n) * 2 + meta.line"}}
targets:
  - name: api
    connection: shop
    http: {method: POST, path: /orders}
    fields: [{to: json.twice, value: {from: $twice}}]
`

const wrappingTest = `import { filter, run } from "@signalbox/sdk/integration";
import { expect, fakeCtx, test } from "@signalbox/sdk/test";
import text, { integration } from "../integration.yaml";
test("wrapped", () => {
  const bodies = [];
  const ctx = fakeCtx({ conn: { http: { shop: ({ json }) => { bodies.push(String(json.twice)); return {}; } } } });
  const [target] = integration.targets;
  const map = (record, meta, ctx) => target.map(record, meta, ctx).flatMap((result) => [result, { json: { twice: "again" } }]);
  run(ctx, "n\n10\n20", { ...integration, steps: [filter((r) => r.n !== "10"), ...integration.steps], targets: [{ ...target, map }] });
  expect(bodies).toEqual(["43", "again"]);
  expect(text).toMatch(/name: orders/);
});`

// A node of an earlier release, and one that finds the model invalid, has no module for it.
func TestGeneratedCodeNeedsItsModel(t *testing.T) {
	t.Parallel()
	m, err := generate.Parse([]byte(ordersModel))
	if err != nil {
		t.Fatal(err)
	}
	src := source("integration.yaml", ordersModel)
	for name, text := range generate.Generate(m).Files {
		src.Files[name] = []byte(text)
	}
	if _, err := newEngine(t, quickjs.Config{}).Check(t.Context(), src); err == nil || !strings.Contains(err.Error(), `for import "integration"`) {
		t.Errorf("got %v; want an error about the import", err)
	}
}

func TestCompiledModelCanBeWrapped(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	m, err := generate.Parse([]byte(ordersModel))
	if err != nil {
		t.Fatal(err)
	}
	result := generate.Generate(m)
	src := source("integration.yaml", ordersModel, engine.ModelModule, result.Module, "src/wrapping.test.ts", wrappingTest)
	for name, text := range result.Files {
		src.Files[name] = []byte(text)
	}
	e := newEngine(t, quickjs.Config{Models: generate.Load})
	report, err := e.Test(t.Context(), src, quickjs.TestOptions{Timeout: testkit.Patience, Filter: "wrapped"})
	if err != nil || len(report.Tests) != 1 {
		t.Fatalf("got %+v, %v with the problems %v", report, err, result.Problems)
	}
	if failure := report.Tests[0].Error; failure != nil {
		t.Error(failure.Message, failure.Stack)
	}
	checked, err := e.Check(t.Context(), src)
	if err != nil || !slices.ContainsFunc(checked.Services[0].Uses, func(use service.Use) bool { return use.Kind == "http" && use.Name == "shop" }) {
		t.Errorf("the connection is not among the uses: %+v, %v", checked, err)
	}
}
