//go:build amd64 || arm64

package directjson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/library/ordered"
)

// outcome describes what a function body returns or throws, including holes, classes and negative zero.
func (f *fixture) outcome(body string) any {
	f.Helper()
	text, err := f.vm.Eval(`(() => {
  const show = (v) => Object.is(v, -0) ? "-0" : Object(v) !== v ? typeof v + JSON.stringify(String(v))
    : v.constructor.name + "{" + Reflect.ownKeys(v).map((k) => k + ":" + show(v[k])) + "}";
  try { return show((() => { `+body+` })()); } catch (e) { return "thrown " + e + e?.stack; }
})()`, quickjs.EvalGlobal)
	if err != nil {
		f.Fatalf("%s: %v", body, err)
	}
	return text
}

func accelerated(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	f.codec.Accelerate()
	if got := *at[nativeVariant](f.codec.builtIn(lib.EJS_CLASS_ARRAY, "map")); reflect.ValueOf(got).Pointer() != reflect.ValueOf(mapArray).Pointer() {
		t.Fatal("map has no fast path")
	}
	serializer := f.codec.implementation(at[lib.TJSContext](f.codec.ctx).Fglobal_obj, "JSON", "stringify")
	if got := *at[native](serializer); reflect.ValueOf(got).Pointer() != reflect.ValueOf(stringify).Pointer() {
		t.Fatal("JSON.stringify has no fast path")
	}
	return f
}

func TestBuiltInsAreUnchanged(t *testing.T) {
	fast, plain, r := accelerated(t), newFixture(t), testkit.Rand(t)
	bodies := []string{
		`return [Number(), Number(null), Number(2n), Number([" 7"]), new Number("1"), Number.name, Number.length]`,
		`return ["", "-", "-0", "-0.0", "01", "1.", ".5", "+1", "1e", "1e+", "1e999", "1e-999", "5e-324", "0x1f", "1_0", "1 ", "1\0", "2147483648"].map((s) => Number(s))`,
		`class N extends Number {} return new N("3")`,
		`return ["", "@AZ[\x60az{", "straße", "ÿµ", "aΣ", "a".repeat(9000) + "B".repeat(9000)].flatMap((s) => [s.toUpperCase(), s.toLowerCase()])`,
		`return [{ AB: 1 }["ab".toUpperCase()], "".toUpperCase.call(true), new String("a").toUpperCase()]`,
		`return "".toLowerCase.call(null)`,
		`return [1, "a", {}, null, 1.5, 2n ** 70n, Symbol.iterator].map(function () { "use strict"; return [this, ...arguments]; })`,
		`return [[1].map(function () { return this; }, { a: 1 }), [].map(String), [1, , 3].map(String), [].map.call("ab", String)]`,
		`const a = [1]; a.length = 3; return a.map(String)`,
		`const a = [1, 2].map(String); a.push(3); a.unshift(0); return a`,
		`return [1].map(2)`,
		`return [1].map()`,
		`return [{}, {}].map((v, i) => { if (i) throw new Error("no"); return v; })`,
		`class List extends Array {} return List.of(1, 2).map(String)`,
		`const a = [1]; a.constructor = { [Symbol.species]: Object }; return a.map(String)`,
		`return [Object.freeze([1]).map(String), new Proxy([1], {}).map(String)]`,
		`const deep = () => [1].map(deep); try { deep(); } catch (e) { return e.message; }`,
		`return [JSON.stringify(), JSON.stringify(String), JSON.stringify({ a: 1, b: 2 }, ["b"]), JSON.stringify([1], null, 1), JSON.stringify.length]`,
		`return [new Date(0), { toJSON: () => 1 }, { get a() { return 1; } }, [NaN, , String], new Proxy({}, {}), { b: 1, 1: 2 }].map((v) => JSON.stringify(v))`,
		`return ["a", "ÿ", "ÿĀ", "😀", "\ud83d", "\ufffd"].map((s) => JSON.stringify([s])).map((s) => [s.length, s.codePointAt(2), { '["ÿ"]': 1 }[s]])`,
		`return JSON.stringify(["a".repeat(2e6)]).length`,
		`const a = []; a.push(a); return JSON.stringify(a)`,
		`return JSON.stringify([1n])`,
	}
	for _, change := range []string{
		`a.pop()`, `a.shift()`, `a.push({})`, `a.length = 0`, `delete a[1]`, `a[3] = "new"`, `a[1e5] = 1`, `v = i = a = 0`,
		`i || Object.defineProperty(a, 2, { get() { throw new Error("getter"); } })`,
		`delete a[2]; Object.setPrototypeOf(a, { 2: "inherited" })`,
		`delete a[2]; Object.setPrototypeOf(a, new Proxy({}, { has() { throw new Error("has"); } }))`,
	} {
		bodies = append(bodies, `return [{ a: 1 }, { b: 2 }, { c: 3 }, { d: 4 }].map((v, i, a) => { `+change+`; return [v, i]; })`)
	}
	for range 500 {
		bodies = append(bodies, fmt.Sprintf(`const s = %s; return [Number(%q), Number("%.*f"), Number(s), s.toUpperCase(), s.toLowerCase()]`,
			randomString(r), randomNumber(r), r.IntN(10), r.NormFloat64()*1000))
		literal, _ := json.Marshal(randomJSON(r, 0))
		bodies = append(bodies, fmt.Sprintf(`return escape(JSON.stringify([JSON.parse(%s)]))`, literal))
	}
	fast.vm.SetMaxStackSize(1000)
	plain.vm.SetMaxStackSize(1000)
	compare := func(bodies ...string) {
		for _, body := range bodies {
			if got, want := fast.outcome(body), plain.outcome(body); got != want {
				t.Errorf("%s\n got %.500v\nwant %.500v", body, got, want)
			}
		}
	}
	compare(bodies...)
	before := fast.blocks()
	compare(bodies...)
	if after := fast.blocks(); [3]int64(after[:3]) != [3]int64(before[:3]) || after[3] > before[3]+1 {
		t.Errorf("objects, shapes, atoms and memory went from %v to %v", before, after)
	}
	compare(`Object.defineProperty(Array, Symbol.species, { value: class Other extends Array {} }); return [1].map(String)`)
}

func TestBuiltInsObeyTheMemoryLimit(t *testing.T) {
	f := accelerated(t)
	f.outcome(`globalThis.list = Array.from({ length: 1e5 }); globalThis.text = "a".repeat(1e6)`)
	f.vm.SetMemoryLimit(uintptr(at[lib.TJSRuntime](f.codec.rt).Fmalloc_ctx.Fmalloc_state.Fmalloc_size + 500_000))
	for _, call := range []string{`list.map(Boolean)`, `text.toUpperCase()`, `JSON.stringify([text])`} {
		if got := f.outcome(`try { ` + call + ` } catch (e) { return e.message; }`); got != `string"out of memory"` {
			t.Errorf("%s: %v", call, got)
		}
	}
}

// The engine skips ordered.Inspect for what ParseExact accepts.
func TestParseExactAcceptsNothingToInspect(t *testing.T) {
	f, r, accepted := newFixture(t), testkit.Rand(t), 0
	texts := []string{`6.30`, `[1E3]`, `1234567890123456`, `1234567890.12345`}
	var nested any
	for range ordered.MaxDepth + 1 {
		nested = []any{nested}
	}
	deep, _ := json.Marshal(nested)
	for range 2000 {
		texts = append(texts, randomJSON(r, 0))
	}
	for _, text := range append(texts, string(deep)) {
		list, ok := f.codec.ParseExact([]byte(text))
		if !ok {
			continue
		}
		list.Free()
		accepted++
		if found, err := ordered.Inspect([]byte(text), 0); err != nil || found != (ordered.Findings{}) {
			t.Errorf("accepted %s: %+v, %v", text, found, err)
		}
	}
	if accepted < 200 {
		t.Errorf("accepted only %d texts", accepted)
	}
}
