package hl7

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/textfile"
)

// blank is what may precede a message.
const blank = " \t\r\n"

// Parse parses a message that is already text. Segments end with CR or CRLF, or with LF if the
// header does or a standard or Z segment follows. It records the message's layout. A text with a
// hexadecimal escape sequence that cannot be decoded becomes an [Escaped].
func Parse(text string) (Message, error) { return parseText(text, &layout{}) }

// ParseStandard is [Parse] without the layout, so the message is written in the standard form. A
// hexadecimal escape sequence that cannot be decoded is an error.
func ParseStandard(text string) (Message, error) { return parseText(text, nil) }

func parseText(text string, l *layout) (Message, error) {
	if !utf8.ValidString(text) {
		return Message{}, fault.New(codeCharset, "the text is not valid UTF-8; pass it as bytes, so that MSH-18 applies")
	}
	text = strings.TrimLeft(textfile.TrimMark(text), blank)
	header, _, _ := strings.Cut(text, "\r")
	return parse(text, receivedLabel(declaredCharset([]byte(header)), ""), l)
}

type parser struct {
	delimiters
	header  string // "MSH" and the delimiters
	charset string // of hexadecimal escape sequences
	lenient bool   // one that cannot be decoded is no error
	values  int
	err     error

	at       position
	written  *segmentLayout // of the current segment; nil if it is not recorded
	extended bool           // a text with escape sequences is not ASCII
}

// parse completes l, unless that is nil, and stores it in the message.
func parse(whole, charset string, l *layout) (Message, error) {
	return (&parser{charset: charset, lenient: l != nil}).parse(whole, l)
}

func (p *parser) parse(whole string, l *layout) (Message, error) {
	text := strings.TrimLeft(whole, blank)
	if strings.HasPrefix(text, "FHS") || strings.HasPrefix(text, "BHS") {
		return Message{}, fault.New(codeSyntax, "this is an HL7 batch; send one message at a time, or use a file channel with file.batch")
	}
	if len(text) < 4 || !strings.HasPrefix(text, "MSH") || strings.ContainsAny(text[3:4], "\r\n") {
		return Message{}, fault.New(codeSyntax, "an HL7 message must start with an MSH segment")
	}
	original := text
	text = normalizeTerminators(text, text[3])
	first, _, _ := strings.Cut(text, "\r")
	encoding, _, _ := strings.Cut(first[4:], text[3:4])
	d, err := newDelimiters(text[3:4] + encoding)
	if err != nil {
		return Message{}, err
	}
	p.delimiters, p.header = d, text[:4+len(encoding)]
	m := p.message(text, original, l)
	if p.err != nil {
		return Message{}, p.err
	}
	if l != nil {
		l.Prefix += whole[:len(whole)-len(text)]
		declared := charsetLabel(m.headerText(18), "")
		if fits := declared == p.charset || declared == ascii && !p.extended && isASCII(text); !fits || l.Unicode != "" {
			l.Charset = cmp.Or(p.charset, "utf-8")
		}
		m.layout = l.pack(m, d)
	}
	return m, nil
}

// message parses the segments of text, which is original with CR as its terminator.
func (p *parser) message(text, original string, l *layout) (m Message) {
	for text != "" && p.err == nil {
		line, rest, _ := strings.Cut(text, "\r")
		next := len(text) - len(strings.TrimLeft(rest, blank))
		if l != nil {
			l.Segments = append(l.Segments, segmentLayout{Name: line[:min(len(line), 3)]})
			p.written = &l.Segments[len(m.Segments)]
			if original[len(line):next] != "\r" {
				p.written.End = new(original[len(line):next])
			}
		}
		m.Segments = append(m.Segments, p.segment(line, len(m.Segments)+1))
		text, original = text[next:], original[next:]
	}
	return m
}

func (p *parser) segment(line string, ordinal int) Segment {
	name, rest, _ := strings.Cut(line, string(p.field))
	s, number := Segment{Name: name, Fields: Fields{}}, 1
	switch {
	case name == "MSH" && ordinal > 1, indexHeader(line, p.header) >= 0:
		p.err = fault.New(codeSyntax, "segment %d starts a second message; send one message at a time, or use a file channel with file.batch", ordinal)
	case !isSegmentName(name):
		p.err = fault.New(codeSyntax, "segment %d does not start with a name of three capital letters or digits; a line break in a field must be escaped", ordinal)
	case name == "MSH":
		s.Fields[1], number = string(p.field), 3
		s.Fields[2], rest, _ = strings.Cut(rest, string(p.field))
	}
	for p.count(1); rest != "" && p.err == nil; number++ {
		var text string
		text, rest, _ = strings.Cut(rest, string(p.field))
		if number > MaxField {
			p.err = fault.New(codeLimit, "segment %d has more than %d fields", ordinal, MaxField)
		} else if text != "" {
			p.at = position{number}
			s.Fields[number] = p.value(text)
		}
	}
	if p.written != nil && line[len(line)-1] == p.field {
		p.written.Width = number
	}
	return s
}

func (p *parser) count(n int) {
	if p.values += n; p.values > MaxValues && p.err == nil {
		p.err = fault.New(codeLimit, "the message has more than %d values", MaxValues)
	}
}

func (p *parser) value(text string) any {
	p.count(1)
	if strings.IndexByte(text, p.repeat) < 0 {
		return p.components(text)
	}
	return Repeat(p.split(text, 1, p.components))
}

func (p *parser) components(text string) any {
	if strings.IndexByte(text, p.component) < 0 && strings.IndexByte(text, p.subcomponent) < 0 {
		return p.text(text)
	}
	return p.split(text, 2, p.subcomponents)
}

func (p *parser) subcomponents(text string) any {
	if strings.IndexByte(text, p.subcomponent) < 0 {
		return p.text(text)
	}
	return p.split(text, 3, p.text)
}

func (p *parser) split(text string, depth int, item func(string) any) []any {
	delimiter := p.separator(depth)
	n := strings.Count(text, string(delimiter)) + 1
	if p.count(n); p.err != nil {
		return nil
	}
	items := make([]any, 0, n)
	for part := range strings.SplitSeq(text, string(delimiter)) {
		items = append(items, item(part))
		p.at[depth]++
	}
	p.at[depth] = 0
	return items
}

func (p *parser) text(text string) any {
	if text == string(Null) {
		return Null
	}
	plain, formatted, err := p.unescape(text, p.charset)
	if err != nil && p.lenient {
		formatted = true
	} else if err != nil && p.err == nil {
		p.err = err
	}
	if p.written != nil && p.err == nil {
		p.recordSpelling(text, plain, formatted)
	}
	if formatted {
		return Escaped(text)
	}
	return plain
}

// recordSpelling records how the current text is written, unless that is the standard form.
func (p *parser) recordSpelling(written, plain string, formatted bool) {
	if !strings.ContainsFunc(written, func(c rune) bool { return c < ' ' || c == rune(p.escape) || c == rune(p.truncation) }) {
		return
	}
	p.extended = p.extended || !isASCII(plain)
	var spelling string
	switch {
	case formatted && strings.ContainsFunc(written, func(c rune) bool { return c < ' ' }):
		spelling = fmt.Sprintf("%s %d:%s", fingerprint(written), len(written), formVerbatim)
	case formatted || string(p.appendEscaped(nil, plain)) == written:
		return
	default:
		spelling = p.spellingOf(written, plain, p.charset)
	}
	if p.written.Spellings == nil {
		p.written.Spellings = map[string]string{}
	}
	p.written.Spellings[p.at.key()] = spelling
}
