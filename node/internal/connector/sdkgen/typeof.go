package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/hl7"
	"signalbox.internal/node/service"
)

// field is a field of arguments or results, as JSON has it.
type field struct {
	reflect.StructField
	name string // in JSON
}

func (f field) required() bool { return f.Tag.Get("required") == "true" }

// fieldsOf returns the fields of a struct and of those that it embeds, but for the
// name of the connection, which the methods give.
func fieldsOf(t reflect.Type) []field {
	if t == reflect.TypeFor[connector.On]() {
		return nil
	}
	var all []field
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case name == "-", f.Tag.Get("internal") == "true":
		case f.Anonymous && name == "":
			all = append(all, fieldsOf(f.Type)...)
		case f.IsExported():
			if name == "" {
				name = f.Name
			}
			all = append(all, field{f, name})
		}
	}
	return all
}

// typeOf writes a type in TypeScript. Structs become interfaces of their own, or with
// inline what the node takes.
func (g *generator) typeOf(group string, t reflect.Type, inline bool) string {
	switch {
	case t == reflect.TypeFor[time.Time](), t == reflect.TypeFor[[]byte]():
		return "string"
	case t == reflect.TypeFor[connector.Value]():
		return "(string | number | { readonly base64: string })"
	case t == reflect.TypeFor[service.Blob]():
		return "Blob"
	case t == reflect.TypeFor[hl7.Message]():
		return `import("./library/hl7").Hl7Message`
	case t == reflect.TypeFor[service.Parts]():
		return "Multipart"
	case t == reflect.TypeFor[json.RawMessage](), t.Implements(reflect.TypeFor[json.Marshaler]()):
		return "unknown"
	}
	switch t.Kind() {
	case reflect.Bool:
		return "boolean"
	case reflect.String:
		return "string"
	case reflect.Pointer:
		return g.typeOf(group, t.Elem(), inline)
	case reflect.Slice, reflect.Array:
		element := g.typeOf(group, t.Elem(), inline)
		if strings.HasPrefix(element, "readonly ") {
			element = "(" + element + ")"
		}
		return "readonly " + element + "[]"
	case reflect.Map:
		return "{ readonly [name: string]: " + g.typeOf(group, t.Elem(), inline) + " }"
	case reflect.Struct:
		if !inline {
			return g.declare(group, t)
		}
		var fields []string
		for _, f := range fieldsOf(t) {
			fields = append(fields, g.argument(group, f))
		}
		return "{ " + strings.Join(fields, "; ") + " }"
	case reflect.Interface:
		return "unknown"
	default:
		if t.ConvertibleTo(reflect.TypeFor[float64]()) {
			return "number"
		}
		g.faults = append(g.faults, fmt.Errorf("the type %s in the operations %s.* has no JSON", t, group))
		return "never"
	}
}

// fieldType is typeOf for a field; an enum tag lists the values of a string.
func (g *generator) fieldType(group string, f field, inline bool) string {
	if values := f.Tag.Get("enum"); values != "" {
		return `"` + strings.ReplaceAll(values, ",", `" | "`) + `"`
	}
	return g.typeOf(group, f.Type, inline)
}

// argument writes a field that the node takes; one that is not required may be undefined.
func (g *generator) argument(group string, f field) string {
	if f.required() {
		return f.name + ": " + g.fieldType(group, f, true)
	}
	kind := g.fieldType(group, f, true)
	if kind != "unknown" { // which has undefined already
		kind += " | undefined"
	}
	return f.name + "?: " + kind
}

// declare writes the interface of a struct, once, and returns its name.
func (g *generator) declare(group string, t reflect.Type) string {
	if name := g.names[t]; name != "" {
		return name
	}
	name := title(t.Name())
	if !strings.HasPrefix(name, title(group)) {
		name = title(group) + name
	}
	if other := g.taken[name]; other != nil {
		g.faults = append(g.faults, fmt.Errorf("%s and %s would both be called %s: rename one", other, t, name))
	}
	g.names[t], g.taken[name] = name, t
	isArgs := t.Implements(reflect.TypeFor[connector.Arguments]())
	var body strings.Builder
	for _, f := range fieldsOf(t) {
		if help := f.Tag.Get("help"); help != "" {
			fmt.Fprintf(&body, "  /** %s */\n", help)
		}
		mark := "?"
		if !isArgs && !strings.Contains(f.Tag.Get("json"), ",omit") || f.required() {
			mark = ""
		}
		fmt.Fprintf(&body, "  readonly %s%s: %s;\n", camel(f.name), mark, g.fieldType(group, f, false))
	}
	fmt.Fprintf(&g.types, "export interface %s {\n%s}\n\n", name, body.String())
	return name
}

// namesOf writes which fields of a type, at any depth, have other names in the SDK;
// empty when none has.
func (g *generator) namesOf(t reflect.Type, above []reflect.Type) string {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || t == reflect.TypeFor[time.Time]() {
		return ""
	}
	if slices.Contains(above, t) {
		g.faults = append(g.faults, fmt.Errorf("the type %s has itself in it", t))
		return ""
	}
	var names []string
	for _, f := range fieldsOf(t) {
		inner := g.namesOf(f.Type, append(above, t))
		switch {
		case inner != "":
			names = append(names, fmt.Sprintf("%s: [%q, %s]", f.name, camel(f.name), inner))
		case camel(f.name) != f.name:
			names = append(names, fmt.Sprintf("%s: [%q]", f.name, camel(f.name)))
		}
	}
	if names == nil {
		return ""
	}
	return "{ " + strings.Join(names, ", ") + " }"
}

// camel writes max_rows as maxRows.
func camel(name string) string {
	words := strings.Split(name, "_")
	for i, w := range words[1:] {
		if w != "" {
			words[i+1] = title(w)
		}
	}
	return strings.Join(words, "")
}
