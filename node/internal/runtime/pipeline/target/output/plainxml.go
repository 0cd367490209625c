package output

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/number"
)

// Plain XML has ASCII names without namespaces, and nothing that the library rejects. This file writes the same bytes
// for it as the library does, without copying the value.

const maxPlainDepth = 32

// isPlainName excludes the names that declare a namespace, or whose text can have one.
func isPlainName(name string) bool {
	for i := range len(name) {
		switch b := name[i]; {
		case b >= 'a' && b <= 'z', b >= 'A' && b <= 'Z', b == '_':
		case i == 0 || (b < '0' || b > '9') && b != '-' && b != '.':
			return false
		}
	}
	return name != "" && name != "xmlns" && name != "faultcode"
}

func isPlainScalar(v any) bool {
	switch v := v.(type) {
	case nil, value.NullValue, bool:
		return true
	case value.Number:
		return v.IsFinite()
	case string:
		for _, r := range v {
			isControl := r < ' ' && r != '\t' && r != '\n' && r != '\r'
			if isControl || r >= utf8.RuneError && r <= 0xffff {
				return false
			}
		}
		return true
	}
	return false
}

func isPlainElement(name string, content any, depth int) bool {
	if depth > maxPlainDepth || !isPlainName(name) {
		return false
	}
	switch content := content.(type) {
	case []any:
		for _, element := range content {
			if _, isNested := element.([]any); isNested || !isPlainElement(name, element, depth) {
				return false
			}
		}
		return true
	case *value.Object:
		for i, key := range content.Keys() {
			if !isPlainMember(key, content.Values()[i], depth) {
				return false
			}
		}
		return true
	}
	return isPlainScalar(content)
}

func isPlainMember(key string, v any, depth int) bool {
	if name, isAttribute := strings.CutPrefix(key, "@"); isAttribute {
		return isPlainName(name) && isPlainScalar(v)
	}
	if key == "#text" {
		return isPlainScalar(v)
	}
	return isPlainElement(key, v, depth+1)
}

// appendPlain appends an element, or one for each element of a list.
func appendPlain(out []byte, name string, content any) []byte {
	if list, isList := content.([]any); isList {
		for _, element := range list {
			out = appendPlain(out, name, element)
		}
		return out
	}
	out = append(append(out, '<'), name...)
	object, text := value.AsObject(content), content
	if object != nil {
		out, text = appendAttributes(out, object), object.Get("#text")
	}
	out = append(out, '>')
	start := len(out)
	out = appendScalar(out, text, false)
	for i, key := range object.Keys() {
		if v := object.Values()[i]; v != nil && key[0] != '@' && key[0] != '#' {
			out = appendPlain(out, key, v)
		}
	}
	if len(out) == start {
		return append(out[:start-1], "/>"...)
	}
	return append(append(append(out, "</"...), name...), '>')
}

func appendAttributes(out []byte, element *value.Object) []byte {
	for i, key := range element.Keys() {
		if v := element.Values()[i]; key[0] == '@' && !value.IsMissing(v) {
			out = append(append(append(out, ' '), key[1:]...), `="`...)
			out = append(appendScalar(out, v, true), '"')
		}
	}
	return out
}

var (
	textEntities      = [utf8.RuneSelf]string{'&': "&amp;", '<': "&lt;", '>': "&gt;", '\r': "&#xD;"}
	attributeEntities = [utf8.RuneSelf]string{'&': "&amp;", '<': "&lt;", '>': "&gt;", '\r': "&#xD;", '"': "&quot;", '\n': "&#xA;", '\t': "&#x9;"}
)

func appendScalar(out []byte, v any, isAttribute bool) []byte {
	switch v := v.(type) {
	case bool:
		return strconv.AppendBool(out, v)
	case value.Number:
		return append(out, number.Plain(string(v))...)
	case string:
		entities := &textEntities
		if isAttribute {
			entities = &attributeEntities
		}
		from := 0
		for i := range len(v) {
			if b := v[i]; b < utf8.RuneSelf && entities[b] != "" {
				out = append(append(out, v[from:i]...), entities[b]...)
				from = i + 1
			}
		}
		return append(out, v[from:]...)
	}
	return out
}
