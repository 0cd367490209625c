package hl7map

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// WholeValue is the name under which [Detach] stores a repetition as a whole.
const WholeValue = "#text"

// Detach returns a function that copies fields of a message or an element into an object, which can be stored without
// the message. A name is a path such as OBX-5.1, a repetition's component such as 4.2, [WholeValue], or the field of a
// step. An empty field gets its [State].
func Detach(names []string) func(from any) (any, error) {
	shape := value.NewShape(names...)
	return func(from any) (_ any, err error) {
		values := make([]any, len(names))
		for i, name := range names {
			if values[i], err = detached(from, name); err != nil {
				return nil, err
			}
		}
		return shape.New(values), nil
	}
}

func detached(from any, name string) (any, error) {
	path, repetition := name, value.AsString(value.Get(from, "$repetition"))
	switch {
	case strings.HasPrefix(name, "$"):
		return value.Get(from, name), nil
	case name == WholeValue:
		path = repetition
	case repetition != "":
		path = repetition + "." + name
	}
	if text, err := Field(from, path, true); text != nil || err != nil {
		return text, err
	}
	return State(from, path)
}
