package formula

import (
	"reflect"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	record, variable := Node{Kind: Record}, Node{Kind: Variable, Name: "f"}
	field := Node{Kind: Member, Name: "Größe", Parts: []Node{record}}
	call := Node{Kind: Call, Parts: []Node{variable, record}}
	for source, want := range map[string]Node{
		`(r) => r["Gr\xF6\u00DFe"]`:         field,
		`(r) => r[f]`:                       {Kind: Index, Parts: []Node{record, variable}},
		`(r) => ({ a: void 0, "b c": [] })`: {Kind: Object, Keys: []string{"a", "b c"}, Parts: []Node{{Kind: Undefined}, {Kind: List}}},
		`(r) => f || !r && f`:               {Kind: Or, Parts: []Node{variable, {Kind: And, Parts: []Node{{Kind: Not, Parts: []Node{record}}, variable}}}},
		"(r) => {\n  f(r);\n  if (f) return \"\";\n  return r;\n}": {Kind: Sequence, Parts: []Node{call, {Kind: If, Parts: []Node{variable, {Kind: Text}, record}}}},
	} {
		if got, ok := Parse(source); !ok || !reflect.DeepEqual(got, want) {
			t.Errorf("Parse(%s) = %+v, %v, want %+v", source, got, ok, want)
		}
	}
}

func TestParseDeclinesOtherCode(t *testing.T) {
	for _, body := range []string{
		`r.a + r.b`, `r.a === "x"`, `r.a = f`, `r?.a`, `r.a ??= f`, `r.a != f`, `r.a ||= f`, `f[r]`, `r[f.a]`, `r[0]`, `1`, `'a'`, "`a`", `"\0"`, `"\ud83d"`,
		`({ ...r })`, `({ __proto__: r })`, `({ r })`, `({ 1: r })`, `[r, , r]`, `f(...r)`, `(f(r), r)`, `f((x) => x)`, `new F(r)`, `typeof r`,
		`void 0.5`, `{ f(r); }`, "{ return \n r; }", `{ r.a; return r; }`, `{ const a = r; return a; }`, `{ if (f) f(r); return r; }`, `"`, `"\`, ``,
		strings.Repeat("(", maxDepth) + "r" + strings.Repeat(")", maxDepth), "r" + strings.Repeat(".a", maxDepth), strings.Repeat("!", maxSource/2) + "r",
	} {
		if got, ok := Parse("(r) => " + body); ok {
			t.Errorf("accepted %.80s as %+v", body, got)
		}
	}
	for _, source := range []string{`(r, meta) => r`, `() => f`, `async (r) => r`, `function (r) { return r; }`, `({ a }) => a`, `(r = f) => r`} {
		if _, ok := Parse(source); ok {
			t.Errorf("accepted %s", source)
		}
	}
}

func depthOf(n Node) (depth int) {
	for _, part := range n.Parts {
		depth = max(depth, depthOf(part))
	}
	return depth + 1
}

func FuzzParse(f *testing.F) {
	f.Add("(r) => {\n  f(r);\n  if (!g(r.a, \"\\xE4\")) return [];\n  return [{ a: h.i(r[\"b\"]) ? void 0 : j && k }];\n}")
	f.Fuzz(func(t *testing.T, source string) {
		if tree, ok := Parse(source); ok && depthOf(tree) > len(source) {
			t.Errorf("the tree of %q has %d levels", source, depthOf(tree))
		}
	})
}
