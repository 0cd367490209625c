package field

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The state of an empty value says why it is empty: its input is absent (nil), null, [Nil], or empty text. The
// compiler decides what each state becomes in a target.

// Nil is a null that can only mean "delete": HL7's "", xsi:nil, or the constant. A JSON or SQL null can also mean "unknown".
var Nil = hl7map.Nil

// StateAt reads a nested value like [At], but the fields of a null or empty element have its state.
func StateAt(v any, names ...string) any {
	for _, name := range names {
		if !IsStructure(v) {
			if v != value.Null && isAttribute(name) {
				return nil
			}
			return v
		}
		inner, isPresent := value.AsObject(v).Lookup(name)
		switch {
		case !isPresent && IsNil(v):
			return Nil
		case !isPresent && name == "#text":
			return ""
		case !isPresent:
			return nil
		case inner == value.Null && strings.HasPrefix(name, "$"): // a lookup without a match
			return nil
		}
		v = inner
	}
	return v
}

// CombinedState returns the state of a value that is computed from several: absent if any is, or else nil, null or empty.
func CombinedState(inputs ...any) any {
	switch {
	case slices.Contains(inputs, nil):
		return nil
	case slices.ContainsFunc(inputs, IsNil):
		return Nil
	case slices.Contains(inputs, value.Null):
		return value.Null
	}
	return ""
}

// StateResults has what a target gets for each state. An absent value, and a state without an entry, is omitted.
type StateResults struct {
	Empty any `json:"empty"`
	Null  any `json:"null"`
	Nil   any `json:"nil"`
}

// ByState returns the function that gives a target's value for a state. Any input that has a value counts as empty.
func ByState(results StateResults) func(state any) any {
	return func(state any) any {
		switch {
		case state == nil:
			return nil
		case state == value.Null:
			return results.Null
		case IsNil(state):
			return results.Nil
		}
		return results.Empty
	}
}

func hasExplicit(v any) bool {
	switch v := v.(type) {
	case nil, value.Date:
		return false
	case []any:
		return slices.ContainsFunc(v, hasExplicit)
	case *value.Object:
		return IsNil(v) || slices.ContainsFunc(v.Values(), hasExplicit)
	}
	return true
}

// OptionalOrNull is like [Optional], but retains an element that has only nulls and empty texts. If it cannot exist
// without values, it is null when a required one is.
func OptionalOrNull(element any, label string, requiredPaths ...[]string) (found any, err error) {
	if !IsEmpty(element) {
		return Optional(element, label, requiredPaths...)
	}
	if len(requiredPaths) == 0 && hasExplicit(element) {
		return element, nil
	}
	for _, path := range requiredPaths {
		v, err := At(element, path...)
		if err != nil {
			return nil, err
		}
		if found == nil && (v == value.Null || IsNil(v)) {
			found = v
		}
	}
	return found, nil
}
