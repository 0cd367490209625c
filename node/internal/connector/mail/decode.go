package mail

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
)

// decoder converts the text of a message to UTF-8.
type decoder struct{ fallback string }

// charsetOf returns the character set to read data with, given its label, which may be empty or wrong.
func (d decoder) charsetOf(label string, data []byte) string {
	switch label = strings.ToLower(canonical(label)); label {
	case "", "us-ascii", "ascii", "unknown-8bit", "x-unknown":
		if !utf8.Valid(data) {
			return d.fallback
		}
		return "utf-8"
	case "utf-8", "utf8":
		if !mostlyUTF8(data) {
			return d.fallback
		}
		return "utf-8"
	case "iso-8859-1", "latin1": // senders use these labels for the larger sets
		return "windows-1252"
	case "gb2312":
		return "gb18030"
	case "utf-7":
		return label
	}
	// UTF-32 and ISO 2022 can be valid UTF-8.
	if _, err := charset.UTF8(label, nil); err != nil && utf8.Valid(data) && !bytes.ContainsAny(data, "\x00\x0e\x1b") {
		return "utf-8"
	}
	return label
}

// mostlyUTF8 reports whether data has at least as many multibyte characters as invalid bytes.
func mostlyUTF8(data []byte) bool {
	if utf8.Valid(data) {
		return true
	}
	balance := 0
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if size > 1 {
			balance++
		} else if r == utf8.RuneError {
			balance--
		}
		data = data[size:]
	}
	return balance >= 0
}

// convert converts data that is labeled with a character set. Invalid bytes become U+FFFD, in which
// case exact is false. It fails only if the character set is unknown and data is not plain UTF-8.
func (d decoder) convert(label string, data []byte) (text string, exact bool, err error) {
	if label = d.charsetOf(label, data); label == "utf-7" {
		text = fromUTF7(data)
		return text, !strings.Contains(text, "\uFFFD"), nil
	}
	if converted, err := charset.UTF8(label, data); err == nil {
		return string(converted), true, nil
	}
	r, err := charset.NewReader(label, bytes.NewReader(data))
	if err != nil {
		return "", false, fmt.Errorf("the character set %.40q is unknown", label)
	}
	if data, err = io.ReadAll(r); err != nil {
		return "", false, fmt.Errorf("the text is not valid %.40s: %w", label, err)
	}
	return strings.ToValidUTF8(string(data), "\uFFFD"), false, nil
}

// text is convert for headers, whose invalid bytes are not reported.
func (d decoder) text(label string, data []byte) (string, error) {
	text, _, err := d.convert(label, data)
	return text, err
}

// raw converts header text that may contain unencoded 8-bit characters.
func (d decoder) raw(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	if text, err := d.text("", []byte(value)); err == nil {
		return text
	}
	return strings.ToValidUTF8(value, "\uFFFD")
}

// unflow joins the lines that a sender wrapped with format=flowed (RFC 3676). Quoted lines and the
// signature separator stay as they are.
func unflow(text string, deleteSpace bool) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasSuffix(line, " \n") && line[0] != '>' && line != "-- \n" && line != " \n" {
			line = line[:len(line)-1]
			if deleteSpace {
				line = line[:len(line)-1]
			}
		}
		out.WriteString(strings.TrimPrefix(line, " "))
	}
	return out.String()
}
