// Package edi reads the messages of EDIFACT and X12 interchanges as a stream, and verifies their envelopes. It knows the
// syntax of both standards, but no message dictionary. See DESIGN.md.
package edi

// The standards, by their names as formats.
const (
	EDIFACT = "edifact"
	X12     = "x12"
)

// IsStandard reports whether a format is one of the standards.
func IsStandard(format string) bool { return format == EDIFACT || format == X12 }

// Syntax has the service characters of an interchange. Those that it lacks are 0.
type Syntax struct {
	Element, Component, Repetition, Release, Terminator byte
}

// Message is an EDIFACT message or an X12 transaction set.
type Message struct {
	Syntax Syntax
	Type   string // such as ORDERS or 850
	// Text has its segments in UTF-8, without its trailer. A line feed separates them.
	Text string
	// Envelope has the headers of its interchange and its group, in the same form.
	Envelope string
	// Segment is the number of its header among the segments of the file, from 1. Unlike Line, it does not depend on
	// where the file has line breaks.
	Segment, Line int
}

// envelope is a pair of segments around others.
type envelope struct {
	name            string
	header, trailer string
	reference       int // the element of the header that the trailer repeats
}

// The levels of envelopes.
const (
	interchangeLevel = iota
	groupLevel
	messageLevel
)

// standard has the envelopes by their level.
type standard struct {
	name        string
	envelopes   [3]envelope
	typeElement int // of a message's header
}

var standards = map[string]*standard{
	EDIFACT: {"EDIFACT", [3]envelope{{"interchange", "UNB", "UNZ", 5}, {"group", "UNG", "UNE", 5}, {"message", "UNH", "UNT", 1}}, 2},
	X12:     {"X12", [3]envelope{{"interchange", "ISA", "IEA", 13}, {"group", "GS", "GE", 6}, {"transaction set", "ST", "SE", 2}}, 1},
}

// levelOf returns the level of a header or a trailer, or -1 for any other segment.
func (s *standard) levelOf(tag []byte) (level int, isHeader bool) {
	for i := range s.envelopes {
		if e := &s.envelopes[i]; string(tag) == e.header || string(tag) == e.trailer {
			return i, string(tag) == e.header
		}
	}
	return -1, false
}

// IsTag reports whether a text can be the tag of a segment.
func IsTag(text string) bool { return len(text) >= 2 && len(text) == tagLength(text) && text[0] >= 'A' }

// tagLength returns the number of capitals and digits with which a segment starts, up to the three of a tag.
func tagLength[T string | []byte](segment T) (n int) {
	for n < min(len(segment), 3) && isTagByte(segment[n]) {
		n++
	}
	return n
}

func isTagByte(b byte) bool { return b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' }
