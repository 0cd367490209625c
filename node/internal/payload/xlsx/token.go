package xlsx

import (
	"encoding/xml"
	"slices"
	"strings"
	"unicode/utf8"
)

// token is a tag or a text. Its zero value stands for anything else, such as a comment.
type token struct {
	xml.StartElement // of an end tag too
	kind             tokenKind
	text             string
}

type tokenKind uint8

const (
	startTag tokenKind = iota + 1
	endTag
	characters
)

func tokenOf(t xml.Token) token {
	switch t := t.(type) {
	case xml.StartElement:
		return token{kind: startTag, StartElement: t}
	case xml.EndElement:
		return token{kind: endTag, Name: t.Name}
	case xml.CharData:
		return token{kind: characters, text: string(t)}
	}
	return token{}
}

// plainScanner reads the tokens of which sheets mostly consist, several times faster than encoding/xml: text without
// references, and tags with ASCII names whose attributes have the form name="such text".
type plainScanner struct {
	attributes []xml.Attr // the unused rest of a block
}

// scan returns the token at the start of a text, and its length. That is 0 if the token is incomplete or not plain.
func (s *plainScanner) scan(text string) (t token, length int) {
	if !strings.HasPrefix(text, "<") {
		length = plainLength(text, '<')
		return token{kind: characters, text: text[:max(length, 0)]}, max(length, 0)
	}
	rest, isEnd := strings.CutPrefix(text[1:], "/")
	if t.Name, rest = cutName(rest); t.Name.Local == "" {
		return t, 0
	}
	t.kind = endTag
	if !isEnd {
		t.kind = startTag
		t.Attr, rest = s.cutAttributes(rest)
		rest = strings.TrimPrefix(rest, "/")
	}
	if !strings.HasPrefix(rest, ">") {
		return t, 0
	}
	return t, len(text) - len(rest) + 1
}

// cutAttributes removes the plain attributes from the start of a text.
func (s *plainScanner) cutAttributes(text string) (list []xml.Attr, rest string) {
	const blockSize, usualCount = 256, 8
	if cap(s.attributes) < usualCount {
		s.attributes = make([]xml.Attr, 0, blockSize)
	}
	list = s.attributes
	for strings.HasPrefix(text, " ") {
		name, after := cutName(text[1:])
		after, isAssigned := strings.CutPrefix(after, `="`)
		length := plainLength(after, '"')
		if name.Local == "" || !isAssigned || length < 0 {
			break
		}
		list, text = append(list, xml.Attr{Name: name, Value: after[:length]}), after[length+1:]
	}
	s.attributes = list[len(list):]
	return slices.Clip(list), text
}

// plainLength returns the length of the plain text before a byte, or -1.
func plainLength(text string, end byte) int {
	for i := 0; i < len(text); {
		r, size := rune(text[i]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRuneInString(text[i:])
		}
		switch {
		case r == rune(end):
			return i
		case r == '<', r == '>', r == '&', r < ' ' && r != '\n' && r != '\t', r >= utf8.RuneError && r <= 0xffff:
			return -1
		}
		i += size
	}
	return -1
}

// cutName removes an ASCII name with an optional prefix from the start of a text. Local is empty if there is none.
func cutName(text string) (name xml.Name, rest string) {
	length := nameLength(text)
	if length > 0 && strings.HasPrefix(text[length:], ":") {
		name.Space, text = text[:length], text[length+1:]
		length = nameLength(text)
	}
	name.Local = text[:length]
	return name, text[length:]
}

func nameLength(text string) int {
	for i := range len(text) {
		if isLetter := (text[i]|0x20)-'a' <= 'z'-'a'; !isLetter && (i == 0 || text[i]-'0' > 9) {
			return i
		}
	}
	return len(text)
}
