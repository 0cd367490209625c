package convert

import (
	"cmp"
	"strings"

	exact "github.com/shopspring/decimal"

	"signalbox.internal/node/library/decimal"
)

const (
	// MaxPlaces limits the decimal places of a quotient.
	MaxPlaces = 1000
	// maxOperandLength bounds the time of one operation, which cannot be interrupted.
	maxOperandLength = 100_000
)

// Add returns the sum of two numbers in plain notation, with the decimal places of the more precise one.
func Add(a, b string) (string, error) { return exactly(a, b, decimal.Short.Add, exact.Decimal.Add) }

// Subtract is like [Add].
func Subtract(a, b string) (string, error) {
	return exactly(a, b, decimal.Short.Sub, exact.Decimal.Sub)
}

// Multiply returns the product of two numbers in plain notation, with the decimal places of both.
func Multiply(a, b string) (string, error) {
	return exactly(a, b, decimal.Short.Mul, exact.Decimal.Mul)
}

// exactly uses long only if a machine word cannot hold the numbers.
func exactly(a, b string, short func(a, b decimal.Short) (decimal.Short, bool), long func(a, b exact.Decimal) exact.Decimal) (string, error) {
	x, isShortA := decimal.ParseShort(a)
	y, isShortB := decimal.ParseShort(b)
	if isShortA && isShortB {
		if result, ok := short(x, y); ok {
			return result.String(), nil
		}
	}
	return calculate(a, b, long)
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

// Divide rounds half away from zero. b must not be zero, and places must not exceed [MaxPlaces].
func Divide(a, b string, places int) (string, error) {
	if b == "1" && places >= 0 && len(a) <= maxOperandLength && isCanonical(a, '.') {
		return round(a, places), nil
	}
	short := func(x, y decimal.Short) (decimal.Short, bool) { return x.DivHalfUp(y, places) }
	return exactly(a, b, short, func(x, y exact.Decimal) exact.Decimal { return x.DivRound(y, int32(places)) })
}

// round rounds a result of parseNumber half away from zero.
func round(number string, places int) string {
	places = min(places, MaxPlaces)
	excess := placesOf(number) - places
	switch {
	case excess <= 0:
		return withPlaces(number, places)
	case places < 0:
		result, _ := Divide(number, "1", places) //nolint:errcheck // both operands are valid
		return result
	}
	end := len(number) - excess
	truncated := strings.TrimSuffix(number[:end], ".")
	switch {
	case number[end] >= '5':
		return awayFromZero(truncated)
	case isZero(truncated):
		return strings.TrimPrefix(truncated, "-")
	}
	return truncated
}

// awayFromZero increments the last digit of a number.
func awayFromZero(number string) string {
	digits := []byte(number)
	i := len(digits) - 1
	for ; i >= 0 && digits[i] != '-'; i-- {
		switch digits[i] {
		case '.':
		case '9':
			digits[i] = '0'
		default:
			digits[i]++
			return string(digits)
		}
	}
	return string(digits[:i+1]) + "1" + string(digits[i+1:])
}

// Minimum returns the smaller of two numbers in plain notation, or else the first.
func Minimum(a, b string) (string, error) {
	order, err := compareOperands(a, b)
	if order <= 0 {
		return a, err
	}
	return b, err
}

// Maximum is like [Minimum].
func Maximum(a, b string) (string, error) {
	order, err := compareOperands(a, b)
	if order >= 0 {
		return a, err
	}
	return b, err
}
