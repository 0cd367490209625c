package service

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// explainArgs describes an error from decoding args into the type t, without Go's terms.
func explainArgs(err error, args json.RawMessage, t reflect.Type) string {
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		got, literal := strings.CutPrefix(e.Value, "number ")
		if !literal {
			got = cmp.Or(jsonTypes[got], got)
		}
		return fmt.Sprintf("%s must be %s, not %.40s", optionPath(e.Field), expectedType(e.Type, got), got)
	}
	quoted, unknown := strings.CutPrefix(err.Error(), "json: unknown field ")
	name, failure := strconv.Unquote(quoted)
	if !unknown || failure != nil {
		return err.Error()
	}
	text := fmt.Sprintf("unknown option %.100q", name)
	var value any
	if json.Unmarshal(args, &value) == nil {
		if valid := optionsBeside(name, value, t); len(valid) > 0 {
			text += "; valid options are " + strings.Join(valid, ", ")
		}
	}
	return text
}

var jsonTypes = map[string]string{"string": "a string", "number": "a number", "bool": "a boolean", "array": "an array", "object": "an object"}

// optionPath names the value at a path of encoding/json. Such a path also has the names of embedded
// structs, so only its last element is certain to be an option.
func optionPath(field string) string {
	if field == "" {
		return "the arguments"
	}
	return strconv.Quote(field[strings.LastIndexByte(field, '.')+1:])
}

func expectedType(t reflect.Type, got string) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.String || reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return "a string"
	case t.Kind() == reflect.Bool:
		return "a boolean"
	case zero.CanUint():
		return fmt.Sprintf("a non-negative %d-bit integer", t.Bits())
	case zero.CanInt() && (strings.Trim(got, "-0123456789") == "" || strings.Contains(got, "e+")):
		return fmt.Sprintf("a %d-bit integer", t.Bits())
	case zero.CanInt():
		return "an integer"
	case zero.CanFloat():
		return "a number"
	case t == reflect.TypeFor[[]byte]():
		return "a base64 string"
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Array:
		return "an array"
	}
	return "an object"
}

// optionsBeside finds the object in value that has the unknown option, and returns its valid options.
func optionsBeside(unknown string, value any, t reflect.Type) []string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if items, ok := value.([]any); ok && t.Kind() == reflect.Slice {
		for _, item := range items {
			if valid := optionsBeside(unknown, item, t.Elem()); valid != nil {
				return valid
			}
		}
	}
	object, ok := value.(map[string]any)
	if !ok || t.Kind() != reflect.Struct {
		return nil
	}
	options := optionsOf(t)
	names := slices.Sorted(maps.Keys(options))
	if _, given := object[unknown]; given && options[unknown] == nil {
		return names
	}
	for _, name := range names {
		if valid := optionsBeside(unknown, object[name], options[name]); valid != nil {
			return valid
		}
	}
	return nil
}

// optionsOf returns the types of a struct's fields by JSON name.
func optionsOf(t reflect.Type) map[string]reflect.Type {
	options := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		isHidden := name == "-" || f.Tag.Get("internal") == "true"
		if f.IsExported() && !f.Anonymous && !isHidden {
			options[cmp.Or(name, strings.ToLower(f.Name))] = f.Type
		}
	}
	return options
}
