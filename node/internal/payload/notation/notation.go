// Package notation decides whether the numbers and dates of a table are written as configured. One value cannot
// show that, because 3.125 and 03/04/2027 are valid in two notations. The package converts nothing.
package notation

import (
	"regexp"
	"strconv"
	"strings"

	"signalbox.internal/node/library/shape"
)

// Evidence is what one value shows.
type Evidence int

// The kinds of evidence.
const (
	None       Evidence = iota // the value means the same in each notation, or is valid in none
	Ambiguous                  // it is valid in both, with different meanings
	Configured                 // it is valid only in the configured notation
	Other                      // it is valid only in another one
	Respelled                  // it is a date with another separator or length of the year, which does not show another order
)

// Plain is the notation of numbers without a configured mark: a decimal point, and no thousands separators.
const Plain = "plain"

// Unknown is [Plain] in a table. The conversion rejects 1.250 unless the table confirms the point, so a contradiction
// does not fail the input.
const Unknown = "unknown"

// Classifier returns the evidence of a trimmed value.
type Classifier func(value string) Evidence

// ClassifierOf returns the classifier for point, comma, [Plain], [Unknown] or a date pattern. It returns nil for a
// notation that cannot be mistaken for another one, such as a pattern that starts with the year.
func ClassifierOf(notation string) Classifier {
	switch notation {
	case "point":
		return numbers('.', ',')
	case "comma":
		return numbers(',', '.')
	case Plain, Unknown:
		return plainNumbers(numbers('.', ','))
	}
	return dates(notation)
}

// IsDecimalMark reports whether a notation applies to numbers.
func IsDecimalMark(notation string) bool { return notation == "point" || notation == "comma" }

func evidenceOf(configured, other bool) Evidence {
	switch {
	case configured && other:
		return Ambiguous
	case configured:
		return Configured
	case other:
		return Other
	}
	return None
}

func numbers(configured, other byte) Classifier {
	return func(value string) Evidence {
		value = strings.TrimFunc(value, func(r rune) bool { return r < '0' || r > '9' }) // a sign, currency or unit
		if !strings.ContainsAny(value, ".,") {
			return None
		}
		_, isConfigured := shape.Notation{Decimal: configured}.Number(value)
		_, isOther := shape.Notation{Decimal: other}.Number(value)
		return evidenceOf(isConfigured, isOther)
	}
}

// plainNumbers adapts the classifier for a decimal point. 1,250 is then rejected, so it cannot be misread.
func plainNumbers(withPoint Classifier) Classifier {
	return func(value string) Evidence {
		evidence := withPoint(value)
		if evidence == Ambiguous && strings.Contains(value, ",") {
			return None
		}
		return evidence
	}
}

// The groups of a date are its first part, separator, second part and year.
var (
	datePattern   = regexp.MustCompile(`(?i)^(?:(dd?)([-./ ]*)mm?|mm?([-./ ]*)dd?)[-./, ]*(yyyy|yy)`)
	separatedDate = regexp.MustCompile(`^(\d\d?)([-./ ]+)(\d\d?)[-./, ]+(\d{4}|\d\d)(?:\D|$)`)
	compactDate   = regexp.MustCompile(`^(\d\d)()(\d\d)(\d{4}|\d\d)`)
)

func dates(pattern string) Classifier {
	parts := datePattern.FindStringSubmatch(pattern)
	if parts == nil {
		return nil
	}
	dayFirst := parts[1] != ""
	separator := parts[2] + parts[3]
	yearDigits := len(parts[4])
	return func(value string) Evidence {
		date := separatedDate.FindStringSubmatch(value)
		if date == nil && separator == "" {
			date = compactDate.FindStringSubmatch(value)
		}
		if date == nil {
			return None
		}
		day, _ := strconv.Atoi(date[1])
		month, _ := strconv.Atoi(date[3])
		if !dayFirst {
			day, month = month, day
		}
		switch isRespelled := date[2] != separator || len(date[4]) != yearDigits; {
		case isRespelled && isDate(day, month):
			return Respelled
		case isRespelled:
			return evidenceOf(false, isDate(month, day))
		case day == month:
			return None
		}
		return evidenceOf(isDate(day, month), isDate(month, day))
	}
}

func isDate(day, month int) bool { return day >= 1 && day <= 31 && month >= 1 && month <= 12 }
