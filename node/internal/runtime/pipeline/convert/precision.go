package convert

import (
	"fmt"
	"strconv"
	"strings"
)

// Precision is what a column stores of a number or a time. A database discards the rest without an error.
// It checks values that were not converted for their column.
type Precision struct {
	Kind  string `json:"kind" required:"true" help:"number, date, time or datetime."`
	Scale *int   `json:"scale,omitempty" help:"The decimal places of a number or a second."`
	Bits  int    `json:"bits,omitempty" help:"The size of a floating-point number."`
	Int64 bool   `json:"int64,omitempty" help:"64-bit integers are exact despite bits."`

	Driver string `json:"driver,omitempty" help:"The database that reads the text."`
}

// Loss returns what the column would do to a value and how to avoid that, or "". It allocates nothing for usual values.
func (p Precision) Loss(word string) string {
	if p.Kind == "number" {
		return p.numberLoss(word)
	}
	clock, fraction := clockIn(word)
	switch {
	case p.Kind == "date" && (!isZero(clock) || !isZero(fraction)):
		return "remove the time; remove it with the function date_part, or change the column's type"
	case p.Kind == "time" && strings.IndexByte(word, '-') == len("yyyy"):
		return "remove the date; remove it with the function format_date, or change the column's type"
	case p.Scale != nil && !isZero(fraction[min(max(*p.Scale, 0), len(fraction)):]):
		return fmt.Sprintf("change the fraction of a second; set the field's type to %s and its option round to %d", p.Kind, *p.Scale)
	}
	return ""
}

func (p Precision) numberLoss(word string) string {
	word = strings.TrimSpace(word)
	if p.obviouslyFits(word) {
		return ""
	}
	number, ok := plainNumbers.scan(word)
	if !ok {
		return ""
	}
	value := number.plain()
	switch {
	case p.Scale != nil && *p.Scale < 0 && !hasScale(value, *p.Scale):
		return "round the value; change the column's type"
	case p.Scale != nil && !hasScale(value, *p.Scale):
		return fmt.Sprintf("round the value; set the field's type to decimal and its option round to %d", *p.Scale)
	case p.Bits != 0 && !p.fitsBits(value):
		return "round the value; set the field's type to decimal and its option round, or change the column's type"
	}
	return ""
}

// obviouslyFits decides by the length of a number and of its fraction.
func (p Precision) obviouslyFits(word string) bool {
	places := 0
	for i := range len(word) {
		switch word[i] {
		case 'e', 'E':
			return false
		case '.':
			places = len(word) - i - 1
		}
	}
	isShort := p.Bits == 0 || len(word) < singleDigits || p.Bits == 64 && len(word) <= exactDigits
	return isShort && (p.Scale == nil || places <= *p.Scale)
}

// digitsOf omits the sign, the point, and the zeros at both ends.
func digitsOf(value string) string {
	return strings.Replace(strings.Trim(value, "-0."), ".", "", 1)
}

// mayBeBinary reports whether a number is as long as an inexact result of binary arithmetic, such as 0.1 + 0.2.
func mayBeBinary(value string) bool {
	const maxDigits = 17
	digits := len(digitsOf(value))
	return digits >= exactDigits && digits <= maxDigits
}

// hasScale accepts the error of binary arithmetic, because the column rounds 0.30000000000000004 to the intended value.
func hasScale(value string, scale int) bool {
	_, err := fitScale(value, scale, false)
	if err == nil || scale < 0 {
		return err == nil
	}
	_, fraction, _ := strings.Cut(value, ".")
	rest := fraction[scale:]
	return mayBeBinary(value) && (strings.HasPrefix(rest, "00000") || strings.HasPrefix(rest, "99999"))
}

// fitsBits reports whether the stored number, shown with as many digits, is the value.
func (p Precision) fitsBits(value string) bool {
	if _, err := strconv.ParseInt(value, 10, 64); err == nil && p.Int64 {
		return true
	}
	stored, err := strconv.ParseFloat(value, p.Bits)
	if err != nil {
		return false
	}
	digits := digitsOf(value)
	if isShownAs(stored, digits) {
		return true
	}
	const reliableDigits = 11 // of an inexact result of binary arithmetic
	return p.Bits == 32 && mayBeBinary(value) && isShownAs(stored, roundedDigits(nearestFloat(value), reliableDigits))
}

func isShownAs(number float64, digits string) bool {
	return digits == "" || roundedDigits(number, len(digits)) == digits
}

func roundedDigits(number float64, count int) string {
	mantissa, _, _ := strings.Cut(strconv.FormatFloat(number, 'e', count-1, 64), "e")
	return digitsOf(mantissa)
}

// clockIn returns the time of day in a date of any notation, and the fraction of its second. Both may be empty.
func clockIn(word string) (clock, fraction string) {
	start := strings.IndexByte(word, ':')
	if start < 0 {
		s := scanner{word}
		start = len("yyyyMMdd")
		if len(s.digits()) < len("yyyyMMddHHmm") {
			return "", ""
		}
	} else {
		for start > 0 && word[start-1]-'0' <= 9 {
			start--
		}
		if start > 0 && (word[start-1] == '+' || word[start-1] == '-') { // a day with a UTC offset
			return "", ""
		}
	}
	end := start
	for end < len(word) && (word[end]-'0' <= 9 || word[end] == ':') {
		end++
	}
	s := scanner{word[end:]}
	if s.accept(".", ",") != "" {
		fraction = s.digits()
	}
	return word[start:end], fraction
}
