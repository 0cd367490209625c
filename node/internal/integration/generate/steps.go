package generate

import (
	"cmp"
	"maps"
	"regexp"
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

var stepName = regexp.MustCompile(`^\pL[\pL\pN_-]{0,59}$`)

func (g *generator) steps() (steps []deferred) {
	for i, step := range g.m.Steps {
		g.recordStage()
		before, columns := g.errors, g.columns
		code := g.step(index("steps", i), step)
		if g.errors > before {
			g.columns, code = columns, func() string { return g.call("filter", "() => true") }
		} else {
			g.noteComputed(i)
		}
		steps = append(steps, code)
	}
	g.recordStage()
	return steps
}

func (g *generator) step(at string, step model.Step) deferred {
	if !g.oneOf(at, "filter, compute, lookup, group, changed", step.Filter != nil, step.Compute != nil, step.Lookup != nil, step.Group != nil, step.Changed != nil) {
		return nil
	}
	g.onlyWith(at+".each", step.Each != "" && step.Compute == nil && step.Lookup == nil, "compute, lookup")
	s, each := recordScope(), g.listPath(at+".each", step.Each)
	g.rejectRepetitions(at+".each", each)
	if each != nil {
		s = s.enter(each)
	}
	var code string
	switch {
	case step.Group != nil:
		return g.group(at+".group", *step.Group)
	case step.Changed != nil:
		return g.changed(at+".changed", step.Changed)
	case step.Filter != nil:
		test := g.condition(s, at+".filter", *step.Filter)
		code = g.call("filter", s.arrow(g.shapeCheck(s, "filter"), test))
	case step.Lookup != nil:
		return g.lookup(s, at, step, each)
	default:
		s.mark = sourceMark // a later step or target may read the result as a number
		o := g.value(s, at+".compute", *step.Compute, "")
		args := []string{quote("$" + step.Name), g.stepFunction(s, step.Name, o.code)}
		if each != nil {
			args = append(args, literal(g.stepList(each)))
		}
		o.constant = ""
		g.declare(g.newField(at+".name", each, step.Name), origin{operand: o, added: true, optional: true})
		code = g.call("compute", args...)
	}
	return func() string { return code }
}

// stepFunction returns the function of a step. For the elements of a list, it checks the record only once.
func (g *generator) stepFunction(s scope, name, result string) string {
	checks := g.shapeCheck(s, name)
	if len(checks) > 0 && len(s.variables) > 1 {
		checked := g.newName("seen", name)
		g.constants = append(g.constants, "const "+checked+" = new WeakSet<object>();")
		checks = []string{"if (!" + checked + ".has(record)) " + checks[0], checked + ".add(record);"}
	}
	return s.arrow(checks, result)
}

// newField returns the path of the field that a step adds.
func (g *generator) newField(at string, each model.Path, name string) model.Path {
	p := child(each, "$"+name)
	_, exists := g.known[p.String()]
	switch {
	case g.require(at, name) == "":
	case !stepName.MatchString(name):
		g.fail(at, "name")
	case exists || among(name, "meta, rows, unparsed, blob"):
		g.fail(at, "duplicate", "name", "$"+name)
	}
	return p
}

func (g *generator) lookup(s scope, stepAt string, step model.Step, each model.Path) deferred {
	at, l, before := stepAt+".lookup", step.Lookup, g.errors
	g.external = true
	var o, params object
	switch {
	case !g.limit(at+".fields", len(l.Fields), maxFields):
		return nil
	case !g.oneOf(at, "table, query, request", l.Table != nil, l.Query != nil, l.Request != nil):
	case l.Table != nil:
		o.set("table", g.lookupTable(at+".table", l).String())
		params = g.parameters(s, at+".table.match", l.Table.Match)
	case l.Query != nil:
		o.set("query", g.query(at+".query", l.Query).String())
		params = g.parameters(s, at+".query.params", l.Query.Params)
	default:
		g.onlyWith(at+".request.paging", l.Request.Paging != nil, "source.request")
		o.set("request", g.request(at+".request", l.Request).String())
		params = g.parameters(s, at+".request.params", l.Request.Params)
	}
	o.set("params", g.stepFunction(s, step.Name, params.String()))
	o.option("onMissing", g.choice(at+".on_missing", l.OnMissing, "reject, skip, empty"))
	o.option("onSeveral", g.choice(at+".on_several", l.OnSeveral, "reject, first"))
	o.option("each", g.stepList(each))

	p := g.newField(stepAt+".name", each, step.Name)
	row := origin{operand: operand{notation: plain}, added: true, closed: l.Table != nil && len(l.Fields) > 0}
	row.optional = row.closed || l.OnMissing == "empty" || g.errors > before
	g.known[p.String()], g.lookups = row, append(g.lookups, g.withinRow(p))
	for i, f := range l.Fields {
		here := index(at+".fields", i)
		field := operand{typ: cmp.Or(g.choice(here+".type", f.Type, types), "text"), notation: plain}
		field.read = g.fieldNotation(here+".read", field.typ, f.Read)
		g.declare(slices.Concat(p, g.path(here+".path", g.require(here+".path", f.Path))), origin{operand: field, added: true, optional: row.optional || f.Optional})
	}
	return func() string {
		if names, ok := g.lookupFields(p); ok {
			o.set("fields", array(mapped(names, quote)))
		}
		g.setNotations(&o, g.withinRow(p))
		return g.call("lookup", quote("$"+step.Name), o.String())
	}
}

func (g *generator) lookupTable(at string, l *model.Lookup) (o object) {
	t := l.Table
	if len(t.Match) == 0 {
		g.fail(at+".match", "required")
	}
	g.dependOn("ctx.conn.sql", t.Connection)
	o.option("connection", g.require(at+".connection", t.Connection))
	o.option("driver", g.requireChoice(at+".driver", t.Driver, drivers))
	o.option("schema", t.Schema)
	o.option("table", g.require(at+".table", t.Table))
	var selected []string
	for _, f := range l.Fields {
		if p := new(report).path("", f.Path); p != nil && !slices.Contains(selected, p[0].Name) {
			selected = append(selected, p[0].Name)
		}
	}
	o.option("columns", selected)
	return o
}

// parameters returns the values for a query or a request. Integers stay text, because they can be codes such as 007.
func (g *generator) parameters(s scope, at string, values map[string]model.Value) (o object) {
	if !g.limit(at, len(values), maxArguments) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		here := at + "." + name
		value := g.value(s, here, values[name], "")
		switch {
		case value.read != "":
			value.code = g.convert(here, value, readType(value))
		case isDate(value.typ) || value.typ == "decimal" && g.m.Source.Decimal == "comma":
			value.code = g.convert(here, value, value.typ)
		case value.constant == "":
			value.code = g.call("text", value.code)
		}
		o.set(g.require(here, name), value.code)
	}
	return o
}

func (g *generator) group(at string, group model.Group) deferred {
	if g.grouped {
		g.fail(at, "duplicate", "name", "group")
		return nil
	}
	if !g.limit(at, len(group.By)+len(group.Totals), maxArguments) {
		return nil
	}
	if g.m.Source.Format == "bytes" {
		g.fail(at, "bytes")
	}
	s := recordScope()
	keys := make([]string, len(group.By))
	for i, path := range group.By {
		keys[i] = g.call("text", g.read(s, index(at+".by", i), path).code)
	}
	var o, totals object
	o.set("groupBy", s.arrow(g.shapeCheck(s, "group"), array(keys)))
	results := make([]operand, len(group.Totals))
	for i, total := range group.Totals {
		var code object
		code, results[i] = g.total(index(at+".totals", i), total)
		totals.set("$"+total.Name, code.String())
	}
	if len(totals) > 0 {
		o.set("totals", totals.String())
	}
	g.declareGroup(at, group, results)
	return func() string {
		if fields := g.headerFields(group); len(fields) > 0 {
			o.set("header", array(fields))
		}
		o.set("rows", literal(g.usesRows || len(g.m.Targets) == 0))
		o.option("streamed", g.streamsRows())
		return o.String()
	}
}

// total returns the SDK's Total, and describes its result.
func (g *generator) total(at string, total model.Total) (o object, result operand) {
	o.option("op", g.requireChoice(at+".op", total.Op, "sum, count, min, max, first"))
	result = operand{typ: "integer", notation: plain}
	if total.Op == "count" && total.From == "" {
		return o, result
	}
	s := recordScope()
	value := g.read(s, at+".from", total.From)
	switch typ := g.usedType(value, child(nil, "$"+total.Name)); {
	case total.Op == "count":
		value.code = g.call("text", value.code) + ` && "1"`
	case total.Op == "first":
		result, value.code = value, g.call("text", value.code)
	case total.Op != "sum" && among(typ, "date, time, datetime"):
		o.set("type", quote(typ))
		result.typ, value.code = typ, g.convert(at+".from", value, typ)
	default:
		result.typ, result.computed, value.code = "decimal", true, g.convert(at+".from", value, "decimal")
	}
	o.set("value", s.arrow(g.shapeCheck(s, total.Name), value.code))
	return o, result
}

func (g *generator) declareGroup(at string, group model.Group, totals []operand) {
	g.grouped = true
	for path, o := range maps.Clone(g.known) {
		g.known[rowsPrefix+path] = o
	}
	for _, f := range g.fields {
		f.Path = rowsPrefix + f.Path
		g.fields = append(g.fields, f)
	}
	for i, total := range group.Totals {
		g.declare(g.newField(index(at+".totals", i)+".name", nil, total.Name), origin{operand: totals[i], added: true, optional: true})
	}
}
