package odb

import (
	"slices"
	"strings"

	"signalbox.internal/odb/timetable"
)

// Schema returns the JSON Schema (2020-12) of a kind's spec. Beyond the
// standard it has `x-ref` (the kind that a text names), `x-when` (the field and
// values under which a field applies), `x-secret`, `x-secret-names` (which names of a
// map, in lower case, stand for secrets), `x-type` (duration, size, json),
// `x-default-if` (another default for one value of another field),
// `x-variable` (the field, or each value of a map, also accepts {"var": NAME}),
// `x-advanced`, `x-show`, `x-one-of`, `x-rank`, `x-beside` and `x-ref-types` (the form tags of [Field]) and
// `x-order` (the order of declaration), from which forms are made. It describes
// what [Encode] writes for a spec without bindings; [Decode] forgives a little more, and Validate knows more
// than a schema can say.
func Schema(k Kind) map[string]any {
	s := objectSchema(Fields(k.New()))
	s["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	s["title"], s["description"] = k.Title, k.Help
	return s
}

func objectSchema(fields []Field) map[string]any {
	props := map[string]any{}
	var required []string
	for _, f := range fields {
		props[f.Name] = fieldSchema(f)
		if f.Required && f.WhenField == "" && f.unless == "" {
			required = append(required, f.Name)
		}
	}
	s := map[string]any{"type": "object", "properties": props, "additionalProperties": false, "x-order": fieldNames(fields)}
	if required != nil {
		s["required"] = required
	}
	if c := choices(fields); c != nil {
		s["allOf"] = c
	}
	return s
}

// choices says for every value of a field on which others depend which of those
// are needed and which must not be there.
func choices(fields []Field) []any {
	var out []any
	for _, chooser := range fields {
		for _, value := range chooser.Enum {
			var needed []string
			absent := map[string]any{}
			for _, f := range fields {
				switch {
				case f.WhenField != chooser.Name, f.WhenOr != "":
				case !slices.Contains(f.WhenIn, value):
					absent[f.Name] = false
				case f.Required, f.hasRequired():
					needed = append(needed, f.Name)
				}
			}
			then := map[string]any{"properties": absent}
			if needed != nil {
				then["required"] = needed
			}
			chosen := map[string]any{"properties": map[string]any{chooser.Name: map[string]any{"const": value}}}
			if value != chooser.Default {
				chosen["required"] = []string{chooser.Name}
			}
			if len(absent) > 0 || needed != nil {
				out = append(out, map[string]any{"if": chosen, "then": then})
			}
		}
	}
	for _, f := range fields {
		if field, value, ok := strings.Cut(f.unless, "="); ok {
			out = append(out, map[string]any{"if": given(field, map[string]any{"const": value}), "else": map[string]any{"required": []string{f.Name}}})
		}
		if f.WhenOr != "" {
			either := []any{given(f.WhenField, map[string]any{"enum": f.WhenIn}), given(f.WhenOr, map[string]any{"const": true})}
			out = append(out, map[string]any{"if": map[string]any{"anyOf": either}, "else": map[string]any{"properties": map[string]any{f.Name: false}}})
		}
	}
	return out
}

// hasRequired reports whether f is an object that is invalid without some of its fields.
func (f *Field) hasRequired() bool {
	return slices.ContainsFunc(f.Fields, func(inner Field) bool { return inner.Required && inner.WhenField == "" })
}

// given matches the objects whose field is present and matches schema.
func given(field string, schema map[string]any) map[string]any {
	return map[string]any{"properties": map[string]any{field: schema}, "required": []string{field}}
}

func fieldSchema(f Field) map[string]any {
	s := typeSchema(f)
	set := func(key string, value any, when bool) {
		if when {
			s[key] = value
		}
	}
	set("title", f.Title, f.Title != "")
	set("description", f.Help, f.Help != "")
	set("default", f.defaultValue(), f.Default != "")
	set("x-default-if", f.defaultIf.schema(), f.defaultIf != nil)
	set("examples", f.examples(), f.Example != "")
	set("minLength", 1, f.Required && f.Type == TypeString)
	set("minItems", 1, f.Required && f.Type == TypeList)
	set("not", map[string]any{"type": "null"}, f.Required && f.Type == TypeJSON)
	set("minimum", f.Min, f.Min != nil)
	set("maximum", f.Max, f.Max != nil)
	set("x-variable", true, f.Variable)
	set("x-multiline", true, f.Multiline)
	set("x-secret-names", secretNames, f.Credentials)
	set("x-required", true, f.Required && (f.WhenField != "" || f.unless != ""))
	set("x-advanced", true, f.advanced)
	set("x-one-of", f.oneOf, f.oneOf != "")
	set("x-rank", f.rank, f.rank != nil)
	set("x-beside", f.beside, f.beside != "")
	if field, values, ok := strings.Cut(f.show, "="); ok {
		field, not := strings.CutSuffix(field, "!")
		s["x-show"] = map[string]any{"field": field, "in": strings.Split(values, ","), "not": not}
	}
	if f.Type != TypeList {
		set("enum", f.Enum, f.Enum != nil)
		set("x-ref", f.Ref, f.Ref != "")
		set("x-ref-types", suitableTypes(f.refTypes), f.refTypes != "")
	}
	if f.WhenField != "" {
		when := map[string]any{"field": f.WhenField, "in": f.WhenIn}
		if f.WhenOr != "" {
			when["or"] = f.WhenOr
		}
		s["x-when"] = when
	}
	return s
}

func (f Field) examples() []any {
	if f.Type == TypeList {
		return []any{[]any{f.Example}}
	}
	return []any{f.Example}
}

// What texts of these types look like.
const (
	sizePattern = `^ *[+]?[0-9]+ *(GiB|MiB|KiB|GB|MB|kB|B)? *$`
	refPattern  = `^((sealed|env|file):.|cred:` + credentialName + `$)`
)

func typeSchema(f Field) map[string]any {
	switch f.Type {
	case TypeDuration:
		return map[string]any{"type": "string", "x-type": string(f.Type), "pattern": timetable.DurationPattern()}
	case TypeSize:
		return map[string]any{"type": []string{"string", "integer"}, "x-type": string(f.Type), "pattern": sizePattern, "minimum": 0}
	case TypeSecret:
		return map[string]any{
			"writeOnly": true, "x-secret": true,
			"anyOf": []any{
				map[string]any{"type": "string", "minLength": 1},
				map[string]any{
					"type": "object", "required": []string{"ref"}, "additionalProperties": false,
					"properties": map[string]any{"ref": map[string]any{"type": "string", "pattern": refPattern}},
				},
			},
		}
	case TypeJSON: // of no type: any value
		return map[string]any{"x-type": string(f.Type)}
	case TypeList:
		return map[string]any{"type": "array", "items": fieldSchema(*f.Item)}
	case TypeMap:
		if f.Item != nil {
			return map[string]any{"type": "object", "additionalProperties": typeSchema(*f.Item)}
		}
		return map[string]any{"type": "object", "additionalProperties": map[string]any{"type": "string"}}
	case TypeObject:
		return objectSchema(f.Fields)
	default:
		return map[string]any{"type": string(f.Type)}
	}
}
