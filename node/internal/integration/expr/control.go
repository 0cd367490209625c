package expr

import "signalbox.internal/node/internal/runtime/pipeline/value"

// Or evaluates fallback if a value is absent or null.
func (e Expr) Or(fallback Expr) Expr {
	first, second := e.eval, fallback.eval
	return Expr{Key: "(" + e.Key + " ?? " + fallback.Key + ")", eval: func(f *frame) (any, error) {
		v, err := first(f)
		if err != nil || !value.IsMissing(v) {
			return v, err
		}
		return second(f)
	}}
}

// If evaluates one of two expressions.
func If(condition, then, otherwise Expr) Expr {
	test, yes, no := condition.eval, then.eval, otherwise.eval
	return Expr{Key: "(" + condition.Key + " ? " + then.Key + " : " + otherwise.Key + ")", eval: func(f *frame) (any, error) {
		holds, err := test.holds(f)
		switch {
		case err != nil:
			return nil, err
		case holds:
			return yes(f)
		}
		return no(f)
	}}
}

// All evaluates conditions until one is false.
func All(conditions ...Expr) Expr { return until(false, " && ", conditions) }

// Any evaluates conditions until one is true.
func Any(conditions ...Expr) Expr { return until(true, " || ", conditions) }

func until(decisive bool, operator string, conditions []Expr) Expr {
	tests := evaluatorsOf(conditions)
	return Expr{Key: "(" + keysOf(conditions, operator) + ")", eval: func(f *frame) (any, error) {
		for _, test := range tests {
			if holds, err := test.holds(f); err != nil || holds == decisive {
				return decisive, err
			}
		}
		return !decisive, nil
	}}
}

func (test evaluator) holds(f *frame) (bool, error) {
	v, err := test(f)
	holds, _ := v.(bool)
	return holds, err
}

// After evaluates some checks first, and discards their results.
func (e Expr) After(checks ...Expr) Expr {
	if len(checks) == 0 {
		return e
	}
	first, result := evaluatorsOf(checks), e.eval
	return Expr{Key: "(" + keysOf(checks, ", ") + ", " + e.Key + ")", eval: func(f *frame) (any, error) {
		for _, check := range first {
			if _, err := check(f); err != nil {
				return nil, err
			}
		}
		return result(f)
	}}
}

// Rows is the value that [WithRows] has computed.
var Rows = Expr{Key: "rows", eval: func(f *frame) (any, error) { return f.rows, nil }}

// WithRows evaluates rows, and then an expression that can use them several times.
func WithRows(rows, then Expr) Expr {
	first, second := rows.eval, then.eval
	return Expr{Key: "(rows = " + rows.Key + ", " + then.Key + ")", eval: func(f *frame) (_ any, err error) {
		if f.rows, err = first(f); err != nil {
			return nil, err
		}
		return second(f)
	}}
}
