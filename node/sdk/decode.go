package sdk

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"signalbox.internal/node/library/number"
	"signalbox.internal/node/library/ordered"
)

// decode is json.Unmarshal that never changes a number. In an `any` a number is a
// float64 as ever, but a json.Number when no float64 holds it; for a field of a float
// type such a number is an error that names the field.
func decode(data []byte, into any) error {
	found, err := ordered.Inspect(data, len(data)+1)
	if err != nil || !found.Long {
		return json.Unmarshal(data, into)
	}
	tree, err := numbersOf(data)
	if err != nil {
		return err
	}
	if err := refuseFloats(reflect.TypeOf(into), tree, ""); err != nil {
		return err
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if err := d.Decode(into); err != nil {
		return err
	}
	floats(reflect.ValueOf(into))
	return nil
}

func numbersOf(data []byte) (tree any, err error) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	err = d.Decode(&tree)
	return tree, err
}

var decodesItself = reflect.TypeFor[json.Unmarshaler]()

// refuseFloats finds a number that would lose digits in a float of type t.
func refuseFloats(t reflect.Type, value any, at string) error {
	for t.Kind() == reflect.Pointer && !t.Implements(decodesItself) {
		t = t.Elem()
	}
	if t.Implements(decodesItself) || reflect.PointerTo(t).Implements(decodesItself) {
		return nil
	}
	switch v := value.(type) {
	case json.Number:
		if (t.Kind() == reflect.Float64 || t.Kind() == reflect.Float32) && !number.Carried(v.String()) {
			return fmt.Errorf("%s: %s has too many digits for a %s", at, v, t.Kind())
		}
	case []any:
		if t.Kind() != reflect.Slice && t.Kind() != reflect.Array {
			return nil
		}
		for i, item := range v {
			if err := refuseFloats(t.Elem(), item, fmt.Sprintf("%s/%d", at, i)); err != nil {
				return err
			}
		}
	case map[string]any:
		for name, field := range v {
			ft := fieldType(t, name)
			if ft == nil {
				continue
			}
			if err := refuseFloats(ft, field, at+"/"+name); err != nil {
				return err
			}
		}
	}
	return nil
}

// fieldType returns the type that encoding/json decodes a field of an object into; nil
// when it skips the field.
func fieldType(t reflect.Type, name string) reflect.Type {
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	var alike reflect.Type
	for _, f := range reflect.VisibleFields(t) {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if !f.IsExported() || tag == "-" || f.Anonymous && tag == "" {
			continue
		}
		if tag == "" {
			tag = f.Name
		}
		if tag == name {
			return f.Type
		}
		if strings.EqualFold(tag, name) {
			alike = f.Type
		}
	}
	return alike
}

// floats makes float64 of the numbers behind interfaces that one holds.
func floats(v reflect.Value) {
	switch v.Kind() { //nolint:exhaustive // the others hold no values
	case reflect.Pointer:
		if !v.IsNil() {
			floats(v.Elem())
		}
	case reflect.Interface:
		if v.IsNil() {
			return
		}
		if n, ok := reflect.TypeAssert[json.Number](v.Elem()); ok && v.CanSet() {
			if f, err := n.Float64(); err == nil && number.Held(n.String()) {
				v.Set(reflect.ValueOf(f))
			}
			return
		}
		floats(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				floats(v.Field(i))
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		for i := range v.Len() {
			floats(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			field := reflect.New(v.Type().Elem()).Elem()
			field.Set(v.MapIndex(key))
			floats(field)
			v.SetMapIndex(key, field)
		}
	}
}
