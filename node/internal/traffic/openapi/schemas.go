package openapi

import (
	"encoding/json"
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/library/ordered"
)

// schemaPrefix starts every $ref to a schema in the document's components.
const schemaPrefix = "#/components/schemas/"

// The roles of a service's schemas, as they appear in component names.
const (
	roleInput  = "Input"
	roleOutput = "Output"
)

// components holds the named schemas of an OpenAPI document. The target of every $ref in a
// service's schema becomes a separate component, because those references are relative to the
// service's schema, not to the document.
type components struct {
	byName object
	used   map[string]bool      // component names that are taken
	added  map[[2]string]object // the $ref of each imported schema, by service and role
}

// newComponents returns components that contain only the Problem schema.
func newComponents() components {
	return components{object{"Problem": problemSchema()}, map[string]bool{"Problem": true}, map[[2]string]object{}}
}

// add imports a service's schema and returns a $ref to it, or nil if the service has no such schema. role is
// roleInput or roleOutput.
func (c components) add(service, role string, raw json.RawMessage) object {
	key := [2]string{service, role}
	if ref, ok := c.added[key]; ok {
		return ref
	}
	root, err := ordered.DecodeMaps(raw)
	if err != nil || root == nil {
		return nil
	}
	im := &schemaImporter{components: c, root: root, name: service + "." + role, isInput: role == roleInput, pointers: map[string]string{}, refs: map[string]string{}}
	im.index(root, "", &url.URL{Path: "/schema.json"})
	c.added[key] = object{"$ref": im.component("")}
	return c.added[key]
}

// resolve follows references until it reaches a schema with a type. It never returns nil.
func (c components) resolve(schema any) object {
	o, _ := schema.(object)
	for range len(c.byName) {
		ref, ok := o["$ref"].(string)
		if !ok || o["type"] != nil {
			break
		}
		o, _ = c.byName[strings.TrimPrefix(ref, schemaPrefix)].(object)
	}
	if o == nil {
		return object{}
	}
	return o
}

// schemaImporter copies one JSON Schema into the document's components.
type schemaImporter struct {
	components
	root     any
	name     string
	isInput  bool
	pointers map[string]string // JSON pointers by the URI of each $id and $anchor
	refs     map[string]string // JSON pointer to component reference
}

// replaceSubschemas replaces each direct subschema of o with the result of visit, which also
// receives its relative JSON pointer. Other values, such as defaults, are never treated as schemas.
func replaceSubschemas(o object, visit func(schema any, pointer string) any) {
	for _, keyword := range slices.Sorted(maps.Keys(o)) {
		switch keyword {
		case "properties", "patternProperties", "dependentSchemas", "$defs", "definitions":
			members, _ := o[keyword].(object)
			members = maps.Clone(members)
			for _, name := range slices.Sorted(maps.Keys(members)) {
				members[name] = visit(members[name], "/"+keyword+"/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name))
			}
			o[keyword] = members
		case "allOf", "anyOf", "oneOf", "prefixItems":
			list, _ := o[keyword].([]any)
			list = slices.Clone(list)
			for i := range list {
				list[i] = visit(list[i], "/"+keyword+"/"+strconv.Itoa(i))
			}
			o[keyword] = list
		case "additionalProperties", "unevaluatedProperties", "unevaluatedItems", "items", "contains", "propertyNames", "not", "if", "then", "else", "contentSchema":
			if _, isBool := o[keyword].(bool); !isBool || keyword != "additionalProperties" && keyword != "unevaluatedProperties" {
				o[keyword] = visit(o[keyword], "/"+keyword)
			}
		}
	}
}

// index records the $id and anchors of a schema and its subschemas, and makes their references
// absolute.
func (im *schemaImporter) index(schema any, pointer string, base *url.URL) {
	o, _ := schema.(object)
	absolute := func(keyword string) *url.URL {
		text, ok := o[keyword].(string)
		if ref, err := url.Parse(text); ok && err == nil {
			u := base.ResolveReference(ref)
			u.Fragment, u.RawFragment = ref.Fragment, ref.RawFragment
			return u
		}
		return nil
	}
	if id := absolute("$id"); id != nil {
		base = id
	}
	if _, known := im.pointers[base.String()]; !known {
		im.pointers[base.String()] = pointer
	}
	for _, keyword := range []string{"$anchor", "$dynamicAnchor"} {
		if anchor, ok := o[keyword].(string); ok {
			im.pointers[base.String()+"#"+anchor] = pointer
		}
	}
	for _, keyword := range []string{"$dynamicRef", "$ref"} {
		if ref := absolute(keyword); ref != nil {
			o["$ref"] = ref
		}
	}
	replaceSubschemas(o, func(sub any, step string) any {
		im.index(sub, pointer+step, base)
		return sub
	})
}

// component returns the $ref for the subschema at a JSON pointer. The first call for a pointer
// imports that subschema as a component.
func (im *schemaImporter) component(pointer string) string {
	if ref, ok := im.refs[pointer]; ok {
		return ref
	}
	name := im.name
	if pointer != "" {
		name += "." + path.Base(pointer)
	}
	name = uniqueID(im.used, name)
	im.refs[pointer] = schemaPrefix + name
	im.byName[name] = im.convert(valueAtPointer(im.root, pointer))
	return schemaPrefix + name
}

// valueAtPointer returns the part of value that a JSON pointer refers to, or nil.
func valueAtPointer(value any, pointer string) any {
	for _, step := range strings.Split(pointer, "/")[1:] {
		list, _ := value.([]any)
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(list) {
			value = list[i]
			continue
		}
		o, _ := value.(object)
		value = o[strings.NewReplacer("~1", "/", "~0", "~").Replace(step)]
	}
	return value
}

// convert returns a copy of schema for use as a component: its identifiers are removed and its
// references point to other components. Boolean schemas become objects, because many tools do not
// accept them.
func (im *schemaImporter) convert(schema any) object {
	o, ok := schema.(object)
	switch {
	case schema == false:
		return object{"not": object{}}
	case !ok:
		return object{}
	}
	o = maps.Clone(o)
	target, _ := o["$ref"].(*url.URL)
	for _, keyword := range []string{"$schema", "$id", "$anchor", "$dynamicAnchor", "$dynamicRef", "$ref", "$defs", "definitions", "$comment"} {
		delete(o, keyword)
	}
	if target != nil {
		resource := *target
		resource.Fragment, resource.RawFragment = "", ""
		if pointer, ok := im.pointers[target.String()]; ok {
			o["$ref"] = im.component(pointer)
		} else if pointer, ok := im.pointers[resource.String()]; ok {
			o["$ref"] = im.component(pointer + target.Fragment)
		}
	}
	replaceSubschemas(o, func(sub any, _ string) any { return im.convert(sub) })
	for name, value := range propertiesOf(o) {
		property, _ := value.(object)
		if attribute, ok := strings.CutPrefix(name, "@"); ok {
			property["xml"] = object{"name": attribute, "attribute": true}
		}
		if _, filled := property["default"]; filled && im.isInput { // the node applies it before validation
			removeFromRequired(o, name)
		}
	}
	return o
}

func propertiesOf(schema object) object {
	properties, _ := schema["properties"].(object)
	return properties
}

func requiredOf(schema object) []any {
	required, _ := schema["required"].([]any)
	return required
}

// removeFromRequired removes the property name from the schema's required list.
func removeFromRequired(schema object, name string) {
	rest := slices.DeleteFunc(slices.Clone(requiredOf(schema)), func(other any) bool { return other == name })
	schema["required"] = rest
	if len(rest) == 0 {
		delete(schema, "required")
	}
}

// hasType reports whether the schema's type keyword is or includes name.
func hasType(schema object, name string) bool {
	list, _ := schema["type"].([]any)
	return schema["type"] == name || slices.Contains(list, any(name))
}

// contains reports whether test is true for schema or for any schema reachable from it through
// $ref, anyOf, oneOf, allOf or items.
func (c components) contains(schema any, test func(object) bool) bool {
	seen := map[string]bool{}
	for queue := []any{schema}; len(queue) > 0; queue = queue[1:] {
		o, _ := queue[0].(object)
		if test(o) {
			return true
		}
		if ref, ok := o["$ref"].(string); ok && !seen[ref] {
			seen[ref], queue = true, append(queue, c.byName[strings.TrimPrefix(ref, schemaPrefix)])
		}
		for _, keyword := range []string{"anyOf", "oneOf", "allOf"} {
			list, _ := o[keyword].([]any)
			queue = append(queue, list...)
		}
		if o["items"] != nil {
			queue = append(queue, o["items"])
		}
	}
	return false
}

func isObject(schema object) bool { return hasType(schema, "object") || schema["properties"] != nil }

// isBlob reports whether schema describes a blob handle, which is an object with a $blob property.
func isBlob(schema object) bool { return propertiesOf(schema)["$blob"] != nil }
