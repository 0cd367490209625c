package hl7

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
)

// Splitter reads the messages of a file one at a time, in bounded memory. The file can have batch
// and file headers, MLLP frames, byte order marks and a DOS end mark.
type Splitter struct {
	lines    *lineReader
	fallback string
	unicode  bool // the file's encoding overrides MSH-18
	limit    int

	ahead    line
	err      error // of reading ahead
	framed   bool  // ahead is inside an MLLP frame
	envelope envelope
	count    int
	fewest   map[string]int // the lowest number of fields of each segment name so far
}

// Part is one message of a file, or the text in its place.
type Part struct {
	Number, Line int // from 1
	Data         []byte

	defect   error
	tooLarge bool // Data is incomplete
	fallback string
	unicode  bool
}

// Decode parses the message. An error does not affect the other parts.
func (p Part) Decode() (Message, error) { return p.decode(&layout{}) }

// DecodeStandard is [Part.Decode] without the layout, like [ParseStandard].
func (p Part) DecodeStandard() (Message, error) { return p.decode(nil) }

// Text returns Data as UTF-8. What is invalid in its character set is read as Latin-1.
func (p Part) Text() string {
	if p.unicode {
		return string(p.Data)
	}
	text, err := charset.UTF8(CharsetOf(p.Data, p.fallback), p.Data)
	if err != nil {
		text, _ = charset.UTF8("iso-8859-1", p.Data) // it has every byte
	}
	return string(text)
}

// File returns a file with only this part, or nil if the part exceeded the limit. Data is preceded
// by a byte order mark if its encoding overrides MSH-18. If it may be truncated, it is preceded by
// the start of an MLLP frame, so that it is rejected again.
func (p Part) File() []byte {
	if p.tooLarge {
		return nil
	}
	var prefix []byte
	if p.unicode {
		prefix = []byte(byteOrderMark)
	}
	if p.defect != nil && !bytes.Contains(p.Data, []byte(endBlock)) {
		prefix = append(prefix, startBlock...)
	}
	return append(prefix, p.Data...)
}

func (p Part) decode(l *layout) (Message, error) {
	switch {
	case p.defect != nil:
		return Message{}, p.defect
	case p.unicode && utf8.Valid(p.Data) && !isASCII(string(p.Data)):
		if l != nil {
			l.Unicode = "utf-8"
		}
		return parse(string(p.Data), receivedLabel(declaredCharset(p.Data), ""), l)
	}
	return decode(p.Data, p.fallback, l)
}

// NewSplitter starts to read a file. fallback is that of [Decode], and limit is the size of the
// largest message in bytes.
func NewSplitter(r io.Reader, fallback string, limit int) (*Splitter, error) {
	buffered := bufio.NewReader(r)
	head, err := buffered.Peek(len(byteOrderMark))
	if err != nil && err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return nil, err
	}
	s := &Splitter{fallback: fallback, unicode: markedEncoding(head) != "", limit: limit, fewest: map[string]int{}}
	whole := "" // a character set without ASCII applies to the whole file
	if !includesASCII(fallback) {
		whole, s.fallback, s.unicode = fallback, "", true
	}
	r = buffered
	if s.unicode {
		if r, err = charset.NewReader(whole, buffered); err != nil {
			return nil, err
		}
	}
	s.lines = newLineReader(r)
	for s.ahead.text == "" && s.err == nil {
		s.advance()
	}
	return s, nil
}

// Verify reads a file that starts with FHS or BHS to its end, and returns the error at which
// [Splitter.Next] would stop. It does not read other files.
func (s *Splitter) Verify() (err error) {
	for enveloped := isEnvelope(s.ahead.text); enveloped && err == nil; {
		if _, err = s.Next(); err == io.EOF { //nolint:errorlint // a wrapped one is a failure
			return nil
		}
	}
	return err
}

// advance returns the line ahead and reads the next.
func (s *Splitter) advance() line {
	l := s.ahead
	if i := strings.LastIndexAny(l.gap, startBlock+endBlock); i >= 0 {
		s.framed = l.gap[i] == startBlock[0]
	}
	s.ahead, s.err = s.lines.next()
	return l
}

// Next returns the next part, or io.EOF after the last. Any other error, such as a wrong count or
// a missing trailer, concerns the whole file.
func (s *Splitter) Next() (Part, error) {
	for s.err == nil && isEnvelope(s.ahead.text) {
		if err := s.envelope.add(s.advance()); err != nil {
			s.err = err
		}
	}
	var p Part
	if s.err == nil {
		p = s.readPart()
	}
	if s.err != io.EOF { //nolint:errorlint // a wrapped one is a failure
		return p, s.err
	}
	if err := s.envelope.finish(); err != nil || p.Number == 0 {
		return Part{}, cmp.Or(err, io.EOF)
	}
	return p, nil
}

func (s *Splitter) readPart() Part {
	s.count++
	first, field := s.ahead, standardDelimiters[:1]
	if len(first.text) > 3 && strings.HasPrefix(first.text, "MSH") {
		field = first.text[3:4]
		s.envelope.messages++
	} else {
		s.envelope.fragments++
	}
	p := Part{Number: s.count, Line: first.number, fallback: s.fallback, unicode: s.unicode}
	for last := false; !last; {
		framed := s.framed
		l := s.advance()
		short, closed := s.isShort(l, field), framed && strings.Contains(l.gap, endBlock)
		if last = s.err != nil || closed || s.startsPart(first, l, field[0]); last {
			p.defect = cmp.Or(p.defect, s.checkEnd(l, framed && !closed, short || len(p.Data) == 0 && versionOf(l.text, field) == ""))
			l.gap = leadingLineEnd(l.gap)
		}
		if len(p.Data)+len(l.text)+len(l.gap) > s.limit {
			p.tooLarge = true
			p.defect = fault.New(codeLimit, "it is larger than %d bytes; raise max_body", s.limit)
		} else if p.defect == nil || last {
			p.Data = append(append(p.Data, l.text...), l.gap...)
		}
	}
	if bytes.Contains(p.Data, []byte(endBlock)) {
		p.defect = fault.New(codeSyntax, "it contains the byte 1C, which ends an MLLP frame")
	}
	return p
}

// startsPart reports whether the line ahead does not belong to the message from first to previous.
func (s *Splitter) startsPart(first, previous line, field byte) bool {
	text := s.ahead.text
	const damagedName = 8 // bytes before the delimiters of a header whose name is damaged
	if strings.Contains(text[:min(len(text), damagedName+len(standardDelimiters))], standardDelimiters[1:]) {
		return true
	}
	if isHeaderEnd(text, first, previous, field) || isHeaderStart(s.ahead, first, previous) {
		return true
	}
	if other := separatorBeforeVersion(text, field); other != field && isHeaderEnd(text, first, previous, other) {
		return true
	}
	isHeader := strings.HasPrefix(text, "MSH")
	if n := len(standardHeader); min(len(text), len(first.text)) > n && text[3:n] == first.text[3:n] {
		if _, err := newDelimiters(text[3:n]); err == nil { // the same, with the sender's own delimiters
			return true
		}
	}
	mayBeText := strings.HasPrefix(first.gap, "\r") && previous.gap != "" && strings.Trim(previous.gap, "\n \t") == ""
	if mayBeText && !startsSegment(text, field) {
		return isHeader && startsHeader(text)
	}
	return isHeader || isEnvelope(text)
}

// isShort records a segment's number of fields, and reports whether all earlier ones of its name had more.
func (s *Splitter) isShort(l line, field string) bool {
	name, _, _ := strings.Cut(l.text, field)
	if !isSegmentName(name) {
		return false
	}
	n := strings.Count(l.text, field)
	short := s.hasFewest(name, n)
	if name == "OBX" && n >= 5 { // a text has no unit or range, so only results of one type are comparable
		if valueType := strings.SplitN(l.text, field, 4)[2]; slices.Contains([]string{"TX", "FT", "ST", "CE", "CWE", "ED", "RP"}, valueType) {
			return s.hasFewest(name+valueType, n)
		}
	}
	return short
}

func (s *Splitter) hasFewest(name string, n int) bool {
	fewest, seen := s.fewest[name]
	if !seen || n < fewest {
		s.fewest[strings.Clone(name)] = n
	}
	return n < fewest
}

// checkEnd looks for signs that the message with this last line is truncated.
func (s *Splitter) checkEnd(last line, inFrame, short bool) error {
	switch {
	case inFrame && (s.err != nil || strings.Contains(last.gap, startBlock)):
		return fault.New(codeSyntax, "its MLLP frame has no end, so it is probably truncated")
	case last.isTerminated():
	case s.err == nil:
		return fault.New(codeSyntax, "the next message starts inside line %d, so this one may be truncated; each segment needs a line end", last.number)
	case short && s.count > 1:
		return fault.New(codeSyntax, "the file ends inside line %d, so it is probably truncated; each segment needs a line end", last.number)
	}
	return nil
}

func leadingLineEnd(gap string) string {
	for _, end := range []string{"\r\n", "\r", "\n"} {
		if strings.HasPrefix(gap, end) {
			return end
		}
	}
	return ""
}
