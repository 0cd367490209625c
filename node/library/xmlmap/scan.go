package xmlmap

import (
	"encoding/xml"
	"strings"
	"unicode/utf8"
)

// scan builds the same tree as [reader.decode], but reads plain text and plain tags itself, as substrings of
// one copy of the document. It passes every other token to encoding/xml. Its errors have no position.
func (r *reader) scan(doc []byte) error {
	s := scanner{reader: r}
	for rest := string(doc); rest != ""; {
		n, err := s.next(doc[len(doc)-len(rest):], rest)
		if err != nil {
			return err
		}
		rest = rest[n:]
	}
	return r.end()
}

// scanner has the methods of [reader.scan]. Each adds the token at the start of its argument to the tree and
// returns the token's length. If the token is not plain, it adds nothing and returns 0.
type scanner struct {
	*reader
	attrs []xml.Attr // reused for each tag
}

// next reads any token. rest is a copy of doc.
func (s *scanner) next(doc []byte, rest string) (n int, err error) {
	s.token = doc
	if rest[0] == '<' {
		n, err = s.tag(rest)
	} else {
		n, err = s.plainText(rest)
	}
	if n == 0 && err == nil {
		n, err = s.delegate()
	}
	s.first = false
	return n, err
}

// delegate reads the current token with encoding/xml.
func (s *scanner) delegate() (int, error) {
	dec := newDecoder(s.token)
	tok, err := dec.RawToken()
	if err != nil {
		return 0, err
	}
	n := int(dec.InputOffset())
	if start, ok := tok.(xml.StartElement); ok {
		return n, s.element(start, s.token[n-2] == '/')
	}
	return n, s.accept(tok)
}

// element opens an element, and closes it if its tag is an empty-element tag.
func (s *scanner) element(start xml.StartElement, empty bool) error {
	if err := s.open(start); err != nil || !empty {
		return err
	}
	return s.close(start.End())
}

// plainText reads text that a tag follows, unless it has other references than the predefined entities.
func (s *scanner) plainText(rest string) (int, error) {
	n := strings.IndexByte(rest, '<')
	if n < 0 || n+1 == len(rest) {
		return 0, nil
	}
	text := rest[:n]
	if !isPlain(text) {
		replaced, ok := withoutEntities(text)
		if !ok {
			return 0, nil
		}
		text = replaced
	}
	if strings.IndexByte(text, '\r') >= 0 {
		text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "\n")
	}
	if next := rest[n+1]; s.cur == s.doc || len(s.text) > 0 || next == '!' || next == '?' { // not a whole text node
		return n, s.chars([]byte(text))
	}
	return n, s.add(nil, text)
}

var entities = map[string]string{"amp": "&", "lt": "<", "gt": ">", "quot": `"`, "apos": "'"}

// withoutEntities replaces the predefined entities in a text. It reports whether all else is plain.
func withoutEntities(text string) (_ string, ok bool) {
	var out strings.Builder
	out.Grow(len(text))
	for {
		plain, reference, found := strings.Cut(text, "&")
		if out.WriteString(plain); !isPlain(plain) {
			return "", false
		}
		if !found {
			return out.String(), true
		}
		name, after, isClosed := strings.Cut(reference, ";")
		if !isClosed || entities[name] == "" {
			return "", false
		}
		out.WriteString(entities[name])
		text = after
	}
}

// tag reads a tag whose names are ASCII and whose attributes have the form name="plain text".
func (s *scanner) tag(rest string) (int, error) {
	if tail, ok := strings.CutPrefix(rest, "</"); ok {
		name, tail := cutName(tail)
		if name.Local == "" || !strings.HasPrefix(tail, ">") {
			return 0, nil
		}
		return len(rest) - len(tail) + 1, s.close(xml.EndElement{Name: name})
	}
	name, tail := cutName(rest[1:])
	for s.attrs = s.attrs[:0]; name.Local != ""; {
		for tail != "" && isSpaceByte(tail[0]) {
			tail = tail[1:]
		}
		if after, empty := strings.CutPrefix(tail, "/"); strings.HasPrefix(after, ">") {
			return len(rest) - len(after) + 1, s.element(xml.StartElement{Name: name, Attr: s.attrs}, empty)
		}
		var a xml.Attr
		if a.Name, tail = cutName(tail); a.Name.Local == "" || !strings.HasPrefix(tail, `="`) && !strings.HasPrefix(tail, "='") {
			break
		}
		var closed bool
		if a.Value, tail, closed = strings.Cut(tail[2:], tail[1:2]); !closed || !isPlain(a.Value) || strings.Contains(a.Value, "\r") {
			break
		}
		s.attrs = append(s.attrs, a)
	}
	return 0, nil
}

// cutName removes an ASCII name with an optional prefix from the start of s. Local is empty if there is none.
func cutName(s string) (name xml.Name, rest string) {
	n := asciiName(s)
	if n > 0 && n < len(s) && s[n] == ':' {
		name.Space, s = s[:n], s[n+1:]
		n = asciiName(s)
	}
	name.Local = s[:n]
	return name, s[n:]
}

// asciiName returns the length of the ASCII name without a colon at the start of s.
func asciiName(s string) int {
	if s == "" || s[0] <= '9' { // digits, hyphens and periods cannot start a name
		return 0
	}
	for i := range len(s) {
		if !nameBytes[s[i]] {
			return i
		}
	}
	return len(s)
}

var nameBytes = func() (valid [256]bool) {
	for c := range valid {
		valid[c] = 'a' <= c|0x20 && c|0x20 <= 'z' || '0' <= c && c <= '9' || c == '_' || c == '-' || c == '.'
	}
	return valid
}()

// isPlain reports whether s has only valid characters, and no markup, reference or "]]>".
func isPlain(s string) bool {
	ascii := true
	for i := range len(s) {
		switch c := s[i]; {
		case c == '<', c == '&', c == '>' && strings.HasSuffix(s[:i], "]]"), c < ' ' && !isSpaceByte(c):
			return false
		case c >= utf8.RuneSelf:
			ascii = false
		}
	}
	return ascii || isText(s)
}

func isSpaceByte(c byte) bool { return c == ' ' || c == '\n' || c == '\t' || c == '\r' }
