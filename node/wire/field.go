package wire

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"time"
)

// Place is the part of a request that has a field. It is also the key of the field's tag.
type Place string

// The places.
const (
	InPath   Place = "path"
	InQuery  Place = "query"
	InHeader Place = "header"
	InBody   Place = "body"
)

// The values of the tag body.
const (
	JSONBody   = "json"                     // decoded strictly into the field
	AnyJSON    = "any"                      // any JSON or none, as a json.RawMessage; the handler reads it from the request
	BinaryBody = "application/octet-stream" // the field is an io.Reader; the handler limits its size
)

// timeHelp replaces {time} in the help of a field.
const timeHelp = "RFC 3339, a date and time in UTC, or a duration from now such as 7d"

// Field is a field of an operation's input, or of a struct that the input embeds. It has one of these tags:
//
//	path:"NAME"    a string
//	query:"NAME"   a string, []string, bool, *bool, non-negative int, int64 or *int64, Limit or time.Time
//	header:"NAME"  a string
//	body:"FORMAT"  see JSONBody
//
// A pointer is nil if the parameter is absent. An empty value counts as absent for *int64, and as false for *bool.
//
// The tag help describes a parameter; {time} in it stands for the accepted forms of a time. With
// required:"true", a request without the parameter is rejected. With required:"handler", the handler
// does that with its own message. The client omits parameters that have their zero value.
type Field struct {
	Index []int // for reflect.Value.FieldByIndex
	Type  reflect.Type
	Place Place
	Name  string // of a parameter; for the body, its format
	Help  string

	Required bool
	Enforced bool // the server rejects a request without it before the handler runs
}

// Fields describes the input of an operation with the given path. It fails if a tag is missing,
// does not suit its field's type, or disagrees with the path.
func Fields(input reflect.Type, path string) ([]Field, error) {
	if input.Kind() != reflect.Struct {
		return nil, fmt.Errorf("the input %s is not a struct; use wire.Body or wire.None", input)
	}
	var fields []Field
	inPath := 0
	for _, declared := range reflect.VisibleFields(input) {
		if declared.Anonymous {
			continue
		}
		f, err := describe(declared)
		if err != nil {
			return nil, fmt.Errorf("field %s of %s: %w", declared.Name, input, err)
		}
		if f.Place == InPath {
			if !strings.Contains(path, "{"+f.Name+"}") {
				return nil, fmt.Errorf("field %s of %s: the path %s has no {%s}", declared.Name, input, path, f.Name)
			}
			inPath++
		}
		fields = append(fields, f)
	}
	if inPath != strings.Count(path, "{") {
		return nil, fmt.Errorf("%s needs one field with the tag path for each parameter of %s", input, path)
	}
	return fields, nil
}

func describe(declared reflect.StructField) (Field, error) {
	required := declared.Tag.Get("required")
	f := Field{
		Index:    declared.Index,
		Type:     declared.Type,
		Help:     strings.ReplaceAll(declared.Tag.Get("help"), "{time}", timeHelp),
		Required: required != "",
		Enforced: required == "true",
	}
	for _, place := range []Place{InPath, InQuery, InHeader, InBody} {
		if name, ok := declared.Tag.Lookup(string(place)); ok {
			f.Place, f.Name = place, name
		}
	}
	switch {
	case f.Name == "":
		return f, fmt.Errorf("it needs a tag %s, %s, %s or %s", InPath, InQuery, InHeader, InBody)
	case !slices.Contains([]string{"", "true", "handler"}, required):
		return f, fmt.Errorf("the tag required is %q; expected true or handler", required)
	case !f.hasSupportedType():
		return f, fmt.Errorf("the tag %s:%q does not support the type %s; see wire.Field for the supported types", f.Place, f.Name, f.Type)
	}
	return f, nil
}

func (f Field) hasSupportedType() bool {
	switch f.Place {
	case InQuery:
		return f.SchemaType() != ""
	case InBody:
		return f.Name == JSONBody || f.Name == AnyJSON || f.Name == BinaryBody && f.Type == reflect.TypeFor[io.Reader]()
	default:
		return f.Type.Kind() == reflect.String
	}
}

// SchemaType returns the JSON Schema type of a parameter, or "" if its Go type is not supported.
func (f Field) SchemaType() string {
	switch f.Type {
	case reflect.TypeFor[time.Time]():
		return "string"
	case reflect.TypeFor[[]string]():
		return "array"
	case reflect.TypeFor[bool](), reflect.TypeFor[*bool]():
		return "boolean"
	case reflect.TypeFor[int](), reflect.TypeFor[int64](), reflect.TypeFor[*int64](), reflect.TypeFor[Limit]():
		return "integer"
	}
	if f.Type.Kind() == reflect.String {
		return "string"
	}
	return ""
}
