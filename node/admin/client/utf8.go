package client

import (
	"reflect"
	"unicode/utf8"
)

// allUTF8 reports whether every text of a request's body is in UTF-8. Raw JSON and
// bytes are not looked at.
func allUTF8(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return utf8.ValidString(v.String())
	case reflect.Pointer, reflect.Interface:
		return v.IsNil() || allUTF8(v.Elem())
	case reflect.Struct:
		for _, field := range v.Fields() {
			if !allUTF8(field) {
				return false
			}
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return true
		}
		for i := range v.Len() {
			if !allUTF8(v.Index(i)) {
				return false
			}
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			if !allUTF8(key) || !allUTF8(value) {
				return false
			}
		}
	default:
	}
	return true
}
