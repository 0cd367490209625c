package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
)

const unfinishedWriter = `{ kind: "request", start: () => { throw new Error("the target's settings are invalid"); } }`

// target is a [model.Target] while its code is generated.
type target struct {
	model.Target
	at      string
	context columns.Context
	flat    bool // its results are rows
	fields  []field
	each    loop
	patch   *hl7Patch // instead of fields, if its results are HL7 messages

	table     object // the options of toTable
	notations object // of its untyped columns, which only the mapping shows

	// envelope, if set, adds the address to the content of a result.
	envelope func(s scope, content string) string
	// combined means that the content is the array of all rows of a record.
	combined bool
	// perResult is set if the envelope of combined rows returns an array of results. It returns an array with a value for each.
	perResult func(s scope, value func(scope) string) string

	reads    []model.Path // by the whole function
	values   usage        // of the mapped fields
	checked  bool         // the function starts by checking for fields
	required bool         // a converter rejects a record without values
}

func (g *generator) targets() (codes []string) {
	if len(g.m.Targets) == 0 {
		g.fail("targets", "required")
	}
	var values []model.Path // that any target maps
	checked := false
	for i, spec := range g.m.Targets {
		t, earlier := &target{Target: spec, at: index("targets", i)}, g.m.Targets[:i]
		g.limit(t.at+".name", len(g.require(t.at+".name", t.Name)), 100)
		if slices.ContainsFunc(earlier, func(e model.Target) bool { return e.Name == t.Name }) {
			g.fail(t.at+".name", "duplicate", "name", t.Name)
		}
		if t.Otherwise && !slices.ContainsFunc(earlier, func(e model.Target) bool { return e.When != nil }) {
			g.fail(t.at+".otherwise", "otherwise")
		}
		writer := g.queuedWriter(t)
		var o object
		o.set("name", quote(t.Name))
		o.set("destination", g.destination(spec))
		o.option("conditional", t.When != nil)
		o.option("otherwise", t.Otherwise)
		o.set("map", g.inParts(t, g.mapFunction(t)))
		if t.notations != nil {
			t.table.set("notations", t.notations.String())
			writer = g.call("toTable", t.table.String())
		}
		o.set("writer", writer)
		g.checkResponseSettings(t)
		g.setSourceKeys(t, &o)
		g.finishMirror(t, &o)
		g.finishTarget(i, t, &o)
		codes = append(codes, o.String())
		g.addTests(i, t)
		checked = checked || t.checksValues()
		for _, p := range slices.DeleteFunc(t.values.paths, g.isInResponse) {
			values = appendPath(values, p)
		}
	}
	if checked {
		g.constants = append(g.constants, "const requireValues = "+g.newCheck("expectAnyValue", values)+";")
	}
	return codes
}

// writer returns the code that delivers a target's results, and notes in t what form they have.
func (g *generator) writer(t *target) (code string) {
	before := g.errors
	list := g.listPath(t.at+".each", t.Each)
	if g.errors == before {
		t.each = loop{list: list, required: !t.AllowEmpty}
	}
	t.context = columns.Context{Zone: g.timeZone(t.at+".zone", t.Zone), Output: columns.JSON}
	if t.Publish == nil || t.Publish.Broker != "topic" {
		g.require(t.at+".connection", t.Connection)
	}
	var o object
	o.option("connection", t.Connection)
	switch {
	case !g.oneOf(t.at, "sql, http, soap, file, mail, publish, hl7", t.SQL != nil, t.HTTP != nil, t.SOAP != nil, t.File != nil, t.Mail != nil, t.Publish != nil, t.HL7 != nil):
		t.Target = model.Target{Name: t.Name}
	case t.SQL != nil:
		code = g.tableWriter(t, o)
	case t.HTTP != nil:
		code = g.httpWriter(t, o)
	case t.SOAP != nil:
		code = g.soapWriter(t, o)
	case t.File != nil:
		code = g.fileWriter(t, o)
	case t.Mail != nil:
		code = g.mailWriter(t, o)
	case t.HL7 != nil:
		code = g.hl7Writer(t, o)
	default:
		code = g.brokerWriter(t, o)
	}
	if g.errors > before {
		return unfinishedWriter
	}
	return code
}

// mapFunction declares the function that returns the results of a record.
func (g *generator) mapFunction(t *target) string {
	s := recordScope()
	var statements []string
	when := func(s scope) string {
		return g.orElse(s, "true", func() string { return g.condition(s, t.at+".when", *t.When) })
	}
	switch {
	case t.When == nil:
	case t.each.list != nil && usesItem(*t.When):
		t.each.filter = when
	default:
		test := when(s)
		t.checked = len(s.expected) > 0
		statements = append(g.shapeCheck(s, t.Name+" condition"), "if (!"+test+") return [];")
	}
	results := g.repeat(s, t.each, func(s scope) string {
		if t.envelope == nil || t.combined {
			return g.content(s, t)
		}
		return t.envelope(s, g.content(s, t))
	})
	mayBeEmpty := t.each.list != nil && (t.AllowEmpty || t.each.filter != nil)
	var last []string
	if t.combined || mayBeEmpty && t.checksValues() {
		last, results = []string{"const rows = " + results + ";"}, "rows"
		if mayBeEmpty && (t.SQL == nil || !t.combined) { // replacing with no rows deletes the stored ones
			last = append(last, "if (rows.length === 0) return [];")
		}
	}
	switch {
	case t.perResult != nil:
		results = t.envelope(s, "rows")
	case t.combined:
		results = "[" + t.envelope(s, "rows") + "]"
		if t.SQL != nil && t.AllowEmpty {
			results = g.unlessAbsent(s, t.each.list, results, "[]")
		}
	}
	if t.checksValues() && !g.mapsInParts(t) {
		last = append(last, "requireValues(record);")
	}
	t.reads = slices.Concat(t.reads, s.paths)
	name := g.newName("map", t.Name)
	statements = append(statements, g.elementCheck(s, t)...)
	t.checked = t.checked || t.When == nil && len(s.expected) > 0
	function := s.arrow(slices.Concat(statements, g.shapeCheck(s, t.Name), last), results)
	g.functions = append(g.functions, "const "+name+": "+g.importType("Target")+`["map"] = `+function+";")
	return name
}

// elementCheck is shapeCheck for the fields in an XML list that may be empty, and is then absent.
func (g *generator) elementCheck(s scope, t *target) []string {
	if g.m.Source.Format != "xml" || !t.AllowEmpty || t.each.list == nil {
		return nil
	}
	inside := slices.DeleteFunc(slices.Clone(s.expected), func(p model.Path) bool { return !hasPrefix(p, t.each.list) })
	if len(inside) == 0 {
		return nil
	}
	s.expected = slices.DeleteFunc(s.expected, func(p model.Path) bool { return hasPrefix(p, t.each.list) })
	elements := g.call("valuesAt", "record", g.hoistPath(t.each.list))
	return []string{"if (" + elements + ".length > 0) " + g.fieldsCheck(t.Name+" elements", inside)}
}

func (t *target) checksValues() bool {
	return len(t.values.paths) > 0 && !t.values.opaque && !t.required
}

// orElse returns the code of a part, or fallback if the part is invalid.
func (g *generator) orElse(s scope, fallback string, part func() string) string {
	before, used, expected := g.errors, *s.usage, g.columns
	unguarded := g.late.unguarded
	code := part()
	placeholder, isPending := g.guard(unguarded, fallback)
	if g.errors == before && !isPending {
		return code
	}
	*s.usage, g.columns = used, expected
	if g.errors == before {
		return placeholder
	}
	return fallback
}

// content returns one row or document.
func (g *generator) content(s scope, t *target) string {
	switch {
	case t.patch != nil:
		return g.hl7Content(s, t)
	case t.Unchanged && g.m.Source.Format == "bytes":
		g.noteHeader(model.Path{{Name: "content"}})
		return "record.content"
	case t.Unchanged && g.grouped && len(s.variables) == 1:
		g.fail(t.at+".unchanged", "group_unchanged")
		return s.item()
	case t.Unchanged:
		g.usesRows = true
		return g.withoutResponses(s.item())
	}
	t.reads, s.paths, s.opaque = s.paths, nil, false
	code := g.structure(s, t, t.fields, 0)
	t.values = *s.usage
	t.values.opaque = s.opaque || slices.ContainsFunc(s.paths, g.isInResponse)
	return code
}
