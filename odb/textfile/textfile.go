// Package textfile turns bytes into text. [ToUTF8] does it for all callers: it reads the declared
// encoding, or the one that a byte order mark names.
//
// It guesses no encoding and replaces no character: invalid bytes are an error with their position.
// It opens no files and imports nothing of ours.
package textfile

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Fault says where a text cannot be read and why. It never quotes the text, which
// may be a secret.
type Fault struct {
	Line, Column int // of the first byte that is wrong, from 1; columns count characters
	Offset       int // of an invalid byte in the input, from 0
	Reason       string
}

// Error names the place, the reason and what to do.
func (f *Fault) Error() string {
	return fmt.Sprintf("line %d, column %d: %s", f.Line, f.Column, f.Advice())
}

// Advice is the error without the place.
func (f *Fault) Advice() string { return f.Reason + "; save the file as UTF-8" }

// Decode is [ToUTF8] for configuration and source files, which are UTF-8 unless they have a mark,
// and contain no zero byte. Line ends stay as they are, see [Lines]. The error is a [*Fault].
func Decode(raw []byte) (string, error) {
	converted, err := ToUTF8(raw, UTF8)
	if err != nil {
		return "", err
	}
	text := string(converted)
	before, _, found := strings.Cut(text, "\x00")
	switch {
	case !found:
		return text, nil
	case IsUTF16(raw):
		return "", newFault(before, "the text starts as UTF-16 but continues in another encoding")
	}
	return "", newFault(before, "the text contains a zero byte, typical of UTF-16 without a byte order mark, such as PowerShell's >> appends")
}

// Lines returns a text whose lines all end in LF; others end in CR LF (Windows) or
// in CR alone (old Macs, and some spreadsheets).
func Lines(text string) string {
	if strings.IndexByte(text, '\r') < 0 {
		return text
	}
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
}

// TrimEnd cuts one line end off, which editors and echo add to a secret.
func TrimEnd(text string) string {
	return strings.TrimSuffix(strings.TrimSuffix(text, "\n"), "\r")
}

// PEM returns the content of a PEM file as encoding/pem reads it: without a mark, with
// lines that end in LF. What stands around its blocks may be in any encoding.
func PEM(raw []byte) []byte {
	text, err := Decode(raw)
	if err != nil {
		text = string(raw)
	}
	return []byte(Lines(text))
}

// newFault returns a fault at the character that follows before.
func newFault(before, reason string) *Fault {
	before = Lines(before)
	line := before[strings.LastIndexByte(before, '\n')+1:]
	return &Fault{Line: 1 + strings.Count(before, "\n"), Column: 1 + utf8.RuneCountInString(line), Reason: reason}
}
