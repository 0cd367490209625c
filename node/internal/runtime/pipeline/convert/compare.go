package convert

import (
	"cmp"
	"math"
	"strings"
	"unicode/utf8"
)

// unordered is the order of two values that cannot be compared. It satisfies no relation.
const unordered = math.MaxInt

// order returns -1, 0 or 1 as a is less than, equal to or greater than b, or else unordered.
type order func(a, b string) (int, error)

var orders = map[string]order{"integer": compareOperands, "decimal": compareOperands, "datetime": compareInstants}

// orderings has the lowest and the highest order that satisfy each relation.
var orderings = map[string][2]int{"equal": {0, 0}, "less": {-1, -1}, "at_most": {-1, 0}, "greater": {1, 1}, "at_least": {0, 1}}

var textTests = map[string]func(a, b string) bool{"contains": strings.Contains, "starts_with": strings.HasPrefix, "ends_with": strings.HasSuffix}

// comparison compares values in plain notation. Text is trimmed and case-sensitive. An empty value equals only another
// empty one, and is neither less nor greater than any.
func comparison(o *options) Function {
	name, negated := strings.CutPrefix(o.Is, "not_")
	holds := relation(name, o.Type)
	isEquality := name == "equal"
	return func(args Arguments) (Value, error) {
		if isEquality && args.at(0) == args.at(1) {
			return boolean(!negated), nil
		}
		a, b := trim(args.at(0).Text), trim(args.at(1).Text)
		if a == "" || b == "" {
			return boolean((isEquality && a == b) != negated), nil
		}
		result, err := holds(a, b)
		return boolean(result != negated), err
	}
}

// relation returns the test for two values that are not empty.
func relation(name, valueType string) func(a, b string) (bool, error) {
	if test, ok := textTests[name]; ok {
		return func(a, b string) (bool, error) {
			if !utf8.ValidString(b) { // it can match half of a pair
				a, b = splitPairs(a), splitPairs(b)
			}
			return test(a, b), nil
		}
	}
	compare, ok := orders[valueType]
	if !ok {
		compare = func(a, b string) (int, error) { return compareText(a, b), nil }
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

// compareOperands is compareNumbers, and fails for text that is not a number.
func compareOperands(a, b string) (int, error) {
	found := compareNumbers(a, b)
	if found == unordered {
		return 0, SyntaxError{}
	}
	return found, nil
}

// compareNumbers is exact for plain notation. A number with an exponent, which a script may pass, counts as a float.
func compareNumbers(a, b string) int {
	if a == b {
		return 0
	}
	x, isPlainA := splitPlain(a)
	y, isPlainB := splitPlain(b)
	if !isPlainA || !isPlainB {
		return compareFloats(floatOf(a), floatOf(b))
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

func splitPlain(value string) (number significantDigits, ok bool) {
	s := scanner{value}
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
