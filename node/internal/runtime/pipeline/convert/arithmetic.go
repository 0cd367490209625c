package convert

import (
	"cmp"
	"math"
	"strings"

	exact "github.com/shopspring/decimal"

	"signalbox.internal/node/library/decimal"
)

const (
	maxPlaces = 1000
	// maxOperandLength bounds the time of one operation, which cannot be interrupted.
	maxOperandLength = 100_000
)

// operator combines two numbers in plain notation.
type operator func(a, b string) (string, error)

// Sums have the decimal places of the more precise operand, and products those of both.
var (
	add      = exactOperator(decimal.Short.Add, exact.Decimal.Add)
	subtract = exactOperator(decimal.Short.Sub, exact.Decimal.Sub)
	multiply = exactOperator(decimal.Short.Mul, exact.Decimal.Mul)
)

// exactOperator uses long only if a machine word cannot hold the numbers.
func exactOperator(short func(a, b decimal.Short) (decimal.Short, bool), long func(a, b exact.Decimal) exact.Decimal) operator {
	return func(a, b string) (string, error) {
		x, isShortA := decimal.ParseShort(a)
		y, isShortB := decimal.ParseShort(b)
		if isShortA && isShortB {
			if result, ok := short(x, y); ok {
				return result.String(), nil
			}
		}
		return calculate(a, b, long)
	}
}

func calculate(a, b string, operation func(a, b exact.Decimal) exact.Decimal) (string, error) {
	x, errA := parseOperand(a)
	y, errB := parseOperand(b)
	if err := cmp.Or(errA, errB); err != nil {
		return "", err
	}
	result := operation(x, y)
	return result.StringFixed(-result.Exponent()), nil
}

func parseOperand(value string) (exact.Decimal, error) {
	if _, ok := splitPlain(value); !ok || len(value) > maxOperandLength {
		return exact.Decimal{}, SyntaxError{}
	}
	return exact.NewFromString(value)
}

// divide rounds half away from zero. b must not be zero.
func divide(a, b string, places int) (string, error) {
	return calculate(a, b, func(x, y exact.Decimal) exact.Decimal { return x.DivRound(y, int32(places)) })
}

// round rounds a result of parseNumber half away from zero.
func round(value string, places int) string {
	places = min(places, maxPlaces)
	if placesOf(value) <= places {
		return withPlaces(value, places)
	}
	result, _ := divide(value, "1", places) //nolint:errcheck // both operands are valid
	return result
}

func minimum(a, b string) (string, error) {
	order, err := compareOperands(a, b)
	if order <= 0 {
		return a, err
	}
	return b, err
}

func maximum(a, b string) (string, error) {
	order, err := compareOperands(a, b)
	if order >= 0 {
		return a, err
	}
	return b, err
}

// arithmetic applies an operator from left to right. An empty operand gives an empty result.
func arithmetic(combine operator) Function {
	ignoringEmpty := aggregate(combine)
	return func(args Arguments) (Value, error) {
		for _, operand := range args {
			if operand.Kind == Undefined {
				return Value{}, nil
			}
		}
		return ignoringEmpty(args)
	}
}

// aggregate is like arithmetic, but ignores empty operands.
func aggregate(combine operator) Function {
	return func(args Arguments) (total Value, err error) {
		for _, operand := range args {
			switch {
			case operand.Kind == Undefined:
			case total.Kind == Undefined:
				total = text(operand.Text)
			default:
				if total.Text, err = combine(total.Text, operand.Text); err != nil {
					return Value{}, err
				}
			}
		}
		return total, nil
	}
}

// firstEmpty returns the first argument without text among the first count.
func (a Arguments) firstEmpty(count int) (Value, bool) {
	for i := range count {
		if a.at(i).Text == "" {
			return a.at(i), true
		}
	}
	return Value{}, false
}

func quotient(args Arguments) (Value, error) {
	if empty, ok := args.firstEmpty(2); ok {
		return empty, nil
	}
	a, b := args[0].Text, args[1].Text
	if compareNumbers(b, "0") == 0 {
		return Value{}, Rejection{{"cannot divide ", wording}, {a, content}, {" by zero", wording}}
	}
	return divideTo("divide", a, b, args.at(2))
}

func rounded(args Arguments) (Value, error) {
	if empty, ok := args.firstEmpty(1); ok {
		return empty, nil
	}
	return divideTo("round", args[0].Text, "1", args.at(1))
}

func divideTo(function, a, b string, places Value) (Value, error) {
	count := floatOf(places.Text)
	if places.Kind == Undefined {
		places.Text, count = "empty", math.NaN()
	}
	if math.IsNaN(count) || count < 0 || count > maxPlaces {
		return Value{}, Rejection{{function + ": the number of places is ", wording}, {places.Text, content}, {"; expected 0 to 1000", wording}}
	}
	result, err := divide(a, b, int(count))
	return text(result), err
}

func absolute(args Arguments) (Value, error) {
	if empty, ok := args.firstEmpty(1); ok {
		return empty, nil
	}
	return text(strings.Replace(args[0].Text, "-", "", 1)), nil
}
