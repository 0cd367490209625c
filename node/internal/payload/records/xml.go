package records

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/library/xmlmap"
)

// maxContext bounds the start tags around a record, which are parsed again with each one.
const maxContext = 16 << 10

// elements reads the repeated elements of an XML document. Each is parsed inside its ancestors'
// tags, so namespaces and mapping rules apply as they do to a whole document. The decoder reads
// what is between them, and finds the end of an invalid one.
type elements struct {
	window  *window
	cursor  *cursor
	decoder *xml.Decoder
	options library.XMLOptions
	ignore  func(raw string) bool // see [Options.Ignore]
	path    []string              // local names that end a record's path; empty means the children of the root

	open     []element
	rooted   bool   // the root element has started
	text     bool   // the root element contains text
	first    string // name of the first record
	html     bool   // the root element is html
	similar  string // an element that would be a record if case were ignored
	repeated string // an element that occurs twice in its parent
}

// element is an open element outside any record.
type element struct {
	name     xml.Name
	tag      string   // its start tag with only the namespace declarations
	children []string // recent local names, until a record or a repetition is found
}

// declaredEncoding also finds a declaration that a template has put after blank lines or comments.
var declaredEncoding = regexp.MustCompile(`^(?s:\s|<!--.*?-->)*<\?xml[^>]*?\sencoding\s*=\s*["']([A-Za-z0-9._:-]{1,40})["']`)

func newXML(r io.Reader, o Options) (*elements, error) {
	buffered, label := bufio.NewReader(r), o.Charset
	head, _ := buffered.Peek(buffered.Size()) // reading reports the error again
	// Some tools declare UTF-16 in a document that is not.
	if m := declaredEncoding.FindSubmatch(head); m != nil && !strings.HasPrefix(strings.ToLower(string(m[1])), "utf-16") {
		label = string(m[1])
	}
	text, err := charset.NewReader(label, buffered)
	if err != nil {
		return nil, err
	}
	w := newWindow(text, o)
	e := &elements{window: w, cursor: newCursor(w), options: o.XML, ignore: o.Ignore}
	e.decoder = xml.NewDecoder(e.cursor)
	e.options.Unicode, e.options.MaxBytes = true, w.limit+2*maxContext
	e.decoder.Strict = false // an unknown entity is an error in one record only
	e.decoder.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	for name := range strings.FieldsFuncSeq(o.Path, func(r rune) bool { return r == '/' }) {
		e.path = append(e.path, name[strings.LastIndexByte(name, ':')+1:])
	}
	return e, nil
}

func qualified(n xml.Name) string {
	if n.Space == "" {
		return n.Local
	}
	return n.Space + ":" + n.Local
}

// Next implements [Reader].
func (e *elements) Next() (Record, error) {
	r, err := e.next()
	if err != nil {
		e.cursor.forget()
	}
	if err != nil && e.html && e.first == "" {
		return r, errHTML
	}
	return r, err
}

var errHTML = errors.New("the file is an HTML page, such as a login or error page, instead of XML records; check the system that sends it")

func (e *elements) next() (Record, error) {
	for {
		e.window.release(e.offset())
		t, err := e.decoder.RawToken()
		if err == io.EOF { //nolint:errorlint // a wrapped one comes from the file
			return Record{}, e.end()
		}
		if err != nil {
			return Record{}, e.failure(err)
		}
		if start, ok := t.(xml.StartElement); ok && e.isRecord(start.Name, equal) {
			return e.record(start.Name)
		}
		if err := e.outside(t); err != nil {
			return Record{}, fmt.Errorf("line %d: %w", e.window.line, err)
		}
	}
}

// offset returns the end of the last token.
func (e *elements) offset() int64 { return e.decoder.InputOffset() + e.cursor.hiddenBytes }

func equal(a, b string) bool { return a == b }

func (e *elements) isRecord(name xml.Name, same func(a, b string) bool) bool {
	if len(e.path) == 0 {
		return len(e.open) == 1 && !e.html
	}
	above := e.path[:len(e.path)-1]
	return same(name.Local, e.path[len(above)]) && len(e.open) >= len(above) &&
		slices.EqualFunc(e.open[len(e.open)-len(above):], above, func(a element, local string) bool { return same(a.name.Local, local) })
}

// outside checks a token that belongs to no record.
func (e *elements) outside(t xml.Token) error {
	switch t := t.(type) {
	case xml.StartElement:
		return e.push(t)
	case xml.EndElement:
		if len(e.open) == 0 || e.open[len(e.open)-1].name != t.Name {
			return fmt.Errorf("unexpected closing tag </%.60s>", qualified(t.Name))
		}
		e.open = e.open[:len(e.open)-1]
		e.cursor.forget()
	case xml.CharData:
		if len(e.open) == 0 && len(bytes.Trim(t, " \t\r\n")) > 0 {
			return errors.New("unexpected text outside the root element; check that the file is XML")
		}
		e.text = e.text || len(e.open) == 1 && len(bytes.TrimSpace(t)) > 0
	case xml.Directive:
		if bytes.ContainsRune(t, '[') {
			return errors.New("a DOCTYPE with declarations is not allowed; remove it from the document")
		}
	}
	return nil
}

func (e *elements) push(t xml.StartElement) error {
	if len(e.open) == 0 && e.rooted {
		return errors.New("the document has a second root element")
	}
	if !e.rooted {
		e.rooted, e.html = true, strings.EqualFold(t.Name.Local, "html")
	}
	if e.noteCandidate(t.Name); e.first != "" && e.similar != "" {
		return e.mixedCase()
	}
	var tag strings.Builder
	tag.WriteString("<" + qualified(t.Name))
	for _, a := range t.Attr {
		if a.Name.Space == "xmlns" || a.Name == (xml.Name{Local: "xmlns"}) {
			tag.WriteString(" " + qualified(a.Name) + `="`)
			_ = xml.EscapeText(&tag, []byte(a.Value)) // a builder does not fail
			tag.WriteString(`"`)
		}
	}
	e.open = append(e.open, element{name: t.Name, tag: tag.String() + ">"})
	e.cursor.forget()
	size := 0
	for _, o := range e.open {
		size += len(o.tag)
	}
	if len(e.open) > xmlmap.MaxDepth || size > maxContext {
		return limitError(fmt.Sprintf("the elements around the records exceed %d levels or %d bytes of names and namespaces", xmlmap.MaxDepth, maxContext))
	}
	return nil
}

// noteCandidate looks for the element that file.record should name, in case it matches none.
func (e *elements) noteCandidate(name xml.Name) {
	const maxChildren, maxName = 64, 200
	if e.similar == "" && e.isRecord(name, strings.EqualFold) {
		for _, o := range e.open[len(e.open)-len(e.path)+1:] {
			e.similar += o.name.Local + "/"
		}
		e.similar += name.Local
	}
	if e.first != "" || e.repeated != "" || len(e.open) == 0 {
		return
	}
	parent, local := &e.open[len(e.open)-1], strings.Clone(name.Local[:min(len(name.Local), maxName)])
	if slices.Contains(parent.children, local) {
		e.repeated = local
	}
	parent.children = append(parent.children[max(0, len(parent.children)-maxChildren):], local)
}

// mixedCase is the error for a document of which only some records would be read.
func (e *elements) mixedCase() error {
	return fmt.Errorf("the document has both %s and %.200s, and names are case-sensitive; correct the file", strings.Join(e.path, "/"), e.similar)
}

// record reads the element whose start tag was just read.
func (e *elements) record(name xml.Name) (Record, error) {
	line := e.window.line
	if e.first == "" {
		e.first = name.Local
	}
	if e.similar != "" {
		return Record{}, fmt.Errorf("line %d: %w", line, e.mixedCase())
	}
	if name.Local != e.first {
		return Record{}, fmt.Errorf("line %d: the root element contains both <%.60s> and <%.60s>; set file.record to the element that is a record", line, e.first, name.Local)
	}
	r := Record{Line: line}
	tagEnd := e.offset()
	if e.ignore != nil {
		r.Raw = e.cursor.ignored(qualified(name), e.ignore)
	}
	if r.Raw == "" {
		r.Value, r.Raw = e.cursor.element(e.open, e.options)
	}
	isRead := r.Raw != ""
	if !isRead || e.offset() == tagEnd { // the decoder still has to end an empty-element tag
		if err := e.skipContent(name); err != nil {
			return Record{}, e.failure(err)
		}
	}
	if !isRead {
		r.Raw = string(e.window.upTo(e.offset()))
		e.cursor.expect(len(r.Raw))
	}
	if len(r.Raw) > e.window.limit {
		return Record{}, e.failure(errWindowFull)
	}
	e.window.releaseRecord(e.offset())
	if !isRead {
		r.Value, r.Err = e.parse(r.Raw)
	}
	return r, nil
}

// skipContent reads to the end of the element whose start tag was just read.
func (e *elements) skipContent(name xml.Name) error {
	for open := []xml.Name{name}; len(open) > 0; {
		t, err := e.decoder.RawToken()
		if err != nil {
			return err
		}
		switch t := t.(type) {
		case xml.StartElement:
			open = append(open, t.Name)
		case xml.EndElement:
			// An unclosed element inside the record ends with its parent, and fails the record when that is parsed.
			for i, n := range slices.Backward(open[max(0, len(open)-xmlmap.MaxDepth):]) {
				if n == t.Name {
					open = open[:max(0, len(open)-xmlmap.MaxDepth)+i]
					break
				}
			}
		}
	}
	return nil
}

var position = regexp.MustCompile(`^line \d+, column \d+: `)

func (e *elements) parse(raw string) (any, error) {
	doc := []byte(startTags(e.open) + raw)
	for _, o := range slices.Backward(e.open) {
		doc = append(doc, "</"+qualified(o.name)+">"...)
	}
	root, err := library.ParseXML(doc, e.options)
	if err != nil {
		return nil, errors.New(position.ReplaceAllString(Reason(err), "")) // that position is not the file's
	}
	var value any = root
	for range len(e.open) + 1 {
		value = onlyChild(value)
	}
	return value, nil
}

// onlyChild returns the value of the one child element of a mapped element.
func onlyChild(parent any) any {
	o, ok := parent.(*library.Object)
	if !ok {
		return nil
	}
	for key, child := range o.All() {
		if list, isList := child.([]any); isList {
			return list[0]
		}
		if !strings.HasPrefix(key, "@") {
			return child
		}
	}
	return nil
}

func (e *elements) end() error {
	switch {
	case len(e.open) > 0:
		return e.failure(io.EOF)
	case e.first == "" && e.similar != "":
		return fmt.Errorf("the document has no element %s, but it has %s; names are case-sensitive, so check file.record", strings.Join(e.path, "/"), e.similar)
	case e.first == "" && e.text:
		return errors.New("the root element contains text instead of records; check that this is the expected document")
	case e.first == "" && e.repeated != "":
		return fmt.Errorf("the document has no element %s, but <%.60s> repeats; check file.record", strings.Join(e.path, "/"), e.repeated)
	}
	return io.EOF
}

func (e *elements) failure(err error) error {
	syntax, isSyntax := errors.AsType[*xml.SyntaxError](err)
	switch {
	case errors.Is(err, errWindowFull):
		return recordTooLarge(e.window.line, e.window.limit, "; set file.record to the repeated element, or raise max_body")
	case err == io.EOF, isSyntax && strings.HasPrefix(syntax.Msg, "unexpected EOF"): //nolint:errorlint // see Next
		return fmt.Errorf("line %d: the XML document is truncated", e.window.line)
	case isSyntax && syntax.Msg == "invalid UTF-8":
		return fmt.Errorf("line %d: %w", syntax.Line+e.cursor.hiddenLines, errEncoding)
	case isSyntax:
		return fmt.Errorf("line %d: invalid XML: %s", syntax.Line+e.cursor.hiddenLines, syntax.Msg)
	}
	return err
}
