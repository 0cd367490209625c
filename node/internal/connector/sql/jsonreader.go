package sql

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
)

// jsonReader reads arrays and objects of parameters from JSON that is known to be valid. Strings
// without escapes share the memory of its text.
type jsonReader struct {
	text string
	at   int
}

func newJSONReader(valid json.RawMessage) *jsonReader { return &jsonReader{text: string(valid)} }

// peek skips white space and returns the next byte.
func (r *jsonReader) peek() byte {
	for r.text[r.at] <= ' ' {
		r.at++
	}
	return r.text[r.at]
}

// more consumes an opening bracket or a comma, and reports whether an element follows. If none
// does, it consumes the closing bracket.
func (r *jsonReader) more(closing byte) bool {
	if r.peek() != closing {
		r.at++
		if r.peek() != closing {
			return true
		}
	}
	r.at++
	return false
}

// name reads the name of an object's member and the colon.
func (r *jsonReader) name() string {
	name := r.string()
	r.peek()
	r.at++
	return name
}

func (r *jsonReader) string() string {
	from, escaped, high := r.at, false, byte(0)
	at := from + 1
	for ; r.text[at] != '"'; at++ {
		high |= r.text[at]
		if r.text[at] == '\\' {
			escaped = true
			at++
		}
	}
	r.at = at + 1
	if s := r.text[from+1 : at]; !escaped && (high < utf8.RuneSelf || utf8.ValidString(s)) {
		return s
	}
	s, _ := ordered.Text(json.RawMessage(r.text[from:r.at]))
	return s
}

// param reads a value as [paramFromJSON] does.
func (r *jsonReader) param() (any, error) {
	first := r.peek()
	from := r.at
	switch first {
	case '"':
		return r.string(), nil
	case '{', '[':
		r.skipNested()
		return paramFromJSON(json.RawMessage(r.text[from:r.at]))
	}
	for c := first; c > ' ' && c != ',' && c != '}' && c != ']'; c = r.text[r.at] {
		r.at++
	}
	switch word := r.text[from:r.at]; {
	case first == 'n':
		return nil, nil
	case first == 't' || first == 'f':
		return first == 't', nil
	case strings.IndexByte(word, '.') >= 0:
		return decimal(word), nil
	default:
		return numberParam(word), nil
	}
}

func (r *jsonReader) skipNested() {
	for depth := 0; ; {
		switch r.text[r.at] {
		case '"':
			r.string()
			continue
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		r.at++
		if depth == 0 {
			return
		}
	}
}
