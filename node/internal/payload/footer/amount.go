package footer

import (
	"math"
	"regexp"
	"strings"

	"signalbox.internal/node/library/shape"
)

// decimalMarks are the notations in which a column is summed, because the sum decides which one it has.
const decimalMarks = ".,"

// withUnit matches a number with a currency or unit. Its groups are a sign before the currency, and the number.
var withUnit = regexp.MustCompile(`^(-?)(?:\p{Sc}|[A-Z]{3}\pZ)?\pZ?([-+]?\d[\d.,'’\pZ]*?-?)(?:\pZ?\p{Sc}|\pZ\pL{1,3})?$`)

// amount is the value of a cell with each decimal mark; NaN if it is no number with that mark.
type amount [len(decimalMarks)]float64

func amountOf(cell string) amount {
	value := readAmount(cell)
	if value.isNumber() || !strings.ContainsAny(cell, "0123456789") {
		return value
	}
	if parts := withUnit.FindStringSubmatch(cell); parts != nil {
		return readAmount(parts[1] + parts[2])
	}
	return value
}

func readAmount(text string) (value amount) {
	for i := range value {
		value[i] = math.NaN()
		number, ok := shape.Notation{Decimal: decimalMarks[i]}.Number(text)
		if !ok {
			continue
		}
		if parsed, err := number.Float64(); err == nil {
			value[i] = parsed
		}
	}
	return value
}

func (a amount) isNumber() bool { return !math.IsNaN(a[0]) || !math.IsNaN(a[1]) }

func (a amount) isZero() bool { return a[0] == 0 || a[1] == 0 }

// total is the sum of a column with each decimal mark. It omits what is no number, as a spreadsheet does.
type total struct {
	sums        amount
	hasFraction [len(decimalMarks)]bool
}

func (t *total) add(value amount) {
	for i, v := range value {
		if !math.IsNaN(v) {
			t.sums[i] += v
			t.hasFraction[i] = t.hasFraction[i] || v != math.Trunc(v)
		}
	}
}

// equals allows for the errors of floating-point numbers, and for a total of values that were rounded afterwards.
func (t *total) equals(value amount) bool {
	const relativeError, rounding = 1e-11, 0.021
	for i, v := range value {
		tolerance := math.Abs(v) * relativeError
		if t.hasFraction[i] {
			tolerance += rounding
		}
		if t.sums[i] != 0 && math.Abs(t.sums[i]-v) <= tolerance {
			return true
		}
	}
	return false
}
