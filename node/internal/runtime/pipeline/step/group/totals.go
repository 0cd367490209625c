package group

import (
	"cmp"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library"
	"signalbox.internal/node/library/decimal"
)

// total is the state of a [pipeline.Total] in one group.
type total struct {
	count int    // of the values that are not empty
	sum   string // empty before the first
	best  any    // the first value, minimum or maximum
}

func (t *total) result(op string) any {
	switch op {
	case "count":
		return value.Int(t.count)
	case "sum":
		return cmp.Or(t.sum, "0")
	}
	return t.best
}

// addToTotals adds the values of a member to the totals of the open group.
func (g *Grouping) addToTotals(m *member) (err error) {
	g.origin.File, g.origin.Line = g.files[m.file], m.line
	for i := range g.step.Totals {
		spec := &g.step.Totals[i]
		var v any = ""
		if spec.Value != nil {
			if v, err = spec.Value(g.run, m.record, g.metaOf(&g.origin)); err != nil {
				return err
			}
		}
		if v == nil {
			continue
		}
		if err := g.fold(&g.open.totals[i], spec, v); err != nil {
			return err
		}
	}
	return nil
}

func (g *Grouping) fold(t *total, spec *pipeline.Total, v any) (err error) {
	t.count++
	switch {
	case spec.Op == "sum":
		t.sum, err = g.add(cmp.Or(t.sum, "0"), v)
	case t.best == nil:
		t.best = v
	case spec.Op == "min" || spec.Op == "max":
		var order int
		order, err = g.compare(spec.Type, v, t.best)
		if spec.Op == "min" && order < 0 || spec.Op == "max" && order > 0 {
			t.best = v
		}
	}
	return err
}

// add is the operation decimal.add, which handles what is not a decimal text, and reports errors.
func (g *Grouping) add(sum string, v any) (string, error) {
	if next, ok := library.Calculate("decimal.add", sum, value.AsString(v), 0); ok {
		return next, nil
	}
	result, err := g.run.Do("decimal.add", value.Of("a", sum, "b", v))
	return value.AsString(result), err
}

// compare returns -1, 0 or 1 as a is less than, equal to or greater than b. Values without a type are numbers. The others
// have the order that conditions apply to them.
func (g *Grouping) compare(valueType string, a, b any) (int, error) {
	if valueType != "" {
		return g.compareAs(valueType, a, b)
	}
	x, errX := decimal.Parse(value.AsString(a))
	y, errY := decimal.Parse(value.AsString(b))
	if errX == nil && errY == nil {
		return x.Cmp(y), nil
	}
	result, err := g.run.Do("decimal.cmp", value.Of("a", a, "b", b))
	return value.AsInt(result), err
}

func (g *Grouping) compareAs(valueType string, a, b any) (_ int, err error) {
	less := g.orders[valueType]
	if less == nil {
		if less, err = comparison("less", valueType); err != nil {
			return 0, err
		}
		g.orders[valueType] = less
	}
	switch x, y := argumentOf(a), argumentOf(b); {
	case holds(less, x, y):
		return -1, nil
	case holds(less, y, x):
		return 1, nil
	}
	return 0, nil
}

// comparison returns a relation between two values in the plain notation of a type.
func comparison(is, valueType string) (convert.Function, error) {
	return convert.New(value.JSON(value.Of("name", "comparison", "options", value.Of("is", is, "type", valueType))))
}

func holds(relation convert.Function, a, b convert.Value) bool {
	result, err := relation(convert.Arguments{a, b})
	return err == nil && result.Text == "true"
}

func argumentOf(v any) convert.Value {
	if number, ok := v.(value.Number); ok {
		return convert.Value{Kind: convert.Literal, Text: string(number)}
	}
	return convert.Value{Kind: convert.Text, Text: textOf(v)}
}
