package value

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// From returns the value for a Go value: a value itself, a result of package ordered, or anything that [Marshal]
// encodes. Lists are taken as values. It returns nil for a nil *Object, and for what cannot be encoded.
func From(v any) any {
	switch v := v.(type) {
	case nil, NullValue, string, Number, Date, bool, []any:
		return v
	case *Object:
		if v == nil {
			return nil
		}
		return v
	case int:
		return Int(v)
	case []string:
		return Strings(v)
	case *ordered.Object:
		return FromOrdered(v, &Shapes{})
	}
	data, err := Marshal(v)
	if err != nil {
		return nil
	}
	return new(Parser).ParseValid(string(data))
}

// FromOrdered returns the value for a result of package ordered, in which nil is null.
func FromOrdered(v any, shapes *Shapes) any {
	switch v := v.(type) {
	case nil:
		return Null
	case json.Number:
		return NumberOf(string(v))
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = FromOrdered(element, shapes)
		}
		return list
	case *ordered.Object:
		keys, values := make([]string, 0, 16), make([]any, v.Len())
		for i := range values {
			key, member := v.At(i)
			keys, values[i] = append(keys, key), FromOrdered(member, shapes)
		}
		return shapes.Of(keys).New(values)
	}
	return From(v)
}

// ToOrdered returns what [ordered.Decode] returns for the JSON of a value.
func ToOrdered(v any) any {
	switch v := v.(type) {
	case string:
		return v
	case bool:
		return v
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			list[i] = ToOrdered(element)
		}
		return list
	case *Object:
		o := &ordered.Object{}
		for key, member := range v.All() {
			if member != nil {
				o.Set(key, ToOrdered(member))
			}
		}
		return o
	case Number:
		if v.IsFinite() {
			return json.Number(v)
		}
	case Date:
		if v != InvalidDate {
			return string(v)
		}
	}
	return nil
}

// OfBlob returns the handle of a blob as a value.
func OfBlob(b service.Blob) *Object {
	return Of("$blob", b.ID, "size", Int(b.Size), "type", b.Type, "name", b.Name)
}

// AsBlob returns the blob whose handle a value is.
func AsBlob(v any) (service.Blob, bool) {
	o := AsObject(v)
	id, ok := o.Get("$blob").(string)
	if !ok {
		return service.Blob{}, false
	}
	return service.Blob{ID: id, Size: int64(AsInt(o.Get("size"))), Type: AsString(o.Get("type")), Name: AsString(o.Get("name"))}, true
}

// HasBlob reports whether a value contains the handle of a blob, at any depth.
func HasBlob(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, HasBlob)
	case *Object:
		return strings.HasPrefix(AsString(v.Get("$blob")), "sbxblob_") || slices.ContainsFunc(v.values, HasBlob)
	}
	return false
}
