package convert

import (
	"cmp"
	"math"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// unordered is the order of two values that cannot be compared. It satisfies no relation.
const unordered = math.MaxInt

// order returns -1, 0 or 1 as a is less than, equal to or greater than b, or else unordered.
type order func(a, b string) (int, error)

var orders = map[string]order{"integer": compareOperands, "decimal": compareOperands, "datetime": compareInstants}

// orderings has the lowest and the highest order that satisfy each relation.
var orderings = map[string][2]int{"equal": {0, 0}, "less": {-1, -1}, "at_most": {-1, 0}, "greater": {1, 1}, "at_least": {0, 1}}

var textTests = map[string]func(a, b string) bool{"contains": strings.Contains, "starts_with": strings.HasPrefix, "ends_with": strings.HasSuffix}

// Comparison returns the test for a relation, such as at_most, between values of a field type in plain notation. Text
// is trimmed and case-sensitive. An empty value equals only another empty one, and is neither less nor greater than
// any. For one_of, b is a list; empty and not_empty ignore it.
func Comparison(is, valueType string) func(a, b any) (bool, error) {
	name, negated := strings.CutPrefix(is, "not_")
	switch name {
	case "empty":
		return func(a, _ any) (bool, error) { return IsEmpty(a) != negated, nil }
	case "one_of":
		return oneOf(Comparison("equal", valueType))
	}
	holds, isEquality := relation(name, valueType), name == "equal"
	return func(first, second any) (bool, error) {
		if isEquality && value.Same(first, second) {
			return !negated, nil
		}
		a, originA, errA := wordOf(first, "")
		b, originB, errB := wordOf(second, "")
		if errA != nil || errB != nil {
			return false, cmp.Or(errA, errB)
		}
		if isEquality && a == b && originA == originB {
			return !negated, nil
		}
		if a, b = value.Trim(a), value.Trim(b); a == "" || b == "" {
			return (isEquality && a == b) != negated, nil
		}
		result, err := holds(a, b)
		return err == nil && result != negated, err
	}
}

func oneOf(equal func(a, b any) (bool, error)) func(a, list any) (bool, error) {
	return func(a, list any) (bool, error) {
		for _, b := range value.AsList(list) {
			if found, err := equal(a, b); found || err != nil {
				return found, err
			}
		}
		return false, nil
	}
}

// FoldCase returns text in a form that is equal for all spellings that differ only in case, or in how accents are
// encoded. It returns nil for an empty value.
func FoldCase(v any) (any, error) {
	text, err := TextOf(v, "")
	if text == "" {
		return nil, err
	}
	if value.IsASCII(text) {
		return converted{text: strings.ToUpper(text)}.valueFor(v), nil
	}
	// Both conversions are needed for ẞ, ß and SS.
	folded := norm.NFC.String(value.Upper(value.Lower(text)))
	if !strings.Contains(text, norm.GraphemeJoiner) { // Package norm inserts one after 30 accents.
		folded = strings.ReplaceAll(folded, norm.GraphemeJoiner, "")
	}
	return folded, nil
}

// relation returns the test for two values that are not empty.
func relation(name, valueType string) func(a, b string) (bool, error) {
	if test, ok := textTests[name]; ok {
		return func(a, b string) (bool, error) {
			if !utf8.ValidString(b) { // it can match half of a pair
				a, b = value.SplitPairs(a), value.SplitPairs(b)
			}
			return test(a, b), nil
		}
	}
	compare, ok := orders[valueType]
	if !ok {
		compare = func(a, b string) (int, error) { return CompareText(a, b), nil }
	}
	accepted := orderings[name]
	return func(a, b string) (bool, error) {
		found, err := compare(a, b)
		return found >= accepted[0] && found <= accepted[1], err
	}
}

func compareInstants(a, b string) (int, error) {
	first, isValidA := readPlain(a)
	second, isValidB := readPlain(b)
	if !isValidA || !isValidB {
		return unordered, nil
	}
	return cmp.Or(cmp.Compare(first.unix(), second.unix()), strings.Compare(first.fraction, second.fraction)), nil
}

// compareOperands is CompareNumbers, and fails for text that is not a number.
func compareOperands(a, b string) (int, error) {
	found := CompareNumbers(a, b)
	if found == unordered {
		return 0, SyntaxError{}
	}
	return found, nil
}

// CompareNumbers is exact for plain notation. A number with an exponent, which a script may pass, counts as a float.
func CompareNumbers(a, b string) int {
	if a == b {
		return 0
	}
	x, isPlainA := splitPlain(a)
	y, isPlainB := splitPlain(b)
	if !isPlainA || !isPlainB {
		return compareFloats(FloatOf(a), FloatOf(b))
	}
	if x.sign != y.sign {
		return cmp.Compare(x.sign, y.sign)
	}
	return x.sign * cmp.Or(cmp.Compare(len(x.whole), len(y.whole)), strings.Compare(x.whole, y.whole), strings.Compare(x.fraction, y.fraction))
}

func compareFloats(a, b float64) int {
	if math.IsNaN(a) || math.IsNaN(b) {
		return unordered
	}
	return cmp.Compare(a, b)
}

// significantDigits is a number without leading and trailing zeros.
type significantDigits struct {
	sign            int
	whole, fraction string
}

func splitPlain(word string) (number significantDigits, ok bool) {
	s := scanner{word}
	number.sign = 1
	if s.accept("-", "+") == "-" {
		number.sign = -1
	}
	whole := s.digits()
	s.accept(".")
	fraction := s.digits()
	number.whole, number.fraction = strings.TrimLeft(whole, "0"), strings.TrimRight(fraction, "0")
	if number.whole == "" && number.fraction == "" {
		number.sign = 0
	}
	return number, s.rest == "" && len(whole)+len(fraction) > 0
}
