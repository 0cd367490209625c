// Package textfile reads texts as people's programs save them: UTF-8 with and without
// a byte-order mark, and UTF-16 with one, which Notepad calls Unicode and PowerShell 5 writes.
//
// It guesses no code page: a text in another encoding is refused with the place of
// its first wrong letter, so that no letter is ever replaced. It opens no files and
// imports nothing of ours.
package textfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// mark is the byte-order mark as a character.
const mark = "\ufeff"

// Fault says where a text cannot be read and why. It never quotes the text, which
// may be a secret.
type Fault struct {
	Line, Column int // of the first byte that is wrong, from 1; columns count characters
	Reason       string
}

// Error names the place, the reason and what to do.
func (f *Fault) Error() string {
	return fmt.Sprintf("line %d, column %d: %s", f.Line, f.Column, f.Advice())
}

// Advice is the error without the place.
func (f *Fault) Advice() string { return f.Reason + "; save the file as UTF-8" }

// Decode returns a text in UTF-8 without a mark. Its line ends stay as they are, see
// [Lines]. The error is a [*Fault].
func Decode(raw []byte) (string, error) {
	if order := utf16Order(raw); order != nil {
		return fromUTF16(raw, order)
	}
	text := strings.TrimPrefix(string(raw), mark)
	if !utf8.ValidString(text) {
		return "", fault(text[:validLength(text)], "the text is not valid UTF-8")
	}
	if before, _, found := strings.Cut(text, "\x00"); found {
		return "", fault(before, "the text contains a zero byte, typical of UTF-16 without a byte order mark, such as PowerShell's >> appends")
	}
	return text, nil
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

// utf16Order tells the order of bytes of a text that begins with the mark of UTF-16;
// nil for other texts.
func utf16Order(raw []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(raw, []byte{0xFF, 0xFE}):
		return binary.LittleEndian
	case bytes.HasPrefix(raw, []byte{0xFE, 0xFF}):
		return binary.BigEndian
	}
	return nil
}

func fromUTF16(raw []byte, order binary.ByteOrder) (string, error) {
	var out strings.Builder
	out.Grow(len(raw))
	unit := func(at int) rune {
		if at+2 > len(raw) {
			return utf8.RuneError
		}
		return rune(order.Uint16(raw[at:]))
	}
	for at := 0; at < len(raw); at += 2 {
		r := unit(at)
		if utf16.IsSurrogate(r) {
			r = utf16.DecodeRune(r, unit(at+2))
			at += 2
			if r == utf8.RuneError {
				return "", fault(out.String(), "the text is invalid UTF-16")
			}
		}
		if r == 0 || at+2 > len(raw) {
			return "", fault(out.String(), "the text starts as UTF-16 but continues in another encoding")
		}
		out.WriteRune(r)
	}
	return strings.TrimPrefix(out.String(), mark), nil
}

// validLength returns how many bytes of a text are UTF-8 before the first that is not.
func validLength(text string) int {
	for at, r := range text {
		if r == utf8.RuneError {
			if _, size := utf8.DecodeRuneInString(text[at:]); size == 1 {
				return at
			}
		}
	}
	return len(text)
}

// fault makes a fault of what stands right behind before.
func fault(before, reason string) error {
	before = Lines(strings.TrimPrefix(before, mark))
	line := before[strings.LastIndexByte(before, '\n')+1:]
	return &Fault{Line: 1 + strings.Count(before, "\n"), Column: 1 + utf8.RuneCountInString(line), Reason: reason}
}
