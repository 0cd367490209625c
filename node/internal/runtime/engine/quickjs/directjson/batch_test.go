//go:build amd64 || arm64

package directjson

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
)

// batchOracle compares the results of a batch with those of calling the function. It returns how many the batch has.
const batchOracle = `
const pure = (f) => Object.assign(f, { $pure: true });
const general = (...args) => { if (args.some((v) => v?.x)) return "general"; throw new Error("rejected"); };
const asText = bind(0, '{"name":"toText","options":{"maxLength":5,"nullable":true}}', 1, general);
const asNumber = bind(1, '{"name":"toDecimal","options":{"as":"number"}}', 1, general);
const isEqual = bind(2, '{"name":"comparison","options":{"is":"equal","type":"text"}}', 2, general);
const fn = { add: bind(3, '{"name":"add"}', 0xffff, general), first: pure((...all) => all.find(Boolean)) };
const check = pure((r) => { if (r.a === "bad") throw new Error("rejected"); });
const limit = "7", column = "a";
const values = [undefined, null, "", " 7 ", "7", "-0", "1.50", "12345678901234567", "ä", "€\ud800", "bad", "too long", 7, 0, true, { x: "1" }, ["7"]];
const records = values.flatMap((a) => values.map((b, i) => (i % 5 ? { a, b } : { b, 3: a, a })));
const unusual = [null, "a", [], Object.freeze({ a: "1" }), { get a() { return "1"; } }, { a: "1", toJSON() {} }, { a: "1", $new: 1 }, Object.create(null)];
const withField = (r, v) => (r.toJSON === undefined ? { ...r, $new: v } : "boxed");
function compare(f, field) {
  const all = records.concat(unusual), results = evaluate(f, all, field);
  if (results === undefined) return -1;
  const evaluated = all.map((record, i) => [record, results[i]]).filter(([, got]) => got !== undefined);
  for (const [record, got] of evaluated) {
    if (!same(got, field ? withField(record, f(record)) : f(record))) throw new Error(JSON.stringify([record, got]));
  }
  return evaluated.length;
}
`

func newBatchFixture(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	bind := func(number int, spec string, arity int, general quickjs.Value) quickjs.Value {
		function, err := convert.New(spec)
		if err != nil {
			t.Error(err)
		}
		return f.codec.Conversion(uint16(number), function, arity, general)
	}
	for name, function := range map[string]any{"bind": bind, "evaluate": f.codec.Evaluate} {
		if err := f.vm.RegisterFunc(name, function, false); err != nil {
			t.Fatal(err)
		}
	}
	// A function has the constants, as in a bundle.
	script := "globalThis.inScope = (() => {" + batchOracle + "return (code) => eval(code); })()"
	if _, err := f.vm.Eval(script, quickjs.EvalGlobal); err != nil {
		t.Fatal(err)
	}
	// The engine creates the built-in functions that these use on demand, which would count as a leak.
	f.evaluated(`(r) => [fn.first(r.b), asText(r.a)]`, "$new")
	return f
}

// evaluated returns for how many records the batch has a result; -1 if it declines the function.
func (f *fixture) evaluated(function, field string) int {
	f.Helper()
	count, err := f.vm.Call("inScope", fmt.Sprintf("compare(%s, %q)", function, field))
	if err != nil {
		f.Fatalf("%s: %v", function, err)
	}
	return count.(int)
}

func randomFormula(r *rand.Rand, depth int) string {
	leaves := []string{`r.a`, `r["b"]`, `r[column]`, `r[limit]`, `r.a.x`, `r.absent`, `r`, `limit`, `"7"`, `"\xE4"`, `""`, `void 0`}
	forms := []string{
		`asText(#)`, `asNumber(#)`, `isEqual(#, #)`, `fn.add(#, #)`, `fn.first(#, #)`, `asText(#, #)`, `asText(#).length`,
		`!(#)`, `(# && # || #)`, `(# ? # : #)`, `(# ?? #)`, `(# ?? null)`, `[#, #]`, `({ a: #, "1": #, a: # })`, `({ a: #, b: # })`,
	}
	if depth == 0 || r.IntN(4) == 0 {
		return leaves[r.IntN(len(leaves))]
	}
	form := forms[r.IntN(len(forms))]
	for strings.Contains(form, "#") {
		form = strings.Replace(form, "#", randomFormula(r, depth-1), 1)
	}
	return form
}

func TestFormulasGiveTheResultsOfTheEngine(t *testing.T) {
	f, r := newBatchFixture(t), testkit.Rand(t)
	before, total := f.blocks(), 0
	for i := range 150 {
		function := "(r) => " + randomFormula(r, 3)
		if i%3 == 0 {
			function = fmt.Sprintf("(r) => { check(r); if (%s) return []; return %s; }", randomFormula(r, 2), randomFormula(r, 2))
		}
		count := f.evaluated(function, []string{"", "$new"}[i%2])
		if count < 0 {
			t.Fatalf("declined %s", function)
		}
		total += count
	}
	if total < 5000 {
		t.Errorf("only %d records were evaluated", total)
	}
	if after := f.blocks(); [3]int64(after[:3]) != [3]int64(before[:3]) {
		t.Errorf("objects, shapes and atoms went from %v to %v", before, after)
	}
}

func TestFunctionsWithEffectsAreDeclined(t *testing.T) {
	f := newBatchFixture(t)
	for _, function := range []string{
		`(r) => general(r)`, `(r) => String(r)`, `(r) => r.a.trim()`, `(r) => fn.absent(r)`, `(r) => unknown`, `(r) => asText(r)(r)`,
		`(r) => r[fn]`, `(r) => r[unknown]`, `(r, meta) => r.a`, `asText`, `((r) => r.a).bind(null)`, `undefined`,
	} {
		if count := f.evaluated(function, ""); count >= 0 {
			t.Errorf("%s was evaluated for %d records", function, count)
		}
	}
}

func TestFormulasObeyTheMemoryLimit(t *testing.T) {
	f := newBatchFixture(t)
	function, records := f.eval(`inScope('(r) => [{ a: asText(r.a), b: fn.first(r.b, "x") }]')`), f.eval(`inScope("records")`)
	defer function.Free()
	defer records.Free()
	before := f.blocks()
	state := &at[lib.TJSRuntime](f.codec.rt).Fmalloc_ctx.Fmalloc_state
	for extra := uint64(0); extra < 200<<10; extra += 1 << 10 {
		f.vm.SetMemoryLimit(uintptr(state.Fmalloc_size + extra))
		results := f.codec.Evaluate(function, records, "$new")
		if state.Fmalloc_size > state.Fmalloc_limit+64<<10 {
			t.Fatalf("%d bytes are allocated; the limit is %d", state.Fmalloc_size, state.Fmalloc_limit)
		}
		f.vm.SetMemoryLimit(1 << 30)
		f.codec.free(unwrap(results))
	}
	if after := f.blocks(); [3]int64(after[:3]) != [3]int64(before[:3]) {
		t.Errorf("objects, shapes and atoms went from %v to %v", before, after)
	}
}
