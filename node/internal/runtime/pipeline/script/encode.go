package script

import (
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// special stands for what JSON cannot hold. The script builds it from the payload, by its kind.
type special struct {
	kind    string
	payload any
}

// object is like [value.Of], but omits absent values, and accepts special ones.
func object(pairs ...any) *value.Object {
	var b value.Builder
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != nil {
			b.Set(value.AsString(pairs[i]), pairs[i+1])
		}
	}
	return b.Object()
}

// unlessZero returns the value for a Go value, or nil if that is the zero of its type.
func unlessZero[T comparable](v T) any {
	var zero T
	if v == zero {
		return nil
	}
	return value.From(v)
}

// unlessNil returns the value for a slice, or nil.
func unlessNil[S ~[]E, E any](list S) any {
	if list == nil {
		return nil
	}
	return value.From(list)
}

// encoder writes a message for the script. Its last element lists the patches: the kind and path of each special value.
type encoder struct {
	out, patches []byte
	path         []place
}

// place is the JSON of a key, or else an index.
type place struct {
	label string
	index int
}

func encode(message ...any) []byte {
	e := encoder{out: make([]byte, 0, 256), path: make([]place, 0, 8)}
	e.list(message)
	out := append(e.out[:len(e.out)-1], ",["...)
	return append(append(out, e.patches...), "]]"...)
}

func (e *encoder) value(v any) {
	switch v := v.(type) {
	case nil:
		e.special(special{"undefined", false})
	case special:
		e.special(v)
	case value.Date:
		e.special(special{"date", string(v)})
	case value.Number:
		if v.IsFinite() {
			e.out = append(e.out, v...)
		} else {
			e.special(special{"number", string(v)})
		}
	case []any:
		e.list(v)
	case *value.Object:
		e.object(v)
	default:
		e.out = value.Append(e.out, v)
	}
}

func (e *encoder) member(at place, v any) {
	e.path = append(e.path, at)
	e.value(v)
	e.path = e.path[:len(e.path)-1]
}

func (e *encoder) list(list []any) {
	e.out = append(e.out, '[')
	for i, element := range list {
		if i > 0 {
			e.out = append(e.out, ',')
		}
		e.member(place{index: i}, element)
	}
	e.out = append(e.out, ']')
}

func (e *encoder) object(o *value.Object) {
	labels, _ := o.Shape().Labels()
	e.out = append(e.out, '{')
	for i, v := range o.Values() {
		if i > 0 {
			e.out = append(e.out, ',')
		}
		e.out = append(append(e.out, labels[i]...), ':')
		e.member(place{label: labels[i]}, v)
	}
	e.out = append(e.out, '}')
}

// special adds its patch after those of its payload.
func (e *encoder) special(s special) {
	e.value(s.payload)
	if len(e.patches) > 0 {
		e.patches = append(e.patches, ',')
	}
	e.patches = value.AppendString(append(e.patches, '['), s.kind)
	for _, at := range e.path {
		e.patches = append(append(e.patches, ','), at.label...)
		if at.label == "" {
			e.patches = strconv.AppendInt(e.patches, int64(at.index), 10)
		}
	}
	e.patches = append(e.patches, ']')
}
