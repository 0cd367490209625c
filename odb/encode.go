package odb

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
)

// Encode writes a spec canonically: fields in the order of declaration, those
// at their default and those that do not apply left out, map keys sorted. Equal
// specs give equal bytes, and [Decode] reads back what was written. A secret in
// clear is an error. A field that was decoded from a binding is written as that binding.
func Encode(spec Spec) (json.RawMessage, error) { return encode(spec, nil) }

// encode also writes what [EncodeLike] retains of the parsed spec like, which may be nil.
func encode(spec Spec, like map[string]any) (json.RawMessage, error) {
	e := encoder(bindingsOf(spec))
	out, _, err := e.object(reflect.ValueOf(spec).Elem(), Fields(spec), "", precedent{like, retiredFrom(spec)})
	if err != nil {
		return nil, fmt.Errorf("encode spec: %w", err)
	}
	if len(e) == 0 {
		return out, nil
	}
	values := map[string]JSON{}
	for _, b := range e {
		values[b.Pointer] = b.Value
	}
	return slices.Concat([]byte(valuesPrefix), plainJSON(values), []byte{','}, out[1:]), nil
}

// encoder writes a spec with the given bindings.
type encoder []binding

// binds reports whether there is a binding at or below a pointer.
func (e encoder) binds(at string) bool {
	return slices.ContainsFunc(e, func(b binding) bool { return within(b.Pointer, at) })
}

// or returns the binding at a pointer, or value if there is none.
func (e encoder) or(at string, value any) any {
	if i := slices.IndexFunc(e, func(b binding) bool { return b.Pointer == at }); i >= 0 {
		return map[string]string{"var": e[i].Name}
	}
	return value
}

// bound returns a scalar, a list of scalars or a map with its bindings in place.
func (e encoder) bound(v reflect.Value, f *Field, at string) any {
	if f.Type == TypeMap {
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[key.String()] = e.or(at+"/"+escapePointer(key.String()), value.Interface())
		}
		return entries
	}
	var items []any
	for i := 0; f.Type == TypeList && i < v.Len(); i++ {
		items = append(items, e.or(at+"/"+strconv.Itoa(i), v.Index(i).Interface()))
	}
	return e.or(at, items)
}

func (e encoder) object(v reflect.Value, fields []Field, at string, p precedent) (out []byte, empty bool, err error) {
	out, empty = []byte{'{'}, true
	for i := range fields {
		f := fields[i].in(v)
		if member := p.retiredBefore(f, v); member != nil {
			if !empty {
				out = append(out, ',')
			}
			out, empty = append(out, member...), false
		}
		var here string
		if len(e) > 0 { // most specs have no bindings and need no pointers
			here = at + "/" + f.Name
		}
		if _, ok := f.choice(v); !ok || f.isStandard(f.valueIn(v)) && !e.binds(here) && !p.retains(f) {
			continue
		}
		b, skip, err := e.field(f.valueIn(v), f, here, p.inside(f))
		if err != nil {
			return nil, false, fmt.Errorf("field %s: %w", f.Name, err)
		}
		if skip {
			continue
		}
		if !empty {
			out = append(out, ',')
		}
		empty = false
		out = append(append(append(out, '"'), f.Name...), '"', ':')
		out = append(out, b...)
	}
	return append(out, '}'), empty, nil
}

// isStandard reports whether v is what an absent field stands for.
func (f *Field) isStandard(v reflect.Value) bool {
	switch {
	case f.Type == TypeObject:
		return false // its fields decide
	case f.Type == TypeList && f.Default != "":
		return reflect.DeepEqual(v.Interface(), f.standard.Interface())
	case f.Type == TypeList || f.Type == TypeMap:
		return v.Len() == 0
	case f.Default != "" && len(f.Enum) > 0 && v.IsZero():
		return true // a Go literal that predates the field
	case f.Default != "":
		return v.Equal(f.standard)
	}
	return v.IsZero()
}

// field writes one value; skip is set for an object without anything in it.
func (e encoder) field(v reflect.Value, f *Field, at string, p precedent) (out []byte, skip bool, err error) {
	switch {
	case f.Type == TypeObject:
		return e.object(v, f.Fields, at, p)
	case f.Type == TypeList && f.Item.Type == TypeObject:
		out = []byte{'['}
		for i := range v.Len() {
			b, _, err := e.object(v.Index(i), f.Item.Fields, at+"/"+strconv.Itoa(i), precedent{})
			if err != nil {
				return nil, false, err
			}
			if i > 0 {
				out = append(out, ',')
			}
			out = append(out, b...)
		}
		return append(out, ']'), false, nil
	case f.Type == TypeMap && f.Item != nil:
		out, err = marshalPlain(encodeEntries(v, f))
		return out, false, err
	case f.Type == TypeList && v.IsNil() && !e.binds(at):
		return []byte("[]"), false, nil
	}
	if f.Credentials {
		if values, _ := reflect.TypeAssert[map[string]string](v); clearCredential(values) {
			return nil, false, errClearSecret
		}
	}
	value := v.Interface()
	if e.binds(at) {
		value = e.bound(v, f, at)
	}
	out, err = marshalPlain(value)
	return out, false, err
}

// marshalPlain is json.Marshal without the escaping of < > &, which files would show.
func marshalPlain(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimRight(b.Bytes(), "\n"), nil
}
