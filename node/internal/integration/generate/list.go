package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	recordfield "signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/step"
	"signalbox.internal/node/internal/runtime/pipeline/step/list"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// list compiles the step list.
func (c stepCompiler) list(l model.List) pipeline.Step {
	g, at, before := c.g, c.at+".list", c.g.errors
	o := g.listOptions(at, l)
	root := g.newField(c.at+".name", c.each, c.name)
	beforeFrom := g.errors
	from := g.listPath(at+".from", g.require(at+".from", l.From))
	g.checkListScope(at+".from", from, c.each)
	if g.errors > beforeFrom {
		g.known[root.String()] = origin{added: true, optional: true} // prevents further errors about its fields
		return pipeline.Step{}
	}
	copied := g.newCopy(root, from, l)
	s := c.scope.outside(from)
	groups := g.newListGroups(at, l, &copied)
	elements := g.selectedElements(s, at, l, copied, groups)
	if copied.mayBeMissing && g.isAbsentIfEmpty(from) {
		elements = expr.If(hasElements(g.repeat(s, loop{list: from}, func(scope) expr.Expr { return emptyState })), elements, expr.Absent)
	}
	elements = elements.After(mapped(g.xmlListCheck(s, from), expr.OncePerRecord)...)
	o.Added = step.Added{Name: "$" + c.name, Value: expr.ItemFunc[any](g.withStepCheck(s, elements)), Each: g.stepList(c.each)}
	o.From = from.String()
	if groups != nil {
		g.declareGroups(groups)
	}
	g.declareCopy(copied, g.errors > before)
	return list.New(o)
}

func (g *generator) listOptions(at string, l model.List) list.Options {
	g.onlyWith(at+".on_missing", l.OnMissing != "" && l.Pick == "", "pick")
	g.onlyWith(at+".sort", len(l.Sort) > 0 && l.Pick == "only" && len(l.By)+len(l.Totals) == 0, "pick: first, last, or no pick")
	return list.Options{
		Pick:      g.choice(at+".pick", l.Pick, "only, first, last"),
		OnMissing: g.choice(at+".on_missing", l.OnMissing, "reject, skip, empty"),
	}
}

// checkListScope rejects a list inside an element that encloses the step's own. Only the innermost element is in scope,
// so the step would get the lists of all enclosing ones.
func (g *generator) checkListScope(at string, from, each model.Path) {
	lists := listsOf(each)
	if len(lists) > 1 && hasPrefix(from, lists[0]) && !hasPrefix(from, each) {
		g.fail(at, "list_scope", "path", from.String(), "list", each.String())
	}
}

// selectedElements returns the elements that meet the condition, in their order, or their groups. It is absent if their list is.
func (g *generator) selectedElements(s scope, at string, l model.List, c listCopy, groups *listGroups) expr.Expr {
	g.use(s, c.from, g.listOrigin(c.from))
	each := loop{list: c.from}
	if l.Where != nil {
		each.filter = func(s scope) expr.Expr { return g.condition(s, at+".where", *l.Where) }
	}
	o := &order{at: at + ".sort", list: c.from, entries: l.Sort}
	elements := g.repeat(s, each, func(s scope) expr.Expr {
		element := g.copiedElement(s, c)
		if groups != nil {
			element = g.groupRow(s, groups, c.from, element)
		}
		if len(l.Sort) > 0 {
			return g.sortRow(s, o, element)
		}
		return element
	})
	if len(l.Sort) > 0 {
		elements = o.sorted(elements)
	}
	if groups != nil {
		elements = groups.combined(elements)
	}
	return g.unlessAbsent(s, c.from, elements, expr.Absent)
}

// isAbsentIfEmpty reports whether a list consists of XML elements or of segments, which cannot state that there are none.
func (g *generator) isAbsentIfEmpty(list model.Path) bool {
	return g.omitsEmptyLists() && !slices.ContainsFunc(namesOf(g.withinRow(g.original(list))), g.isAddedName)
}

func (g *generator) omitsEmptyLists() bool { return among(g.m.Source.Format, "xml, hl7") || g.isEDI() }

// listOrigin says whether a record must have a list. Fields that steps have added to it do not count. The columns of a
// table are no lists.
func (g *generator) listOrigin(p model.Path) origin {
	fields := slices.DeleteFunc(slices.Clone(g.fields), func(f model.SourceField) bool { return g.known[f.Path].added })
	o := (&generator{m: g.m, known: g.known, fields: fields, grouped: g.grouped, parents: g.parents}).originOf("", g.describedBy(p))
	o.optional = o.optional || o.added || g.isTable()
	return o
}

// copiedElement returns the current element as the step stores it. An empty computed field gets its state, because
// the inputs from which that follows are not copied.
func (g *generator) copiedElement(s scope, c listCopy) expr.Expr {
	element := s.item()
	if c.hl7 != nil {
		element = c.hl7.detach(element)
	}
	s.usage = &usage{}
	return g.withComputedStates(s, c.from, element)
}

// withComputedStates adds the states to the current element of a list, and to the elements of its inner lists.
func (g *generator) withComputedStates(s scope, list model.Path, element expr.Expr) expr.Expr {
	isDone := map[string]bool{}
	for _, f := range g.fieldsBelow(list) {
		_, isComputed := g.computeStepOf(f)
		switch lists := listsOf(f[len(list):]); {
		case !isComputed:
		case len(f) == len(list)+1:
			name := f[len(f)-1].Name
			element = withState(element, name, s.item().Member(name).Or(g.pathState(s, f.String())))
		case len(lists) > 0 && !isDone[lists[0].String()]:
			isDone[lists[0].String()] = true
			inner := slices.Concat(list, lists[0])
			elements := g.repeat(s, loop{list: inner}, func(s scope) expr.Expr { return g.withComputedStates(s, inner, s.item()) })
			element = withElements(element, lists[0], elements)
		}
	}
	return element
}

// withElements replaces the elements of an inner list, if the element has that.
func withElements(element expr.Expr, inner model.Path, elements expr.Expr) expr.Expr {
	return expr.Call(named("withElements", inner.String()), func(args []any) (any, error) {
		return replaceList(args[0], inner[:len(inner)-1], args[1]), nil
	}, element, elements)
}

func replaceList(v any, at model.Path, elements any) any {
	if _, isList := v.([]any); isList && len(at) == 0 {
		return elements
	}
	if len(at) == 0 || value.Get(v, at[0].Name) == nil {
		return v
	}
	return value.AsObject(v).With(at[0].Name, replaceList(value.Get(v, at[0].Name), at[1:], elements))
}

// withState sets a field of an element if that is absent.
func withState(element expr.Expr, name string, state expr.Expr) expr.Expr {
	return expr.Call(named("withState", name), func(args []any) (any, error) {
		if args[1] == nil || value.Get(args[0], name) != nil || value.AsObject(args[0]) == nil {
			return args[0], nil
		}
		return recordfield.WithField(args[0], name, args[1]), nil
	}, element, state)
}

// outside returns a scope in which a list is read as a whole, even while one of its elements is mapped. The variable of
// that element is hidden instead of removed, so that a new one gets another depth.
func (s scope) outside(list model.Path) scope {
	s.variables = slices.Clone(s.variables)
	for i, enclosing := range s.variables {
		if hasPrefix(enclosing.path, list) {
			s.variables[i].path = model.Path{{}}
		}
	}
	return s
}

// xmlListCheck is shapeCheck for the fields in a list of XML elements or EDI segments, which is absent if it is empty.
func (g *generator) xmlListCheck(s scope, list model.Path) []expr.Expr {
	if g.m.Source.Format != "xml" && !g.isEDI() {
		return nil
	}
	inside := slices.DeleteFunc(slices.Clone(s.expected), func(p model.Path) bool { return !hasPrefix(p, list) })
	s.expected = slices.DeleteFunc(s.expected, func(p model.Path) bool { return hasPrefix(p, list) })
	if len(inside) == 0 {
		return nil
	}
	return []expr.Expr{expr.If(hasElements(valuesAt(expr.Record, list)), g.fieldsCheck(inside), expr.Absent)}
}
