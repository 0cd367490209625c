package field

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var absentValue = reject.Reason{Code: "response_value_absent", Text: "the response {response} lacks the field {field}"}

// AbsentValue is the cause of a rejection if a response lacks a value that a later target needs.
type AbsentValue struct {
	Field string // that of the response, such as $account
	Path  string
}

// Error implements error.
func (a *AbsentValue) Error() string { return "the response " + a.Field + " lacks the field " + a.Path }

// FromResponse returns a value of a response. If that is absent or empty, it rejects the record with an [*AbsentValue].
func FromResponse(v any, field, path string) (any, error) {
	if !isBlank(v) {
		return v, nil
	}
	rejection := absentValue.New("response", field, "field", path)
	rejection.Cause = &AbsentValue{field, path}
	return nil, rejection
}

// EveryElement reports whether each element of a list in a response passes a test. An empty list counts as one
// element, blank.
func EveryElement(list, blank any, test func(element any) (bool, error)) (bool, error) {
	elements := List(list)
	if len(elements) == 0 {
		return test(blank)
	}
	for _, element := range elements {
		if passes, err := test(value.Or(element, blank)); err != nil || !passes {
			return false, err
		}
	}
	return true, nil
}

// WithoutResponses returns a record as it was before responses were added to it.
func WithoutResponses(v any, fields []string) any {
	switch v := v.(type) {
	case []any:
		elements := make([]any, len(v))
		for i, element := range v {
			elements[i] = WithoutResponses(element, fields)
		}
		return elements
	case *value.Object:
		if slices.ContainsFunc(fields, v.Has) {
			v = v.Without(fields...)
		}
		return v.Shape().InOrder(value.AsList(WithoutResponses(v.Values(), fields)))
	}
	return v
}
