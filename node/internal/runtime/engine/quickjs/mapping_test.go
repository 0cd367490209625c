package quickjs_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/service"
)

const mappings = `import { service } from "@signalbox/sdk";
const price = (r: any) => ({ sku: r.sku, name: r.name.toUpperCase(), total: Number(r.price) * Number(r.quantity), currency: r.currency });
export const order = service({ name: "order", handle: (_ctx, o: any) => ({ id: o.id, lines: o.lines.map(price) }) });
export const rows = service({ name: "rows", handle: (_ctx, rows: any[]) => rows.map(price) });
export const store = service({ name: "store", handle: (ctx, rows: any[]) => ctx.conn.http("x").post("/", { json: rows.map(price) }).status });
`

func priceRows(n int) string {
	rows := make([]string, n)
	for i := range rows {
		rows[i] = fmt.Sprintf(`{"sku":"SKU-%07d","name":"Article number %d","price":"%d.%02d","quantity":"%d","currency":"EUR"}`, i, i, i%500, i%100, i%9+1)
	}
	return "[" + strings.Join(rows, ",") + "]"
}

// BenchmarkMapping maps an order with 20 lines, and 1,000 rows to a result or to the arguments of a host operation.
func BenchmarkMapping(b *testing.B) {
	n := newNode(b, quickjs.Config{}, map[string]service.Operation{
		"http.request": func(context.Context, *service.Call, json.RawMessage) (any, error) {
			return json.RawMessage(`{"status":200,"headers":{}}`), nil
		},
	})
	n.deploy(source(mappings))
	for _, c := range [][2]string{{"order", `{"id":7,"lines":` + priceRows(20) + `}`}, {"rows", priceRows(1000)}, {"store", priceRows(1000)}} {
		b.Run(c[0], func(b *testing.B) {
			b.SetBytes(int64(len(c[1])))
			for b.Loop() {
				if _, err := n.call(c[0], c[1]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// Inputs, results and the arguments and results of operations are the same whether or not they are plain data.
func TestValuesCrossTheBridge(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n := newNode(t, quickjs.Config{}, map[string]service.Operation{
		"file.stat": func(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) { return args, nil },
	})
	n.deploy(source(`import { service } from "@signalbox/sdk";
let reads = 0;
const make = (kind: string, input: unknown) => ({
  plain: { input, skipped: undefined }, date: { input, at: new Date(0) }, getter: { input, get n() { return ++reads; } }, index: { input, 1: 2 },
})[kind];
export const result = service({ name: "result", handle: (_ctx, [kind, input]: any) => (reads = 0, make(kind, input)) });
export const later = service({ name: "later", async handle(ctx, [kind, input]: any) {
  reads = 0;
  void (async () => { for (let i = 0; i < 9; i++) await ctx.conn.file("x").stat({ path: "other" }); })();
  return make(kind, input);
} });
export const operation = service({ name: "operation", handle: (ctx, [kind, input]: any) => (reads = 0, ctx.conn.file("x").stat({ path: make(kind, input) }).path) });`))
	for _, input := range []string{`"é😀\n"`, `[{"a":1.5},{"a":null}]`, `12345678901234567890`, `"\ud800"`} {
		for kind, want := range map[string]string{
			"plain": `{"input":%s}`, "date": `{"input":%s,"at":"1970-01-01T00:00:00.000Z"}`, "getter": `{"input":%s,"n":1}`, "index": `{"1":2,"input":%s}`,
		} {
			for _, name := range []string{"result", "later", "operation"} {
				n.want(name, fmt.Sprintf(`[%q,%s]`, kind, input), fmt.Sprintf(want, input))
			}
		}
	}
}

// A small value can have a huge JSON text. Serializing it stays within the call's limits.
func TestSerializationIsContained(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	n := newNode(t, quickjs.Config{MemoryPerVM: 4 << 20}, nil)
	n.deploy(source(`import { service } from "@signalbox/sdk";
const doubled = (times: number) => Array.from({ length: times }).reduce((v) => [v, v], "x".repeat(100));
export const result = service({ name: "result", handle: () => doubled(60) });
export const operation = service({ name: "operation", handle: (ctx) => ctx.invoke("result", doubled(60)) });
export const loop = service({ name: "loop", handle(ctx) { for (const v = doubled(13); ; ) try { ctx.invoke("absent", v); } catch {} } });`))
	for _, name := range []string{"result", "operation"} {
		if out, err := n.call(name, "null"); err == nil || err.Code != service.CodeMemory {
			t.Errorf("%s = %.50s, %v; want out_of_memory", name, out, err)
		}
	}
	if out, err := n.callWithin("loop", "null", 200*time.Millisecond); err == nil || err.Code != service.CodeTimeout || n.engine.Stats().Stuck != 0 {
		t.Errorf("loop = %.50s, %v with %+v; want a timeout", out, err, n.engine.Stats())
	}
}

func TestShapesOfResultsAreRetained(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]string{
		"rows.map((r) => ({ a: f(1, 2), 'b\"': `${x},`, c }))":        `{"a":0},{"a":0,"b\"":0},{"a":0,"b\"":0,"c":0}`,
		"; return { a: { x: 1, y: ',' }, ...r, b }; l.push({ a, d })": `{"a":0},{"a":0,"d":0}`,
		"; return { __proto__, __proto__ }; return { [k]: 1 }":        "",
		"service({ name: 1 }); return {}; return {":                   "",
	} {
		if got := quickjs.ShapeRetainer(code); !strings.HasSuffix(got, "(["+want+"]);") {
			t.Errorf("%s: got %s, want %s", code, got, want)
		}
	}
	if n := strings.Count(quickjs.ShapeRetainer("; return {"+strings.Repeat("a,", 100_000)), "{"); n != 48 {
		t.Errorf("a huge literal retains %d objects, want 48", n)
	}
}
