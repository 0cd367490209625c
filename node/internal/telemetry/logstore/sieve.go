package logstore

import (
	"bytes"
	"os"
	"strings"
	"time"
)

// sieve tells by their text most lines that were not asked for, since reading one takes much
// longer. It belongs to one search.
type sieve struct {
	q       *question
	has     [][]byte // all of them are in the line
	search  []byte   // in lower case; nil: reading the line tells
	scratch []byte
	file    bytes.Buffer // the text of one
}

func newSieve(q *question) *sieve {
	s := &sieve{q: q}
	if isPlain(q.CID) {
		s.has = append(s.has, []byte(`"cid":"`+q.CID+`"`))
	}
	if isPlain(q.Component) && q.Component != nobody {
		s.has = append(s.has, []byte(`"component":"`+q.Component+`"`))
	}
	if isPlain(q.Service) {
		s.has = append(s.has, []byte(`"service":"`+q.Service+`"`))
	}
	if isPlain(q.Search) {
		s.search = []byte(strings.ToLower(q.Search))
	}
	return s
}

// isPlain reports whether a text is there, and the same in JSON and for people.
func isPlain(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool {
		isLetter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		return !isLetter && (r < '0' || r > '9') && !strings.ContainsRune("-_./", r)
	})
}

// open returns the text of a page, until the next is opened; nothing when no line of it was
// asked for, and of a file that is gone meanwhile.
func (s *sieve) open(p page) []byte {
	text := p.text
	if p.file != nil {
		s.file.Reset()
		if f, err := os.Open(p.file.path); err == nil {
			_, _ = s.file.ReadFrom(f) // as far as it goes
			_ = f.Close()
		}
		text = s.file.Bytes()
	}
	for _, part := range s.has {
		if !bytes.Contains(text, part) {
			return nil
		}
	}
	return text
}

// read reads a line if it was asked for.
func (s *sieve) read(text []byte) (numbered, bool) {
	if !s.maybe(text) {
		return numbered{}, false
	}
	l, ok := read(text)
	return l, ok && s.q.wants(&l)
}

func (s *sieve) maybe(text []byte) bool {
	for _, part := range s.has {
		if !bytes.Contains(text, part) {
			return false
		}
	}
	if s.q.Level != "" && weigh(strings.ToLower(first(text, `"level":"`))) < weigh(s.q.Level) {
		return false
	}
	if !s.q.From.IsZero() || !s.q.To.IsZero() {
		at, err := time.Parse(time.RFC3339Nano, first(text, `"time":"`))
		if err != nil || !s.q.during(at) {
			return false
		}
	}
	if s.search == nil {
		return true
	}
	s.scratch = s.scratch[:0]
	for _, c := range text {
		if c >= 'A' && c <= 'Z' {
			c += 'a' - 'A'
		}
		s.scratch = append(s.scratch, c)
	}
	return bytes.Contains(s.scratch, s.search)
}

// first returns the text behind the first place of a name: the time and the level of a line
// stand before all that others have put into it.
func first(text []byte, name string) string {
	_, rest, _ := bytes.Cut(text, []byte(name))
	value, _, _ := bytes.Cut(rest, []byte{'"'})
	return string(value)
}
