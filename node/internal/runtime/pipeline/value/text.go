package value

import (
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

func isSurrogate(r rune) bool { return r >= 0xd800 && r <= 0xdfff }

// DecodeRune is like [utf8.DecodeRuneInString], but also reads an unpaired surrogate.
func DecodeRune(s string) (r rune, size int) {
	r, size = utf8.DecodeRuneInString(s)
	if size == 1 && startsWithSurrogate(s) {
		return 0xd000 | rune(s[1]&0x3f)<<6 | rune(s[2]&0x3f), 3
	}
	return r, size
}

func startsWithSurrogate(s string) bool {
	return len(s) >= 3 && s[0] == 0xed && s[1]&0xe0 == 0xa0 && s[2]&0xc0 == 0x80
}

// AppendRune is like [utf8.AppendRune], but also writes an unpaired surrogate.
func AppendRune(out []byte, r rune) []byte {
	if isSurrogate(r) {
		return append(out, 0xed, 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
	}
	return utf8.AppendRune(out, r)
}

// SplitPairs encodes each UTF-16 code unit separately, so that a search can match half of a character.
func SplitPairs(s string) string {
	out := make([]byte, 0, len(s))
	for s != "" {
		r, size := DecodeRune(s)
		if size == utf8.UTFMax {
			high, low := utf16.EncodeRune(r)
			out, r = AppendRune(out, high), low
		}
		out, s = AppendRune(out, r), s[size:]
	}
	return string(out)
}

// JoinPairs is the reverse of [SplitPairs]. It also repairs a concatenation in which two halves have become adjacent.
func JoinPairs(s string) string {
	const surrogateStart = 0xed
	if strings.IndexByte(s, surrogateStart) < 0 {
		return s
	}
	out := make([]byte, 0, len(s))
	for s != "" {
		r, size := DecodeRune(s)
		next, nextSize := DecodeRune(s[size:])
		if pair := utf16.DecodeRune(r, next); pair != utf8.RuneError {
			r, size = pair, size+nextSize
		}
		out, s = AppendRune(out, r), s[size:]
	}
	return string(out)
}

// IsSpace is JavaScript's \s.
func IsSpace(r rune) bool { return r == '\ufeff' || r != '\u0085' && unicode.IsSpace(r) }

// Trim is JavaScript's trim.
func Trim(s string) string {
	isGraphic := func(b byte) bool { return b > ' ' && b < utf8.RuneSelf }
	if s == "" || isGraphic(s[0]) && isGraphic(s[len(s)-1]) {
		return s
	}
	return strings.TrimFunc(s, IsSpace)
}

// Length is JavaScript's length: the number of UTF-16 code units.
func Length(s string) (units int) {
	for i := range len(s) {
		if utf8.RuneStart(s[i]) {
			units++
		}
		if s[i] >= 0xf0 {
			units++
		}
	}
	return units
}

// Prefix returns the start of a text, with at most so many UTF-16 code units. It splits no character.
func Prefix(s string, units int) string {
	for i := 0; i < len(s); {
		_, size := DecodeRune(s[i:])
		if units -= 1 + size/utf8.UTFMax; units < 0 {
			return s[:i]
		}
		i += size
	}
	return s
}
