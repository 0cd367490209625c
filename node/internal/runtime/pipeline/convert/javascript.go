package convert

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// This file has the rules of JavaScript that differ from Go's.

// spaceClass is \s.
const spaceClass = `[\t-\r\p{Zs}\x{2028}\x{2029}\x{feff}]`

func isSpace(r rune) bool { return r == '\ufeff' || r != '\u0085' && unicode.IsSpace(r) }

func isGraphicASCII(b byte) bool { return b > ' ' && b < utf8.RuneSelf }

func trim(s string) string {
	if s == "" || isGraphicASCII(s[0]) && isGraphicASCII(s[len(s)-1]) {
		return s
	}
	return strings.TrimFunc(s, isSpace)
}

// characterCount counts code points. An unpaired surrogate is one.
func characterCount(s string) (count int) {
	for i := range len(s) {
		if utf8.RuneStart(s[i]) {
			count++
		}
	}
	return count
}

// codeUnits converts WTF-8 to UTF-16.
func codeUnits(s string) []uint16 {
	units := make([]uint16, 0, len(s))
	for s != "" {
		r, size := utf8.DecodeRuneInString(s)
		if size == 1 && s[0] == 0xed && len(s) >= 3 {
			units, size = append(units, 0xd000|uint16(s[1]&0x3f)<<6|uint16(s[2]&0x3f)), 3
		} else {
			units = utf16.AppendRune(units, r)
		}
		s = s[size:]
	}
	return units
}

// fromCodeUnits converts UTF-16 to WTF-8.
func fromCodeUnits(units []uint16) string {
	out := make([]byte, 0, len(units))
	for i := 0; i < len(units); i++ {
		r := rune(units[i])
		if i+1 < len(units) {
			if pair := utf16.DecodeRune(r, rune(units[i+1])); pair != utf8.RuneError {
				r = pair
				i++
			}
		}
		if utf16.IsSurrogate(r) {
			out = append(out, 0xed, 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return string(out)
}

// splitPairs encodes each code unit separately.
func splitPairs(s string) string {
	var out strings.Builder
	for _, unit := range codeUnits(s) {
		out.WriteString(fromCodeUnits([]uint16{unit}))
	}
	return out.String()
}

// isLonger reports whether s has more than limit code units.
func isLonger(s string, limit int) bool {
	return len(s) > limit && (len(s) > 3*limit || len(codeUnits(s)) > limit)
}

// compareText orders by code units. That differs from the order of bytes only from the surrogates on.
func compareText(a, b string) int {
	i := 0
	for i < len(a) && i < len(b) && a[i] == b[i] {
		i++
	}
	if i < len(a) && i < len(b) && min(a[i], b[i]) >= 0xed {
		return slices.Compare(codeUnits(a[i:]), codeUnits(b[i:]))
	}
	return strings.Compare(a[i:], b[i:])
}

var floatSyntax = lazyPattern(`^[-+]?((\d+\.?\d*|\.\d+)([eE][-+]?\d+)?|Infinity)$`)

// floatOf is Number, for decimal notation.
func floatOf(s string) float64 {
	s = trim(s)
	if s == "" {
		return 0
	}
	if !floatSyntax().MatchString(s) {
		return math.NaN()
	}
	return nearestFloat(s)
}

// nearestFloat reads a number whose syntax is valid.
func nearestFloat(s string) float64 {
	f, _ := strconv.ParseFloat(s, 64) //nolint:errcheck // beyond its range, the result is an infinity
	return f
}

// floatText is String for a finite number or NaN.
func floatText(f float64) string {
	switch size := math.Abs(f); {
	case size == 0:
		return "0"
	case size >= 1e-6 && size < 1e21:
		return strconv.FormatFloat(f, 'f', -1, 64)
	}
	return strings.Replace(strconv.FormatFloat(f, 'e', -1, 64), "e-0", "e-", 1)
}
