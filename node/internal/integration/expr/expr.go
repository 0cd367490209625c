// Package expr composes the functions of a compiled integration from closures. An expression is evaluated from left to
// right, and stops at its first error. It holds state, so it serves one run at a time.
package expr

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Expr computes a value. The result of a condition is a bool.
type Expr struct {
	// Key describes the computation. Expressions with equal keys are interchangeable.
	Key string

	eval       evaluator
	isConstant bool
	isRead     bool // its result is part of the record, so it needs no memory
}

type evaluator func(f *frame) (any, error)

// Expressions without operands.
var (
	Absent = Constant(nil)
	Null   = Constant(value.Null)
	True   = Constant(true)
	None   = Constant([]any{})
)

// Constant returns an expression with a fixed value.
func Constant(v any) Expr {
	key := "undefined"
	if v != nil {
		key = value.JSON(v)
	}
	return Expr{Key: key, isConstant: true, eval: func(*frame) (any, error) { return v, nil }}
}

// Is reports whether two expressions are interchangeable.
func (e Expr) Is(other Expr) bool { return e.Key == other.Key }

// IsConstant reports whether the result depends on neither the record nor the run.
func (e Expr) IsConstant() bool { return e.isConstant }

// Apply passes a value to a function. The name must identify the function, including its settings. The function must
// depend on nothing else, because its result for a constant is reused.
func Apply(name string, function func(any) (any, error), arg Expr) Expr {
	inner := arg.eval
	e := Expr{Key: name + "(" + arg.Key + ")", isConstant: arg.isConstant, eval: func(f *frame) (any, error) {
		v, err := inner(f)
		if err != nil {
			return nil, err
		}
		return function(v)
	}}
	return e.folded()
}

// Transform is like [Apply] for a function that cannot fail.
func Transform(name string, function func(any) any, arg Expr) Expr {
	return Apply(name, func(v any) (any, error) { return function(v), nil }, arg)
}

// InRun is like [Apply] for a function that also depends on the run.
func InRun(name string, function func(*pipeline.Run, any) (any, error), arg Expr) Expr {
	inner := arg.eval
	return Expr{Key: name + "(" + arg.Key + ")", eval: func(f *frame) (any, error) {
		v, err := inner(f)
		if err != nil {
			return nil, err
		}
		return function(f.run, v)
	}}
}

// Once evaluates an expression only until it succeeds. Its result must be the same for all records and runs.
func (e Expr) Once() Expr {
	e.isConstant = true
	return e.folded()
}

func (e Expr) folded() Expr {
	if !e.isConstant {
		return e
	}
	var result any
	compute, isKnown := e.eval, false
	e.eval = func(f *frame) (_ any, err error) {
		if !isKnown {
			result, err = compute(f)
			isKnown = err == nil
		}
		return result, err
	}
	return e
}

// Call is like [Apply] for several arguments. The function must not retain their list.
func Call(name string, function func(args []any) (any, error), args ...Expr) Expr {
	return CallWithin(name, func(args []any, _ pipeline.Budget) (any, error) { return function(args) }, args...)
}

// CallWithin is like [Call] for a function that needs to know how large its result may be.
func CallWithin(name string, function func(args []any, budget pipeline.Budget) (any, error), args ...Expr) Expr {
	values := make([]any, len(args))
	return Expr{Key: name + "(" + keysOf(args, ", ") + ")", eval: func(f *frame) (result any, err error) {
		budget := f.budget
		if err = fillArguments(values, args, f); err == nil {
			result, err = function(values, budget)
		}
		clear(values)
		f.budget.Restore(budget.Left())
		return result, err
	}}
}

// fillArguments counts each text, because a function may join them all. It does not walk through a part of the record.
func fillArguments(values []any, args []Expr, f *frame) (err error) {
	for i := range args {
		if !args[i].isRead {
			values[i], err = f.hold(args[i].eval)
		} else if values[i], err = args[i].eval(f); err == nil {
			err = f.spend(len(value.AsString(values[i])))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// WithMeta passes two values to a function that also depends on the run and the metadata.
func WithMeta(name string, function pipeline.ItemFunc[any], record, item Expr) Expr {
	recordOf, itemOf := record.eval, item.eval
	return Expr{Key: name + "(" + record.Key + ", " + item.Key + ")", eval: func(f *frame) (any, error) {
		record, item, err := both(recordOf, itemOf, f)
		if err != nil {
			return nil, err
		}
		return function(f.run, record, f.meta, item)
	}}
}

func both(first, second evaluator, f *frame) (a, b any, err error) {
	if a, err = first(f); err == nil {
		b, err = second(f)
	}
	return a, b, err
}

// Concat joins texts. A single part retains its type.
func Concat(parts ...Expr) Expr {
	switch len(parts) {
	case 0:
		return Constant("")
	case 1:
		return parts[0]
	}
	texts := make([]string, len(parts))
	return Call("concat", func(args []any) (any, error) {
		for i, arg := range args {
			texts[i] = value.String(arg)
		}
		joined := strings.Join(texts, "")
		clear(texts)
		return joined, nil
	}, parts...)
}

func fill(values []any, operands []evaluator, f *frame) (err error) {
	for i, operand := range operands {
		if values[i], err = f.hold(operand); err != nil {
			return err
		}
	}
	return nil
}

func evaluatorsOf(list []Expr) []evaluator {
	evaluators := make([]evaluator, len(list))
	for i, e := range list {
		evaluators[i] = e.eval
	}
	return evaluators
}

func keysOf(list []Expr, separator string) string {
	keys := make([]string, len(list))
	for i, e := range list {
		keys[i] = e.Key
	}
	return strings.Join(keys, separator)
}
