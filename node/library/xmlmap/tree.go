package xmlmap

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/odb/textfile"
)

// node is the document (no name, no parent), an element (a name) or a text.
type node struct {
	parent *node
	name   *qname
	text   string
	attrs  []attr
	kids   []*node
	at     int // place among the parent's kids
	order  int // place in the document, for XPath
	last   int // place of the last node inside; order when there is none
}

type attr struct {
	name *qname
	val  string
}

func (n *node) isText() bool { return n.name == nil && n.parent != nil }

// reader builds the tree of one document.
type reader struct {
	names *namer
	nodes int // nodes that may still come
	limit int
	doc   *node
	cur   *node
	text  []byte // text of cur since its last child
	marks []int  // scope marks of the open elements
	raw   []xml.Name
	first bool   // nothing was read yet
	token []byte // the document from the start of the current token

	memory *treeMemory
}

// read parses a document into a tree.
func read(doc []byte, o ParseOptions) (*node, error) { return readInto(&treeMemory{}, doc, o) }

// readInto is [read] for a tree that is valid only until its memory is released.
func readInto(memory *treeMemory, doc []byte, o ParseOptions) (*node, error) {
	limit := cmp.Or(o.MaxBytes, MaxBytes)
	if len(doc) > limit {
		return nil, tooLarge(limit)
	}
	if !o.Unicode {
		var err error
		if doc, err = charset.XML(doc); err != nil {
			return nil, err
		}
	}
	if len(doc) > limit {
		return nil, tooLarge(limit)
	}
	doc = textfile.TrimMark(doc)
	r := newReader(o)
	if r.memory = memory; r.scan(doc) == nil {
		return r.doc, nil
	}
	return newReader(o).decode(doc) // reports the error with its position
}

func newReader(o ParseOptions) *reader {
	r := &reader{names: newNamer(o, cmp.Or(o.MaxBytes, MaxBytes)), limit: cmp.Or(o.MaxNodes, MaxNodes), doc: &node{}, first: true}
	r.nodes, r.cur, r.memory = r.limit, r.doc, &treeMemory{}
	return r
}

// newDecoder returns a decoder of UTF-8 that ignores the declared encoding.
func newDecoder(doc []byte) *xml.Decoder {
	dec := xml.NewDecoder(bytes.NewReader(doc))
	dec.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	return dec
}

func tooLarge(limit int) error {
	return fault.New("xml.limit", "the document is larger than %d bytes", limit).With(ordered.Of("limit", limit))
}

// withPosition adds line and column to an error.
func withPosition(dec *xml.Decoder, err error) error {
	line, col := dec.InputPos()
	if se, ok := errors.AsType[*xml.SyntaxError](err); ok {
		err = fault.New("xml.syntax", "%s", se.Msg)
	}
	fe, ok := errors.AsType[*fault.Error](err)
	if !ok {
		fe = fault.New("xml.syntax", "%s", strings.TrimPrefix(err.Error(), "xml: "))
	}
	at := fault.New(fe.Code, "line %d, column %d: %s", line, col, fe.Message)
	return at.With(ordered.Of("line", line, "column", col))
}

// decode builds the tree with encoding/xml alone. It defines which documents are accepted.
func (r *reader) decode(doc []byte) (*node, error) {
	dec := newDecoder(doc)
	for {
		r.token = doc[dec.InputOffset():]
		tok, err := dec.RawToken()
		if errors.Is(err, io.EOF) && tok == nil {
			if err = r.end(); err == nil {
				return r.doc, nil
			}
		}
		if err == nil {
			err = r.accept(tok)
		}
		if err != nil {
			return nil, withPosition(dec, err)
		}
		r.first = false
	}
}

// accept adds a token to the tree.
func (r *reader) accept(tok xml.Token) error {
	switch tok := tok.(type) {
	case xml.StartElement:
		return r.open(tok)
	case xml.EndElement:
		return r.close(tok)
	case xml.CharData:
		return r.chars(tok)
	case xml.Directive:
		return r.directive(string(tok))
	case xml.ProcInst:
		return r.instruction(tok)
	}
	return nil
}

func (r *reader) end() error {
	switch {
	case r.cur != r.doc:
		return fault.New("xml.syntax", "the document ends inside element %s", fault.Quote(r.cur.name.key))
	case len(r.doc.kids) == 0:
		return fault.New("xml.syntax", "the document has no root element")
	}
	return nil
}

func (r *reader) open(tok xml.StartElement) error {
	if r.cur == r.doc && len(r.doc.kids) > 0 {
		return fault.New("xml.syntax", "the document has a second root element")
	}
	if len(r.raw) >= MaxDepth {
		return fault.New("xml.limit", "elements are nested deeper than %d levels", MaxDepth)
	}
	if err := r.flush(); err != nil {
		return err
	}
	if len(tok.Attr) > 0 {
		normalize(r.token, tok.Attr)
	}
	r.marks = append(r.marks, r.names.scope.mark())
	r.raw = append(r.raw, tok.Name)
	for _, a := range tok.Attr {
		if prefix, ok := declares(a.Name); ok {
			if err := r.names.scope.declare(prefix, a.Value); err != nil {
				return err
			}
		}
	}
	name, err := r.names.element(tok.Name.Space, tok.Name.Local)
	if err != nil {
		return err
	}
	if err := r.add(name, ""); err != nil {
		return err
	}
	if r.cur = r.cur.kids[len(r.cur.kids)-1]; len(tok.Attr) == 0 {
		return nil
	}
	return r.attributes(tok.Attr)
}

// attributes gives the current element its attributes, namespace declarations first;
// two of one name are refused.
func (r *reader) attributes(list []xml.Attr) error {
	if r.nodes -= len(list); r.nodes < 0 {
		return r.tooMany()
	}
	n := r.cur
	for _, a := range list {
		if prefix, ok := declares(a.Name); ok {
			if name := r.names.declaration(prefix); name != nil {
				n.attrs = append(n.attrs, attr{name, a.Value})
			}
		}
	}
	for _, a := range list {
		if _, ok := declares(a.Name); ok {
			continue
		}
		name, err := r.names.name(a.Name.Space, a.Name.Local, true)
		if err != nil {
			return err
		}
		if holdsName(n.name.space, name.space, name.local) {
			if a.Value, err = r.names.value(a.Value); err != nil {
				return err
			}
		}
		n.attrs = append(n.attrs, attr{name, a.Value})
	}
	if err := unique(n.attrs, func(a attr) string { return a.name.key }); err != nil || len(n.attrs) < 2 {
		return err
	}
	prefixed := slices.DeleteFunc(slices.Clone(n.attrs), func(a attr) bool { return a.name.space == "" })
	return unique(prefixed, func(a attr) [2]string { return [2]string{a.name.space, a.name.local} })
}

// declares says whether an attribute declares a namespace, and the prefix.
func declares(name xml.Name) (prefix string, ok bool) {
	switch {
	case name.Space == "xmlns":
		return name.Local, true
	case name.Space == "" && name.Local == "xmlns":
		return "", true
	}
	return "", false
}

// unique refuses a list in which two have the same key.
func unique[T any, K comparable](list []T, key func(T) K) error {
	const few = 8
	if len(list) > few {
		seen := make(map[K]bool, len(list))
		for _, item := range list {
			if seen[key(item)] {
				return twice(key(item))
			}
			seen[key(item)] = true
		}
		return nil
	}
	for i := range list {
		for j := range i {
			if key(list[i]) == key(list[j]) {
				return twice(key(list[i]))
			}
		}
	}
	return nil
}

func twice(key any) error {
	if name, ok := key.([2]string); ok {
		return fault.New("xml.syntax", "attribute %s in namespace %s appears twice with different prefixes", fault.Quote(name[1]), fault.Quote(name[0]))
	}
	return fault.New("xml.syntax", "duplicate attribute %s", fault.Quote(fmt.Sprint(key)))
}

func (r *reader) close(tok xml.EndElement) error {
	if r.cur == r.doc {
		return fault.New("xml.syntax", "unexpected closing tag </%s>", fault.Quote(tok.Name.Local))
	}
	last := len(r.raw) - 1
	if r.raw[last] != tok.Name {
		return fault.New("xml.syntax", "element %s has the mismatched closing tag %s", fault.Quote(r.cur.name.key), fault.Quote(tok.Name.Local))
	}
	if err := r.flush(); err != nil {
		return err
	}
	if err := r.nameText(r.cur); err != nil {
		return err
	}
	r.names.scope.drop(r.marks[last])
	r.marks, r.raw, r.cur = r.marks[:last], r.raw[:last], r.cur.parent
	return nil
}

// nameText gives the text of an element that is a name the prefix of the result.
func (r *reader) nameText(n *node) (err error) {
	above := ""
	if n.parent.name != nil {
		above = n.parent.name.local
	}
	if len(n.kids) == 1 && n.kids[0].isText() && isNameText(n.name.space, n.name.local, above) {
		n.kids[0].text, err = r.names.value(n.kids[0].text)
	}
	return err
}

func (r *reader) chars(text xml.CharData) error {
	if r.cur != r.doc {
		r.text = append(r.text, text...)
		return nil
	}
	if !isSpace(string(text)) {
		return fault.New("xml.syntax", "unexpected text outside the root element")
	}
	return nil
}

// flush makes the text read since the last child a node.
func (r *reader) flush() error {
	if len(r.text) == 0 {
		return nil
	}
	text := string(r.text)
	r.text = r.text[:0]
	return r.add(nil, text)
}

// add appends an element or, without a name, a text to the current element.
func (r *reader) add(name *qname, text string) error {
	if r.nodes--; r.nodes < 0 {
		return r.tooMany()
	}
	n := &r.memory.nodes.take(1)[0]
	n.name, n.text, n.parent, n.at = name, text, r.cur, len(r.cur.kids)
	if kids := r.cur.kids; len(kids) == cap(kids) && len(kids) < maxSlab/4 {
		r.cur.kids = append(r.memory.kids.take(2*len(kids) + 2)[:0], kids...)
	}
	r.cur.kids = append(r.cur.kids, n)
	return nil
}

func (r *reader) tooMany() error {
	return fault.New("xml.limit", "the document has more than %d elements, attributes and text nodes", r.limit)
}

// directive takes a DOCTYPE that only names things and refuses one that defines any:
// definitions are how entity bombs and file reads come in.
func (r *reader) directive(text string) error {
	if !strings.HasPrefix(text, "DOCTYPE") || r.cur != r.doc || len(r.doc.kids) > 0 {
		return fault.New("xml.syntax", "<!%s is not allowed here", fault.Quote(text))
	}
	var quote rune
	for _, c := range text {
		switch {
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'':
			quote = c
		case c == '[':
			return fault.New("xml.doctype", "a DOCTYPE with declarations is not allowed; remove it from the document")
		}
	}
	return nil
}

func (r *reader) instruction(pi xml.ProcInst) error {
	if strings.EqualFold(pi.Target, "xml") && !r.first {
		return fault.New("xml.syntax", "the XML declaration must be at the start of the document")
	}
	return nil
}
