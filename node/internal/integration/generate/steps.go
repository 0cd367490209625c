package generate

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/check"
	"signalbox.internal/node/internal/runtime/pipeline/step/compute"
	"signalbox.internal/node/internal/runtime/pipeline/step/filter"
)

var stepName = regexp.MustCompile(`^\pL[\pL\pN_-]{0,59}$`)

func (g *generator) steps() (steps []deferred[pipeline.Step]) {
	for i, step := range g.m.Steps {
		g.recordStage()
		before, columns := g.errors, g.columns
		compiled := g.step(index("steps", i), step)
		g.validateCheckPlace(i)
		if g.errors > before {
			g.columns, compiled = columns, unfinishedStep
		} else {
			g.noteComputed(i)
		}
		steps = append(steps, compiled)
	}
	g.recordStage()
	return steps
}

// unfinishedStep stands for an invalid step. It passes all records.
func unfinishedStep() pipeline.Step {
	return filter.New(filter.Options{Test: expr.Func[bool](expr.True)})
}

func (g *generator) step(at string, step model.Step) deferred[pipeline.Step] {
	kinds, isSet := step.Kinds()
	if !g.oneOf(at, strings.Join(kinds, ", "), isSet...) {
		return nil
	}
	g.onlyWith(at+".each", step.Each != "" && step.Compute == nil && step.Lookup == nil && step.List == nil, "compute, lookup, list")
	s, each := recordScope(), g.listPath(at+".each", step.Each)
	g.rejectRepetitions(at+".each", each)
	if each != nil {
		s = s.enterStep(each)
	}
	c := stepCompiler{g: g, scope: s, at: at, kind: kinds[slices.Index(isSet, true)], name: step.Name, each: each}
	compiled, list := g.stepOfKind(c, step), g.stepList(each)
	if !s.readsStepIndex {
		return compiled
	}
	return func() pipeline.Step { return numbered(compiled(), list) }
}

func (g *generator) stepOfKind(c stepCompiler, step model.Step) deferred[pipeline.Step] {
	s, at, each := c.scope, c.at, c.each
	switch {
	case step.Filter != nil:
		return ready(filter.Compile(c, *step.Filter))
	case step.Check != nil:
		return ready(check.Compile(c, *step.Check))
	case step.Compute != nil:
		return ready(compute.Compile(c, *step.Compute))
	case step.List != nil:
		return ready(c.list(*step.List))
	case step.Group != nil:
		return g.group(at+".group", *step.Group)
	case step.Changed != nil:
		return g.changed(at+".changed", step.Changed)
	}
	return g.lookup(s, at, step, each)
}

// ready returns a step that does not depend on what later parts read.
func ready(s pipeline.Step) deferred[pipeline.Step] { return func() pipeline.Step { return s } }

// withStepCheck adds the check for the fields that a step reads. For the elements of a list, it runs once per record.
func (g *generator) withStepCheck(s scope, result expr.Expr) expr.Expr {
	checks := g.shapeCheck(s)
	if len(s.variables) > 1 {
		checks = mapped(checks, expr.OncePerRecord)
	}
	return result.After(checks...)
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

// parameters returns the values for a query or a request. Integers stay text, because they can be codes such as 007.
func (g *generator) parameters(s scope, at string, values map[string]model.Value) expr.Expr {
	var params expr.Fields
	if !g.limit(at, len(values), maxArguments) {
		return params.Object()
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		here := at + "." + name
		o := g.value(s, here, values[name], "")
		switch {
		case o.read != "":
			o.code = g.convert(here, o, readType(o))
		case values[name].From == model.PositionPath && strings.HasPrefix(at, "source."):
			o.code = g.positionParameter(o.code)
		case isDate(o.typ) || o.typ == "decimal" && g.m.Source.Decimal == "comma":
			o.code = g.convert(here, o, o.typ)
		case o.constant == "":
			o.code = asText(o.code)
		}
		params.Set(g.require(here, name), o.code)
	}
	return params.Object()
}

func (g *generator) group(at string, group model.Group) deferred[pipeline.Step] {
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
	keys := make([]expr.Expr, len(group.By))
	for i, path := range group.By {
		keys[i] = asText(g.read(s, index(at+".by", i), path).code)
	}
	o := &pipeline.Group{By: expr.Func[[]any](expr.List(keys...).After(g.shapeCheck(s)...)), Totals: make([]pipeline.Total, len(group.Totals))}
	results := make([]operand, len(group.Totals))
	for i, total := range group.Totals {
		o.Totals[i], results[i] = g.total(index(at+".totals", i), total)
	}
	g.declareGroup(at, group, results)
	return func() pipeline.Step {
		o.Header, o.Rows, o.Streamed = g.headerFields(group), g.usesRows || len(g.m.Targets) == 0, g.streamsRows()
		return pipeline.Step{Group: o}
	}
}

// total returns a total of a group, and describes its result.
func (g *generator) total(at string, total model.Total) (pipeline.Total, operand) {
	s := recordScope()
	o, result, code := g.totalValue(s, at, total)
	if total.Op != "count" || total.From != "" {
		o.Value = expr.Func[any](code.After(g.shapeCheck(s)...))
	}
	return o, result
}

// totalValue is [generator.total] with the value of the member that is in scope.
func (g *generator) totalValue(s scope, at string, total model.Total) (o pipeline.Total, result operand, code expr.Expr) {
	o = pipeline.Total{Field: "$" + total.Name, Op: g.requireChoice(at+".op", total.Op, "sum, count, min, max, first")}
	result = operand{typ: "integer", notation: plain}
	if total.Op == "count" && total.From == "" {
		return o, result, emptyText
	}
	from := g.read(s, at+".from", total.From)
	switch typ := g.usedType(from, child(nil, o.Field)); {
	case total.Op == "count":
		code = expr.If(isAbsent(asText(from.code)), expr.Absent, expr.Constant("1"))
	case total.Op == "first":
		result, code = from, asText(from.code)
	case total.Op != "sum" && among(typ, "date, time, datetime"):
		o.Type, result.typ, code = typ, typ, g.convert(at+".from", from, typ)
	default:
		result.typ, result.computed, code = "decimal", true, g.convert(at+".from", from, "decimal")
	}
	return o, result, code
}

func (g *generator) declareGroup(at string, group model.Group, totals []operand) {
	g.grouped = true
	for path, o := range maps.Clone(g.known) {
		g.known[rowsPrefix+path] = o
	}
	g.copies = append(g.copies, mapped(g.copies, listCopy.inRows)...)
	for _, f := range g.fields {
		f.Path = rowsPrefix + f.Path
		g.fields = append(g.fields, f)
	}
	for i, total := range group.Totals {
		g.declare(g.newField(index(at+".totals", i)+".name", nil, total.Name), origin{operand: totals[i], added: true, optional: true})
	}
}
