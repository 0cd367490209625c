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

var noAmount = amount{math.NaN(), math.NaN()}

func amountOf(cell string) amount {
	value := readAmount(cell)
	if value.isNumber() || !hasDigit(cell) {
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

// mayBeNegative reports whether a cell that is no number has the sign of a negative one.
func mayBeNegative(cell string) bool {
	isSigned := strings.HasPrefix(cell, "-") || strings.HasPrefix(cell, "(") || strings.HasSuffix(cell, "-")
	return isSigned && hasDigit(cell)
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// total is the sum of a column with each decimal mark. It omits what is no number, as a spreadsheet does.
type total struct {
	sums        amount
	hasFraction [len(decimalMarks)]bool
	numbers     [len(decimalMarks)]int
	cells       int // including those that are no numbers
	hasNegative bool
}

func (t *total) add(cell string, value amount) {
	t.cells++
	t.hasNegative = t.hasNegative || value[0] < 0 || value[1] < 0 || mayBeNegative(cell)
	for i, v := range value {
		if !math.IsNaN(v) {
			t.sums[i] += v
			t.numbers[i]++
			t.hasFraction[i] = t.hasFraction[i] || v != math.Trunc(v)
		}
	}
}

// canBe reports whether a value is the sum, or could be if the unreadable cells were numbers.
func (t *total) canBe(value amount) bool {
	readable := max(t.numbers[0], t.numbers[1])
	unreadable := t.cells - readable
	isDamaged := unreadable > 0 && unreadable <= readable // with more, it is a column of text
	for i, v := range value {
		if isDamaged && t.numbers[i] == readable && (t.hasNegative || v > t.sums[i]) {
			return true
		}
	}
	return t.equals(value)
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
