package wsdl

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/xmlmap"
)

// Groups and base types are expanded wherever they are used, so a small schema can describe a huge model.
const (
	maxExpansion = 1_000_000 // particles, fields and attributes of all types together
	maxNesting   = 100       // groups within groups, and derivation steps
	maxWarnings  = 20
)

// schema holds the defaults of a schema element.
type schema struct {
	space                string
	chameleon            bool // included without a target namespace of its own
	elements, attributes bool // local ones are qualified
}

// source is a schema component that has not been compiled.
type source struct {
	*xmlmap.Element
	in *schema
}

func (s source) attr(name string) string { return strings.TrimSpace(s.Attr("", name)) }

func (s source) flag(name string) bool { return s.attr(name) == "true" || s.attr(name) == "1" }

func (s source) with(e *xmlmap.Element) source { return source{e, s.in} }

// name resolves a reference to another component.
func (s source) name(qualified string) xml.Name {
	name, _ := s.Resolve(qualified)
	if name.Space == "" && s.in.chameleon {
		name.Space = s.in.space
	}
	return name
}

type globalName struct {
	kind string // "type", "element", "group", "attribute" or "attributeGroup"
	xml.Name
}

// compiler turns schema components into types. A type is completed after it is first referenced,
// which permits recursion.
type compiler struct {
	globals     map[globalName]source
	order       []globalName
	substitutes map[xml.Name][]xml.Name
	elements    map[xml.Name]*Element
	types       map[xml.Name]*Type
	pending     map[*Type]source
	queue       []*Type
	active      map[*Type]bool
	encoded     bool // the binding uses SOAP encoding, so its array types are lists
	budget      int
	depth       int
	warnings    []string
	err         error
}

func newCompiler(docs []*document) *compiler {
	c := &compiler{
		globals: map[globalName]source{}, substitutes: map[xml.Name][]xml.Name{}, elements: map[xml.Name]*Element{},
		types: map[xml.Name]*Type{}, pending: map[*Type]source{}, active: map[*Type]bool{}, budget: maxExpansion,
	}
	included := map[*xmlmap.Element]*document{}
	for _, d := range docs {
		for _, l := range d.links {
			if l.include {
				included[l.at] = l.target
			}
		}
	}
	type visit struct {
		e     *xmlmap.Element
		space string
	}
	seen := map[visit]bool{}
	var declare func(e *xmlmap.Element, space string)
	declare = func(e *xmlmap.Element, space string) {
		if seen[visit{e, space}] || !c.spend(len(e.Children)) {
			return
		}
		seen[visit{e, space}] = true
		in := &schema{space, e.Attr("", "targetNamespace") != space, e.Attr("", "elementFormDefault") == "qualified", e.Attr("", "attributeFormDefault") == "qualified"}
		for _, child := range e.Children {
			if d := included[child]; d != nil && isSchemaNS(d.root.Name.Space) {
				declare(d.root, cmp.Or(d.namespace(), space))
			}
			c.declare(source{child, in})
		}
	}
	for _, d := range docs {
		for _, e := range d.schemas() {
			declare(e, e.Attr("", "targetNamespace"))
		}
	}
	return c
}

func (c *compiler) declare(s source) {
	name := globalName{s.Name.Local, xml.Name{Space: s.in.space, Local: s.attr("name")}}
	switch name.kind {
	case "redefine", "override":
		c.warn("xs:%s is not supported; the original definitions in %s are used", name.kind, s.attr("schemaLocation"))
		return
	case "simpleType", "complexType":
		name.kind = "type"
	}
	if _, known := c.globals[name]; known || name.Local == "" {
		return
	}
	c.globals[name], c.order = s, append(c.order, name)
	for head := range strings.FieldsSeq(s.attr("substitutionGroup")) {
		c.substitutes[s.name(head)] = append(c.substitutes[s.name(head)], name.Name)
	}
}

func (c *compiler) warn(format string, args ...any) {
	if len(c.warnings) > maxWarnings {
		return
	}
	text := fmt.Sprintf(format, args...)
	switch {
	case slices.Contains(c.warnings, text):
	case len(c.warnings) == maxWarnings:
		c.warnings = append(c.warnings, "further warnings are omitted")
	default:
		c.warnings = append(c.warnings, text)
	}
}

func (c *compiler) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf(format, args...)
	}
}

// spend charges n against the size of the model, and reports whether compilation continues.
func (c *compiler) spend(n int) bool {
	if c.budget -= n; c.budget < 0 {
		c.fail("the schemas expand to more than %d elements and attributes", maxExpansion)
	}
	return c.err == nil
}

// enter starts a nested group or derivation step. The caller must call leave in any case.
func (c *compiler) enter(s source) bool {
	if c.depth++; c.depth > maxNesting {
		c.fail("xs:%s %s is circular or nested more than %d levels deep", s.Name.Local, fault.Quote(cmp.Or(s.attr("name"), s.attr("ref"))), maxNesting)
	}
	return c.spend(1 + len(s.Children))
}

func (c *compiler) leave() { c.depth-- }

// checked returns a name that messages can contain.
func (c *compiler) checked(name xml.Name) xml.Name {
	if !xmlmap.ValidName(name.Local) {
		c.fail("%s is not a valid name for an element, attribute or type", fault.Quote(name.Local))
	}
	return name
}

// namedType returns a type, which may not be complete yet.
func (c *compiler) namedType(name xml.Name) *Type {
	if t := c.types[name]; t != nil {
		return t
	}
	t := &Type{Name: name, Any: true}
	s, declared := c.globals[globalName{"type", name}]
	switch {
	case c.encoded && encodingType(name) != nil:
		t = encodingType(name)
	case name.Space == encodingNS && builtin(name.Local) == nil:
		c.warn("SOAP encoding (soapenc:%s) is supported only in rpc/encoded bindings; such values are mapped without a schema", name.Local)
	case declared && !isSchemaNS(name.Space):
		t = c.newType(c.checked(name), s)
	case (isSchemaNS(name.Space) || name.Space == mimeNS || name.Space == encodingNS) && builtin(name.Local) != nil:
		t = Builtin(name.Local)
		t.AnyAttribute = name.Space == mimeNS
	case !isSchemaNS(name.Space) || name.Local != "anyType":
		c.warn("the type %s is not defined; its values are mapped without a schema", Key(name))
	}
	c.types[name] = t
	return t
}

func (c *compiler) newType(name xml.Name, s source) *Type {
	t := &Type{Name: name}
	c.pending[t], c.queue = s, append(c.queue, t)
	return t
}

// typeOf returns the type that attribute names or that s contains, or nil.
func (c *compiler) typeOf(s source, attribute string) *Type {
	if name := s.attr(attribute); name != "" {
		return c.namedType(s.name(name))
	}
	if inline := cmp.Or(s.Child("complexType"), s.Child("simpleType")); inline != nil {
		return c.newType(xml.Name{}, s.with(inline))
	}
	return nil
}

// drain completes all types that have been referenced.
func (c *compiler) drain() {
	for ; len(c.queue) > 0 && c.err == nil; c.queue = c.queue[1:] {
		c.complete(c.queue[0])
	}
}

func (c *compiler) globalElement(name xml.Name) *Element {
	if e := c.elements[name]; e != nil {
		return e
	}
	e := &Element{Name: c.checked(name), Type: &Type{Any: true}}
	c.elements[name] = e
	s, declared := c.globals[globalName{"element", name}]
	switch {
	case declared:
		c.fill(e, s)
	case !isSchemaNS(name.Space) && name.Space != xopNS: // a .NET DataSet embeds xs:schema
		c.warn("the element %s is not defined; its content is mapped without a schema", Key(name))
	}
	return e
}

func (c *compiler) fill(e *Element, s source) {
	defer c.leave()
	if !c.enter(s) {
		return
	}
	e.Nillable, e.Default = s.flag("nillable"), cmp.Or(s.Attr("", "fixed"), s.Attr("", "default"))
	if t := c.typeOf(s, "type"); t != nil {
		e.Type = t
	} else if heads := strings.Fields(s.attr("substitutionGroup")); len(heads) > 0 {
		e.Type = c.globalElement(s.name(heads[0])).Type
	}
	if s.Child("alternative") != nil {
		c.warn("xs:alternative in the element %s is not supported; its declared type is used", e.Name.Local)
	}
}

// localName returns the name of a local element or attribute.
func (c *compiler) localName(s source, qualified bool) xml.Name {
	name := xml.Name{Local: s.attr("name")}
	if form := s.attr("form"); form == "qualified" || form == "" && qualified {
		name.Space = s.in.space
	}
	return c.checked(name)
}

// indexAll compiles the remaining global components, which wildcards and xsi:type can refer to.
func (c *compiler) indexAll(s *Service) {
	for _, name := range c.order {
		switch name.kind {
		case "element":
			s.elements.add(name.Name, c.globalElement(name.Name))
		case "type":
			t := c.namedType(name.Name)
			s.types.add(name.Name, t)
			s.NamedTypes = append(s.NamedTypes, t)
		}
	}
	c.drain()
}
