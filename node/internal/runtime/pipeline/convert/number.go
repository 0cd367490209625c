package convert

import (
	"math"
	"strings"
)

const changedText = unconvertible("would be changed by storing it as a number; store it as text, which needs a text column in a table, " +
	"or choose a numeric type for its source and target fields")

// identifierSyntax matches numbers that are more probably codes or phone numbers.
var identifierSyntax = lazyPattern(`^(\+|-?0\d|\d+([eE]\d+|( \d+)+)$)`)

const shortenedInteger = unconvertible("is not an integer with all its digits, because a spreadsheet has shortened it; format the column as text, and export it again")

// shortenedSyntax matches what a spreadsheet makes of an integer with twelve or more digits.
var shortenedSyntax = lazyPattern(`^-?\d[.,]\d{1,9}E\+1[1-9]$`)

func isShortened(word string) bool {
	return strings.Contains(word, "E+") && shortenedSyntax().MatchString(word)
}

func toDecimal(o *options) Function { return numberConverter(o, false) }

func toInteger(o *options) Function { return numberConverter(o, true) }

func numberConverter(o *options, isInteger bool) Function {
	o.inRangeLength = lengthWithin(string(o.Min), string(o.Max))
	return converter(o, func(word string, origin Kind) (Value, error) {
		value, err := o.readNumber(word, origin)
		if err == nil && isInteger && origin == Text && isShortened(word) {
			err = shortenedInteger
		}
		if err == nil && isInteger {
			value, err = fitScale(o.rounded(value), 0, false)
		}
		if err == nil {
			value, err = o.fit(value)
		}
		switch o.As {
		case "number":
			return Value{Literal, value}, err
		case "comma":
			return text(strings.Replace(value, ".", ",", 1)), err
		}
		return text(value), err
	})
}

func (o *options) readNumber(word string, origin Kind) (string, error) {
	// The source's notation does not apply to JSON numbers and defaults.
	if origin != Text {
		return parseNumber(word, "")
	}
	value, err := parseNumber(word, o.Decimal)
	if err == nil && o.Guessed && identifierSyntax().MatchString(word) {
		return "", changedText
	}
	return value, err
}

func (o *options) rounded(value string) string {
	if o.Round == nil {
		return value
	}
	return round(value, *o.Round)
}

// fit returns a number as the target stores it, and rejects it if that would change its value.
func (o *options) fit(number string) (value string, err error) {
	value = o.rounded(number)
	if o.Scale != nil {
		if value, err = fitScale(value, *o.Scale, o.Zeros == "pad"); err != nil {
			return "", err
		}
	}
	if o.Zeros == "trim" {
		value = trimZeros(value)
	}
	mayExceed := len(value) > o.inRangeLength
	switch {
	case o.Zeros == "reject" && value != trimZeros(value):
		return "", changedText
	case mayExceed && o.Min != "" && compareNumbers(value, string(o.Min)) < 0:
		return "", unconvertiblef("is less than the target's minimum of %s", o.Min)
	case mayExceed && o.Max != "" && compareNumbers(value, string(o.Max)) > 0:
		return "", unconvertiblef("is greater than the target's maximum of %s", o.Max)
	case o.Digits != nil && !o.fitsFloat(value):
		return "", unconvertible("has more digits than the target's floating-point type stores; round it, or use another type")
	}
	return value, nil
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
func fitScale(value string, scale int, pad bool) (string, error) {
	whole, fraction, _ := strings.Cut(value, ".")
	switch {
	case scale < 0 && !isZero(whole[max(len(whole)+scale, 0):]+fraction):
		return "", unconvertible("is not a multiple of " + floatText(math.Pow10(-scale)))
	case scale == 0 && !isZero(fraction):
		return "", unconvertible("is not an integer")
	case scale <= 0:
		return whole, nil
	case scale >= len(fraction) && pad:
		return withPlaces(value, scale), nil
	case scale >= len(fraction):
		return value, nil
	case !isZero(fraction[scale:]):
		return "", unconvertiblef("has more than %d decimal places", scale)
	}
	return value[:len(whole)+1+scale], nil
}

// withPlaces adds zeros to a number that has at most so many decimal places.
func withPlaces(value string, places int) string {
	own := placesOf(value)
	if own == 0 && places > 0 {
		value += "."
	}
	return value + zeros(places-own)
}

func placesOf(value string) int {
	_, fraction, _ := strings.Cut(value, ".")
	return len(fraction)
}

func trimZeros(value string) string {
	if !strings.Contains(value, ".") {
		return value
	}
	return strings.TrimSuffix(strings.TrimRight(value, "0"), ".")
}
