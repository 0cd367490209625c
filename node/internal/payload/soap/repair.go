package soap

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// controlPictures is the code point of ␀, which the symbols of the other control characters follow.
const controlPictures = 0x2400

// controls matches the control characters that XML 1.0 forbids, and references that may denote them.
// References in a CDATA section are text, so it also matches those sections.
var controls = regexp.MustCompile(`(?s)<!\[CDATA\[.*?\]\]>|&#x0*1?[0-9A-Fa-f];|&#0*[0-9]{1,2};|[\x00-\x08\x0b\x0c\x0e-\x1f]`)

// ParseResponse is [Message.Parse] for the response to a call. The remote operation has already run,
// so invalid characters are repaired and described in warnings. failed is whether the HTTP status
// reports an error.
func (m *Message) ParseResponse(failed bool) (warnings []string, err error) {
	m.failed = failed
	err = m.Parse()
	if e, ok := errors.AsType[*Error](err); !ok || e.TooLarge {
		return nil, err
	}
	if !utf8.Valid(m.Text) {
		if !mayBeUTF8(m.charset, m.Text) {
			return nil, err
		}
		m.Text = mixedToUTF8(m.Text)
		warnings = append(warnings, "the response contains bytes that are not valid UTF-8; they were read as windows-1252")
	}
	if text := replaceControls(m.Text); !bytes.Equal(text, m.Text) {
		m.Text = text
		warnings = append(warnings, "the response contains control characters that XML forbids; they were replaced with their symbols, such as ␛")
	}
	if warnings == nil {
		return nil, err
	}
	m.charset = "utf-8"
	return warnings, m.Parse()
}

var declaredEncoding = regexp.MustCompile(`^\s*<\?xml[^>]*encoding\s*=\s*["']([^"']*)`)

// mayBeUTF8 reports whether an envelope declares UTF-8, ASCII or no character set.
func mayBeUTF8(label string, text []byte) bool {
	head := text[:min(len(text), 200)]
	if m := declaredEncoding.FindSubmatch(head); m != nil {
		label = cmp.Or(label, string(m[1]))
	}
	switch strings.ToLower(label) {
	case "", "utf-8", "utf8", "us-ascii":
		return !bytes.Contains(head[:min(len(head), 8)], []byte{0}) // UTF-16
	}
	return false
}

// mixedToUTF8 reads each byte that is not valid UTF-8 as windows-1252.
func mixedToUTF8(text []byte) []byte {
	out := make([]byte, 0, len(text)+len(text)/8)
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if r == utf8.RuneError && size == 1 {
			r = charmap.Windows1252.DecodeByte(text[0])
		}
		out, text = utf8.AppendRune(out, r), text[size:]
	}
	return out
}

func replaceControls(text []byte) []byte {
	symbol := func(r rune) rune {
		if r < ' ' && r != '\t' && r != '\n' && r != '\r' {
			return controlPictures + r
		}
		return r
	}
	return controls.ReplaceAllFunc(text, func(match []byte) []byte {
		digits, isReference := strings.CutPrefix(string(match), "&#")
		if !isReference {
			return bytes.Map(symbol, match)
		}
		base := 10
		if digits[0] == 'x' {
			base, digits = 16, digits[1:]
		}
		if n, err := strconv.ParseInt(strings.TrimSuffix(digits, ";"), base, 32); err == nil && symbol(rune(n)) != rune(n) {
			return utf8.AppendRune(nil, symbol(rune(n)))
		}
		return match
	})
}
