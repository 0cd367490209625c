package xmlmap

import (
	"encoding/xml"
	"strings"
)

// Element is an element with resolved names, for formats whose meaning depends on namespaces.
type Element struct {
	Name     xml.Name   // Space is the namespace URI
	Attrs    []xml.Attr // without namespace declarations
	Children []*Element
	Text     string // the element's own text, without that of its children
	Index    int    // position among all elements in document order, from 0

	parent   *Element
	declared map[string]string // prefix to namespace URI
}

// ReadElement parses a UTF-8 document, regardless of the encoding that it declares, and returns
// its root element. The limits and errors are those of [Parse] with default options.
func ReadElement(doc []byte) (*Element, error) {
	tree, err := read(doc, ParseOptions{Unicode: true})
	if err != nil {
		return nil, err
	}
	return elementOf(tree.kids[0], nil, new(int)), nil
}

func elementOf(n *node, parent *Element, count *int) *Element {
	e := &Element{Name: xml.Name{Space: n.name.space, Local: n.name.local}, Text: n.content(), Index: *count, parent: parent}
	*count++
	for _, a := range n.attrs {
		if !a.name.decl {
			e.Attrs = append(e.Attrs, xml.Attr{Name: xml.Name{Space: a.name.space, Local: a.name.local}, Value: a.val})
			continue
		}
		if e.declared == nil {
			e.declared = map[string]string{}
		}
		e.declared[a.name.local] = a.val
	}
	for _, kid := range n.kids {
		if kid.name != nil {
			e.Children = append(e.Children, elementOf(kid, e, count))
		}
	}
	n.kids = nil // the two trees need not be in memory together
	return e
}

// Attr returns the value of an attribute, or "" if the element does not have it.
func (e *Element) Attr(space, local string) string {
	for _, a := range e.Attrs {
		if a.Name.Local == local && a.Name.Space == space {
			return a.Value
		}
	}
	return ""
}

// Child returns the first child with a local name, or nil. e may be nil.
func (e *Element) Child(local string) *Element {
	if e == nil {
		return nil
	}
	for _, c := range e.Children {
		if c.Name.Local == local {
			return c
		}
	}
	return nil
}

// Resolve interprets a qualified name such as "xs:int" in the scope of e. It reports false if
// the prefix is not declared.
func (e *Element) Resolve(qualified string) (xml.Name, bool) {
	prefix, local, prefixed := strings.Cut(trim(qualified), ":")
	if !prefixed {
		prefix, local = "", prefix
	}
	if prefix == "xml" {
		return xml.Name{Space: xmlURI, Local: local}, true
	}
	for at := e; at != nil; at = at.parent {
		if uri, ok := at.declared[prefix]; ok {
			return xml.Name{Space: uri, Local: local}, true
		}
	}
	return xml.Name{Local: local}, !prefixed
}

// ValidName reports whether s is an XML name without a prefix.
func ValidName(s string) bool { return isName(s) }

// ValidText reports whether an XML 1.0 document can contain s.
func ValidText(s string) bool { return isText(s) }
