//go:build amd64 || arm64

package directjson

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	lib "modernc.org/libquickjs"
	"modernc.org/quickjs"

	"signalbox.internal/build/testkit"
)

// oracle compares a value with the result of JSON.parse, then modifies and compares both again,
// which fails if objects share a shape incorrectly.
const oracle = `
function same(a, b) {
  if (typeof a !== "object" || a === null) return Object.is(a, b) && (typeof a !== "string" || new Set([a]).has(b));
  if (typeof b !== "object" || b === null || Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  const keys = Reflect.ownKeys(a), others = Reflect.ownKeys(b);
  return keys.length === others.length && keys.every((key, i) => {
    const p = Object.getOwnPropertyDescriptor(a, key), q = Object.getOwnPropertyDescriptor(b, key);
    return key === others[i] && p.writable === q.writable && p.enumerable === q.enumerable && p.configurable === q.configurable && same(p.value, q.value);
  });
}
function modify(v, n) {
  if (typeof v !== "object" || v === null) return n;
  for (const part of Object.values(v)) n = modify(part, n);
  if (Array.isArray(v)) n % 2 ? v.push(n, "x") : v.pop();
  else if (n % 4 === 0) v.added = n;
  else if (n % 4 === 1) delete v[Object.keys(v)[0]];
  else if (n % 4 === 2) Object.freeze(v);
  return n + 1;
}
function check([got], text) {
  const want = JSON.parse(text);
  if (!same(got, want)) return false;
  modify(got, 0), modify(want, 0);
  return same(got, want);
}
const first = (list) => list[0];
const stringify = (v) => JSON.stringify(v) ?? "null";
`

type fixture struct {
	testing.TB
	vm    *quickjs.VM
	codec *Codec
}

func newFixture(tb testing.TB) *fixture {
	tb.Helper()
	vm, err := quickjs.NewVM()
	if err != nil {
		tb.Fatal(err)
	}
	f := &fixture{TB: tb, vm: vm, codec: New(vm)}
	tb.Cleanup(func() {
		f.codec.Close()
		if err := vm.Close(); err != nil {
			tb.Error(err)
		}
	})
	if _, err := vm.Eval(oracle, quickjs.EvalGlobal); err != nil {
		tb.Fatal(err)
	}
	return f
}

// stringify reports whether the codec accepts v, and fails if its text differs from the engine's.
func (f *fixture) stringify(v quickjs.Value) bool {
	f.Helper()
	got, ok := f.codec.Stringify(v)
	if !ok {
		return false
	}
	if want, err := f.vm.Call("stringify", v); err != nil || want != string(got) {
		f.Fatalf("Stringify() = %.300s, want %.300v (%v)", got, want, err)
	}
	return true
}

// roundTrip reports whether the codec accepts text in each direction, and fails on any difference from the engine.
func (f *fixture) roundTrip(text string) (parsed, written bool) {
	f.Helper()
	list, ok := f.codec.Parse([]byte(text))
	if !ok {
		return false, false
	}
	defer list.Free()
	v, err := f.vm.CallValue("first", list)
	if err != nil {
		f.Fatal(err)
	}
	defer v.Free()
	written = f.stringify(v)
	if same, err := f.vm.Call("check", list, text); err != nil || same != true {
		f.Fatalf("Parse(%.300q) differs from JSON.parse (%v)", text, err)
	}
	f.stringify(v)
	return true, written
}

func (f *fixture) eval(script string) quickjs.Value {
	f.Helper()
	v, err := f.vm.EvalValue("("+script+")", quickjs.EvalGlobal)
	if err != nil {
		f.Fatalf("%s: %v", script, err)
	}
	return v
}

// blocks counts what the VM has allocated, without the codec's cache.
func (f *fixture) blocks() [4]int64 {
	c := f.codec
	c.forgetShapes()
	lib.XJS_RunGC(c.tls, c.rt)
	usage := c.tls.Alloc(1024)
	defer c.tls.Free(1024)
	lib.XJS_ComputeMemoryUsage(c.tls, c.rt, usage)
	u := at[lib.TJSMemoryUsage](usage)
	return [4]int64{u.Fobj_count, u.Fshape_count, u.Fatom_count, u.Fmalloc_size >> 17}
}

func TestVerifiedVersions(t *testing.T) {
	text, err := os.ReadFile("../../../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	for _, version := range []string{verifiedEngine, verifiedWrapper} {
		if !strings.Contains(string(text), version+"\n") {
			t.Errorf("go.mod no longer requires %s: compare layout.go with the new version, then update codec.go", version)
		}
	}
}

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

func randomString(r *rand.Rand) string {
	var b strings.Builder
	for range r.IntN(6) {
		b.WriteString(pick(r, "a", "word ", "7", "é", "ÿ", "ł", "€", "😀", "\u2028", "\ufffd", "\x7f", `\"`, `\\`, `\/`, `\b\f\n\r\t`, `\u0000`, `\u001F`, `\u00e9`, `\ud83d\ude00`))
	}
	if r.IntN(100) == 0 {
		b.WriteString(pick(r, `\ud800`, `\udc00x`, strings.Repeat("long", 200)))
	}
	return `"` + b.String() + `"`
}

func randomNumber(r *rand.Rand) string {
	switch f := math.Float64frombits(r.Uint64()); {
	case r.IntN(3) == 0 && !math.IsNaN(f) && !math.IsInf(f, 0):
		return strconv.FormatFloat(f, 'g', -1, 64)
	case r.IntN(2) == 0:
		return strconv.FormatFloat(r.NormFloat64()*math.Pow10(r.IntN(24)-6), 'f', r.IntN(12), 64)
	}
	return pick(r, "0", "-0", "-0.0", "1.0", "1E3", "1e-7", "1e21", "2147483647", "2147483648", "-2147483648", "-2147483649", "9007199254740993", "5e-324", "1e-400")
}

func randomJSON(r *rand.Rand, depth int) string {
	space := pick(r, "", "", "", " ", "\r\n\t")
	n := r.IntN(6)
	if depth < 2 && r.IntN(100) == 0 {
		n = 2 * maxKeys
	}
	parts := make([]string, n)
	switch kind := r.IntN(8); {
	case depth < 4 && kind < 3:
		for i := range parts {
			name := pick(r, `"a"`, `"b"`, `"\u0061"`, `"name"`, `"größe"`, `"__proto__"`, `"length"`, `""`, randomString(r))
			if n > maxKeys {
				name = fmt.Sprintf(`"k%d"`, i)
			} else if r.IntN(50) == 0 {
				name = pick(r, `"2147483648"`, `"4294967294"`, `"01"`, `"toJSON"`)
			}
			if r.IntN(4) == 0 {
				name = pick(r, `"0"`, `"2"`, `"12"`, `"2147483647"`, `"-1"`, fmt.Sprintf(`"%d"`, r.IntN(1000)))
			}
			parts[i] = space + name + space + ":" + randomJSON(r, depth+1)
		}
		return "{" + strings.Join(parts, ",") + space + "}"
	case depth < 4 && kind == 3:
		for i := range parts {
			parts[i] = randomJSON(r, depth+1)
		}
		return "[" + strings.Join(parts, ",") + space + "]"
	}
	return space + pick(r, randomString(r), randomString(r), randomNumber(r), randomNumber(r), "true", "false", "null") + space
}

func TestSameAsEngine(t *testing.T) {
	f, r := newFixture(t), testkit.Rand(t)
	rounds, written := 2000, 0
	if testkit.In(testkit.Chaos) {
		rounds = 100_000
	}
	f.roundTrip(`{"a":[1]}`)
	before := f.blocks()
	for range rounds {
		text := randomJSON(r, 0)
		parsed, ok := f.roundTrip(text)
		if !parsed {
			t.Fatalf("Parse declined %q", text)
		}
		if ok {
			written++
		}
		i := r.IntN(len(text))
		f.roundTrip(text[:i])
		f.roundTrip(text[:i] + pick(r, "", ",", `"`, "}", "]", `\`, "0", "-", ".", "e", "\x00", "\xff") + text[i+1:])
	}
	if written < rounds*3/4 {
		t.Errorf("Stringify accepted %d of %d values, want most", written, rounds)
	}
	if after := f.blocks(); after[0] > before[0]+20 || after[1] > before[1]+20 || after[2] > before[2]+20 || after[3] > before[3]+1 {
		t.Errorf("objects, shapes, atoms and memory grew from %v to %v", before, after)
	}
}

// The shortest decimal form is hardest to find at powers of two and of ten, and for short binary
// fractions, which can lie exactly between two candidates.
func TestBoundaryNumbers(t *testing.T) {
	f, r := newFixture(t), testkit.Rand(t)
	check := func(x float64) {
		if _, written := f.roundTrip(fmt.Sprint(x)); written == extremePowerOfTwo(x) {
			t.Fatalf("%g: accepted = %v", x, written)
		}
	}
	for exponent := -1074; exponent < 1024; exponent++ {
		for _, x := range []float64{math.Ldexp(1, exponent), math.Pow10(exponent * 3 / 10)} {
			check(math.Nextafter(x, 0))
			check(x)
			check(-math.Nextafter(x, math.MaxFloat64))
		}
	}
	for range 10_000 {
		check(math.Ldexp(float64(r.Uint64()>>(11+r.IntN(50))), r.IntN(60)-30))
	}
}

func TestScriptValues(t *testing.T) {
	const long = `"x".repeat(9000)`
	for script, accepted := range map[string]bool{
		`undefined`:      true,
		`[NaN]`:          false,
		`{a: -Infinity}`: false,
		`{a: undefined, b: [undefined, -0, 0.1 + 0.2, 2 ** 31, 4 / 2], c: undefined}`: true,
		`{[Symbol("s")]: 1, [Symbol.for("g")]: 2, a: 3}`:                              true,
		`new (class { #p = 1; a = 2; get b() { return 3; } })()`:                      true,
		`Object.defineProperty({a: 1}, "hidden", {get() { throw 1; }})`:               true,
		`Object.assign(Object.create(null), {a: Object.create({inherited: 1})})`:      true,
		`((o) => (delete o.b, o.b = 4, o))({a: 1, b: 2, c: 3})`:                       true,
		`((o) => [o, o])({a: 1})`:                                                     true,
		long + ` + "é" + ` + long + ` + "\n€"`:                                        true,
		long + ` + "\ud83d" + ("\ude00" + "ab")`:                                      true,
		`"\ud800"`:                                                                    false,
		`{"\udc00": 1}`:                                                               false,
		`{b: 1, 10: 2, a: 3, 2: {1: 4, 2147483647: 5, 0: undefined}}`:                 true,
		`((o) => (delete o[2], o[0] = 4, o))({1: 1, 2: 2, 3: 3})`:                     true,
		`Object.defineProperty({2: 1}, 1, {value: 0})`:                                true,
		`{get 1() { return 1; }}`:                                                     false,
		`{3: 1, 2147483648: 2, 1: 3}`:                                                 false,
		`{b: 1, 4294967294: 1}`:                                                       false,
		`{get a() { return 1; }}`:                                                     false,
		`{toJSON() { return 1; }}`:                                                    false,
		`new (class { toJSON() { return 1; } })`:                                      false,
		`Object.assign([1], {toJSON: () => 2})`:                                       false,
		`(Array.prototype.toJSON = () => 1, [])`:                                      false,
		`(Object.prototype.toJSON = () => 1, [])`:                                     false,
		`Object.create(new Proxy({}, {}))`:                                            false,
		`[new Proxy({}, {})]`:                                                         false,
		`[new Date(0)]`:                                                               false,
		`[new Number(1)]`:                                                             false,
		`[Promise.resolve()]`:                                                         false,
		`[JSON.rawJSON("1.0")]`:                                                       false,
		`[new Uint8Array(1)]`:                                                         false,
		`[1n]`:                                                                        false,
		`[() => 1]`:                                                                   false,
		`[Symbol()]`:                                                                  false,
		`[1, , 2]`:                                                                    false,
		`new Array(3)`:                                                                false,
		`((a) => (a.length = 5, a))([1])`:                                             false,
		`((o) => (o.self = o, o))({})`:                                                false,
		`Array.from({length: 60}).reduce((v) => [v, v], 1)`:                           false,
		`Array.from({length: 20}).reduce((s) => s + s, "x".repeat(1000))`:             false,
		`Array(1e5).fill(Object.fromEntries(Array.from({length: 1e4}, (_, i) => ["k" + i, undefined])))`: false,
	} {
		t.Run(script, func(t *testing.T) {
			f := newFixture(t)
			v := f.eval(script)
			defer v.Free()
			if got := f.stringify(v); got != accepted && !strings.Contains(script, `\ud83d`) { // a pair may be split between parts
				t.Errorf("accepted = %v, want %v", got, accepted)
			}
		})
	}
}

func TestDepth(t *testing.T) {
	f := newFixture(t)
	nested := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	if parsed, written := f.roundTrip(nested(maxDepth)); !parsed || !written {
		t.Errorf("%d levels: parsed = %v, written = %v", maxDepth, parsed, written)
	}
	v := f.eval(nested(maxDepth + 1))
	defer v.Free()
	if parsed, _ := f.roundTrip(nested(maxDepth + 1)); parsed || f.stringify(v) {
		t.Errorf("%d levels were accepted", maxDepth+1)
	}
}

// Memory runs out at many different points of a text; nothing leaks and the VM stays usable.
func TestMemoryLimit(t *testing.T) {
	f, r := newFixture(t), testkit.Rand(t)
	parts := make([]string, 300)
	for i := range parts {
		parts[i] = randomJSON(r, 1)
	}
	text := "[" + strings.Join(parts, ",") + "]"
	f.roundTrip(text)
	before, declined := f.blocks(), 0
	state := &at[lib.TJSRuntime](f.codec.rt).Fmalloc_ctx.Fmalloc_state
	for extra := uint64(0); extra < 400<<10; extra += 1 << 10 {
		f.vm.SetMemoryLimit(uintptr(state.Fmalloc_size + extra))
		list, ok := f.codec.Parse([]byte(text))
		if state.Fmalloc_size > state.Fmalloc_limit+64<<10 {
			t.Fatalf("%d bytes are allocated; the limit is %d", state.Fmalloc_size, state.Fmalloc_limit)
		}
		if f.vm.SetMemoryLimit(1 << 30); !ok {
			declined++
			continue
		}
		list.Free()
	}
	if after := f.blocks(); declined == 0 || [3]int64(after[:3]) != [3]int64(before[:3]) || after[3] > before[3]+1 {
		t.Errorf("declined %d times; objects, shapes, atoms and memory went from %v to %v", declined, before, after)
	}
	f.roundTrip(text)
	for _, script := range []string{`Array(100).fill("x".repeat(10000))`, `"\0".repeat(400000)`} {
		v := f.eval(script)
		f.vm.SetMemoryLimit(uintptr(state.Fmalloc_size + 500_000))
		if text, ok := f.codec.Stringify(v); ok || len(text) > 510_000 {
			t.Errorf("%s: wrote %d bytes with 500,000 bytes of free memory", script, len(text))
		}
		v.Free()
		f.vm.SetMemoryLimit(1 << 30)
	}
}

func FuzzSameAsEngine(f *testing.F) {
	for _, seed := range []string{`{"a":[1,-2.50e3,"é\n\ud83d\ude00"],"a":null,"1":{}}`, `[{"k":true},{"k":false,"l":"\ud800"}]`, ` 0.1 `, `{"b":1,"10":2,"2":{"1":3,"2":4}}`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		x := newFixture(t)
		x.roundTrip(text) // fills the shape cache
		if parsed, _ := x.roundTrip(text); parsed && (!json.Valid([]byte(text)) || !utf8.ValidString(text)) {
			t.Errorf("Parse accepted %q", text)
		}
	})
}

func TestAmountsHaveTheShortestText(t *testing.T) {
	r := testkit.Rand(t)
	for range 50_000 {
		amount := float64(1+r.Int64N(1<<r.IntN(52))) / 100
		for _, f := range []float64{amount, -amount, math.Nextafter(amount, 0)} {
			if got, want := string(appendFloat(nil, f)), strconv.FormatFloat(f, 'f', -1, 64); got != want {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
	}
}
