package openapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"signalbox.internal/node/wire/generatorapi"
)

// Limits of the fields of a request.
const (
	maxFields     = 300
	maxInputs     = 20_000 // objects, lists and values that are visited
	maxFieldDepth = 12
	maxEnumValues = 20
)

// input is a parameter, a JSON body, or a part of that body.
type input struct {
	path     []any
	schema   node
	required bool
	// enclosing has the pointers of the schemas around it. A recursive schema ends where it repeats.
	enclosing []string
}

// shape is a schema merged with its references and combinations.
type shape struct {
	parts      []node // the schemas that were merged; the first one with a keyword decides
	properties map[string]node
	required   map[string]bool
}

// requestFields lists the scalar values of a request, the required ones first. If there are too
// many, it omits the most deeply nested optional ones and reports that.
func (g *generator) requestFields(op *operation) (fields []generatorapi.ClientField, more bool, err error) {
	for _, required := range []bool{true, false} {
		for i, queue := 0, slices.Clone(op.inputs); i < len(queue) && !more; i++ {
			if required && !queue[i].required {
				continue
			}
			f, children := g.expand(queue[i])
			if f != nil && f.Required == required {
				fields = append(fields, *f)
			}
			queue = append(queue, children...)
			more = len(fields) > maxFields || len(queue) > maxInputs || g.exhausted()
		}
		if more && required {
			return nil, false, fmt.Errorf("the operation requires more than %d fields; call it from code", maxFields)
		}
	}
	return fields[:min(len(fields), maxFields)], more, nil
}

// expand returns either the field that an input is, or the inputs that it contains. Maps, files
// and structured parameters have neither.
func (g *generator) expand(in input) (*generatorapi.ClientField, []input) {
	s := &shape{properties: map[string]node{}, required: map[string]bool{}}
	g.merge(s, in.schema, true)
	otherDirection := "readOnly"
	if g.inResponse {
		otherDirection = "writeOnly"
	}
	if s.keyword(otherDirection).value == true || s.keyword("format").text() == "binary" {
		return nil, nil
	}
	typ := s.typeName(g)
	if typ != "array" && typ != "object" {
		return s.field(in, typ), nil
	}
	own := s.keyword(map[string]string{"array": "items", "object": "properties"}[typ])
	if in.path[0] != "body" || len(in.path) >= maxFieldDepth || own.value == nil || slices.Contains(in.enclosing, own.pointer) {
		return nil, nil
	}
	enclosing := append(slices.Clip(in.enclosing), own.pointer)
	if typ == "array" {
		return nil, []input{{append(slices.Clip(in.path), 0), own, in.required, enclosing}}
	}
	var children []input
	for _, name := range slices.Sorted(maps.Keys(s.properties)) {
		children = append(children, input{append(slices.Clip(in.path), name), s.properties[name], in.required && s.required[name], enclosing})
	}
	return nil, children
}

// merge adds a schema to a shape. The properties of alternatives are all offered, and are optional.
func (g *generator) merge(s *shape, n node, binding bool) {
	if n.value == nil || len(s.parts) >= maxDepth || slices.ContainsFunc(s.parts, func(p node) bool { return p.pointer == n.pointer }) {
		return
	}
	s.parts = append(s.parts, n)
	for _, name := range g.keys(n.get("properties")) {
		if _, found := s.properties[name]; !found {
			s.properties[name] = n.get("properties").get(name)
		}
	}
	if binding {
		maps.Copy(s.required, g.requiredOf(n))
	}
	if n.has("$ref") {
		target, _ := g.target(n)
		g.merge(s, target, binding)
	}
	for _, key := range []string{"allOf", "oneOf", "anyOf"} {
		list := n.get(key)
		choices := slices.DeleteFunc(g.keys(list), func(i string) bool { return list.get(i).get("type").text() == "null" })
		for _, i := range choices {
			g.merge(s, list.get(i), binding && (key == "allOf" || len(choices) == 1))
		}
	}
}

func (s *shape) keyword(key string) node {
	if i := slices.IndexFunc(s.parts, func(n node) bool { return n.has(key) }); i >= 0 {
		return s.parts[i].get(key)
	}
	return node{}
}

func (s *shape) typeName(g *generator) string {
	for _, part := range s.parts {
		for _, name := range g.declaredTypes(part) {
			if name != "null" {
				return name
			}
		}
	}
	return "string"
}

func (s *shape) field(in input, typ string) *generatorapi.ClientField {
	f := &generatorapi.ClientField{Path: in.path, Required: in.required}
	f.Type = map[string]string{"integer": "integer", "number": "decimal", "boolean": "boolean"}[typ]
	if f.Type == "" {
		f.Type = cmp.Or(map[string]string{"date": "date", "date-time": "dateTime"}[s.keyword("format").text()], "text")
		number, _ := s.keyword("maxLength").value.(json.Number)
		if length, err := strconv.Atoi(number.String()); err == nil && length > 0 {
			f.MaxLength = length
		}
	}
	if values, _ := s.keyword("enum").value.([]any); len(values) <= maxEnumValues {
		for _, value := range values {
			switch value.(type) {
			case string, json.Number:
				f.Values = append(f.Values, plain(fmt.Sprint(value)))
			}
		}
	}
	return f
}
