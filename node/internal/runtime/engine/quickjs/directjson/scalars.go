//go:build amd64 || arm64

package directjson

import (
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	lib "modernc.org/libquickjs"
)

// plain reports whether a character is ASCII that JSON writes without an escape.
func plain[C byte | uint16](c C) bool { return c-' ' < utf8.RuneSelf-' ' && c != '"' && c != '\\' }

// plainEnd returns the index of the first byte at or after from that is not plain.
func plainEnd(data []byte, from int) int {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	for ; from+8 <= len(data); from += 8 {
		// A subtraction sets the high bit of a control character, quote or backslash, and borrows only from later bytes.
		word := binary.LittleEndian.Uint64(data[from:])
		if found := (word | (word - ' '*ones) | ((word ^ '"'*ones) - ones) | ((word ^ '\\'*ones) - ones)) & highs; found != 0 {
			return from + bits.TrailingZeros64(found)/8
		}
	}
	for from < len(data) && plain(data[from]) {
		from++
	}
	return from
}

// string reads the string whose opening quote is next.
func (p *parser) string() (value, bool) {
	start := p.at + 1
	end := plainEnd(p.data, start)
	if end == len(p.data) || p.data[end] != '"' {
		return p.decodedString(start)
	}
	s := p.allocString(end-start, false)
	if s == 0 {
		return value{}, false
	}
	narrow, _ := characters(s)
	copy(narrow, p.data[start:end])
	p.at = end + 1
	return tagged(lib.EJS_TAG_STRING, uint64(s)), true
}

// decodedString reads a string that has escapes or characters beyond ASCII.
func (p *parser) decodedString(start int) (value, bool) {
	units, all := p.units[:0], rune(0)
	for p.at = start; p.at == len(p.data) || p.data[p.at] != '"'; {
		r, size := character(p.data[p.at:])
		if size == 0 {
			return value{}, false
		}
		p.at, all = p.at+size, all|r
		if r > math.MaxUint16 {
			units = utf16.AppendRune(units, r)
		} else {
			units = append(units, uint16(r))
		}
	}
	p.at, p.units = p.at+1, units
	s := p.allocString(len(units), all > math.MaxUint8)
	if s == 0 {
		return value{}, false
	}
	narrow, wide := characters(s)
	copy(wide, units)
	for i := range narrow {
		narrow[i] = byte(units[i])
	}
	return tagged(lib.EJS_TAG_STRING, uint64(s)), true
}

// The characters that have a short escape, and the letters of those escapes.
const (
	escapedCharacters = "\"\\\b\f\n\r\t/"
	escapeLetters     = `"\bfnrt/`
)

// character decodes the first character or escape of a string's content; size is 0 if it is invalid.
func character(data []byte) (r rune, size int) {
	switch {
	case len(data) < 2 || data[0] < ' ':
		return 0, 0
	case data[0] >= utf8.RuneSelf:
		if r, size = utf8.DecodeRune(data); size == 1 {
			return 0, 0
		}
		return r, size
	case data[0] != '\\':
		return rune(data[0]), 1
	case data[1] == 'u' && len(data) >= 6:
		if unit, err := strconv.ParseUint(string(data[2:6]), 16, 16); err == nil {
			return rune(unit), 6
		}
	}
	if i := strings.IndexByte(escapeLetters, data[1]); i >= 0 {
		return rune(escapedCharacters[i]), 2
	}
	return 0, 0
}

// exactDigits is how many decimal digits a float64 always holds.
const exactDigits = 15

func (p *parser) number() (value, bool) {
	start := p.at
	negative := p.acceptText("-")
	mantissa, whole := p.digits(0)
	if whole == 0 || whole > 1 && p.data[p.at-whole] == '0' {
		return value{}, false
	}
	fraction := 0
	if p.acceptText(".") {
		if mantissa, fraction = p.digits(mantissa); fraction == 0 {
			return value{}, false
		}
	}
	exponent := p.acceptText("e") || p.acceptText("E")
	if exponent {
		_ = p.acceptText("+") || p.acceptText("-")
		p.digits(0)
	}
	padded := fraction > 0 && p.data[p.at-1] == '0'
	if p.exact && (exponent || padded || p.at-start > exactDigits) {
		return value{}, false
	}
	if exponent || whole+fraction > exactDigits {
		f, err := strconv.ParseFloat(string(p.data[start:p.at]), 64)
		return number(f), err == nil
	}
	f := float64(mantissa) / math.Pow10(fraction) // both are exact, so the quotient is correctly rounded
	if negative {
		f = -f
	}
	return number(f), true
}

// digits appends the next digits to n, which may overflow, and counts them.
func (p *parser) digits(n uint64) (result uint64, count int) {
	for ; p.at < len(p.data) && p.data[p.at]-'0' <= 9; p.at++ {
		n = n*10 + uint64(p.data[p.at]-'0')
		count++
	}
	return n, count
}

// extremePowerOfTwo reports whether f is a power of two with a long decimal form. QuickJS
// writes some of those with one more digit than Go does.
func extremePowerOfTwo(f float64) bool {
	fraction, exponent := math.Frexp(math.Abs(f))
	return fraction == 0.5 && (exponent < -20 || exponent > 53)
}

// appendFloat writes a finite f as JSON.stringify does, unless it is an extreme power of two.
func appendFloat(out []byte, f float64) []byte {
	switch size := math.Abs(f); {
	case size == 0:
		return append(out, '0')
	case size < 1e12 && math.Round(size*100)/100 == size: // with so few digits, no shorter text has this value
		return appendCents(out, f < 0, uint64(math.Round(size*100)))
	case size >= 1e-6 && size < 1e21:
		return strconv.AppendFloat(out, f, 'f', -1, 64)
	}
	out = strconv.AppendFloat(out, f, 'e', -1, 64)
	if n := len(out); out[n-4] == 'e' && out[n-2] == '0' { // e-07 is written e-7
		out = append(out[:n-2], out[n-1])
	}
	return out
}

// appendCents writes a number of hundredths without trailing zeros.
func appendCents(out []byte, negative bool, cents uint64) []byte {
	if negative {
		out = append(out, '-')
	}
	out = strconv.AppendUint(out, cents/100, 10)
	if cents%100 != 0 {
		out = append(out, '.', byte('0'+cents/10%10))
	}
	if cents%10 != 0 {
		out = append(out, byte('0'+cents%10))
	}
	return out
}

// appendCharacters writes a string's content as JSON.stringify does. It declines a lone
// surrogate, and stops once escapes have taken out beyond limit bytes.
func appendCharacters[C byte | uint16](out []byte, s []C, limit int) ([]byte, bool) {
	const hex = "0123456789abcdef"
	for i := 0; i < len(s); i++ {
		switch r := rune(s[i]); {
		case plain(s[i]):
			out = append(out, byte(r))
		case len(out) > limit:
			return out, false
		case r < utf8.RuneSelf:
			if short := strings.IndexByte(escapedCharacters, byte(r)); short >= 0 {
				out = append(out, '\\', escapeLetters[short])
			} else {
				out = append(out, '\\', 'u', '0', '0', hex[r>>4], hex[r&0xf])
			}
		case utf16.IsSurrogate(r):
			if i++; i == len(s) {
				return out, false
			}
			if r = utf16.DecodeRune(r, rune(s[i])); r == utf8.RuneError {
				return out, false
			}
			fallthrough
		default:
			out = utf8.AppendRune(out, r)
		}
	}
	return out, true
}
