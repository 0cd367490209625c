package expr

import (
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// List returns a list of values.
func List(elements ...Expr) Expr {
	operands := evaluatorsOf(elements)
	return Expr{Key: "[" + keysOf(elements, ", ") + "]", eval: func(f *frame) (any, error) {
		values := make([]any, len(operands))
		if err := fill(values, operands, f); err != nil {
			return nil, err
		}
		return values, nil
	}}
}

// Fields collects the fields of an object. The zero value is ready for use.
type Fields struct {
	names  []string
	values []Expr
}

// Set adds a field.
func (o *Fields) Set(name string, v Expr) {
	o.names, o.values = append(o.names, name), append(o.values, v)
}

// Object returns an object with the fields. All its results share one shape.
func (o *Fields) Object() Expr {
	shape, operands := value.NewShape(o.names...), evaluatorsOf(o.values)
	keys := make([]string, len(operands))
	for i, name := range o.names {
		keys[i] = strconv.Quote(name) + ": " + o.values[i].Key
	}
	return Expr{Key: "{" + strings.Join(keys, ", ") + "}", eval: func(f *frame) (any, error) {
		object, values := shape.Blank()
		for i, operand := range operands {
			v, err := f.hold(operand)
			if err != nil {
				return nil, err
			}
			values[shape.Place(i)] = v
		}
		return object, nil
	}}
}

// Member returns a field of an object. Any other value has none.
func (e Expr) Member(name string) Expr {
	return e.Nested("member", []string{name}, func(any) (any, error) { return nil, nil })
}

// Nested returns the value below some names. If one of them is not a field of an object, it passes the whole value to
// otherwise, which the label must identify.
func (e Expr) Nested(label string, names []string, otherwise func(any) (any, error)) Expr {
	from, places := e.eval, make([]place, len(names))
	for i, name := range names {
		places[i].name = name
	}
	return Expr{Key: label + "(" + e.Key + ", " + value.JSON(names) + ")", isRead: e.isRead, eval: func(f *frame) (any, error) {
		whole, err := from(f)
		if err != nil {
			return nil, err
		}
		v := whole
		for i := range places {
			o, isObject := v.(*value.Object)
			if !isObject || !places[i].find(o.Shape()) {
				return otherwise(whole)
			}
			v = o.Values()[places[i].index]
		}
		return v, nil
	}}
}

// place is the index of a name in the latest shape, which consecutive records usually share.
type place struct {
	name  string
	shape *value.Shape
	index int
}

func (p *place) find(shape *value.Shape) bool {
	if shape != p.shape {
		p.shape, p.index = shape, shape.Index(p.name)
	}
	return p.index >= 0
}

// Map evaluates an expression for each element of a list, which is the variable at a depth.
func (e Expr) Map(depth int, element Expr) Expr {
	return e.loop("map", depth, element, func(results []any, result any) []any { return append(results, result) })
}

// FlatMap is like [Expr.Map] for an expression that returns lists, and joins those.
func (e Expr) FlatMap(depth int, elements Expr) Expr {
	return e.loop("flatMap", depth, elements, func(results []any, result any) []any { return append(results, value.AsList(result)...) })
}

// MapWhere is like [Expr.Map] for the elements that meet a condition. It tests all before it maps any, and each retains
// its [Position].
func (e Expr) MapWhere(depth int, condition, element Expr) Expr {
	from, test, eval, variable := e.eval, condition.eval, element.eval, Variable(depth).Key
	key := e.Key + ".filter(" + variable + " => " + condition.Key + ").map(" + variable + " => " + element.Key + ")"
	return Expr{Key: key, eval: func(f *frame) (any, error) {
		list, err := from(f)
		if err != nil {
			return nil, err
		}
		elements := value.AsList(list)
		positions, err := f.selected(depth, elements, test)
		if err != nil {
			return nil, err
		}
		results := make([]any, len(positions))
		for i, position := range positions {
			f.bind(depth, position, elements[position])
			if results[i], err = f.hold(eval); err != nil {
				return nil, err
			}
		}
		return results, nil
	}}
}

// selected returns the positions of the elements that meet a condition.
func (f *frame) selected(depth int, elements []any, condition evaluator) ([]int, error) {
	positions := make([]int, 0, len(elements))
	for i, element := range elements {
		f.bind(depth, i, element)
		holds, err := f.hold(condition)
		if err != nil {
			return nil, err
		}
		if holds == true {
			positions = append(positions, i)
		}
	}
	return positions, nil
}

func (e Expr) loop(name string, depth int, body Expr, add func(results []any, result any) []any) Expr {
	from, eval := e.eval, body.eval
	return Expr{Key: e.Key + "." + name + "(" + Variable(depth).Key + " => " + body.Key + ")", eval: func(f *frame) (any, error) {
		list, err := from(f)
		if err != nil {
			return nil, err
		}
		elements := value.AsList(list)
		results := make([]any, 0, len(elements))
		for i, element := range elements {
			f.bind(depth, i, element)
			result, err := f.hold(eval)
			if err != nil {
				return nil, err
			}
			results = add(results, result)
		}
		return results, nil
	}}
}

// Every reports whether all elements of a list meet a condition. It stops at the first that does not.
func (e Expr) Every(depth int, condition Expr) Expr {
	from, test := e.eval, condition.eval
	return Expr{Key: e.Key + ".every(" + Variable(depth).Key + " => " + condition.Key + ")", eval: func(f *frame) (any, error) {
		list, err := from(f)
		if err != nil {
			return nil, err
		}
		for i, element := range value.AsList(list) {
			f.bind(depth, i, element)
			if holds, err := f.test(test); holds != true || err != nil {
				return false, err
			}
		}
		return true, nil
	}}
}
