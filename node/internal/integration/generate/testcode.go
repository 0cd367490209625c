package generate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/library/dates"
)

const testHeader = `import { expect, fakeCtx, test } from "@signalbox/sdk/test";
import { integration } from "./integration";

const meta = { run: "test", time: "2027-03-01T10:00:00Z", line: 1, file: "test.txt", stem: "test", extension: "txt", topic: "test" };

/** Returns what a target receives for a record that has passed the steps. */
const results = (target: number, record: unknown) => integration.targets[target]!.map(record, meta, fakeCtx());`

// ordinaryType matches the declared types that accept the invented values.
var ordinaryType = regexp.MustCompile(`(?i)^$|text|char|string|^(big|small)?int(eger)?\b|numeric|decimal|number|money|double|real|^date\b|bool`)

func (g *generator) testCode() string {
	header := testHeader
	var sample []json.RawMessage
	if g.m.Sample != "" && json.Unmarshal([]byte(g.m.Sample), &sample) != nil {
		g.fail("sample", "invalid", "reason", "must be a JSON array of records")
	}
	// All records of the sample may wait for an approval.
	if len(sample) > 0 && !g.external && g.m.Source.Format != "bytes" && !g.m.Asks() {
		header = "import { json } from \"@signalbox/sdk\";\nimport { preview } from \"@signalbox/sdk/integration\";\n" + header
		records := mapped(sample[:min(len(sample), 20)], func(r json.RawMessage) string { return "json.parse(" + quote(string(r)) + ")" })
		g.addTest("accepts records of the sample",
			"const sample = "+array(records)+";",
			"const { counts } = preview(fakeCtx(), sample, integration, meta);",
			"expect(counts.read).toBe(sample.length);",
			"expect(counts.rejected).toBeLessThan(sample.length);")
		g.skipsRepeatedSample(records[0])
	}
	switch {
	case len(g.columns) == 0 || g.errors > 0:
	case Downloads(g.m.Source):
		g.addTest("a table without its columns fails", `expect(integration.source.check?.([{}])?.message).toContain("has no column");`)
	default:
		header = strings.NewReplacer("{ expect", "{ call, expect", `"./integration";`, `"./integration";`+"\n"+`import { main } from "./main";`).Replace(header)
		g.addTest("a table without its columns fails", "expect(() => call(main, [{}], fakeCtx())).toThrow(/has no column/);")
	}
	if g.testsHL7 {
		header = hl7TestImports + header
	}
	if len(g.tests) == 0 {
		names := mapped(g.m.Targets, func(t model.Target) string { return t.Name })
		g.addTest("creates its targets", "expect(integration.targets.map((target) => target.name)).toEqual("+literal(names)+");")
	}
	return header + "\n\n" + strings.Join(g.tests, "\n\n") + "\n"
}

func (g *generator) addTest(name string, statements ...string) {
	g.tests = append(g.tests, "test("+quote(name)+", () => "+block(statements...)+");")
}

// addTests adds the tests of a target whose outcome follows from the model alone.
func (g *generator) addTests(i int, t *target) {
	results := func(record string) string { return fmt.Sprintf("results(%d, %s)", i, record) }
	switch {
	case g.errors > 0 || !g.writesTests || t.IsReply():
		return
	case t.patch != nil:
		g.addHL7Tests(i, t)
		return
	case t.Unchanged && len(t.reads) == 0 && t.When == nil && t.Each == "":
		if len(t.fields) == 0 {
			g.addTest(t.Name+" passes the content on", "expect(JSON.stringify("+results(`{ content: "unchanged" }`)+`)).toContain('"unchanged"');`)
		}
		return
	case t.checked && g.m.Source.Format != "hl7":
		g.addTest(t.Name+" reports missing fields", "expect(() => "+results("{}")+").toThrow(/lacks the field/);")
	case t.When == nil && !t.AllowEmpty && (t.required || t.checksValues()):
		g.addTest(t.Name+" rejects a record without values", "expect(() => "+results("{}")+").toThrow();")
	}
	e, ok := g.invent(t)
	if !ok {
		return
	}
	statements := []string{"const received = " + results(e.record.String()) + ";", "expect(received).toHaveLength(1);"}
	for _, property := range e.properties {
		statements = append(statements, "expect(JSON.stringify(received)).toContain("+quote(property)+");")
	}
	g.addTest(t.Name+" maps a record", statements...)
	if e.number != nil {
		e.number.value = "not a number"
		g.addTest(t.Name+" rejects text instead of a number", "expect(() => "+results(e.record.String())+").toThrow(/not a number/);")
	}
}

// hasDocumentParts reports whether a layout or an embedded file limits the values that a target accepts.
func (g *generator) hasDocumentParts(t *target) bool {
	return len(g.m.Source.Layout) > 0 || g.isEDI() || t.hasLayout || t.isEmbedded
}

// example is an invented record that a target accepts.
type example struct {
	record     tree
	properties []string // JSON that its result contains
	number     *tree    // a value that must be a number
}

// invent returns an example for a target that only copies and converts fields.
func (g *generator) invent(t *target) (e example, ok bool) {
	if g.m.Source.Format == "hl7" || t.Unchanged || t.AllowEmpty || g.hasDocumentParts(t) {
		return e, false
	}
	if c := t.When; c != nil {
		if c.Is != "equal" || c.Value == "" || constant(c.Value).notation != 0 {
			return e, false
		}
		e.record.at(g.fieldPath("", c.Field)).value = c.Value
	}
	for i, f := range t.fields {
		if f.isMapped() && !g.inventField(&e, t, f, string(rune('a'+i%26))) {
			return e, false
		}
	}
	e.record.at(t.each.list)
	uninvented := func(p model.Path) bool { n := e.record.at(p); return n.value == "" || len(n.children) > 0 }
	return e, len(t.reads) > 0 && !slices.ContainsFunc(t.reads, uninvented) && e.record.children[model.Segment{Name: "$meta"}] == nil
}

func (g *generator) inventField(e *example, t *target, f field, letter string) bool {
	v := f.Value
	switch {
	case v.Dictionary != nil || v.Read != "":
		return false
	case v.Constant != "" || v.From == "$meta.time" && f.Type == "datetime":
		return true
	case strings.HasPrefix(v.From, "$meta."):
		return among(v.From, "$meta.file, $meta.topic") && !isParsed(f.Type)
	case v.From == "" || !ordinaryType.MatchString(f.Declared):
		return false
	}
	p := g.fieldPath("", v.From)
	o, leaf := g.known[p.String()], e.record.at(p)
	differs := t.SQL != nil && f.Declared != "" && columns.Field(t.SQL.Driver, columns.Column{Type: f.Declared}).Type != f.Type
	switch {
	case o.read != "" || differs:
		return false
	case cmp.Or(f.Type, "text") == "text":
		if name := f.path[len(f.path)-1].Name; leaf.value == "" && identifier.MatchString(name) {
			e.properties = append(e.properties, quote(name)+":"+quote(letter))
		}
		leaf.value = cmp.Or(leaf.value, letter)
	case leaf.value != "":
		return false
	case isNumber(f.Type):
		leaf.value, e.number = "0", leaf
	case f.Type == "boolean":
		leaf.value = "true"
	case f.Type == "date":
		leaf.value = "2027-03-01"
		if pattern := g.m.Source.DateFormat; pattern != "" && (o.notation&fromSource != 0 || !strings.Contains(g.withinRow(p).String(), "$")) {
			leaf.value, _ = dates.Format(time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC), pattern) //nolint:errcheck // then it is empty
		}
	}
	return leaf.value != ""
}

// tree is a document in which each list has one element.
type tree struct {
	value    string
	children map[model.Segment]*tree
}

// at returns the node at a path, and creates it if needed.
func (t *tree) at(p model.Path) *tree {
	for _, segment := range p {
		if t.children == nil {
			t.children = map[model.Segment]*tree{}
		}
		t.children[segment] = cmp.Or(t.children[segment], &tree{})
		t = t.children[segment]
	}
	return t
}

func (t *tree) String() string {
	if t.value != "" {
		return quote(t.value)
	}
	var o object
	for _, segment := range slices.SortedFunc(maps.Keys(t.children), func(a, b model.Segment) int { return cmp.Compare(a.Name, b.Name) }) {
		if segment.List {
			return "[" + t.children[segment].String() + "]"
		}
		o.set(segment.Name, t.children[segment].String())
	}
	return o.String()
}
