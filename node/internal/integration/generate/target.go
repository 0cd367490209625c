package generate

import (
	"errors"
	"slices"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/columns"
	"signalbox.internal/node/internal/runtime/pipeline/target/table"
)

// unfinishedWriter stands for the writer of an invalid target.
func unfinishedWriter() pipeline.Writer {
	start := func(*pipeline.Run) (pipeline.Send, error) {
		return nil, errors.New("the target's settings are invalid")
	}
	return pipeline.Writer{Request: &pipeline.RequestWriter{Start: start}}
}

// valuesCheck rejects a record without any of the values that the targets map. It is complete after the last target.
type valuesCheck struct{ check func(record any) error }

func (c *valuesCheck) require(_ *pipeline.Run, record any) error { return c.check(record) }

func (c *valuesCheck) ofRecord() expr.Expr {
	return expr.Apply("requireValues", func(record any) (any, error) { return nil, c.check(record) }, expr.Record)
}

// target is a [model.Target] while it is compiled.
type target struct {
	model.Target
	at      string
	index   int
	context columns.Context
	flat    bool // its results are rows
	fields  []field
	each    loop
	patch   *hl7Patch // instead of fields, if its results are HL7 messages

	batchList model.Path // in a result, if several share a request

	hasLayout  bool
	frame      []field // of a layout's top-level lines that occur once
	isWorkbook bool
	isShared   bool // its workbook has the sheets of other targets too
	isEmbedded bool // its file is decoded from a field
	// inSheet, if set, adds its sheet to a row.
	inSheet func(s scope, row expr.Expr) expr.Expr

	fieldsKey string // the setting that has its fields, if it stands for the body of a request

	table *table.Options // only the mapping shows its Notations

	// envelope, if set, adds the address to the content of a result.
	envelope func(s scope, content expr.Expr) expr.Expr
	// combined means that the content is the array of all rows of a record.
	combined bool
	// perResult is set if the envelope of combined rows returns an array of results. It returns an array with a value for each.
	perResult func(s scope, value func(scope) expr.Expr) expr.Expr

	reads    []model.Path // by the whole function
	values   usage        // of the mapped fields
	checked  bool         // the function starts by checking for fields
	required bool         // a converter rejects a record without values
}

func (g *generator) targets() (targets []pipeline.Target) {
	if len(g.m.Targets) == 0 {
		g.fail("targets", "required")
	}
	g.checkReplyOrder()
	var values []model.Path // that any target maps
	for i, spec := range g.m.Targets {
		t, earlier := &target{Target: spec, at: index("targets", i), index: i}, g.m.Targets[:i]
		g.limit(t.at+".name", len(g.require(t.at+".name", t.Name)), 100)
		if slices.ContainsFunc(earlier, func(e model.Target) bool { return e.Name == t.Name }) {
			g.fail(t.at+".name", "duplicate", "name", t.Name)
		}
		if t.Otherwise && !slices.ContainsFunc(earlier, func(e model.Target) bool { return e.When != nil }) {
			g.fail(t.at+".otherwise", "otherwise")
		}
		writer := g.queuedWriter(t)
		o := pipeline.Target{Name: t.Name, Destination: g.destination(spec), Otherwise: t.Otherwise, Replies: t.IsReply()}
		o.Conditional = t.When != nil && !t.IsReply() // an attempt may give another reply than the one before
		o.Map = g.inParts(t, g.mapFunction(t))
		if t.isShared && g.late.after != nil {
			g.fail(t.at+".file.name", "workbook_response")
		}
		o.Writer = writer()
		g.setParallel(t, &o)
		g.checkResponseSettings(t)
		g.setSourceKeys(t, &o)
		g.finishMirror(t, &o)
		g.finishTarget(i, t, &o)
		targets = append(targets, o)
		g.addTests(i, t)
		for _, p := range slices.DeleteFunc(t.values.paths, g.isInResponse) {
			values = appendPath(values, p)
		}
	}
	g.anyValue.check = expectAnyValue(values, g.m.Source.Format)
	return targets
}

// writer returns what delivers a target's results, and notes in t what form they have.
func (g *generator) writer(t *target) (writer deferred[pipeline.Writer]) {
	before := g.errors
	list := g.listPath(t.at+".each", t.Each)
	if g.errors == before {
		t.each = loop{list: list, required: !t.AllowEmpty}
	}
	t.context = columns.Context{Zone: g.timeZone(t.at+".zone", t.Zone), Output: columns.JSON}
	if !t.IsReply() && (t.Publish == nil || t.Publish.Broker != "topic") {
		g.require(t.at+".connection", t.Connection)
	}
	switch {
	case !g.oneOf(t.at, "sql, statement, http, soap, file, mail, publish, hl7, reply", t.SQL != nil, t.Statement != nil, t.HTTP != nil, t.SOAP != nil, t.File != nil, t.Mail != nil, t.Publish != nil, t.HL7 != nil, t.IsReply()):
		t.Target = model.Target{Name: t.Name}
	case t.SQL != nil:
		writer = g.tableWriter(t)
	case t.Statement != nil:
		writer = g.statementWriter(t)
	case t.HTTP != nil:
		writer = g.httpWriter(t)
	case t.SOAP != nil:
		writer = g.soapWriter(t)
	case t.File != nil:
		writer = g.fileWriter(t)
	case t.Mail != nil:
		writer = g.mailWriter(t)
	case t.HL7 != nil:
		writer = g.hl7Writer(t)
	case t.IsReply():
		writer = g.replyWriter(t)
	default:
		writer = g.brokerWriter(t)
	}
	if g.errors > before {
		return unfinishedWriter
	}
	return writer
}

// mapFunction returns the function from a record to its results.
func (g *generator) mapFunction(t *target) pipeline.Func[[]any] {
	s := recordScope()
	when := func(s scope) expr.Expr {
		return g.orElse(s, expr.True, func() expr.Expr { return g.condition(s, t.at+".when", *t.When) })
	}
	var selects *expr.Expr
	switch {
	case t.When == nil:
	case t.each.list != nil && usesItem(*t.When):
		t.each.filter = when
	default:
		test := when(s)
		t.checked = len(s.expected) > 0
		selects = new(test.After(g.shapeCheck(s)...))
	}
	code := g.results(s, t)
	t.reads = slices.Concat(t.reads, s.paths)
	checks := g.elementCheck(s, t)
	t.checked = t.checked || t.When == nil && len(s.expected) > 0
	code = code.After(slices.Concat(checks, g.shapeCheck(s))...)
	if selects != nil {
		code = expr.If(*selects, code, expr.None)
	}
	return expr.Func[[]any](g.unlessReplied(t, code))
}

// results returns the list of results of a record that the target's condition has selected.
func (g *generator) results(s scope, t *target) expr.Expr {
	rows := g.repeat(s, t.each, func(s scope) expr.Expr {
		content := g.content(s, t)
		if t.inSheet != nil {
			content = t.inSheet(s, content)
		}
		if t.envelope == nil || t.combined {
			return content
		}
		return t.envelope(s, content)
	})
	mayBeEmpty := t.each.list != nil && (t.AllowEmpty || t.each.filter != nil)
	if !t.combined && (!mayBeEmpty || !t.checksValues()) {
		return rows.After(g.valuesCheckOf(t)...)
	}
	results := expr.Rows
	switch {
	case t.perResult != nil:
		results = t.envelope(s, expr.Rows)
	case t.combined:
		results = expr.List(t.envelope(s, expr.Rows))
		if t.SQL != nil && t.AllowEmpty {
			results = g.unlessAbsent(s, t.each.list, results, expr.None)
		}
	}
	results = results.After(g.valuesCheckOf(t)...)
	if mayBeEmpty && (t.SQL == nil || !t.combined) { // replacing with no rows deletes the stored ones
		results = expr.If(hasElements(expr.Rows), results, expr.None)
	}
	return expr.WithRows(rows, results)
}

// valuesCheckOf returns the check, if any, that a record has a value. It requires the target's content.
func (g *generator) valuesCheckOf(t *target) []expr.Expr {
	if !t.checksValues() || g.mapsInParts(t) {
		return nil
	}
	return []expr.Expr{g.anyValue.ofRecord()}
}

// elementCheck is shapeCheck for the fields in an XML list that may be empty, and is then absent.
func (g *generator) elementCheck(s scope, t *target) []expr.Expr {
	if !t.AllowEmpty || t.each.list == nil {
		return nil
	}
	return g.xmlListCheck(s, t.each.list)
}

func (t *target) checksValues() bool {
	return len(t.values.paths) > 0 && !t.values.opaque && !t.required
}

// orElse returns a part, or fallback if the part is invalid.
func (g *generator) orElse(s scope, fallback expr.Expr, part func() expr.Expr) expr.Expr {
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
func (g *generator) content(s scope, t *target) expr.Expr {
	switch {
	case t.patch != nil:
		return g.hl7Content(s, t)
	case t.Unchanged && g.m.Source.Format == "bytes":
		g.noteHeader(model.Path{{Name: "content"}})
		return expr.Record.Member("content")
	case t.Unchanged && g.grouped && len(s.variables) == 1:
		g.fail(t.at+".unchanged", "group_unchanged")
		return s.item()
	case t.Unchanged:
		g.usesRows = true
		return g.withoutResponses(g.withoutParent(s.item()))
	}
	t.reads, s.paths, s.opaque = s.paths, nil, false
	code := g.structure(s, t, t.fields, 0)
	t.values = *s.usage
	t.values.opaque = s.opaque || slices.ContainsFunc(s.paths, g.isInResponse)
	return code
}
