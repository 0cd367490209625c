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
		if err := g.open.totals[i].fold(g.run, spec, v); err != nil {
			return err
		}
	}
	return nil
}

func (t *total) fold(run *pipeline.Run, spec *pipeline.Total, v any) (err error) {
	t.count++
	switch {
	case spec.Op == "sum":
		t.sum, err = addExactly(run, cmp.Or(t.sum, "0"), v)
	case t.best == nil:
		t.best = v
	case spec.Op == "min" || spec.Op == "max":
		var order int
		order, err = compareValues(run, spec.Type, v, t.best)
		if spec.Op == "min" && order < 0 || spec.Op == "max" && order > 0 {
			t.best = v
		}
	}
	return err
}

// addExactly is the operation decimal.add, which handles what is not a decimal text, and reports errors.
func addExactly(run *pipeline.Run, sum string, v any) (string, error) {
	if next, ok := library.Calculate("decimal.add", sum, value.AsString(v), 0); ok {
		return next, nil
	}
	result, err := run.Do("decimal.add", value.Of("a", sum, "b", v))
	return value.AsString(result), err
}

// compareValues returns -1, 0 or 1 as a is less than, equal to or greater than b. Values without a type are numbers. The others
// have the order that conditions apply to them.
func compareValues(run *pipeline.Run, valueType string, a, b any) (int, error) {
	if valueType != "" {
		return compareAs(valueType, a, b), nil
	}
	x, errX := decimal.Parse(value.AsString(a))
	y, errY := decimal.Parse(value.AsString(b))
	if errX == nil && errY == nil {
		return x.Cmp(y), nil
	}
	result, err := run.Do("decimal.cmp", value.Of("a", a, "b", b))
	return value.AsInt(result), err
}

func compareAs(valueType string, a, b any) int {
	less := convert.Comparison("less", valueType)
	switch x, y := argumentOf(a), argumentOf(b); {
	case holds(less, x, y):
		return -1
	case holds(less, y, x):
		return 1
	}
	return 0
}

func holds(relation func(a, b any) (bool, error), a, b any) bool {
	result, err := relation(a, b)
	return err == nil && result
}

// argumentOf returns a number as it is, because no notation applies to it, and any other value as text.
func argumentOf(v any) any {
	if _, isNumber := v.(value.Number); isNumber {
		return v
	}
	return textOf(v)
}
