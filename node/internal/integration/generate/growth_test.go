package generate

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
)

// repeated joins n copies of text, in which THIS counts from 1, and LAST from 0.
func repeated(n int, text string) string {
	var parts []string
	for i := range n {
		parts = append(parts, strings.NewReplacer("THIS", fmt.Sprint(i+1), "LAST", fmt.Sprint(i)).Replace(text))
	}
	return strings.Join(parts, ", ")
}

const growthSource = "name: a\norder: listed\nsource: {channel: {transport: file, connection: in}, format: csv, decimal: comma}\n"

// chain returns models with n steps, each of which uses the result of the previous one, $sLAST.
func chain(step string) func(n int) string {
	return func(n int) string {
		return growthSource + "steps: [{name: s0, compute: a}, " + repeated(n, "{name: sTHIS, "+step+"}") + "]\n" +
			fmt.Sprintf("targets: {name: t, publish: {broker: topic, topic: t}, fields: [{to: x, value: $s%d, type: decimal}]}", n)
	}
}

// nested returns models with a value that has n/4 levels. INNER stands for the next one.
func nested(value string) func(n int) string {
	return func(n int) string {
		text := "INNER"
		for range n / 4 {
			text = strings.Replace(text, "INNER", value, 1)
		}
		return growthSource + "targets: {name: t, publish: {broker: topic, topic: t}, fields: [{to: x, type: decimal, value: " + strings.Replace(text, "INNER", "a", 1) + "}]}"
	}
}

func choice(then, otherwise string) string {
	return "{op: if, if: {field: b, is: equal, value: Y}, args: [" + then + ", " + otherwise + "]}"
}

var growingModels = map[string]func(n int) string{
	"conditional replacements": chain("compute: " + choice("{op: replace, args: [$sLAST, {constant: xTHIS}]}", "$sLAST")),
	"conditional parts":        chain("compute: " + choice("{op: split, args: [$sLAST, {constant: xTHIS}, 1]}", "{op: substring, args: [$sLAST, 1]}")),
	"conditional templates":    chain("compute: " + choice(`{template: "0{$sLAST}"}`, "$sLAST")),
	"equal branches":           chain("compute: " + choice("$sLAST", "$sLAST")),
	"defaults":                 chain("compute: {op: first, args: [$sLAST, {from: $sLAST, default: '1'}, a]}"),
	"arithmetic":               chain("compute: {op: subtract, args: [{op: add, args: [$sLAST, $sLAST]}, $sLAST]}"),
	"conditions":               chain("compute: {op: if, if: {any: [{field: $sLAST, is: greater, other: a, type: decimal}, {field: $sLAST, is: empty}]}, args: [$sLAST, $sLAST]}"),
	"expressions":              chain("compute: {expression: 'record.$sLAST ?? record.$sLAST', read: comma}"),
	"lookups": func(n int) string {
		lookup := "{name: sTHIS, lookup: {query: {connection: db, sql: 'SELECT :k AS k', params: {k: $sLAST.k}}, fields: [{path: k, type: decimal}]}}"
		return growthSource + "steps: [" + strings.Replace(repeated(n, lookup), "$s0.k", "a", 1) + "]\n" +
			fmt.Sprintf("targets: {name: t, publish: {broker: topic, topic: t}, fields: [{to: x, value: $s%d.k, type: decimal}]}", n)
	},
	"responses": func(n int) string {
		target := `{name: tTHIS, connection: c, http: {method: POST, error_response: reject}, response: rTHIS, response_example: '{"k": "1"}', fields: [{to: json.k, value: ` + choice("$rLAST.k", "$rLAST.k") + "}]}"
		return growthSource + "targets: [" + strings.ReplaceAll(repeated(n, target), "$r0.k", "a") + "]"
	},
	"nested choices":    nested(choice("{op: replace, args: [a, {constant: x}]}", "INNER")),
	"nested defaults":   nested("{op: first, args: [INNER, a], default: '1', read: comma}"),
	"nested arithmetic": nested("{op: add, args: [INNER, a]}"),
	"nested texts":      nested("{op: replace, args: [INNER, {constant: x}], read: comma}"),
}

const previewTest = `
import { preview as previewAll } from "@signalbox/sdk/integration";
test("preview", () => {
  const ctx = fakeCtx({ conn: { sql: { db: () => [{ k: "1" }] } } });
  const got = previewAll(ctx, Array.from({ length: 20 }, () => ({ a: "1,5", b: "Y" })), integration);
  expect(got.rejected).toEqual([]);
  expect(got.targets.at(-1).records).toHaveLength(20);
});`

// TestLinearGrowth doubles the steps up to their limit. It stops at the first excess, so a regression cannot exhaust
// the memory.
func TestLinearGrowth(t *testing.T) {
	testkit.Sequential(t)
	const maxGrowth, maxAllocated = 3, 96 << 20
	e, err := quickjs.New(quickjs.Config{Models: Load, LoadTimeout: testkit.Patience, MemoryPerVM: 32 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for name, modelOf := range growingModels {
		t.Run(name, func(t *testing.T) {
			testkit.Sequential(t)
			var r Result
			var lastAllocated uint64
			for _, n := range []int{6, 12, 24, 48} {
				m := mustParse(t, modelOf(n))
				allocated := allocatedBy(func() { r = Generate(m); Stages(m) })
				if !Valid(r.Problems) {
					t.Fatal(r.Problems)
				}
				if allocated > maxAllocated || lastAllocated > 0 && allocated > maxGrowth*lastAllocated {
					t.Fatalf("%d steps need %d bytes of memory; half as many need %d", n, allocated, lastAllocated)
				}
				lastAllocated = allocated
			}
			runPreview(t, e, r)
		})
	}
}

func allocatedBy(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func runPreview(t *testing.T, e *quickjs.Engine, r Result) {
	t.Helper()
	r.Files[testFile] += previewTest
	report, err := e.Test(t.Context(), sourceOf("a", r), engine.TestOptions{Timeout: 20 * time.Second})
	if err != nil || len(report.Tests) == 0 {
		t.Errorf("ran %d tests: %v", len(report.Tests), err)
	}
	for _, test := range report.Tests {
		if !test.OK {
			t.Errorf("%s: %+v", test.Name, test.Error)
		}
	}
}
