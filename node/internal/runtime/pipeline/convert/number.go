package convert

import (
	"math"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	changedText = reject.Reason{
		Code: "changed_as_number",
		Text: cited + "would be changed by storing it as a number; store it as text, which needs a text column in a table, " +
			"or choose a numeric type for its source and target fields",
	}
	notInteger       = reject.Reason{Code: "not_integer", Text: cited + "is not an integer"}
	shortenedInteger = reject.Reason{
		Code: "not_integer",
		Text: cited + "is not an integer with all its digits, because a spreadsheet has shortened it; format the column as text, and export it again",
	}
	belowMinimum  = reject.Reason{Code: "out_of_range", Text: cited + "is less than the target's minimum of {limit}"}
	aboveMaximum  = reject.Reason{Code: "out_of_range", Text: cited + "is greater than the target's maximum of {limit}"}
	tooManyDigits = reject.Reason{
		Code: "too_many_digits",
		Text: cited + "has more digits than the target's floating-point type stores; round it, or use another type",
	}
	notMultiple = reject.Reason{Code: "not_multiple", Text: cited + "is not a multiple of {limit}"}
	tooPrecise  = reject.Reason{Code: "too_precise", Text: cited + "has more than {limit} decimal places"}
)

// identifierSyntax matches numbers that are more probably codes or phone numbers.
var identifierSyntax = lazyPattern(`^(\+|-?0\d|\d+([eE]\d+|( \d+)+)$)`)

// shortenedSyntax matches what a spreadsheet makes of an integer with twelve or more digits.
var shortenedSyntax = lazyPattern(`^-?\d[.,]\d{1,9}E\+1[1-9]$`)

func isShortened(word string) bool {
	return strings.Contains(word, "E+") && shortenedSyntax().MatchString(word)
}

// toDecimal reads a number, and rejects it if the target would change its value.
func toDecimal(o *options) Converter { return numberConverter(o, false) }

// toInteger is like toDecimal, and rejects a fraction.
func toInteger(o *options) Converter { return numberConverter(o, true) }

// numberConverter passes short numbers in plain notation through, unless an option may change or reject them.
func numberConverter(o *options, isInteger bool) Converter {
	general := anyNumberConverter(o, isInteger)
	hasLimits := o.given.Without("default", "required", "nullable", "guessed", "as", "decimal").Len() > 0
	if hasLimits || o.As == "comma" || o.Decimal == "comma" || o.Decimal == "unknown" {
		return general
	}
	asNumber := o.As == "number"
	return func(v any) (any, error) {
		word, isText := v.(string)
		if number, isNumber := v.(value.Number); isNumber {
			word = string(number)
		}
		switch {
		case len(word) > exactDigits || !isCanonical(word, '.') || isInteger && strings.Contains(word, "."):
			return general(v)
		case asNumber:
			return value.NumberOf(word), nil
		case isText:
			return v, nil
		}
		return word, nil
	}
}

func anyNumberConverter(o *options, isInteger bool) Converter {
	o.inRangeLength = lengthWithin(string(o.Min), string(o.Max))
	return acceptingBits(converter(o, func(word string, from origin) (converted, error) {
		number, err := o.readNumber(word, from)
		if err == nil && isInteger && from == fromText && isShortened(word) {
			err = because(shortenedInteger)
		}
		if err == nil && isInteger {
			number, err = fitScale(o.rounded(number), 0, false)
		}
		if err == nil {
			number, err = o.fit(number)
		}
		switch {
		case err != nil:
			return converted{}, err
		case o.As == "number":
			return converted{literal: value.NumberOf(number)}, nil
		case o.As == "comma":
			number = strings.Replace(number, ".", ",", 1)
		}
		return converted{text: number}, nil
	}))
}

func (o *options) readNumber(word string, from origin) (string, error) {
	// The source's notation does not apply to JSON numbers and defaults.
	mark := ""
	if from == fromText {
		mark = o.Decimal
	}
	if mark == "either" { // EDIFACT has no thousands separators
		word, mark = strings.Replace(word, ",", ".", 1), ""
	}
	if number, ok := readCanonical(word, mark); ok {
		return number, nil
	}
	number, err := parseNumber(word, mark)
	if err == nil && from == fromText && o.Guessed && identifierSyntax().MatchString(word) {
		return "", because(changedText)
	}
	return number, err
}

// WithComma writes a number, or with isPlain also text in plain notation, with a decimal comma. Other values are unchanged.
func WithComma(v any, isPlain bool) (any, error) {
	number, isNumber := v.(value.Number)
	isLongInteger := isNumber && !strings.ContainsAny(string(number), ".eE") && number.IsLong()
	if !isPlain && (!isNumber || isLongInteger) {
		return v, nil
	}
	text, err := TextOf(v, "")
	if text == "" {
		return nil, err
	}
	return converted{text: strings.Replace(text, ".", ",", 1)}.valueFor(v), nil
}

func (o *options) rounded(number string) string {
	if o.Round == nil {
		return number
	}
	return round(number, *o.Round)
}

// fit returns a number as the target stores it, and rejects it if that would change its value.
func (o *options) fit(number string) (_ string, err error) {
	number = o.rounded(number)
	if o.Scale != nil {
		if number, err = fitScale(number, *o.Scale, o.Zeros == "pad"); err != nil {
			return "", err
		}
	}
	if o.Zeros == "trim" {
		number = trimZeros(number)
	}
	mayExceed := len(number) > o.inRangeLength
	switch {
	case o.Zeros == "reject" && number != trimZeros(number):
		return "", because(changedText)
	case mayExceed && o.Min != "" && CompareNumbers(number, string(o.Min)) < 0:
		return "", because(belowMinimum, "limit", string(o.Min))
	case mayExceed && o.Max != "" && CompareNumbers(number, string(o.Max)) > 0:
		return "", because(aboveMaximum, "limit", string(o.Max))
	case o.Digits != nil && !o.fitsFloat(number):
		return "", because(tooManyDigits)
	}
	return number, nil
}

// lengthWithin returns a length up to which the text of every number is within a range.
func lengthWithin(lowest, highest string) int {
	low, isPlainLow := splitPlain(lowest)
	high, isPlainHigh := splitPlain(highest)
	if !isPlainLow || !isPlainHigh || low.sign >= 0 || high.sign <= 0 {
		return 0
	}
	return min(len(low.whole), len(high.whole)) - 1
}

// fitScale removes the decimal places beyond scale, which must be zeros. With pad, it adds the missing ones.
func fitScale(number string, scale int, pad bool) (string, error) {
	whole, fraction, _ := strings.Cut(number, ".")
	switch {
	case scale < 0 && !isZero(whole[max(len(whole)+scale, 0):]+fraction):
		return "", because(notMultiple, "limit", value.Float(math.Pow10(-scale)))
	case scale == 0 && !isZero(fraction):
		return "", because(notInteger)
	case scale <= 0:
		return whole, nil
	case scale >= len(fraction) && pad:
		return withPlaces(number, scale), nil
	case scale >= len(fraction):
		return number, nil
	case !isZero(fraction[scale:]):
		return "", because(tooPrecise, "limit", scale)
	}
	return number[:len(whole)+1+scale], nil
}

// withPlaces adds zeros to a number that has at most so many decimal places.
func withPlaces(number string, places int) string {
	own := placesOf(number)
	if own == 0 && places > 0 {
		number += "."
	}
	return number + zeros(places-own)
}

func placesOf(number string) int {
	_, fraction, _ := strings.Cut(number, ".")
	return len(fraction)
}

func trimZeros(number string) string {
	if !strings.Contains(number, ".") {
		return number
	}
	return strings.TrimSuffix(strings.TrimRight(number, "0"), ".")
}
