package soapclient

import (
	"cmp"
	"slices"
	"strconv"

	"signalbox.internal/node/internal/importer/openapi"
	"signalbox.internal/node/internal/payload/wsdl"
)

// The properties that are not child elements.
const (
	textKey = "#text"
	typeKey = "@xsi:type"
)

// maxProperties bounds the work, because each derived type repeats the properties of its base.
const maxProperties = 200_000

type schema = map[string]any

// direction is the message in which a value occurs. A request accepts more forms than a response has.
type direction bool

const (
	request  direction = true
	response direction = false
)

// definition is a type in one direction.
type definition struct {
	t   *wsdl.Type
	dir direction
}

// schemas converts XML schema types to JSON Schema. Every complex type becomes a named definition,
// so the depth of the result does not depend on the WSDL.
type schemas struct {
	service    *wsdl.Service
	mtom       bool
	defs       map[string]any
	names      map[definition]string
	uses       map[string]int // of each name
	queue      []definition
	derived    map[*wsdl.Type][]*wsdl.Type // the complex types whose direct base is the key
	properties int
}

func newSchemas(s *wsdl.Service, mtom bool) *schemas {
	c := &schemas{service: s, mtom: mtom, defs: schema{}, names: map[definition]string{}, uses: map[string]int{}, derived: map[*wsdl.Type][]*wsdl.Type{}}
	for _, t := range s.NamedTypes {
		if t.Base != nil && !isScalar(t) {
			c.derived[t.Base] = append(c.derived[t.Base], t)
		}
	}
	return c
}

func isScalar(t *wsdl.Type) bool { return t.Simple != nil && len(t.Attributes) == 0 }

func ofType(names ...any) schema { return schema{"type": names} }

func anyOf(choices ...any) schema { return schema{"anyOf": choices} }

func listOf(item schema) schema { return schema{"type": "array", "items": item} }

// element returns the schema of one occurrence of an element.
func (c *schemas) element(e *wsdl.Element, dir direction) schema {
	value := c.content(e.Type, e.Name.Local, dir)
	if e.Nillable {
		return anyOf(value, ofType("null"))
	}
	return value
}

// content returns the schema of a type. An anonymous one is named after its element.
func (c *schemas) content(t *wsdl.Type, element string, dir direction) schema {
	switch {
	case t.Any:
		return schema{}
	case isScalar(t) && len(t.Simple.Values) == 0:
		return c.simple(t.Simple, dir)
	case isScalar(t):
		dir = response // an enumeration is the same in both directions
	}
	d := definition{t, dir}
	if c.names[d] == "" {
		name := cmp.Or(t.Name.Local, element)
		name = name[:min(len(name), 80)] + map[direction]string{request: "Input"}[dir]
		if c.uses[name]++; c.uses[name] > 1 {
			name += " " + strconv.Itoa(c.uses[name]) // an XML name contains no space
		}
		c.names[d], c.queue = name, append(c.queue, d)
	}
	return openapi.Ref(c.names[d])
}

// define converts the queued types, and reports whether they are within the limit.
func (c *schemas) define() bool {
	for ; len(c.queue) > 0 && c.properties <= maxProperties; c.queue = c.queue[1:] {
		d := c.queue[0]
		if isScalar(d.t) {
			c.defs[c.names[d]] = c.simple(d.t.Simple, d.dir)
			continue
		}
		if d.t.Item != nil {
			c.defs[c.names[d]] = listOf(c.content(d.t.Item.Type, d.t.Item.Name.Local, d.dir))
			continue
		}
		var choices []any
		if !d.t.Abstract || len(c.derived[d.t]) == 0 {
			choices = append(choices, c.object(d.t, d.dir, false))
		}
		// A derived type must name itself where its base is declared.
		for queue := slices.Clone(c.derived[d.t]); len(queue) > 0 && c.properties <= maxProperties; queue = queue[1:] {
			c.properties++
			if queue = append(queue, c.derived[queue[0]]...); !queue[0].Abstract {
				choices = append(choices, c.object(queue[0], d.dir, true))
			}
		}
		c.defs[c.names[d]] = anyOf(choices...)
	}
	return c.properties <= maxProperties
}

// object returns the schema of a complex type without its derived types.
func (c *schemas) object(t *wsdl.Type, dir direction, named bool) schema {
	properties, required := schema{}, []any{}
	add := func(key string, value schema, isRequired bool) {
		c.properties += 1 + len(key)/64
		properties[key] = value
		if isRequired {
			required = append(required, key)
		}
	}
	if named || len(c.derived[t]) > 0 {
		add(typeKey, schema{"const": c.typeName(t)}, named)
	}
	for _, a := range t.Attributes {
		add("@"+a.Name.Local, c.simple(a.Simple, dir), a.Required && (dir == response || a.Fixed == ""))
	}
	if t.Simple != nil || t.Mixed {
		add(textKey, c.simple(cmp.Or(t.Simple, &wsdl.Simple{}), dir), t.Simple != nil)
	}
	for _, f := range t.Fields {
		value, isRequired := c.element(f.Element, dir), f.Required
		if f.List {
			value = listOf(value)
		}
		if dir == request {
			add(f.Key, value, isRequired && !f.Element.Nillable) // a missing nillable element is sent as nil
		} else {
			add(f.Key, value, isRequired || f.List && !f.Choice)
		}
	}
	return schema{"type": "object", "properties": properties, "required": required, "additionalProperties": t.Wildcard || t.AnyAttribute}
}

func (c *schemas) typeName(t *wsdl.Type) string {
	if c.service.Type(t.Name.Local) == t {
		return t.Name.Local
	}
	return wsdl.Key(t.Name)
}

func (c *schemas) simple(s *wsdl.Simple, dir direction) schema {
	value := ofType("string")
	switch {
	case len(s.Values) > 0:
		values := make([]any, len(s.Values))
		for i, text := range s.Values {
			values[i] = text
		}
		c.properties += len(values) / 8
		value = schema{"enum": values}
	case s.Kind == wsdl.Boolean:
		value = ofType("boolean")
	case s.Kind == wsdl.Float, s.Kind == wsdl.Integer && s.Bits > 0 && s.Bits < 64:
		value = ofType("number")
	case s.Kind == wsdl.Integer, s.Kind == wsdl.Decimal && dir == request:
		value = ofType("number", "string")
	case s.Kind == wsdl.Binary && dir == request:
		value = anyOf(value, openapi.Ref(openapi.BlobSchema))
	case s.Kind == wsdl.Binary && c.mtom:
		value = openapi.Ref(openapi.BlobSchema)
	}
	if s.List {
		return listOf(value)
	}
	return value
}

// message returns the schema of the body of a message, which is nil for a one-way operation.
func (c *schemas) message(m *wsdl.Message, operation string, dir direction) schema {
	switch {
	case m == nil:
		return ofType("null")
	case m.Wrapper == nil:
		return c.content(m.Parts, operation+map[direction]string{response: "Response"}[dir], dir)
	}
	return c.content(m.Wrapper.Type, m.Wrapper.Name.Local, dir)
}

// elements returns the schema of headers or of a fault's detail, which can also have undeclared elements.
func (c *schemas) elements(all []*wsdl.Element, dir direction) schema {
	properties := schema{}
	for _, e := range all {
		c.properties++
		properties[e.Name.Local] = c.element(e, dir)
	}
	return schema{"type": "object", "properties": properties, "additionalProperties": true}
}
