package value

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
)

// IsASCII reports whether a text has no other characters.
func IsASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// Upper is JavaScript's toUpperCase.
func Upper(s string) string {
	if IsASCII(s) {
		return strings.ToUpper(s)
	}
	return cases.Upper(language.Und).String(s)
}

// Lower is JavaScript's toLowerCase.
func Lower(s string) string {
	if IsASCII(s) {
		return strings.ToLower(s)
	}
	out := make([]byte, 0, len(s))
	followsCased := false
	for s != "" {
		r, size := DecodeRune(s)
		s = s[size:]
		switch {
		case r == 'İ':
			out = append(out, "i\u0307"...)
		case r == 'Σ' && followsCased && !startsCased(s):
			out = append(out, "ς"...)
		default:
			out = AppendRune(out, unicode.ToLower(r))
		}
		if !isCaseIgnorable(r) {
			followsCased = isCased(r)
		}
	}
	return string(out)
}

// startsCased reports whether a word continues, so that a sigma before it is not final.
func startsCased(s string) bool {
	for _, r := range s {
		if !isCaseIgnorable(r) {
			return isCased(r)
		}
	}
	return false
}

func isCased(r rune) bool {
	return unicode.IsLower(r) || unicode.IsUpper(r) || r >= utf8.RuneSelf && unicode.In(r, unicode.Lt, unicode.Other_Lowercase, unicode.Other_Uppercase)
}

// isCaseIgnorable is Unicode's property. Unlike in package cases, it prevails if a character is also cased.
func isCaseIgnorable(r rune) bool {
	const insideWords = "'.:\u00b7\u0387\u055f\u05f4\u2018\u2019\u2024\u2027\ufe13\ufe52\ufe55\uff07\uff0e\uff1a"
	if r <= unicode.MaxLatin1 && unicode.IsLetter(r) {
		return false
	}
	return strings.ContainsRune(insideWords, r) || unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf, unicode.Lm, unicode.Sk)
}
