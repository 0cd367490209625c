//go:build amd64 || arm64

package directjson

import (
	"fmt"
	"strings"
	"testing"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"
)

// observe describes the result or exception of a function, including holes, flags and signs of zero.
const observe = `
function show(v) {
  if (typeof v === "string") return JSON.stringify(v);
  if (typeof v !== "object" || v === null) return typeof v + (Object.is(v, -0) ? "-0" : String(v));
  return v.constructor?.name + "{" + Reflect.ownKeys(v).map((key) => {
    const p = Object.getOwnPropertyDescriptor(v, key);
    return [String(key), +p.writable, +p.enumerable, +p.configurable, show(p.value)];
  }).join("\n") + "}";
}
function observe(f) { try { return show(f()); } catch (e) { return "threw " + e + e?.stack; } }
const rows = () => [{ n: 1 }, "a".repeat(2), 3.5, [4], 5n ** 40n, undefined];
const mapWhile = (change) => rows().map((v, i, a) => (i === 1 && change(a), { v, i }));
const words = (letters, n) => n ? ["", ...words(letters, n - 1).flatMap((w) => Array.from(letters, (l) => w + l))] : [""];
`

func newObserver(t *testing.T, accelerated bool) *fixture {
	t.Helper()
	f := newFixture(t)
	if accelerated {
		if f.codec.Accelerate(); len(f.codec.wrappers) != 5 {
			t.Fatalf("%d functions have a fast path, want 5", len(f.codec.wrappers))
		}
	}
	if _, err := f.vm.Eval(observe, quickjs.EvalGlobal); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) observe(expression string) string {
	f.Helper()
	text, err := f.vm.Eval("observe(() => ("+expression+"))", quickjs.EvalGlobal)
	if err != nil {
		f.Fatalf("%s: %v", expression, err)
	}
	return fmt.Sprint(text)
}

var builtinCases = []string{
	`words("019-+.ex ", 4).flatMap((w) => [w, show(Number(w)), show(parseFloat(w))]).join()`,
	`Array.from({ length: 5000 }, (_, i) => Number(String(Math.sin(i) * 10 ** (i % 14)).slice(0, 1 + i % 19))).join()`,
	`["2147483648", "-2147483648", "999999999999999", "1e999", "5e-324", "-1e-999", "Infinity", "1\0", "1\xa0", "١", null, 1n, [7]].map(Number)`,
	`[Number(), parseFloat(), new Number("1"), new (class N extends Number {})("2"), Number.call({}, "3"), Number.parseFloat("4.5")]`,
	`Number(Symbol())`,
	`Array.from({ length: 1000 }, (_, i) => "aZ" + String.fromCharCode(i)).flatMap((s) => [s.toUpperCase(), s.toLowerCase()]).join()`,
	`["", 1e21, new String("a"), "a".repeat(9000) + "b".repeat(9000)].map((s) => "".toUpperCase.call(s))`,
	`[{ AB: 1 }["ab".toUpperCase()], [5]["0".toLowerCase()], new Set(["ab"]).has("AB".toLowerCase())]`,
	`"".toUpperCase.call(null)`,
	`[Number, parseFloat, "".toUpperCase, [].map].map((f) => f.name + f.length + f)`,
	`rows().map(function () { "use strict"; return [this, ...arguments]; })`,
	`rows().map(function () { return this; }, { self: 1 })`,
	`rows().map((v, i, a) => (v = a = [i], rows().map((w) => [v, w])))`,
	`rows().map()`, `rows().map({})`, `rows().map(class {})`, `rows().map((v) => v.a.b)`, `rows().map((v) => v.a)`,
	`[[1, , 3, 4, 5], Object.assign(rows(), { length: 9 }), "abcde", new Int8Array(5), new Proxy(rows(), {})].map((a) => [].map.call(a, (v) => v))`,
	`(class A extends Array {}).from(rows()).map((v) => v)`,
	`Object.assign(rows(), { constructor: 1 }).map((v) => v)`,
	`Array.prototype.constructor = class B extends Array {}, rows().map((v) => v)`,
	`Object.defineProperty(Array, Symbol.species, { get: () => class C extends Array {} }), rows().map((v) => v)`,
	`Object.defineProperty(Array, Symbol.species, { get: undefined }), rows().map((v) => v)`,
	`mapWhile((a) => a.length = 0)`, `mapWhile((a) => a.push(...Array(500)))`, `mapWhile((a) => a.shift())`,
	`mapWhile((a) => delete a[3])`, `mapWhile(Object.freeze)`,
	`mapWhile((a) => (a.length = 2, Object.setPrototypeOf(a, { 4: "inherited" })))`,
	`mapWhile((a) => Object.defineProperty(a, 3, { get() { throw new Error("get"); } }))`,
	`mapWhile((a) => (a.pop(), Object.setPrototypeOf(a, new Proxy({}, { has() { throw new Error("has"); } }))))`,
	`["k", "", "é", "€", '"', 7, Symbol("s"), "__proto__", "x".repeat(79)].map((k) => rows().map((v) => ({ a: 1, [k]: v, z: 2 })))`,
	`((a) => (modify(a, 0), a))(rows().map((v) => ({ a: 1, b: v, c: { a: 2 } })))`,
	`rows().map((v) => { const o = { a: 1, b: v, get c() {} }; delete o.a; return o; })`,
	`rows().map(() => Object.fromEntries(words("ab", 7).map((w) => ["k" + w, w])))`,
}

func TestFastPathsMatchEngine(t *testing.T) {
	t.Parallel()
	for _, script := range builtinCases {
		fast := newObserver(t, true)
		if got, want := fast.observe(script), newObserver(t, false).observe(script); got != want {
			t.Errorf("%s\ngot  %.600s\nwant %.600s", script, got, want)
		}
		fast.roundTrip(`[{"a":1,"b":2,"c":{"a":3}},{"a":1,"k":2,"z":3},{"v":1}]`) // shares the cached shapes
		before := fast.blocks()
		fast.observe(script)
		if after := fast.blocks(); [3]int64(after[:3]) != [3]int64(before[:3]) {
			t.Errorf("%s: objects, shapes and atoms went from %v to %v", script, before, after)
		}
	}
}

func TestMappedObjectsShareShape(t *testing.T) {
	t.Parallel()
	f := newObserver(t, true)
	before := f.blocks()[1]
	v := f.eval(`Object.freeze(Array), Object.freeze(Array.prototype), Array.from("x".repeat(500)).map((s) => ({ p: s, q: s, r: s }))`)
	defer v.Free()
	if added := f.blocks()[1] - before; added > 50 {
		t.Errorf("500 objects have %d shapes", added)
	}
}

func TestFastPathsObserveLimits(t *testing.T) {
	t.Parallel()
	f := newObserver(t, true)
	f.vm.SetMaxStackSize(500)
	if got := f.observe(`(function deeper() { return rows().map(deeper); })()`); !strings.Contains(got, "stack overflow") {
		t.Errorf("endless recursion: %.100s", got)
	}
	f.observe(`globalThis.text = "a".repeat(1e6), globalThis.list = Array.from(text.slice(0, 5e4)), 0`)
	f.vm.SetMemoryLimit(uintptr(at[lib.TJSRuntime](f.codec.rt).Fmalloc_ctx.Fmalloc_state.Fmalloc_size + 200_000))
	for _, script := range []string{`text.toUpperCase().length`, `list.map((v) => v).length`} {
		if got := f.observe(script); !strings.Contains(got, "out of memory") {
			t.Errorf("%s: %.100s", script, got)
		}
	}
}
