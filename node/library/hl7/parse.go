package hl7

import (
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/library/fault"
)

// blank is what may precede a message.
const blank = " \t\r\n"

// Parse parses a message that is already text. Segments end with CR or CRLF, or with LF if the
// header does or a standard or Z segment follows.
func Parse(text string) (Message, error) {
	if !utf8.ValidString(text) {
		return Message{}, fault.New(codeCharset, "the text is not valid UTF-8; pass it as bytes, so that MSH-18 applies")
	}
	text = strings.TrimLeft(strings.TrimPrefix(text, "\ufeff"), blank)
	header, _, _ := strings.Cut(text, "\r")
	return parse(text, charsetLabel(declaredCharset([]byte(header)), ""))
}

type parser struct {
	delimiters
	header  string // "MSH" and the delimiters
	charset string // of hexadecimal escape sequences
	values  int
	err     error
}

func parse(text, charset string) (Message, error) {
	text = strings.TrimLeft(text, blank)
	if strings.HasPrefix(text, "FHS") || strings.HasPrefix(text, "BHS") {
		return Message{}, fault.New(codeSyntax, "HL7 batches are not supported; send one message at a time")
	}
	if len(text) < 4 || !strings.HasPrefix(text, "MSH") || strings.ContainsAny(text[3:4], "\r\n") {
		return Message{}, fault.New(codeSyntax, "an HL7 message must start with an MSH segment")
	}
	text = normalizeTerminators(text, text[3])
	first, _, _ := strings.Cut(text, "\r")
	encoding, _, _ := strings.Cut(first[4:], text[3:4])
	d, err := newDelimiters(text[3:4] + encoding)
	if err != nil {
		return Message{}, err
	}
	p := &parser{delimiters: d, header: text[:4+len(encoding)], charset: charset}
	var m Message
	for line := range strings.SplitSeq(text, "\r") {
		if line = strings.TrimLeft(line, blank); line == "" {
			continue
		}
		if m.Segments = append(m.Segments, p.segment(line, len(m.Segments)+1)); p.err != nil {
			return Message{}, p.err
		}
	}
	return m, nil
}

func (p *parser) segment(line string, position int) Segment {
	name, rest, _ := strings.Cut(line, string(p.field))
	s, number := Segment{Name: name, Fields: Fields{}}, 1
	switch {
	case name == "MSH" && position > 1, containsHeader(line, p.header):
		p.err = fault.New(codeSyntax, "segment %d starts a second message; send one message at a time", position)
	case !isSegmentName(name):
		p.err = fault.New(codeSyntax, "segment %d does not start with a name of three capital letters or digits; a line break in a field must be escaped", position)
	case name == "MSH":
		s.Fields[1], number = string(p.field), 3
		s.Fields[2], rest, _ = strings.Cut(rest, string(p.field))
	}
	for p.count(1); rest != "" && p.err == nil; number++ {
		var text string
		text, rest, _ = strings.Cut(rest, string(p.field))
		if number > MaxField {
			p.err = fault.New(codeLimit, "segment %d has more than %d fields", position, MaxField)
		} else if text != "" {
			s.Fields[number] = p.value(text)
		}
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
	return Repeat(p.split(text, p.repeat, p.components))
}

func (p *parser) components(text string) any {
	if strings.IndexByte(text, p.component) < 0 && strings.IndexByte(text, p.subcomponent) < 0 {
		return p.text(text)
	}
	return p.split(text, p.component, p.subcomponents)
}

func (p *parser) subcomponents(text string) any {
	if strings.IndexByte(text, p.subcomponent) < 0 {
		return p.text(text)
	}
	return p.split(text, p.subcomponent, p.text)
}

func (p *parser) split(text string, delimiter byte, item func(string) any) []any {
	n := strings.Count(text, string(delimiter)) + 1
	if p.count(n); p.err != nil {
		return nil
	}
	items := make([]any, 0, n)
	for part := range strings.SplitSeq(text, string(delimiter)) {
		items = append(items, item(part))
	}
	return items
}

func (p *parser) text(text string) any {
	if text == string(Null) {
		return Null
	}
	plain, formatted, err := p.unescape(text, p.charset)
	if err != nil && p.err == nil {
		p.err = err
	}
	if formatted {
		return Escaped(text)
	}
	return plain
}
