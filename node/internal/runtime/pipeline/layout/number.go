package layout

import (
	"strconv"
	"strings"
)

func itoa(n int) string { return strconv.Itoa(n) }

func isDigits(text string) bool {
	for i := range len(text) {
		if text[i]-'0' > 9 {
			return false
		}
	}
	return text != ""
}

// cutSign removes the sign from a trimmed number.
func (c *Column) cutSign(text string) (digits string, isNegative bool) {
	sign, digits := text[0], text[1:]
	if c.Sign == "trailing" {
		sign, digits = text[len(text)-1], text[:len(text)-1]
	}
	if sign != '+' && sign != '-' || c.Sign == "none" {
		return text, false
	}
	return strings.TrimSpace(digits), sign == '-'
}

// readNumber returns a trimmed text that is not empty in plain notation. A decimal mark in it replaces the implied places.
func (c *Column) readNumber(text string, mark byte) (number string, ok bool) {
	digits, isNegative := c.cutSign(text)
	whole, fraction, zeros := digits, "", 0
	if !isDigits(digits) {
		at := strings.IndexByte(digits, mark)
		if at < 0 || !isDigits(digits[:at]+digits[at+1:]) {
			return "", false
		}
		whole, fraction = digits[:at], digits[at+1:]
		if fraction == "" && c.places > 0 { // see [RequirePoint]
			fraction = "0"
		}
	} else if c.places > 0 {
		at := max(len(digits)-c.places, 0)
		whole, fraction, zeros = digits[:at], digits[at:], max(c.places-len(digits), 0)
	}
	whole = strings.TrimLeft(whole, "0")
	isNegative = isNegative && (whole != "" || strings.Trim(fraction, "0") != "")
	if whole == "" {
		whole = "0"
	}
	switch sign := signOf(isNegative); {
	case fraction != "":
		return sign + whole + "." + strings.Repeat("0", zeros) + fraction, true
	case isNegative:
		return sign + whole, true
	}
	return whole, true
}

func signOf(isNegative bool) string {
	if isNegative {
		return "-"
	}
	return ""
}

// impliedDigits returns the digits of a number in plain notation, without its sign. It fails if they would lose a place.
func (c *Column) impliedDigits(unsigned string) (digits string, ok bool) {
	whole, fraction, _ := strings.Cut(unsigned, ".")
	if fraction = strings.TrimRight(fraction, "0"); len(fraction) > c.places {
		return "", false
	}
	digits = strings.TrimLeft(whole+fraction+strings.Repeat("0", c.places-len(fraction)), "0")
	if digits == "" {
		return "0", true
	}
	return digits, true
}

// lastDigits removes the leading digits that do not fit from a number in plain notation.
func (c *Column) lastDigits(number string) string {
	unsigned, isNegative := strings.CutPrefix(number, "-")
	room := c.Width - c.places
	if isNegative || c.Sign == "trailing" {
		room--
	}
	whole, _, _ := strings.Cut(unsigned, ".")
	return signOf(isNegative) + "0" + unsigned[max(len(whole)-max(room, 0), 0):]
}

// withoutLastDigit removes a check digit from the whole part of a number in plain notation.
func withoutLastDigit(number string) string {
	unsigned, isNegative := strings.CutPrefix(number, "-")
	whole, _, _ := strings.Cut(unsigned, ".")
	return signOf(isNegative) + "0" + whole[:max(len(whole)-1, 0)]
}

// isPlain reports whether a text is a number without a sign in plain notation.
func isPlain(unsigned string) bool {
	whole, fraction, hasPoint := strings.Cut(unsigned, ".")
	return isDigits(whole) && (!hasPoint || isDigits(fraction))
}
