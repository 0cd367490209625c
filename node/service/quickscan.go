package service

import (
	"math"
	"strconv"
	"unicode/utf8"

	"signalbox.internal/node/library/ordered"
)

const (
	maxQuickDepth  = 32
	maxQuickNumber = 15 // characters; a 64-bit float holds every such number
)

// check returns text with its defaults filled in, and true if it is certainly valid.
func (q *quick) check(text []byte) ([]byte, bool) {
	s := scanner{text: text}
	if !s.value(q, 0) || s.peek() != 0 || s.at != len(text) {
		return nil, false
	}
	if s.out == nil {
		return text, true
	}
	return append(s.out, text[s.copied:]...), true
}

// scanner reads JSON text. Its methods return false on invalid syntax and on any doubt.
type scanner struct {
	text   []byte
	at     int
	out    []byte // text[:copied] with defaults; nil until one is needed
	copied int
}

// peek skips white space and returns the next byte; 0 at the end.
func (s *scanner) peek() byte {
	for ; s.at < len(s.text); s.at++ {
		if c := s.text[s.at]; c > ' ' || !isSpace(c) {
			return c
		}
	}
	return 0
}

func isSpace(c byte) bool { return c == ' ' || c == '\n' || c == '\r' || c == '\t' }

func (s *scanner) accept(c byte) bool {
	if s.peek() != c {
		return false
	}
	s.at++
	return true
}

func (s *scanner) value(q *quick, depth int) bool {
	if q == nil || depth > maxQuickDepth {
		return false
	}
	if q.anyOf != nil && !s.matchesAny(q.anyOf, depth) {
		return false
	}
	switch s.peek() {
	case '"':
		text, ok := s.string()
		return ok && q.acceptsString(text)
	case '{':
		return q.types&typeObject != 0 && s.object(q, depth)
	case '[':
		return q.types&typeArray != 0 && s.array(q, depth)
	case 't':
		return q.types&typeBoolean != 0 && s.word("true")
	case 'f':
		return q.types&typeBoolean != 0 && s.word("false")
	case 'n':
		return q.types&typeNull != 0 && s.word("null")
	}
	return s.number(q)
}

// matchesAny tries the alternatives on the next value without consuming it.
func (s *scanner) matchesAny(alternatives []*quick, depth int) bool {
	from := s.at
	for _, q := range alternatives {
		ok := s.value(q, depth+1)
		s.at = from
		if ok {
			return true
		}
	}
	return false
}

func (s *scanner) word(w string) bool {
	end := s.at + len(w)
	if end > len(s.text) || string(s.text[s.at:end]) != w {
		return false
	}
	s.at = end
	return true
}

// string reads the string at the current position and returns its decoded content.
func (s *scanner) string() ([]byte, bool) {
	from, escaped, all := s.at, false, byte(0)
	for i := from + 1; i < len(s.text); i++ {
		c := s.text[i]
		switch all |= c; {
		case c == '"':
			s.at = i + 1
			if escaped {
				value, err := ordered.DecodeMaps(s.text[from:s.at])
				text, _ := value.(string)
				return []byte(text), err == nil
			}
			return s.text[from+1 : i], all < utf8.RuneSelf || utf8.Valid(s.text[from:i])
		case c == '\\':
			escaped = true
			i++
		case c < ' ':
			return nil, false
		}
	}
	return nil, false
}

func (q *quick) acceptsString(text []byte) bool {
	if q.types&typeString == 0 || q.strings != nil && !q.strings[string(text)] {
		return false
	}
	if q.minLength > 0 || len(text) > q.maxLength {
		if n := utf8.RuneCount(text); n < q.minLength || n > q.maxLength {
			return false
		}
	}
	return (q.matches == nil || q.matches(text)) && (q.format == nil || q.isDate && certainDate(text) || q.format(string(text)) == nil)
}

// certainDate reports whether text is an ISO 8601 date whose day exists in every month.
func certainDate(text []byte) bool {
	if len(text) != len("2026-11-23") || text[4] != '-' || text[7] != '-' {
		return false
	}
	for i, c := range text {
		if c-'0' > 9 && i != 4 && i != 7 {
			return false
		}
	}
	month, day := 10*(text[5]-'0')+text[6]-'0', 10*(text[8]-'0')+text[9]-'0'
	return month >= 1 && month <= 12 && day >= 1 && day <= 28
}

// scanNumber reads a JSON number without an exponent. It returns its end, or -1 if there is none,
// and the number of its decimal places.
func scanNumber(text []byte, at int) (end, places int) {
	digits := func(from int) int {
		for end = from; end < len(text) && text[end]-'0' <= 9; {
			end++
		}
		return end - from
	}
	if at < len(text) && text[at] == '-' {
		at++
	}
	if n := digits(at); n == 0 || n > 1 && text[at] == '0' {
		return -1, 0
	}
	if end < len(text) && text[end] == '.' {
		if places = digits(end + 1); places == 0 {
			return -1, 0
		}
	}
	return end, places
}

// number leaves an exponent unread, which the caller then rejects.
func (s *scanner) number(q *quick) bool {
	from := s.at
	end, places := scanNumber(s.text, from)
	allowed := q.types&typeFraction != 0 || places == 0 && q.types&typeInteger != 0
	if end < 0 || end-from > maxQuickNumber || !allowed {
		return false
	}
	s.at = end
	if math.IsInf(q.above, -1) && math.IsInf(q.below, 1) {
		return true
	}
	f, err := strconv.ParseFloat(string(s.text[from:end]), 64)
	return err == nil && (f > q.above && f < q.below || places == 0 && f >= q.least && f <= q.most)
}

func (s *scanner) array(q *quick, depth int) bool {
	s.at++
	n := 0
	for ; !s.accept(']'); n++ {
		if n > 0 && !s.accept(',') || !s.value(q.items, depth+1) {
			return false
		}
	}
	return n >= q.minItems && n <= q.maxItems
}

func (s *scanner) object(q *quick, depth int) bool {
	s.at++
	seen, n := uint64(0), 0
	for ; !s.accept('}'); n++ {
		if n > 0 && !s.accept(',') || s.peek() != '"' {
			return false
		}
		name, ok := s.string()
		if !ok || !s.accept(':') {
			return false
		}
		field := q.more
		if i, known := q.index[string(name)]; known {
			field, seen = q.props[i].value, seen|1<<i
		}
		if !s.value(field, depth+1) {
			return false
		}
	}
	for i := range q.props {
		if p := &q.props[i]; p.fallback != nil && seen&(1<<i) == 0 {
			s.insert(p.fallback, n > 0)
			n++
		}
	}
	return seen&q.required == q.required
}

// insert adds a member before the closing brace that was just read.
func (s *scanner) insert(member []byte, comma bool) {
	if s.out == nil {
		s.out = make([]byte, 0, len(s.text)+len(s.text)/4+len(member))
	}
	s.out, s.copied = append(s.out, s.text[s.copied:s.at-1]...), s.at-1
	if comma {
		s.out = append(s.out, ',')
	}
	s.out = append(s.out, member...)
}
