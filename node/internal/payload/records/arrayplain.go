package records

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/ordered"
)

// As long as the elements of an array are valid objects, they are read without the decoder, which takes three times as
// long. The decoder then resumes, and reads the end of the array or reports the fault.

// plainElement returns the object at the start of the window, with its end. That is 0 for anything else.
func (a *array) plainElement() (r Record, end int64) {
	start := a.skipSpace(0)
	if a.hasElement {
		if !a.has(start) || a.window.held[start] != ',' {
			return r, 0
		}
		start = a.skipSpace(start + 1)
	}
	if !a.has(start) || a.window.held[start] != '{' {
		return r, 0
	}
	length := a.objectEnd(start)
	if length == 0 {
		return r, 0
	}
	if r.Raw = string(a.window.held[start:length]); a.ignore == nil || !a.ignore(r.Raw) {
		if !gjson.Valid(r.Raw) {
			return r, 0
		}
		r.Value = JSONText(r.Raw)
	}
	a.hasElement = true
	return r, a.window.start + int64(length)
}

// has reports whether the window has an index, after reading as far as necessary.
func (a *array) has(index int) bool { return index < len(a.window.held) || a.window.reach(index) }

func (a *array) skipSpace(i int) int {
	for a.has(i) && strings.IndexByte(" \n\r\t", a.window.held[i]) >= 0 {
		i++
	}
	return i
}

// objectEnd returns the index after the object that starts at an index, or 0 if it is incomplete or too deep.
func (a *array) objectEnd(i int) int {
	depth, inString := 0, false
	for a.has(i) {
		for text := a.window.held; i < len(text); i++ {
			switch b := text[i]; {
			case !structural[b]:
			case b == '\\':
				i++
			case b == '"':
				inString = !inString
			case inString:
			case b == '{', b == '[':
				if depth++; depth > ordered.MaxDepth {
					return 0
				}
			case depth == 1:
				return i + 1
			default:
				depth--
			}
		}
	}
	return 0
}

var structural = [256]bool{'\\': true, '"': true, '{': true, '[': true, '}': true, ']': true}

// resume starts a decoder at the start of the window, in the state that it would have there.
func (a *array) resume() error {
	before := strings.Repeat(`{"":`, len(a.path)) + "["
	if a.hasElement {
		before += "{}"
	}
	a.isPlain, a.skipped = false, a.window.start-int64(len(before))
	a.decoder = newDecoder(io.MultiReader(strings.NewReader(before+string(a.window.held)), a.window))
	for a.decoder.InputOffset() < int64(len(before)) {
		if _, err := a.decoder.Token(); err != nil {
			return err
		}
	}
	return nil
}

func newDecoder(text io.Reader) *json.Decoder {
	decoder := json.NewDecoder(text)
	decoder.UseNumber()
	return decoder
}
