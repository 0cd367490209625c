package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/group"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// listGroups compiles the settings by and totals of the step list.
type listGroups struct {
	group.InList
	at      string
	spec    model.List
	root    model.Path // the step's field
	element model.Path // a group

	keys, totals []operand // set by [generator.groupRow]
}

// newListGroups returns nil for a step that forms no groups. Otherwise it makes the copy that of their members.
func (g *generator) newListGroups(at string, l model.List, c *listCopy) *listGroups {
	if len(l.By)+len(l.Totals) == 0 || !g.limit(at, len(l.By)+len(l.Totals), maxArguments) {
		return nil
	}
	groups := &listGroups{at: at, spec: l, root: c.root, element: c.element}
	c.root, c.element = child(c.element, rowsPath[0].Name), slices.Concat(c.element, rowsPath)
	return groups
}

// groupRow returns an element with the values that its group needs. The list must be in scope.
func (g *generator) groupRow(s scope, o *listGroups, list model.Path, element expr.Expr) expr.Expr {
	var keys, compared, values []expr.Expr
	for i, text := range o.spec.By {
		at, before := index(o.at+".by", i), g.errors
		key, p := g.read(s, at, text), g.quietPath(text)
		if g.errors > before {
			continue
		}
		if len(p) == len(list) || !hasPrefix(p, list) {
			g.fail(at, "list_by", "path", text, "list", list.String())
			continue
		}
		keys, compared = append(keys, asText(key.code)), append(compared, asText(g.convert(at, key, widened(key.typ))))
		o.keys, o.By = append(o.keys, key), append(o.By, group.Key{Path: namesOf(p[len(list):]), IsNumber: isNumber(key.typ)})
	}
	for i, spec := range o.spec.Totals {
		total, result, code := g.totalValue(s, index(o.at+".totals", i), spec)
		o.Totals, o.totals, values = append(o.Totals, total), append(o.totals, result), append(values, code)
	}
	return expr.List(element, expr.List(keys...), expr.List(compared...), expr.List(values...))
}

// combined returns the groups for a list of [generator.groupRow].
func (o *listGroups) combined(rows expr.Expr) expr.Expr {
	combine := func(run *pipeline.Run, rows any) (any, error) { return o.Combine(run, value.AsList(rows)) }
	return expr.InRun(named("groups", o.spec.By, o.spec.Totals), combine, rows)
}

// declareGroups makes the keys and the totals available. A group has no other field of its members, in which they could differ.
func (g *generator) declareGroups(o *listGroups) {
	closed := origin{added: true, optional: true, closed: true}
	g.known[o.root.String()], g.known[o.element.String()] = closed, closed
	for i, key := range o.By {
		p := o.element
		for _, name := range key.Path {
			p = child(p, name)
		}
		g.declare(p, origin{operand: o.keys[i], added: true, optional: true})
	}
	for i, total := range o.totals {
		g.declare(g.newField(index(o.at+".totals", i)+".name", o.element, o.spec.Totals[i].Name), origin{operand: total, added: true, optional: true})
	}
}
