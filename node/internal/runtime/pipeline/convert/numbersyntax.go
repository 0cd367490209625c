package convert

import (
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
)

const maxNumberLength = 1000

var (
	notNumber         = reject.Reason{Code: "not_number", Text: cited + "is not a number"}
	notNumberWithMark = reject.Reason{Code: "not_number", Text: cited + "is not a number with a decimal {mark}"}
	notNumberSetMark  = reject.Reason{Code: "not_number", Text: cited + "is not a number; set the decimal mark"}
	ambiguousNumber   = reject.Reason{Code: "ambiguous_number", Text: cited + "is ambiguous; set the decimal mark"}
)

// numberNotation is a way to write numbers.
type numberNotation struct {
	signs      []string
	separators []string // of thousands
	mark       string
	// trailingMinus allows a sign at the end.
	trailingMinus bool
}

var (
	plainNumbers = numberNotation{signs: []string{"-", "+"}, mark: "."}
	pointNumbers = markedNotation(".", ",")
	commaNumbers = markedNotation(",", ".")

	commaBetweenDigits = lazyPattern(`\d,\d`)
)

func markedNotation(mark, separator string) numberNotation {
	return numberNotation{
		signs: []string{"-", "+", "−"}, separators: []string{separator, "'", "’", " ", "\u00a0", "\u202f"}, mark: mark, trailingMinus: true,
	}
}

// writtenNumber has the parts of a number, without separators.
type writtenNumber struct {
	negative                  bool
	whole, fraction, exponent string
}

// scanner consumes a text from its start.
type scanner struct{ rest string }

// accept consumes and returns the first option that follows, or "".
func (s *scanner) accept(options ...string) string {
	if s.rest == "" {
		return ""
	}
	for _, option := range options {
		if option != "" && s.rest[0] == option[0] && strings.HasPrefix(s.rest, option) {
			s.rest = s.rest[len(option):]
			return option
		}
	}
	return ""
}

func (s *scanner) digits() string {
	end := 0
	for end < len(s.rest) && s.rest[end]-'0' <= 9 {
		end++
	}
	digits := s.rest[:end]
	s.rest = s.rest[end:]
	return digits
}

// whole consumes an integer, whose groups of three digits all have the same separator.
func (s *scanner) whole(separators []string) (digits string, ok bool) {
	digits = s.digits()
	if !isFirstGroup(digits) || s.rest == "" {
		return digits, true
	}
	for separator := s.accept(separators...); separator != ""; separator = s.accept(separator) {
		group := s.digits()
		if len(group) != 3 {
			return "", false
		}
		digits += group
	}
	return digits, true
}

func isFirstGroup(digits string) bool { return digits != "" && len(digits) <= 3 && digits[0] != '0' }

func (n *numberNotation) scan(word string) (number writtenNumber, ok bool) {
	s := scanner{word}
	sign := s.accept(n.signs...)
	if number.whole, ok = s.whole(n.separators); !ok {
		return number, false
	}
	if s.accept(n.mark) != "" {
		if number.fraction = s.digits(); number.fraction == "" {
			return number, false
		}
	}
	if s.accept("e", "E") != "" {
		exponentSign := s.accept("-", "+")
		digits := s.digits()
		if digits == "" || len(digits) > 3 {
			return number, false
		}
		number.exponent = exponentSign + digits
	}
	if sign == "" && n.trailingMinus {
		sign = s.accept("-")
	}
	number.negative = sign != "" && sign != "+"
	return number, s.rest == "" && (number.whole != "" || number.fraction != "")
}

// plain returns the number without an exponent, leading zeros or a negative zero.
func (n writtenNumber) plain() string {
	whole, fraction := n.whole, n.fraction
	if n.exponent != "" {
		exponent, _ := strconv.Atoi(n.exponent) //nolint:errcheck // it has at most three digits
		point := len(whole) + exponent
		digits := zeros(-point) + padEnd(whole+fraction, point)
		whole, fraction = digits[:max(point, 0)], digits[max(point, 0):]
	}
	whole = strings.TrimLeft(whole, "0")
	sign := ""
	if n.negative && (whole != "" || !isZero(fraction)) {
		sign = "-"
	}
	if whole == "" {
		whole = "0"
	}
	if fraction == "" {
		return sign + whole
	}
	return sign + whole + "." + fraction
}

// isCanonical reports whether a word is a number as [writtenNumber.plain] writes it, but with a decimal mark.
func isCanonical(word string, mark byte) bool {
	unsigned, isNegative := strings.CutPrefix(word, "-")
	s := scanner{unsigned}
	whole := s.digits()
	isNegativeZero := isNegative && isZero(s.rest)
	if whole == "" || whole[0] == '0' && (len(whole) > 1 || isNegativeZero) {
		return false
	}
	if len(s.rest) > 1 && s.rest[0] == mark && s.rest[1]-'0' <= 9 {
		s.rest = s.rest[1:]
		s.digits()
	}
	return s.rest == ""
}

// readCanonical is a shortcut of parseNumber for most words.
func readCanonical(word, mark string) (string, bool) {
	switch {
	case len(word) > maxNumberLength:
		return "", false
	case mark == "comma":
		return strings.Replace(word, ",", ".", 1), isCanonical(word, ',')
	}
	return word, isCanonical(word, '.') && (mark != "unknown" || placesOf(word) != 3)
}

// parseNumber returns a number in plain notation. mark is the option decimal.
func parseNumber(word, mark string) (string, error) {
	notation := &plainNumbers
	switch mark {
	case "point":
		notation = &pointNumbers
	case "comma":
		notation = &commaNumbers
	}
	number, ok := writtenNumber{}, !isLonger(word, maxNumberLength)
	if ok {
		number, ok = notation.scan(word)
	}
	switch {
	case !ok && notation != &plainNumbers:
		return "", because(notNumberWithMark, "mark", mark)
	case !ok && commaBetweenDigits().MatchString(word):
		return "", because(notNumberSetMark)
	case !ok:
		return "", because(notNumber)
	case mark == "unknown" && isFirstGroup(number.whole) && len(number.fraction) == 3 && number.exponent == "":
		return "", because(ambiguousNumber)
	}
	return number.plain(), nil
}

func zeros(count int) string { return strings.Repeat("0", max(count, 0)) }

func padEnd(digits string, length int) string { return digits + zeros(length-len(digits)) }

// isZero reports whether a number or a part of one has no other digit than 0.
func isZero(digits string) bool {
	for i := range len(digits) {
		if digits[i]-'1' < 9 {
			return false
		}
	}
	return true
}
