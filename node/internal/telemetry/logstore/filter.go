package logstore

import (
	"bytes"
	"strings"
	"time"

	"signalbox.internal/odb/hostfs"
)

// filter rejects most non-matching lines by their raw text, which is much faster than parsing them.
// It serves a single search.
type filter struct {
	q        *searchRequest
	required [][]byte // substrings of every matching line
	search   []byte   // in lower case; nil if only the parsed line can be searched
	scratch  []byte
	fileBuf  bytes.Buffer // content of the open segment
}

func newFilter(q *searchRequest) *filter {
	s := &filter{q: q}
	if isVerbatimInJSON(q.CID) {
		s.required = append(s.required, []byte(`"cid":"`+q.CID+`"`))
	}
	if isVerbatimInJSON(q.Component) && q.Component != defaultComponent {
		s.required = append(s.required, []byte(`"component":"`+q.Component+`"`))
	}
	if isVerbatimInJSON(q.Service) {
		s.required = append(s.required, []byte(`"service":"`+q.Service+`"`))
	}
	if isVerbatimInJSON(q.Search) {
		s.search = []byte(strings.ToLower(q.Search))
	}
	return s
}

// isVerbatimInJSON reports whether text is not empty and has only characters that JSON never escapes,
// so that it can be searched for in a raw log line.
func isVerbatimInJSON(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool {
		isLetter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		return !isLetter && (r < '0' || r > '9') && !strings.ContainsRune("-_./", r)
	})
}

// chunkText returns a chunk's text, which is valid until the next call. The text is empty if no line can
// match or the segment has been deleted.
func (flt *filter) chunkText(p chunk) []byte {
	text := p.text
	if p.file != nil {
		flt.fileBuf.Reset()
		if f, err := hostfs.Open(p.file.path); err == nil {
			_, _ = flt.fileBuf.ReadFrom(f) // use whatever was read
			_ = f.Close()
		}
		text = flt.fileBuf.Bytes()
	}
	for _, part := range flt.required {
		if !bytes.Contains(text, part) {
			return nil
		}
	}
	return text
}

// parseIfMatch parses a line and reports whether it matches the request.
func (flt *filter) parseIfMatch(text []byte) (entry, bool) {
	if !flt.mayMatch(text) {
		return entry{}, false
	}
	l, ok := parseLine(text)
	return l, ok && flt.q.matches(&l)
}

// mayMatch is a cheap check of a line's raw text. If it returns false, the line cannot match.
func (flt *filter) mayMatch(text []byte) bool {
	for _, part := range flt.required {
		if !bytes.Contains(text, part) {
			return false
		}
	}
	if flt.q.Level != "" && levelRank(strings.ToLower(firstValue(text, `"level":"`))) < levelRank(flt.q.Level) {
		return false
	}
	if !flt.q.From.IsZero() || !flt.q.To.IsZero() {
		at, err := time.Parse(time.RFC3339Nano, firstValue(text, `"time":"`))
		if err != nil || !flt.q.inTimeRange(at) {
			return false
		}
	}
	if flt.search == nil {
		return true
	}
	flt.scratch = flt.scratch[:0]
	for _, c := range text {
		if c >= 'A' && c <= 'Z' {
			c += 'a' - 'A'
		}
		flt.scratch = append(flt.scratch, c)
	}
	return bytes.Contains(flt.scratch, flt.search)
}

// firstValue returns the text between the first occurrence of prefix, such as `"time":"`, and the next
// quote in a raw JSON line. This is reliable for the time and level, which precede all caller-supplied
// attributes.
func firstValue(text []byte, prefix string) string {
	_, rest, _ := bytes.Cut(text, []byte(prefix))
	value, _, _ := bytes.Cut(rest, []byte{'"'})
	return string(value)
}
