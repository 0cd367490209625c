package value

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/tidwall/gjson"

	"signalbox.internal/node/library/ordered"
)

// maxShapes bounds what a parser retains for input whose objects all differ.
const maxShapes = 1000

// maxDepth leaves room for the envelopes around a record of the greatest depth.
const maxDepth = 2 * ordered.MaxDepth

// Parse is JavaScript's JSON.parse, except that long numbers retain their digits. Its errors are those of
// [ordered.Decode].
func Parse(data []byte) (any, error) { return new(Parser).Parse(string(data)) }

// Parser reads JSON. The objects of all its results share their shapes, and their texts share the input's memory. The
// zero value is ready for use.
type Parser struct {
	text   string
	at     int
	keys   []string // a stack, with those of the objects that are being read
	values []any
	shapes Shapes
	boxes  Boxes

	members []string // see ParseMembers

	// RepeatedKeys counts the objects so far that have repeated a key.
	RepeatedKeys int
}

// Parse is like the function [Parse].
func (p *Parser) Parse(text string) (any, error) {
	isDeep := len(text) > maxDepth && strings.Count(text, "[")+strings.Count(text, "{") > maxDepth && ordered.CheckDepth([]byte(text), maxDepth) != nil
	if isDeep || !gjson.Valid(text) {
		_, err := ordered.Decode([]byte(text))
		return nil, err
	}
	return p.ParseValid(text), nil
}

// ParseValid reads JSON that is known to be valid and of limited depth. It also reads undefined, NaN, the infinities,
// and a [Date] as D before its text.
func (p *Parser) ParseValid(text string) any {
	p.text, p.at = text, 0
	return p.value()
}

// ParseMembers is like [Parser.ParseValid]. For an object, it also returns the JSON of each value, which the next call
// overwrites. That is nil if a key has an escape, is repeated, or changes its place.
func (p *Parser) ParseMembers(text string) (v any, members []string) {
	p.text, p.at, p.members = text, 0, p.members[:0]
	if p.next() != '{' {
		return p.value(), nil
	}
	o := p.object(true)
	if o.shape.places != nil || len(p.members) != o.Len() {
		return o, nil
	}
	return o, p.members
}

// next skips white space and separators, and returns the next byte.
func (p *Parser) next() byte {
	for at := p.at; ; at++ {
		if b := p.text[at]; b > ' ' && b != ',' && b != ':' {
			p.at = at
			return b
		}
	}
}

func (p *Parser) value() any {
	switch p.next() {
	case '"':
		return p.boxes.Text(p.string())
	case '{':
		return p.object(false)
	case '[':
		return p.list()
	case 't':
		p.at += len("true")
		return true
	case 'f':
		p.at += len("false")
		return false
	case 'n':
		p.at += len("null")
		return Null
	case 'u', 'D', 'N', 'I':
		return p.extension()
	}
	if strings.HasPrefix(p.text[p.at:], "-I") {
		return p.extension()
	}
	start, end := p.at, p.at
	for end < len(p.text) && isNumberPart(p.text[end]) {
		end++
	}
	p.at = end
	return p.boxes.Number(NumberOf(p.text[start:end]))
}

// extension reads what a script sends in addition to JSON.
func (p *Parser) extension() any {
	for _, word := range []Number{"NaN", "Infinity", "-Infinity"} {
		if strings.HasPrefix(p.text[p.at:], string(word)) {
			p.at += len(word)
			return word
		}
	}
	if p.text[p.at] == 'D' {
		p.at++
		return Date(p.string())
	}
	p.at += len("undefined")
	return nil
}

func isNumberPart(b byte) bool {
	return b-'0' <= 9 || b == '.' || b == '-' || b == '+' || b|0x20 == 'e'
}

// object reads an object. With isSplit, it adds to members the values whose keys have no escape.
func (p *Parser) object(isSplit bool) *Object {
	firstKey, firstValue := len(p.keys), len(p.values)
	for p.at++; p.next() != '}'; {
		keyStart := p.at
		key := p.string()
		isVerbatim := key == p.text[keyStart+1:p.at-1]
		p.next()
		start := p.at
		p.keys = append(p.keys, key)
		v := p.value()
		p.values = append(p.values, v)
		if isSplit && isVerbatim {
			p.members = append(p.members, p.text[start:p.at])
		}
	}
	p.at++
	shape := p.shapes.Of(p.keys[firstKey:])
	if len(shape.keys) < len(p.keys)-firstKey {
		p.RepeatedKeys++
	}
	o, values := shape.Blank()
	for i, v := range p.values[firstValue:] {
		values[shape.Place(i)] = v
	}
	p.keys, p.values = p.keys[:firstKey], p.values[:firstValue]
	return o
}

func (p *Parser) list() []any {
	first := len(p.values)
	for p.at++; p.next() != ']'; {
		v := p.value()
		p.values = append(p.values, v)
	}
	p.at++
	values := make([]any, len(p.values)-first)
	copy(values, p.values[first:])
	p.values = p.values[:first]
	return values
}

func (p *Parser) string() string {
	text, start := p.text, p.at+1
	end := start + verbatimPrefix(text[start:])
	isPlain := text[end] == '"'
	for ; text[end] != '"'; end++ {
		if text[end] == '\\' {
			end++
		}
	}
	p.at = end + 1
	if isPlain {
		return text[start:end]
	}
	return unescape(text[start:end])
}

func unescape(raw string) string {
	if !utf8.ValidString(raw) {
		raw = string([]rune(raw))
	}
	if !strings.Contains(raw, `\`) {
		return raw
	}
	out := make([]byte, 0, len(raw))
	for {
		literal, rest, found := strings.Cut(raw, `\`)
		out = append(out, literal...)
		if !found {
			return string(out)
		}
		var r rune
		r, raw = cutEscape(rest)
		out = AppendRune(out, r)
	}
}

// cutEscape reads what follows a backslash.
func cutEscape(text string) (r rune, rest string) {
	if i := strings.IndexByte("bfnrt", text[0]); i >= 0 {
		return rune("\b\f\n\r\t"[i]), text[1:]
	}
	if text[0] != 'u' {
		return rune(text[0]), text[1:]
	}
	r, rest = hexUnit(text[1:5]), text[5:]
	if strings.HasPrefix(rest, `\u`) {
		if pair := utf16.DecodeRune(r, hexUnit(rest[2:6])); pair != utf8.RuneError {
			return pair, rest[6:]
		}
	}
	return r, rest
}

func hexUnit(digits string) rune {
	unit, _ := strconv.ParseUint(digits, 16, 16) //nolint:errcheck // the JSON is valid
	return rune(unit)
}

// Shapes lets objects with equal keys share their shape. The zero value is ready for use.
type Shapes struct {
	recent [8]knownShape // by the number of keys
	all    map[string]knownShape
	id     []byte
}

type knownShape struct {
	keys  []string
	shape *Shape
}

// Of is like [NewShape], but retains neither the slice nor its texts.
func (s *Shapes) Of(keys []string) *Shape {
	recent := &s.recent[len(keys)%len(s.recent)]
	if recent.shape != nil && slices.Equal(recent.keys, keys) {
		return recent.shape
	}
	s.id = s.id[:0]
	for _, key := range keys {
		s.id = append(append(s.id, key...), 0xff)
	}
	known, ok := s.all[string(s.id)]
	if !ok || !slices.Equal(known.keys, keys) {
		known = s.add(keys)
	}
	*recent = known
	return known.shape
}

func (s *Shapes) add(keys []string) knownShape {
	if s.all == nil || len(s.all) == maxShapes {
		s.all = map[string]knownShape{}
	}
	id, own := string(s.id), make([]string, len(keys))
	rest := id
	for i, key := range keys {
		own[i], rest = rest[:len(key)], rest[len(key)+1:]
	}
	s.all[id] = knownShape{own, NewShape(own...)}
	return s.all[id]
}
