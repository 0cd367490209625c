package convert

import (
	"math"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// This file has the rules of JavaScript that differ from Go's, and that package value lacks.

// spaceClass is \s.
const spaceClass = `[\t-\r\p{Zs}\x{2028}\x{2029}\x{feff}]`

// CharacterCount counts code points. An unpaired surrogate is one.
func CharacterCount(s string) (count int) {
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
		r, size := value.DecodeRune(s)
		if utf16.IsSurrogate(r) {
			units = append(units, uint16(r))
		} else {
			units = utf16.AppendRune(units, r)
		}
		s = s[size:]
	}
	return units
}

// isLonger reports whether s has more than limit code units.
func isLonger(s string, limit int) bool {
	return len(s) > limit && (len(s) > 3*limit || value.Length(s) > limit)
}

// CompareText orders by code units. That differs from the order of bytes only from the surrogates on.
func CompareText(a, b string) int {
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

// FloatOf is JavaScript's Number, for decimal notation.
func FloatOf(s string) float64 {
	s = value.Trim(s)
	if s == "" {
		return 0
	}
	if !isCanonical(s, '.') && !floatSyntax().MatchString(s) {
		return math.NaN()
	}
	return nearestFloat(s)
}

// nearestFloat reads a number whose syntax is valid.
func nearestFloat(s string) float64 { return value.Number(s).Float() }
