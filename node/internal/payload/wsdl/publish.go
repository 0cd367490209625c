package wsdl

import (
	"encoding/xml"
	"slices"
	"strconv"
	"strings"
)

// addressMark stands for the channel's address in a published document. XML cannot contain it.
const addressMark = "\x00"

// published is a document whose addresses and import locations point to a channel.
type published string

// Document returns the WSDL (number 0) or one of its imports (from 1) as served at address: the
// port has that address, and import number N is at address?wsdl=N.
func (s *Service) Document(number int, address string) (text string, ok bool) {
	if number < 0 || number >= len(s.files) {
		return "", false
	}
	return strings.ReplaceAll(string(s.files[number]), addressMark, escaped(address)), true
}

func escaped(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder never fails
	return b.String()
}

// edit sets an attribute to the channel's address followed by suffix.
type edit struct{ attribute, suffix string }

func publish(docs []*document, served port, l *loader) (files []published) {
	portType := l.component("portType", served.binding, "type")
	for _, d := range docs {
		edits := map[int]edit{}
		for _, link := range d.links {
			switch number := slices.Index(docs, link.target); {
			case link.target == nil || link.target == d && link.location == "":
			case link.attribute == "schemaLocation" && link.target.root.Name.Space == wsdlNS: // an embedded schema has no location
				edits[link.at.Index] = edit{attribute: link.attribute, suffix: remove}
			default:
				edits[link.at.Index] = edit{link.attribute, "?wsdl=" + strconv.Itoa(number)}
			}
		}
		for _, service := range children(d.root, "service") {
			for _, p := range children(service, "port") {
				binding, address := l.component("binding", p, "binding"), extension(p, "address")
				if binding != nil && address.Name.Space != "" && l.component("portType", binding, "type") == portType {
					edits[address.Index] = edit{attribute: "location"}
				}
			}
		}
		files = append(files, rewrite(d.text, edits))
	}
	return files
}

// remove is the suffix of an edit that removes its attribute.
const remove = "-"

// rewrite applies edits, by element index, to a well-formed document and declares it as UTF-8.
// All other text is preserved.
func rewrite(text string, edits map[int]edit) published {
	if strings.HasPrefix(text, "<?xml ") || strings.HasPrefix(text, "<?xml\t") || strings.HasPrefix(text, "<?xml\n") {
		_, text, _ = strings.Cut(text, "?>")
	}
	var out strings.Builder
	out.WriteString(`<?xml version="1.0" encoding="UTF-8"?>`)
	decoder, copied := xml.NewDecoder(strings.NewReader(text)), int64(0)
	for index := 0; ; {
		from := decoder.InputOffset()
		token, err := decoder.RawToken()
		if err != nil {
			return published(out.String() + text[copied:])
		}
		start, ok := token.(xml.StartElement)
		if !ok {
			continue
		}
		if e, edited := edits[index]; edited {
			out.WriteString(text[copied:from])
			copied = decoder.InputOffset()
			writeTag(&out, start, e, strings.HasSuffix(text[:copied], "/>"))
		}
		index++
	}
}

func writeTag(out *strings.Builder, start xml.StartElement, e edit, empty bool) {
	name := func(n xml.Name) string { return strings.TrimPrefix(n.Space+":"+n.Local, ":") }
	out.WriteString("<" + name(start.Name))
	for _, a := range start.Attr {
		if name(a.Name) != e.attribute {
			out.WriteString(" " + name(a.Name) + `="` + escaped(a.Value) + `"`)
		}
	}
	if e.suffix != remove {
		out.WriteString(" " + e.attribute + `="` + addressMark + e.suffix + `"`)
	}
	if empty {
		out.WriteByte('/')
	}
	out.WriteByte('>')
}
