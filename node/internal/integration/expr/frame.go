package expr

import (
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// frame is the state of one call of a function.
type frame struct {
	run       *pipeline.Run
	meta      *pipeline.Meta
	variables []any // the record, and the current element of each list, outermost first
	positions []int // of each of those elements in its list, from 0
	rows      any
	results   []result // by the ID of a [Subroutine]

	// budget counts the values that wait for their list, object or function. Those that were consumed do not count.
	budget pipeline.Budget
	work   int // the bytes that were counted since the context was checked
}

// checkInterval is the work after which a function checks whether its call has ended.
const checkInterval = 4 << 10

// hold evaluates an expression whose result remains in use, and counts that.
func (f *frame) hold(eval evaluator) (any, error) {
	left := f.budget.Left()
	v, err := eval(f)
	if err != nil {
		return nil, err
	}
	f.budget.Restore(left)
	return v, f.spend(value.Size(v, left))
}

func (f *frame) spend(bytes int) error {
	if err := f.budget.Spend(bytes); err != nil {
		return err
	}
	if f.work += bytes; f.work < checkInterval {
		return nil
	}
	f.work = 0
	return f.run.Interrupted()
}

// test evaluates a condition for an element, and discards what that has counted.
func (f *frame) test(condition evaluator) (any, error) {
	defer f.budget.Restore(f.budget.Left())
	return f.hold(condition)
}

// result is the latest one of a [Subroutine].
type result struct {
	record, item, value any
	isSet               bool
}

// Record is the variable that every function starts with.
var Record = Variable(0)

// Variable returns the record, or the current element of the list at a depth.
func Variable(depth int) Expr {
	return Expr{Key: "v" + strconv.Itoa(depth), isRead: true, eval: func(f *frame) (any, error) { return f.variables[depth], nil }}
}

// Position returns that of the [Variable] at a depth in its list, from 1. A loop must have bound the variable.
func Position(depth int) Expr {
	return Expr{Key: "position" + strconv.Itoa(depth), eval: func(f *frame) (any, error) { return strconv.Itoa(f.positions[depth] + 1), nil }}
}

func (f *frame) bind(depth, position int, v any) {
	for len(f.positions) <= depth {
		f.positions = append(f.positions, 0)
	}
	for len(f.variables) <= depth {
		f.variables = append(f.variables, nil)
	}
	f.variables[depth], f.positions[depth] = v, position
}

// MetaFields has the metadata, except for the line.
var MetaFields = Expr{Key: "meta", eval: func(f *frame) (any, error) { return value.From(f.meta.Fields), nil }}

// Meta returns a field of the metadata.
func Meta(name string) Expr {
	return Expr{Key: "meta." + name, eval: func(f *frame) (any, error) { return f.meta.Get(name), nil }}
}

// ItemFunc returns the function that evaluates an expression whose results have the type T. Its item is the variable 1.
func ItemFunc[T any](e Expr) pipeline.ItemFunc[T] {
	eval, f := e.eval, &frame{variables: make([]any, 2)}
	return func(run *pipeline.Run, record any, meta *pipeline.Meta, item any) (T, error) {
		f.run, f.meta, f.variables[0], f.variables[1] = run, meta, record, item
		f.budget = run.Memory.Record()
		v, err := eval(f)
		f.run, f.meta, f.rows = nil, nil, nil
		clear(f.variables)
		clear(f.results)
		typed, _ := v.(T)
		return typed, err
	}
}

// Func is like [ItemFunc], without an item.
func Func[T any](e Expr) pipeline.Func[T] {
	call := ItemFunc[T](e)
	return func(run *pipeline.Run, record any, meta *pipeline.Meta) (T, error) {
		return call(run, record, meta, nil)
	}
}

// MetaFunc is like [Func], without a record.
func MetaFunc[T any](e Expr) pipeline.MetaFunc[T] {
	call := ItemFunc[T](e)
	return func(run *pipeline.Run, meta *pipeline.Meta) (T, error) { return call(run, nil, meta, nil) }
}

// Subroutine evaluates a body whose variables 0 and 1 are record and item. A function reuses the latest result for the
// same two, because subroutines that each call several earlier ones would take exponential time. id is a small number
// that identifies the body.
func Subroutine(id int, body, record, item Expr) Expr {
	eval, recordOf, itemOf := body.eval, record.eval, item.eval
	return Expr{Key: "subroutine" + strconv.Itoa(id) + "(" + record.Key + ", " + item.Key + ")", eval: func(f *frame) (any, error) {
		record, item, err := both(recordOf, itemOf, f)
		if err != nil {
			return nil, err
		}
		return f.call(id, eval, record, item)
	}}
}

func (f *frame) call(id int, body evaluator, record, item any) (any, error) {
	for len(f.results) <= id {
		f.results = append(f.results, result{})
	}
	if latest := f.results[id]; latest.isSet && isSame(latest.record, record) && isSame(latest.item, item) {
		return latest.value, nil
	}
	outer := [2]any(f.variables)
	f.variables[0], f.variables[1] = record, item
	v, err := body(f)
	copy(f.variables, outer[:])
	f.results[id] = result{record: record, item: item, value: v, isSet: err == nil}
	return v, err
}

// OncePerRecord evaluates a check only for the first of consecutive calls with the same record. It retains that.
func OncePerRecord(check Expr) Expr {
	var checked *value.Object
	eval := check.eval
	return Expr{Key: check.Key, eval: func(f *frame) (any, error) {
		record := value.AsObject(f.variables[0])
		if record != nil && record == checked {
			return nil, nil
		}
		_, err := eval(f)
		if err == nil {
			checked = record
		}
		return nil, err
	}}
}

// isSame compares objects and lists by their identity.
func isSame(a, b any) bool {
	list, isList := a.([]any)
	if !isList {
		return a == b
	}
	other, isList := b.([]any)
	return isList && len(list) == len(other) && (len(list) == 0 || &list[0] == &other[0])
}
