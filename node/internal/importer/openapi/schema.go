package openapi

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

const (
	unknown   = "unknown"
	anyObject = "{ [key: string]: unknown }"
)

// namedType is a schema that a $ref points to.
type namedType struct {
	name       string
	at         node
	definition string
	converting bool
}

// scope says where a schema is used.
type scope struct {
	// direct means that no object or array encloses it within its named type. TypeScript rejects
	// a cycle of such references.
	direct bool
	// binary means that a string with the format binary is a Blob, as in a multipart body.
	binary bool
}

// declarations returns the named types that the operations use, directly or indirectly.
func (g *generator) declarations() string {
	for i := 0; i < len(g.queue); i++ { // the queue grows meanwhile
		g.define(g.queue[i])
	}
	slices.SortFunc(g.queue, func(a, b *namedType) int { return strings.Compare(a.name, b.name) })
	var b strings.Builder
	for _, t := range g.queue {
		b.WriteString("\n" + describe(t.at) + "export type " + t.name + " = " + t.definition + ";\n")
	}
	return b.String()
}

func (g *generator) define(t *namedType) {
	if t.definition == "" {
		t.converting = true
		t.definition = g.typeOf(t.at, scope{direct: true})
		t.converting = false
	}
}

func (g *generator) reference(n node, in scope) string {
	at, ok := g.target(n)
	if !ok {
		return unknown
	}
	if in.binary { // the same schema has a string there when it is used in JSON
		return g.typeOf(at, in)
	}
	t := g.types[at.pointer]
	if t == nil {
		t = &namedType{name: g.names.unique(unescapePointer.Replace(at.pointer[strings.LastIndexByte(at.pointer, '/')+1:]), true), at: at}
		g.types[at.pointer], g.queue = t, append(g.queue, t)
	}
	if in.direct && t.converting {
		g.warn(n, "the reference to %s is untyped, because the schemas include each other", t.name)
		return unknown
	}
	if in.direct {
		g.define(t)
	}
	return t.name
}

// typeOf returns the TypeScript type of a schema.
func (g *generator) typeOf(n node, in scope) string {
	if n.value == false {
		return "never"
	}
	if n.value == nil || g.exhausted() {
		return unknown
	}
	if g.depth++; g.depth > maxDepth {
		g.warn(n, "the schema is untyped, because it is nested more than %d levels deep", maxDepth)
		n.value = nil
	}
	defer func() { g.depth-- }()
	g.work += 64 + len(n.pointer)
	declared := g.declaredTypes(n)
	if n.get("required").value == true {
		g.warn(n, "required is ignored, because it must be a list of names in the enclosing schema")
	}
	var parts []string
	if n.has("$ref") {
		parts = append(parts, g.reference(n, in))
	}
	parts = append(parts, g.typesOf(n.get("allOf"), in)...)
	for _, key := range []string{"oneOf", "anyOf"} {
		if choices := g.typesOf(n.get(key), in); len(choices) > 0 {
			parts = append(parts, union(choices))
		}
	}
	typ := intersection(append(parts, g.ownType(n, declared, in)))
	if nullable, _ := g.flag(n, "nullable"); nullable || slices.Contains(declared, "null") {
		typ = union([]string{typ, "null"})
	}
	g.work += len(typ)
	return typ
}

func (g *generator) typesOf(list node, in scope) []string {
	var types []string
	for _, i := range g.keys(list) {
		types = append(types, g.typeOf(list.get(i), in))
	}
	return types
}

// declaredTypes returns the sorted types of a schema, or the one that its keywords imply.
func (g *generator) declaredTypes(n node) []string {
	switch declared := g.texts(n, "type"); {
	case len(declared) > 0:
		return slices.Compact(slices.Sorted(slices.Values(declared)))
	case n.has("properties") || n.has("additionalProperties"):
		return []string{"object"}
	case n.has("items"):
		return []string{"array"}
	}
	return nil
}

// ownType ignores the references and combinations of a schema.
func (g *generator) ownType(n node, declared []string, in scope) string {
	if values := g.enumOf(n, declared); len(values) > 0 {
		return union(values)
	}
	if len(declared) == 0 && in.binary && n.has("contentMediaType") {
		return "Blob"
	}
	var types []string
	for _, name := range declared {
		if name != "null" || len(declared) == 1 { // otherwise typeOf adds it
			types = append(types, g.simpleType(name, n, in))
		}
	}
	return union(types)
}

func (g *generator) simpleType(name string, n node, in scope) string {
	switch format := n.get("format").text(); name {
	case "string":
		if in.binary && (format == "binary" || n.has("contentMediaType")) {
			return "Blob"
		}
		return name
	case "integer", "number":
		if format == "int64" || format == "uint64" {
			return "number | bigint"
		}
		return "number"
	case "boolean", "null":
		return name
	case "array":
		if n.has("prefixItems") {
			return "unknown[]"
		}
		item := g.typeOf(n.get("items"), scope{binary: in.binary && g.isBinary(n.get("items"))})
		if identifierPattern.MatchString(item) {
			return item + "[]"
		}
		return "Array<" + item + ">"
	case "object":
		return g.objectOf(n, in)
	}
	g.warn(n, "the type %.40q is not defined by OpenAPI, so the value is untyped", name)
	return unknown
}

// isBinary reports whether a schema is a file or a list of files.
func (g *generator) isBinary(n node) bool {
	n, _ = g.resolve(n)
	if n.has("items") {
		n, _ = g.resolve(n.get("items"))
	}
	return n.get("format").text() == "binary" || n.has("contentMediaType")
}

func (g *generator) requiredOf(n node) map[string]bool {
	required := map[string]bool{}
	names, _ := n.get("required").value.([]any)
	for _, value := range names {
		name, _ := value.(string)
		required[name] = true
		g.work += 8 + len(name)
	}
	return required
}

func (g *generator) objectOf(n node, in scope) string {
	properties, additional := n.get("properties"), n.get("additionalProperties")
	required := g.requiredOf(n)
	var fields []field
	for _, name := range g.keys(properties) {
		p := properties.get(name)
		// One type serves requests and responses, so a property of only one direction is optional.
		oneWay := p.get("readOnly").value == true || p.get("writeOnly").value == true
		fields = append(fields, field{name: name, typ: g.typeOf(p, scope{binary: in.binary && g.isBinary(p)}), comment: describe(p), required: required[name] && !oneWay})
	}
	open := additional.value != nil && additional.value != false
	switch {
	case len(fields) == 0 && open:
		return "{ [key: string]: " + g.typeOf(additional, scope{}) + " }"
	case len(fields) == 0:
		return anyObject
	case open || n.has("patternProperties"):
		return objectType(fields, "[key: string]: unknown;")
	}
	return objectType(fields)
}

// enumOf returns the literal types of enum or const, or nothing if a value has none.
func (g *generator) enumOf(n node, declared []string) []string {
	values, _ := n.get("enum").value.([]any)
	if n.has("const") {
		values = []any{n.get("const").value}
	}
	g.work += textSize(values)
	if g.exhausted() {
		return nil
	}
	onlyText := slices.Equal(declared, []string{"string"}) || slices.Equal(declared, []string{"null", "string"})
	var types []string
	for _, value := range values {
		var text string
		switch v := value.(type) {
		case nil:
			types = append(types, "null")
			continue
		case string:
			types = append(types, literal(v))
			continue
		case json.Number:
			text = v.String()
		case bool:
			text = strconv.FormatBool(v)
		default:
			return nil
		}
		if onlyText {
			text = literal(text) // the quotes were omitted in YAML
		}
		types = append(types, text)
	}
	return types
}

func describe(n node) string {
	return comment(n.get("description").text(), n.get("deprecated").value == true)
}

func union(types []string) string {
	if len(types) == 0 || slices.Contains(types, unknown) {
		return unknown
	}
	seen := map[string]bool{}
	return strings.Join(slices.DeleteFunc(types, func(t string) bool {
		repeated := seen[t]
		seen[t] = true
		return repeated
	}), " | ")
}

// intersection omits the parts that say nothing, because an index signature would hide misspelled fields.
func intersection(parts []string) string {
	isObject := slices.Contains(parts, anyObject)
	parts = slices.DeleteFunc(parts, func(p string) bool { return p == unknown || p == anyObject })
	switch {
	case len(parts) == 0 && isObject:
		return anyObject
	case len(parts) == 0:
		return unknown
	case len(parts) == 1:
		return parts[0]
	}
	for i, p := range parts {
		if strings.Contains(p, " | ") {
			parts[i] = "(" + p + ")"
		}
	}
	return strings.Join(parts, " & ")
}
