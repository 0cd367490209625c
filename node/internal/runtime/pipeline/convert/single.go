package convert

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var (
	notSingle      = reject.Reason{Code: "not_single", Text: "expected a single value, but found {found}", Kind: reject.NotSingle}
	fieldNotSingle = reject.Reason{Code: "field_not_single", Text: "{field}: expected a single value, but found {found}", Kind: reject.NotSingle}
)

// maxCitedFields limits the fields of an object that a rejection names.
const maxCitedFields = 10

// TextOf returns a single value as trimmed text, which is "" for an empty value. label names the field in a rejection.
func TextOf(v any, label string) (string, error) {
	var found reject.Phrase
	switch v := v.(type) {
	case string:
		return value.Trim(v), nil
	case nil, value.NullValue:
		return "", nil
	case []any:
		found = reject.Phrase{"a list of ", len(v)}
	case *value.Object:
		// An XML element with attributes has its text in #text.
		if !hasElements(v) {
			return TextOf(v.Get("#text"), label)
		}
		found = reject.Phrase{"the fields ", reject.Content(strings.Join(v.Keys()[:min(v.Len(), maxCitedFields)], ", "))}
	default:
		return value.String(v), nil
	}
	if label == "" {
		return "", notSingle.New("found", found)
	}
	return "", fieldNotSingle.New("field", label, "found", found)
}

// hasElements ignores the fields that steps have added to a single value.
func hasElements(o *value.Object) bool {
	return slices.ContainsFunc(o.Keys(), func(name string) bool {
		isAdded := strings.HasPrefix(name, "$") && o.Has("#text")
		return isElementName(name) && !isAdded
	})
}

func isElementName(name string) bool { return name == "" || name[0] != '@' && name[0] != '#' }

// IsNil reports whether a value is an XML element with xsi:nil, under any prefix.
func IsNil(v any) bool {
	found := false
	element := value.AsObject(v)
	for i, name := range element.Keys() {
		if !strings.HasPrefix(name, "@") {
			return false
		}
		if name == "@nil" || strings.HasSuffix(name, ":nil") || strings.HasSuffix(name, "}nil") {
			flag := value.Trim(value.String(element.Values()[i]))
			found = found || flag == "true" || flag == "1"
		}
	}
	return found
}

// IsEmpty reports whether a value is blank or nil, or contains only such values.
func IsEmpty(v any) bool {
	switch v := v.(type) {
	case string:
		return value.Trim(v) == ""
	case value.Number, bool:
		return false
	case []any:
		return allEmpty(v)
	case *value.Object:
		return allEmpty(v.Values()) || IsNil(v)
	}
	return true
}

func allEmpty(values []any) bool {
	for _, v := range values {
		if !IsEmpty(v) {
			return false
		}
	}
	return true
}
