package main

import (
	"cmp"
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

// goValue is the SDK's counterpart of [connector.Value].
const goValue = `
// Value is text or binary data that the remote system receives as a string of bytes.
type Value []byte

// MarshalJSON implements [json.Marshaler].
func (v Value) MarshalJSON() ([]byte, error) { return json.Marshal(taggedValue(string(v))) }

// UnmarshalJSON implements [json.Unmarshaler].
func (v *Value) UnmarshalJSON(data []byte) error {
	var text string
	if json.Unmarshal(data, &text) == nil {
		*v = Value(text)
		return nil
	}
	var tagged struct{ Base64 []byte }
	err := json.Unmarshal(data, &tagged)
	*v = tagged.Base64
	return err
}
`

// typeOf writes a type in Go. qualifier precedes the names that package sdk declares.
func (g *goFiles) typeOf(group string, t reflect.Type, argument bool, qualifier string) string {
	switch t {
	case reflect.TypeFor[time.Time]():
		return "time.Time"
	case reflect.TypeFor[[]byte]():
		return "[]byte"
	case reflect.TypeFor[service.Blob]():
		return qualifier + "Blob"
	case reflect.TypeFor[hl7.Message]():
		return "hl7.Message"
	case reflect.TypeFor[service.Parts]():
		return "[]" + qualifier + "Part"
	case reflect.TypeFor[connector.Value]():
		if g.declared["Value"] == nil {
			g.declared["Value"] = t
			g.types.WriteString(goValue)
		}
		return qualifier + "Value"
	}
	isJSON := t.Implements(reflect.TypeFor[json.Marshaler]())
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return "*" + g.typeOf(group, t.Elem(), argument, qualifier)
	case kind == reflect.Interface, isJSON && argument:
		return "any"
	case isJSON:
		return "json.RawMessage"
	case kind == reflect.Slice, kind == reflect.Array:
		return "[]" + g.typeOf(group, t.Elem(), argument, qualifier)
	case kind == reflect.Map:
		return "map[string]" + g.typeOf(group, t.Elem(), argument, qualifier)
	case kind == reflect.Struct:
		return qualifier + g.declare(group, t, argument)
	default: // the TypeScript generator rejects kinds that JSON lacks
		return kind.String()
	}
}

// declare writes a struct once, and returns its name.
func (g *goFiles) declare(group string, t reflect.Type, argument bool) string {
	released := releasedTypes[t.String()]
	name := cmp.Or(released.name, goPrefix(group)+strings.TrimPrefix(title(t.Name()), title(group)))
	if other := g.declared[name]; other != nil && other != t {
		g.faults = append(g.faults, fmt.Errorf("%s and %s would both be called %s in Go: rename one", other, t, name))
	}
	if g.declared[name] != nil || released.handwritten {
		return name
	}
	g.declared[name] = t
	var body strings.Builder
	fields := fieldsOf(t)
	for f := range t.Fields() {
		if f.Anonymous && releasedTypes[f.Type.String()].name != "" {
			body.WriteString(g.declare(group, f.Type, argument) + "\n")
			fields = fields[len(fieldsOf(f.Type)):]
		}
	}
	order := strings.Fields(released.order)
	position := func(f field) uint { return uint(slices.Index(order, f.name)) } // unlisted fields are last
	slices.SortStableFunc(fields, func(a, b field) int { return cmp.Compare(position(a), position(b)) })
	for _, f := range fields {
		body.WriteString(g.field(group, t, f, argument))
	}
	role := "results"
	if argument {
		role = "arguments"
	}
	doc := cmp.Or(released.doc, fmt.Sprintf("is used in the %s of %s operations.", role, group))
	fmt.Fprintf(&g.types, "\n%stype %s struct {\n%s}\n", comment(name+" "+doc), name, body.String())
	return name
}

// field writes a field of the struct t.
func (g *goFiles) field(group string, t reflect.Type, f field, argument bool) string {
	override := strings.Fields(releasedTypes[t.String()].fields[f.name])
	var kind string
	name, tag := f.Name, f.Tag.Get("json")
	help := f.Tag.Get("help")
	switch {
	case len(override) == 1:
		return ""
	case len(override) > 1:
		name, kind = override[0], override[1]
	case f.isDuration() && t.Implements(reflect.TypeFor[connector.Arguments]()):
		help = strings.NewReplacer(", in milliseconds", "", " in milliseconds", "").Replace(help)
		return comment(help) + f.durationName() + " time.Duration `json:\"-\"`\n"
	case f.Type == reflect.TypeFor[*string]() && strings.HasSuffix(f.name, "base64"), f.Type == reflect.TypeFor[*[]byte]():
		kind = "[]byte"
	default:
		kind = g.typeOf(group, f.Type, argument, "")
	}
	switch {
	case len(override) > 2:
		tag = f.name + "," + override[2]
	case argument && f.required():
		tag = f.name
	case kind == "[]byte" && (argument || tag != f.name), argument && f.Type.Kind() == reflect.Struct:
		tag = f.name + ",omitzero" // empty content differs from none
	case argument:
		tag = f.name + ",omitempty"
	}
	if kind == "[]byte" {
		help = strings.NewReplacer(", encoded as base64", "", "Base64 data", "Data").Replace(help) + " The bytes are not encoded."
	}
	return fmt.Sprintf("%s%s %s `json:%q`\n", comment(help), name, kind, tag)
}

// declareReleased writes the released structs in the arguments or result of a handwritten method.
func (g *goFiles) declareReleased(group string, t reflect.Type, argument bool) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if releasedTypes[t.String()].name != "" {
		g.declare(group, t, argument)
	} else if t.Kind() == reflect.Struct {
		for _, f := range fieldsOf(t) {
			g.declareReleased(group, f.Type, argument)
		}
	}
}

func (f field) isDuration() bool {
	return strings.HasSuffix(f.name, "_ms") && strings.HasSuffix(f.Name, "MS") && f.Type.Kind() == reflect.Int64
}

func (f field) durationName() string { return strings.TrimSuffix(f.Name, "MS") }
