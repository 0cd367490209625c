// Package hl7 parses, queries, formats and acknowledges HL7 v2 messages in the delimited
// (ER7) encoding. It knows the syntax only: it does not check message structures or data
// types. Its errors are [*fault.Error]s.
package hl7

import (
	"strconv"
	"strings"

	"signalbox.internal/node/library/fault"
)

// Limits of a message.
const (
	MaxValues = 1_000_000 // segments, fields, repetitions, components and subcomponents together
	MaxField  = 9999      // the highest field number
	MaxText   = 64 << 20  // bytes of a formatted message
)

const (
	codeSyntax  = "hl7.syntax"
	codeValue   = "hl7.value"
	codePath    = "hl7.path"
	codeCharset = "hl7.charset"
	codeLimit   = "hl7.limit"
)

// Message is one message. In JSON it is {"segments": [{"PID": {"5": ["Doe", "John"]}}, …]}.
//
// [Parse] and [Decode] record how it was written, so what is not changed is written the
// same way again. In JSON, that is the opaque member "layout". Message{Segments: m.Segments} is
// written in the standard form.
type Message struct {
	Segments []Segment

	layout string // see [layout.pack]
}

// Segment is one line of a message.
type Segment struct {
	Name   string
	Fields Fields
}

// Fields maps field numbers, from 1, to values. Empty fields are omitted.
//
// A value is a text, a []any of components, or a [Repeat] of those. A component is a text or a
// []any of subcomponents. A text is a string without escape sequences, or an [Escaped]. In a
// message to be formatted, it can also be an int, a [json.Number] or nil.
type Fields map[int]any

// Repeat is the repetitions of a field. In JSON it is {"repeat": […]}.
type Repeat []any

// Escaped is a text that a string cannot represent, as it is written in the message: one with
// formatting sequences such as \H\, or [Null]. In JSON it is {"escaped": "…"}.
type Escaped string

// Null is the value that asks the receiver to delete a field's content.
const Null Escaped = `""`

// delimiters are the characters of MSH-1 and MSH-2. truncation is 0 before version 2.7.
type delimiters struct {
	field, component, repeat, escape, subcomponent, truncation byte
}

const standardDelimiters = `|^~\&`

func newDelimiters(text string) (delimiters, error) {
	valid := len(text) == 5 || len(text) == 6
	for i := 0; valid && i < len(text); i++ {
		c := text[i]
		valid = isPunctuation(c) && c != '.' && c != '"' && strings.IndexByte(text, c) == i
	}
	if !valid {
		return delimiters{}, fault.New(codeSyntax, "MSH-1 and MSH-2 must be five or six different punctuation characters such as %s, got %s", standardDelimiters, fault.Quote(text))
	}
	text += "\x00"
	return delimiters{text[0], text[1], text[2], text[3], text[4], text[5]}, nil
}

// delimiters returns those of the message's header, or the standard ones.
func (m Message) delimiters() (delimiters, error) {
	header := m.header()
	field, _ := header[1].(string)
	others, _ := header[2].(string)
	if field == "" {
		field = standardDelimiters[:1]
	}
	if others == "" {
		others = standardDelimiters[1:]
	}
	if len(field) != 1 {
		return delimiters{}, fault.New(codeSyntax, "MSH-1 must be one character, got %s", fault.Quote(field))
	}
	return newDelimiters(field + others)
}

// header returns the fields of MSH, or nil.
func (m Message) header() Fields {
	if len(m.Segments) == 0 || m.Segments[0].Name != "MSH" {
		return nil
	}
	return m.Segments[0].Fields
}

func isAlphanumeric(c byte) bool {
	return c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z'
}

func isPunctuation(c byte) bool { return c > ' ' && c < 0x7f && !isAlphanumeric(c) }

func isSegmentName(name string) bool {
	return len(name) == 3 && name[0] >= 'A' && strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789") == ""
}

func fieldName(segment string, number int) string { return segment + "-" + strconv.Itoa(number) }
