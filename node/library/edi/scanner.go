package edi

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

var (
	errTooLong = errors.New("the segment exceeds the limit")
	errAdvice  = errors.New("UNA must be followed by six different service characters, as in UNA:+.? '")
	errISA     = errors.New("ISA is incomplete; it must have 16 elements and a terminator")
)

// scanner splits a text into segments. It drops line breaks, because files are wrapped at any place.
type scanner struct {
	in     *bufio.Reader
	limit  int
	syntax Syntax

	segment      []byte // the current one, without its terminator
	isCut        bool   // the text ends before that terminator
	number, line int    // where it starts
	feeds        int    // the line feeds so far
	returns      int    // the carriage returns so far
}

func isBreak(b byte) bool { return b == '\n' || b == '\r' }

func (s *scanner) noteBreak(b byte) {
	switch b {
	case '\n':
		s.feeds++
	case '\r':
		s.returns++
	}
}

// start skips the padding before a segment. It returns io.EOF if no segment follows.
func (s *scanner) start() error {
	const endMark = 0x1a
	for {
		b, err := s.in.ReadByte()
		if err != nil {
			return err
		}
		isPadding := b == ' ' || b == '\t' || b == 0 || b == endMark
		if !isBreak(b) && !isPadding {
			s.number, s.line = s.number+1, max(s.feeds, s.returns)+1
			return s.in.UnreadByte()
		}
		s.noteBreak(b)
	}
}

// read reads the segment that has started.
func (s *scanner) read() error {
	s.segment = s.segment[:0]
	for {
		part, err := s.in.ReadSlice(s.syntax.Terminator)
		if s.add(part); len(s.segment) > s.limit {
			return errTooLong
		}
		switch s.isCut = err == io.EOF; { //nolint:errorlint // a wrapped one is a failure
		case s.isCut:
			s.segment = bytes.TrimRight(s.segment, " \x00\x1a")
			return nil
		case errors.Is(err, bufio.ErrBufferFull):
		case err != nil, isBreak(s.syntax.Terminator):
			return err
		case !s.endsReleased():
			s.segment = s.segment[:len(s.segment)-1]
			return nil
		}
	}
}

func (s *scanner) add(part []byte) {
	if bytes.IndexByte(part, '\n') < 0 && bytes.IndexByte(part, '\r') < 0 {
		s.segment = append(s.segment, part...)
		return
	}
	for _, b := range part {
		if s.noteBreak(b); !isBreak(b) {
			s.segment = append(s.segment, b)
		}
	}
}

// endsReleased reports whether the last byte of the segment is data.
func (s *scanner) endsReleased() bool {
	releases := 0
	for i := len(s.segment) - 2; s.syntax.Release != 0 && i >= 0 && s.segment[i] == s.syntax.Release; i-- {
		releases++
	}
	return releases%2 == 1
}

// peek returns the start of the segment without line breaks, and the offset that follows each of its bytes.
func (s *scanner) peek() (text []byte, ends []int, raw []byte) {
	const headerSize = 256
	raw, _ = s.in.Peek(headerSize) //nolint:errcheck // reading reports it again
	for i, b := range raw {
		if !isBreak(b) {
			text, ends = append(text, b), append(ends, i+1)
		}
	}
	return text, ends, raw
}

// terminatorAt returns the character that follows a number of others in the header. It is a line break if only that
// precedes the next tag.
func (s *scanner) terminatorAt(index int) byte {
	text, ends, raw := s.peek()
	rest := raw[ends[index-1]:]
	next := bytes.TrimLeft(text[index:], " \t")
	switch {
	case len(next) > 0 && !isTagByte(next[0]):
		return next[0]
	case bytes.HasPrefix(rest, []byte("\r\n")):
		return '\n'
	case len(rest) > 0 && isBreak(rest[0]):
		return rest[0]
	}
	return 0
}

// readAdvice takes the syntax from UNA, which it consumes.
func (s *scanner) readAdvice() error {
	const length = len("UNA:+.? ")
	text, _, _ := s.peek()
	if len(text) < length {
		return errAdvice
	}
	s.syntax = Syntax{Component: text[3], Element: text[4], Terminator: s.terminatorAt(length)}
	if s.syntax.Terminator == 0 || !areDistinct(s.syntax.Component, s.syntax.Element, s.syntax.Terminator, text[6]) || text[7] == '\'' {
		return errAdvice
	}
	if err := s.read(); err != nil {
		return err
	}
	s.syntax.Release, s.syntax.Repetition = unlessSpace(text[6]), unlessSpace(text[7])
	return s.start()
}

func unlessSpace(b byte) byte {
	if b == ' ' {
		return 0
	}
	return b
}

func areDistinct(characters ...byte) bool {
	for i, b := range characters {
		if isTagByte(b) || bytes.IndexByte(characters[:i], b) >= 0 {
			return false
		}
	}
	return true
}

// startEDIFACT sets the syntax of the interchange that starts. Level B of the standard has control characters as defaults.
func (s *scanner) startEDIFACT(text []byte) error {
	const levelB = "UNB\x1d"
	switch {
	case bytes.HasPrefix(text, []byte("UNA")):
		return s.readAdvice()
	case bytes.HasPrefix(text, []byte(levelB)):
		s.syntax = Syntax{Element: 0x1d, Component: 0x1f, Terminator: 0x1c}
	default:
		s.syntax = Syntax{Element: '+', Component: ':', Repetition: '*', Release: '?', Terminator: '\''}
	}
	return nil
}

// startX12 takes the syntax from ISA. It counts elements instead of positions, because senders shorten their padding.
func (s *scanner) startX12(text []byte) error {
	const elementCount, firstWithRepetitions = 16, "00402"
	if len(text) <= len("ISA") {
		return errISA
	}
	elements := bytes.SplitN(text, text[3:4], elementCount+1)
	if len(elements) <= elementCount || len(elements[elementCount]) == 0 {
		return errISA
	}
	rest := elements[elementCount]
	s.syntax = Syntax{Element: text[3], Component: rest[0], Terminator: s.terminatorAt(len(text) - len(rest) + 1)}
	if s.syntax.Terminator == 0 || !areDistinct(s.syntax.Element, s.syntax.Component, s.syntax.Terminator) {
		return errISA
	}
	if r := elements[11]; string(elements[12]) >= firstWithRepetitions && len(r) == 1 && areDistinct(r[0], s.syntax.Component) {
		s.syntax.Repetition = unlessSpace(r[0])
	}
	return nil
}
