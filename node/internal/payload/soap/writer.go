package soap

import (
	"bytes"
	"encoding/xml"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/payload/wsdl"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/xmlmap"
)

// writer builds an envelope. All namespaces are declared on the Envelope and none is the default,
// so unqualified elements and raw fragments need no special care.
type writer struct {
	bytes.Buffer
	version  Version
	prefixes map[string]string
	spaces   []string // in order of first use
}

func newWriter(v Version) writer {
	return writer{version: v, prefixes: map[string]string{v.namespace(): "soap", wsdl.XMLNS: "xml"}, spaces: []string{v.namespace()}}
}

// qualify returns a name with its prefix.
func (w *writer) qualify(name xml.Name) string {
	if name.Space == "" {
		return name.Local
	}
	prefix := w.prefixes[name.Space]
	if prefix == "" {
		switch name.Space {
		case instanceNS:
			prefix = "xsi"
		case wsdl.SchemaNS:
			prefix = "xsd"
		case securityNS:
			prefix = "wsse"
		case utilityNS:
			prefix = "wsu"
		case xopNS:
			prefix = "xop"
		default:
			prefix = "ns" + strconv.Itoa(len(w.spaces))
		}
		w.prefixes[name.Space], w.spaces = prefix, append(w.spaces, name.Space)
	}
	return prefix + ":" + name.Local
}

// open writes a start tag without its closing bracket.
func (w *writer) open(name xml.Name) { w.WriteString("<" + w.qualify(name)) }

func (w *writer) end(name xml.Name) { w.WriteString("</" + w.qualify(name) + ">") }

func (w *writer) attribute(name xml.Name, value string) error {
	w.WriteString(" " + w.qualify(name) + `="`)
	err := w.text(value)
	w.WriteByte('"')
	return err
}

func (w *writer) text(text string) error {
	if !xmlmap.ValidText(text) {
		return invalid("the text contains a control character that XML cannot represent; remove it or use base64")
	}
	if w.Len()+len(text) > maxValue {
		return tooLarge("the envelope is larger than %d MiB", maxValue>>20)
	}
	w.escape(text)
	return nil
}

// escape writes text, replacing the characters that XML cannot represent.
func (w *writer) escape(text string) {
	_ = xml.EscapeText(w, []byte(text)) // a Buffer never fails
}

// leaf writes an element with text. attributes must be valid XML.
func (w *writer) leaf(name xml.Name, attributes, text string) {
	w.open(name)
	w.WriteString(attributes + ">")
	w.escape(text)
	w.end(name)
}

// wrap returns the document that has everything written so far inside its Envelope.
func (w *writer) wrap() []byte {
	var head writer
	head.Grow(w.Len() + 512)
	head.WriteString(`<?xml version="1.0" encoding="UTF-8"?><soap:Envelope`)
	for _, space := range w.spaces {
		head.WriteString(" xmlns:" + w.prefixes[space] + `="`)
		head.escape(space)
		head.WriteByte('"')
	}
	head.WriteByte('>')
	head.Write(w.Bytes())
	head.WriteString("</soap:Envelope>")
	return head.Bytes()
}

// nameOf reads a key as a name. A local name is in the namespace space.
func nameOf(key, space string) (xml.Name, error) {
	name, qualified := wsdl.ParseKey(key)
	if !qualified {
		name.Space = space
	}
	if !xmlmap.ValidName(name.Local) || name.Local == "xmlns" || !xmlmap.ValidText(name.Space) || strings.HasPrefix(name.Space, "http://www.w3.org/2000/xmlns") {
		return name, invalid("%s is not a valid XML name; use name or {namespace}name", fault.Quote(key))
	}
	return name, nil
}
