package hl7

import (
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// formatting matches the escape sequences that have no equivalent in plain text.
var formatting = regexp.MustCompile(`^(H|N|\.(sp|in|ti|sk|ce|fi|nf) ?[-+]?\d*|Z\w+|C[[:xdigit:]]{4}|M[[:xdigit:]]{4,6})$`)

// sequenceNames are the escape sequences of the delimiters, in the order of [delimiters.all].
const sequenceNames = "FSRETP"

func (d delimiters) all() string {
	return strings.TrimSuffix(string([]byte{d.field, d.component, d.repeat, d.escape, d.subcomponent, d.truncation}), "\x00")
}

// separator returns the delimiter at an index of a [position].
func (d delimiters) separator(depth int) byte {
	return [...]byte{d.field, d.repeat, d.component, d.subcomponent}[depth]
}

// unescape decodes the escape sequences of a text. Formatting sequences stay as they are, and
// are reported. An escape character that starts no known sequence is text, as in C:\temp.
func (d delimiters) unescape(text, label string) (plain string, formatted bool, err error) {
	if strings.IndexByte(text, d.escape) < 0 {
		return text, false, nil
	}
	var out strings.Builder
	var pending []byte // of adjacent hexadecimal sequences, which can split a character
	flush := func() {
		if len(pending) == 0 {
			return
		}
		// The prefix keeps the bytes from being read as a byte order mark.
		decoded, invalid := charset.UTF8(label, append([]byte{' '}, pending...))
		pending = nil
		if invalid != nil {
			err = fault.New(codeCharset, "a hexadecimal escape sequence is not valid in the message's character set; check MSH-18, or forward it unread")
			return
		}
		out.WriteString(strings.TrimPrefix(string(decoded), " "))
	}
	write := func(s string) {
		if s != "" {
			flush()
			out.WriteString(s)
		}
	}
	escape, all := string(d.escape), d.all()
	for {
		before, rest, found := strings.Cut(text, escape)
		write(before)
		if !found {
			flush()
			return out.String(), formatted, err
		}
		name, after, closed := strings.Cut(rest, escape)
		if !closed {
			name = ""
		}
		text = after
		if i := strings.Index(sequenceNames[:len(all)], name); len(name) == 1 && i >= 0 {
			write(all[i : i+1])
		} else if data := hexadecimal(name); data != nil {
			pending = append(pending, data...)
		} else if name == ".br" {
			write("\n")
		} else if formatting.MatchString(name) {
			write(escape + name + escape)
			formatted = true
		} else {
			write(escape)
			text = rest
		}
	}
}

// hexadecimal returns the bytes of a sequence such as X0D0A, or nil.
func hexadecimal(name string) []byte {
	if digits, ok := strings.CutPrefix(name, "X"); ok && digits != "" {
		if data, err := hex.DecodeString(digits); err == nil {
			return data
		}
	}
	return nil
}

// appendEscaped appends a text so that no part of it is a delimiter, a control character or [Null].
func (d delimiters) appendEscaped(out []byte, text string) []byte {
	if text == string(Null) {
		return append(out, d.escape, 'X', '2', '2', d.escape, '"')
	}
	all := d.all()
	for i := range len(text) {
		c := text[i]
		switch which := strings.IndexByte(all, c); {
		case which >= 0:
			out = append(out, d.escape, sequenceNames[which], d.escape)
		case c == '\n':
			out = append(out, d.escape, '.', 'b', 'r', d.escape)
		case isControl(c):
			out = fmt.Appendf(out, "%cX%02X%[1]c", d.escape, c)
		default:
			out = append(out, c)
		}
	}
	return out
}

func isControl(c byte) bool { return c < ' ' && c != '\t' }
