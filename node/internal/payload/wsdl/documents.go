package wsdl

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/xmlmap"
	"signalbox.internal/odb"
)

// Limits of a WSDL with its imports. A definition has at most 4 MiB as JSON or YAML, so above
// compactFrom, MaxSize also counts the escapes and indentation that those add.
const (
	MaxSize      = 7 << 19
	compactFrom  = 2 << 20
	MaxDocuments = 500
)

// ErrTooLarge means that a WSDL and its imports exceed [MaxSize].
var ErrTooLarge = errors.New("the WSDL and its imports are larger than 3.5 MiB; remove unused operations and types, or omit the WSDL and map the XML in the service")

// MissingError means that imported documents were not provided.
type MissingError struct{ Documents string }

// Error implements error.
func (e *MissingError) Error() string {
	return "imported documents are missing: " + e.Documents + "; they are never fetched, so add them to soap.imports, or save them next to the WSDL and use soap.wsdl=@FILE"
}

// document is the WSDL or one of its imports.
type document struct {
	location string // empty for the WSDL itself
	text     string
	root     *xmlmap.Element
	links    []link
}

// link is an import or include element.
type link struct {
	at        *xmlmap.Element
	attribute string // that holds the location
	location  string // resolved against the document's own; empty if it names only a namespace
	namespace string
	include   bool
	target    *document // nil if no other document provides it
}

func (d *document) String() string { return cmp.Or(d.location, "the WSDL") }

func (d *document) namespace() string { return d.root.Attr("", "targetNamespace") }

// schemas returns the schema elements of a document.
func (d *document) schemas() (all []*xmlmap.Element) {
	if isSchemaNS(d.root.Name.Space) {
		return []*xmlmap.Element{d.root}
	}
	for _, types := range children(d.root, "types") {
		all = append(all, children(types, "schema")...)
	}
	return all
}

func children(e *xmlmap.Element, local string) (all []*xmlmap.Element) {
	for _, c := range e.Children {
		if c.Name.Local == local {
			all = append(all, c)
		}
	}
	return all
}

// htmlPage matches the start of an HTML document.
var htmlPage = regexp.MustCompile(`(?is)^(?:\s|<\?[^>]*>|<!--.*?-->)*<(?:!doctype\s+html|html|head|body)[\s>]`)

func readDocument(location, text string) (*document, error) {
	d := &document{location: location, text: strings.TrimLeft(text, "\ufeff \t\r\n")}
	if strings.HasPrefix(d.text, "http://") || strings.HasPrefix(d.text, "https://") || !strings.Contains(d.text, "<") {
		return nil, fmt.Errorf("%s must be the text of an XML document, not a URL or file name; save it as a file and upload that, for example with soap.wsdl=@FILE", d)
	}
	if htmlPage.MatchString(d.text[:min(len(d.text), 4096)]) {
		return nil, fmt.Errorf("%s is an HTML page, such as a help or login page; download the XML document instead, usually from the service's URL with ?wsdl appended", d)
	}
	var err error
	if d.root, err = xmlmap.ReadElement([]byte(d.text)); err != nil {
		if known, ok := errors.AsType[*fault.Error](err); ok {
			return nil, fmt.Errorf("%s is not valid XML: %s", d, known.Message)
		}
		return nil, fmt.Errorf("%s is not valid XML: %w", d, err)
	}
	switch name := d.root.Name; {
	case name.Space == wsdlNS && name.Local == "definitions":
	case isSchemaNS(name.Space) && name.Local == "schema" && location != "":
	case name.Space == "http://www.w3.org/ns/wsdl":
		return nil, fmt.Errorf("%s uses WSDL 2.0, which is not supported; ask the provider for WSDL 1.1", d)
	default:
		return nil, fmt.Errorf("%s has the root element %s; expected WSDL definitions or, in an import, an XML schema", d, fault.Quote(name.Local))
	}
	for _, e := range children(d.root, "import") {
		if e.Name.Space == wsdlNS {
			d.addLink(e, "location")
		}
	}
	for _, schema := range d.schemas() {
		for _, e := range schema.Children {
			if slices.Contains([]string{"import", "include", "redefine", "override"}, e.Name.Local) {
				d.addLink(e, "schemaLocation")
			}
		}
	}
	return d, nil
}

func (d *document) addLink(e *xmlmap.Element, attribute string) {
	d.links = append(d.links, link{
		at: e, attribute: attribute, location: resolve(d.location, e.Attr("", attribute)),
		namespace: e.Attr("", "namespace"), include: e.Name.Local != "import",
	})
}

// resolve returns a location that is relative to base as a URL or as a path relative to the WSDL.
func resolve(base, location string) string {
	location = strings.ReplaceAll(strings.TrimSpace(location), `\`, "/")
	ref, err := url.Parse(location)
	rooted := strings.HasPrefix(location, "/") && !strings.Contains(base, "://")
	if location == "" || rooted || err == nil && ref.IsAbs() {
		return location
	}
	if from, baseErr := url.Parse(base); err == nil && baseErr == nil && from.IsAbs() {
		return from.ResolveReference(ref).String()
	}
	return path.Join(path.Dir(base), location)
}

// optional reports whether an import can be missing: the namespace is built in, or the document
// is reported as an unsupported construct where it is used.
func (l link) optional() bool {
	return l.location == "" || isSchemaNS(l.namespace) ||
		slices.Contains([]string{XMLNS, mimeNS, encodingNS, encoding12NS, wsdlNS, xopNS}, l.namespace)
}

// readDocuments parses a WSDL and its imports, and connects their links.
func readDocuments(text string, imports []odb.WSDLImport) ([]*document, error) {
	if err := checkSize(sizeOf(text, imports), len(imports)); err != nil {
		return nil, err
	}
	var docs []*document
	byLocation, byNamespace := map[string]*document{}, map[string]*document{}
	for _, source := range append([]odb.WSDLImport{{Content: text}}, imports...) {
		d, err := readDocument(resolve("", source.Location), source.Content)
		if err != nil {
			return nil, err
		}
		docs, byLocation[d.location] = append(docs, d), d
		for _, schema := range d.schemas() {
			space := schema.Attr("", "targetNamespace")
			byNamespace[space] = cmp.Or(byNamespace[space], d)
		}
	}
	delete(byLocation, "")
	var missing []string
	for _, d := range docs {
		for i := range d.links {
			l := &d.links[i]
			if l.target = l.find(d, docs, byLocation, byNamespace); l.target == nil && !l.optional() && len(missing) < 10 {
				missing = append(missing, fmt.Sprintf("%s (referenced by %s)", l.location, d))
			}
		}
	}
	if missing != nil {
		return nil, &MissingError{strings.Join(missing, ", ")}
	}
	return docs, nil
}

// find returns the document that a link in from refers to: by location, by namespace or by file name.
func (l link) find(from *document, docs []*document, byLocation, byNamespace map[string]*document) *document {
	if d := byLocation[l.location]; d != nil {
		return d
	}
	if d := byNamespace[l.namespace]; d != nil && !l.include && l.attribute != "location" {
		return d
	}
	for _, d := range docs {
		sameWSDL := l.attribute == "location" && d.namespace() == l.namespace
		if d != from && l.location != "" && (sameWSDL || path.Base(d.location) == path.Base(l.location)) {
			return d
		}
	}
	return nil
}

// size is the size of documents, and at most how much storing them in a definition adds.
type size struct{ text, escapes int }

func sizeOf(text string, imports []odb.WSDLImport) (s size) {
	s.add(text)
	for _, doc := range imports {
		s.add(doc.Content)
	}
	return s
}

func (s *size) add(text string) {
	const indentation = 10
	s.text += len(text)
	s.escapes += indentation * strings.Count(text, "\n")
	for _, escaped := range []string{`"`, `\`, "\t", "\r"} {
		s.escapes += strings.Count(text, escaped)
	}
}

func checkSize(s size, imports int) error {
	if imports > MaxDocuments {
		return fmt.Errorf("the WSDL has more than %d imported documents", MaxDocuments)
	}
	if s.text > compactFrom && s.text+s.escapes > MaxSize {
		return ErrTooLarge
	}
	return nil
}

// Reference is an import or include that [Collect] needs.
type Reference struct {
	Location  string // a URL or a path relative to the WSDL; empty if only the namespace is known
	Namespace string // empty for an include
	WSDL      bool   // it is a wsdl:import
}

// Collect returns the documents that a WSDL imports, directly or indirectly. find returns the
// location under which to store a document and its text, or an empty text if it has none;
// [Load] reports those that are missing.
func Collect(text string, find func(Reference) (location, content string, err error)) ([]odb.WSDLImport, error) {
	first, err := readDocument("", text)
	if err != nil {
		return nil, err
	}
	var imports []odb.WSDLImport
	size, asked, known := sizeOf(text, nil), map[Reference]bool{}, map[string]bool{}
	for queue := []*document{first}; len(queue) > 0; queue = queue[1:] {
		for _, schema := range queue[0].schemas() {
			asked[Reference{Namespace: schema.Attr("", "targetNamespace")}] = true
		}
		for _, l := range queue[0].links {
			ref := Reference{l.location, l.namespace, l.attribute == "location"}
			if asked[ref] || known[l.location] {
				continue
			}
			asked[ref] = true
			location, content, err := find(ref)
			if err != nil {
				return nil, err
			}
			if content == "" || content == text || known[location] {
				continue
			}
			known[location] = true
			size.add(content)
			imports = append(imports, odb.WSDLImport{Location: location, Content: content})
			if err := checkSize(size, len(imports)); err != nil {
				return nil, err
			}
			d, err := readDocument(location, content)
			if err != nil {
				return nil, err
			}
			queue = append(queue, d)
		}
	}
	return imports, checkSize(size, len(imports))
}
