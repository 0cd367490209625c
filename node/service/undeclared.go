package service

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"signalbox.internal/node/library/ordered"
)

// omitUndeclared returns text without the fields of the node's messages that s rejects as unknown.
// It returns nil if there are none.
func (s *schema) omitUndeclared(text []byte, recognize recognizer) []byte {
	value, _, ok := s.complete(text, nil, func(Violation) {})
	if !ok || !recognize.findsIn(value) {
		return nil
	}
	var paths [][]string
	s.parts.walk(value, nil, func(own *jsonschema.Schema, inner any, at []string) {
		canOmit := func(path []string) bool { return recognize.canOmit(value, slices.Concat(at, path)) }
		if e, failed := errors.AsType[*jsonschema.ValidationError](own.Validate(inner)); failed {
			for _, path := range rejectionsOf(e, canOmit).omitted {
				paths = append(paths, slices.Concat(at, path))
			}
		}
	})
	if len(paths) == 0 {
		return nil
	}
	if inOrder, err := ordered.Decode(text); err == nil { // a larger text loses the order of its fields
		value = inOrder
	}
	for _, path := range paths {
		deleteField(value, path)
	}
	reduced, err := ordered.Append(nil, value, 0)
	if err != nil {
		return nil
	}
	return reduced
}

// rejections separates the unknown fields that can be omitted from the other violations of a schema.
type rejections struct {
	omitted [][]string // their paths
	others  int
}

// rejectionsOf classifies the errors of a validation. Of the alternatives of a union, it chooses
// the one that fits best and then declares the most.
func rejectionsOf(e *jsonschema.ValidationError, canOmit func(path []string) bool) (r rejections) {
	causes := e.Causes
	switch k := e.ErrorKind.(type) {
	case *kind.AdditionalProperties:
		return unknownFields(canOmit, e.InstanceLocation, k.Properties...)
	case *kind.FalseSchema: // as with unevaluatedProperties
		if last := len(e.InstanceLocation) - 1; last >= 0 {
			return unknownFields(canOmit, e.InstanceLocation[:last], e.InstanceLocation[last])
		}
	case *kind.AnyOf, *kind.OneOf:
		if causes, _ = alternatives(e); len(causes) > 0 {
			return bestAlternative(causes, canOmit)
		}
	}
	if len(causes) == 0 {
		return rejections{others: 1}
	}
	for _, cause := range causes {
		inner := rejectionsOf(cause, canOmit)
		r.omitted = append(r.omitted, inner.omitted...)
		r.others += inner.others
	}
	return r
}

func bestAlternative(causes []*jsonschema.ValidationError, canOmit func(path []string) bool) rejections {
	all := make([]rejections, len(causes))
	for i, cause := range causes {
		all[i] = rejectionsOf(cause, canOmit)
	}
	return slices.MinFunc(all, func(a, b rejections) int {
		return cmp.Or(cmp.Compare(a.others, b.others), cmp.Compare(len(a.omitted), len(b.omitted)))
	})
}

// unknownFields classifies the fields that a schema rejects in the object at path.
func unknownFields(canOmit func(path []string) bool, path []string, names ...string) (r rejections) {
	for _, name := range names {
		if field := append(slices.Clip(path), name); canOmit(field) {
			r.omitted = append(r.omitted, field)
		} else {
			r.others++
		}
	}
	return r
}

// valueAt returns the part of a decoded JSON value at path, or nil.
func valueAt(value any, path []string) any {
	for _, segment := range path {
		switch v := value.(type) {
		case map[string]any:
			value = v[segment]
		case *ordered.Object:
			value, _ = v.Get(segment)
		case []any:
			i, err := strconv.Atoi(segment)
			if err != nil || i < 0 || i >= len(v) {
				return nil
			}
			value = v[i]
		default:
			return nil
		}
	}
	return value
}

func deleteField(value any, path []string) {
	last := len(path) - 1
	switch object := valueAt(value, path[:last]).(type) {
	case map[string]any:
		delete(object, path[last])
	case *ordered.Object:
		object.Delete(path[last])
	}
}
