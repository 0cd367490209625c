package hl7

import (
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"strconv"
	"strings"

	"signalbox.internal/node/library/charset"
)

// A spelling says how one text was escaped: its fingerprint, and steps of the form LENGTH:FORM,
// separated by spaces. Each step writes so many bytes of the text. Any form but these two is a
// template of hexadecimal sequences such as /XHH//Xhh/, where H and h stand for the digits.
const (
	formVerbatim = "v"
	formStandard = "s"
)

// position is the field, repetition, component and subcomponent of a text. All but the field
// count from 0.
type position [4]int

func (p position) key() string { return fmt.Sprintf("%d.%d.%d.%d", p[0], p[1], p[2], p[3]) }

// fingerprint detects most changes of a text, and is too short to reveal it.
func fingerprint(text string) string {
	return fmt.Sprintf("%x%02x", len(text), byte(crc32.ChecksumIEEE([]byte(text))))
}

// spellingOf returns the spelling of a text that is written without formatting sequences.
func (d delimiters) spellingOf(written, plain, label string) string {
	out, verbatim := []byte(fingerprint(plain)), 0
	flush := func() {
		if verbatim > 0 {
			out, verbatim = fmt.Appendf(out, " %d:%s", verbatim, formVerbatim), 0
		}
	}
	for written != "" {
		sequence := d.leadingSequence(written)
		if sequence == "" {
			written, verbatim = written[1:], verbatim+1
			continue
		}
		flush()
		text, _, _ := d.unescape(sequence, label) // the whole text is valid
		form := formStandard
		if sequence[1] == 'X' {
			form = templateOf(strings.ReplaceAll(sequence, string(d.escape), "/"), text, label)
		}
		out, written = fmt.Appendf(out, " %d:%s", len(text), form), written[len(sequence):]
	}
	flush()
	return string(out)
}

// leadingSequence returns the escape sequence or the adjacent hexadecimal ones that start a text.
func (d delimiters) leadingSequence(text string) string {
	end := 0
	for end < len(text) && text[end] == d.escape {
		name, _, closed := strings.Cut(text[end+1:], string(d.escape))
		named := name == ".br" || len(name) == 1 && strings.Contains(sequenceNames[:len(d.all())], name)
		if closed && named && end == 0 {
			return text[:len(name)+2]
		}
		if !closed || hexadecimal(name) == nil {
			break
		}
		end += len(name) + 2
	}
	return text[:end]
}

// templateOf replaces the digits of hexadecimal sequences, unless the text does not determine them.
func templateOf(sequences, text, label string) string {
	placeholder := 'H'
	template := strings.Map(func(c rune) rune {
		switch {
		case c == '/' || c == 'X':
			return c
		case c >= 'a':
			placeholder = 'h'
		case c >= 'A':
			placeholder = 'H'
		}
		return placeholder
	}, sequences)
	if fillTemplate(template, text, label) != sequences {
		return sequences
	}
	return template
}

func fillTemplate(template, text, label string) string {
	data, _ := charset.Encode(label, []byte(text)) // callers verify the result
	digits, out := hex.EncodeToString(data), []byte(template)
	for i, c := range out {
		if digits == "" || c != 'H' && c != 'h' {
			continue
		}
		if out[i], digits = digits[0], digits[1:]; c == 'H' && out[i] >= 'a' {
			out[i] -= 'a' - 'A'
		}
	}
	return string(out)
}

// respell writes a value as a spelling says. It reports false if that is the spelling of another
// value, or would not be read as this one in the character set.
func (d delimiters) respell(value any, spelling, label string) (string, bool) {
	text, _ := value.(string)
	if escaped, ok := value.(Escaped); ok {
		text = string(escaped)
	}
	steps, ok := strings.CutPrefix(spelling, fingerprint(text)+" ")
	if !ok {
		return "", false
	}
	var out []byte
	for step := range strings.SplitSeq(steps, " ") {
		length, form, _ := strings.Cut(step, ":")
		n, err := strconv.Atoi(length)
		switch {
		case err != nil || n < 0 || n > len(text):
			return "", false
		case form == formVerbatim:
			out = append(out, text[:n]...)
		case form == formStandard:
			out = d.appendEscaped(out, text[:n])
		default:
			out = append(out, strings.ReplaceAll(fillTemplate(form, text[:n], label), "/", string(d.escape))...)
		}
		text = text[n:]
	}
	p := parser{delimiters: d, charset: label, lenient: true}
	read := p.value(string(out))
	switch read.(type) {
	case string, Escaped:
		return string(out), read == value && p.err == nil
	}
	return "", false
}
