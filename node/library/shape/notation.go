package shape

import (
	"encoding/json"
	"regexp"
	"strings"
	"time"

	"signalbox.internal/node/library/number"
)

// Notation says how numbers and dates are written. The zero value reads plain numbers such as
// 1249.50 and ISO 8601 dates.
type Notation struct {
	// Decimal is the decimal mark, '.' or ','. Setting it also allows the thousands separators of
	// that convention, and a trailing minus sign.
	Decimal byte
	// Dates is the format of dates that are not written as ISO 8601.
	Dates DateFormat
	// CommaLikely means that the source probably uses decimal commas, as a table with semicolons
	// does. Unless Decimal is set, 1.250 is then ambiguous.
	CommaLikely bool
	// Zone is the time zone of timestamps without a UTC offset. If it is nil, they are rejected.
	Zone *time.Location
}

// Option names a part of a [Notation].
type Option int

// The options that a [Mismatch] can refer to.
const (
	NoOption Option = iota
	DecimalOption
	DatesOption
	ZoneOption
)

// In returns a shape that reads strings in the given notation.
func (s *Shape) In(n Notation) *Shape {
	if s == nil || s.notation == n {
		return s
	}
	other := *s
	other.notation = n
	return &other
}

// Number reads a number in this notation and returns it as JSON.
func (n Notation) Number(word string) (json.Number, bool) { return n.number(word, false) }

// number reads a number. If whole is set, a fraction must consist of zeros, which are dropped.
func (n Notation) number(word string, whole bool) (json.Number, bool) {
	if n.Decimal != 0 {
		word = plainNumber(word, n.Decimal)
	} else if n.CommaLikely && Ambiguous(word) {
		return "", false
	}
	value, ok := readNumber(word, whole)
	if digits := strings.TrimPrefix(string(value), "-"); whole && leadingDigits(digits) < len(digits) {
		_, fraction, _ := strings.Cut(number.Plain(string(value)), ".")
		return value, strings.Trim(fraction, "0") == ""
	}
	return value, ok
}

// digits reads a number that the schema represents as a string.
func (n Notation) digits(word string, whole bool) (string, bool) {
	n.CommaLikely = n.CommaLikely || whole // 12.000 has never been an int64
	value, ok := n.number(word, whole)
	if strings.IndexByte(word, 'e') < 0 && strings.IndexByte(word, 'E') < 0 {
		return value.String(), ok
	}
	if whole {
		return "", false // a spreadsheet has rounded an identifier
	}
	text := number.Plain(value.String())
	return text, ok && len(text) <= len(word)+maxZeros
}

// maxZeros bounds how much longer a number gets without its exponent.
const maxZeros = 40

var oneGroup = regexp.MustCompile(`^[-+]?[1-9][0-9]{0,2}[.,][0-9]{3}$`)

// Ambiguous reports whether the only mark in a word can be a decimal mark or a thousands separator.
func Ambiguous(word string) bool {
	return len(word) > 4 && !isDigit(word[len(word)-4]) && oneGroup.MatchString(word)
}

func isDigit(c byte) bool { return c-'0' <= 9 }

func leadingDigits(text string) int {
	i := 0
	for i < len(text) && isDigit(text[i]) {
		i++
	}
	return i
}

// plainNumber rewrites a number with the given decimal mark for readNumber. It returns an empty
// string if the digits are not grouped in threes.
func plainNumber(word string, mark byte) string {
	sign := ""
	switch {
	case strings.HasPrefix(word, "-"), strings.HasPrefix(word, "+"):
		sign, word = word[:1], word[1:]
	case strings.HasPrefix(word, "\u2212"):
		sign, word = "-", word[len("\u2212"):]
	case strings.HasSuffix(word, "-"):
		sign, word = "-", word[:len(word)-1]
	}
	size := leadingDigits(word)
	whole, rest := word[:size], word[size:]
	if separator := groupSeparator(rest, mark); separator != "" {
		if size == 0 || size > 3 || whole[0] == '0' {
			return ""
		}
		from := rest
		for strings.HasPrefix(rest, separator) {
			if rest = rest[len(separator):]; leadingDigits(rest) != 3 {
				return ""
			}
			rest = rest[3:]
		}
		whole += strings.ReplaceAll(from[:len(from)-len(rest)], separator, "")
	}
	switch {
	case rest != "" && rest[0] == mark:
		return sign + whole + "." + rest[1:]
	case rest == "" || rest[0]|0x20 == 'e':
		return sign + whole + rest
	}
	return ""
}

// groupSeparator returns the thousands separator that text starts with, if any.
func groupSeparator(text string, mark byte) string {
	if text == "" || text[0] == mark {
		return ""
	}
	for _, separator := range []string{".", ",", " ", "'", "\u00a0", "\u202f", "\u2009", "\u2019"} {
		if strings.HasPrefix(text, separator) {
			return separator
		}
	}
	return ""
}

// readNumber reads a number with a decimal point, including the forms that JSON lacks: +5, .5,
// 5. and 007. If whole is set, zeros at the end of the fraction are dropped.
func readNumber(text string, whole bool) (json.Number, bool) {
	rest, negative := strings.CutPrefix(text, "-")
	if !negative {
		rest = strings.TrimPrefix(rest, "+")
	}
	size := leadingDigits(rest)
	before, after, rest := rest[:size], "", rest[size:]
	if rest != "" && rest[0] == '.' {
		size = 1 + leadingDigits(rest[1:])
		after, rest = rest[:size], rest[size:]
	}
	if before == "" && len(after) < 2 || rest != "" && !isExponent(rest) {
		return "", false
	}
	if before = strings.TrimLeft(before, "0"); before == "" {
		before = "0"
	}
	if whole && rest == "" {
		after = strings.TrimRight(after, "0")
	}
	if after == "." {
		after = ""
	}
	sign := ""
	if negative {
		sign = "-"
	}
	if sign+before+after+rest == text { // the comparison does not allocate
		return json.Number(text), true
	}
	return json.Number(sign + before + after + rest), true
}

func isExponent(text string) bool {
	digits := text[1:]
	if digits != "" && (digits[0] == '-' || digits[0] == '+') {
		digits = digits[1:]
	}
	return text[0]|0x20 == 'e' && digits != "" && leadingDigits(digits) == len(digits)
}

// explainNumber says why a word is not a number in this notation.
func (n Notation) explainNumber(word string, whole bool) Mismatch {
	kind, form := "a number", map[byte]string{0: "1249.50", '.': "1,249.50", ',': "1.249,50"}[n.Decimal]
	if whole {
		kind, form = "an integer", "1249"
	}
	m := mismatch(word, kind, form)
	_, withPoint := readNumber(plainNumber(word, '.'), false)
	_, withComma := readNumber(plainNumber(word, ','), false)
	_, fractional := n.number(word, false)
	switch {
	case n.Decimal == 0 && Ambiguous(word):
		m.Message, m.Option = "is ambiguous: the mark can be a thousands separator or a decimal mark", DecimalOption
	case fractional: // no option makes it an integer
	case n.Decimal == 0 && withComma && !withPoint && strings.Contains(word, ","):
		m.Message, m.Option = "has a decimal comma; expected "+kind+" such as "+form, DecimalOption
	case withPoint || withComma:
		m.Option = DecimalOption
	}
	return m
}
