package script

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// arguments are values from the script. One that is omitted, or has another type than expected, is empty.
type arguments []any

func (a arguments) at(i int) any {
	if i < len(a) {
		return a[i]
	}
	return nil
}

func (a arguments) text(i int) string { return value.AsString(a.at(i)) }

func (a arguments) list(i int) []any { return value.AsList(a.at(i)) }

func (a arguments) meta(i int) *pipeline.Meta { return pipeline.MetaOf(value.AsObject(a.at(i))) }

// each converts the elements of a list. It returns nil for any other value.
func each[T any](list any, convert func(any) T) []T {
	elements, isList := list.([]any)
	if !isList {
		return nil
	}
	converted := make([]T, len(elements))
	for i, element := range elements {
		converted[i] = convert(element)
	}
	return converted
}

func texts(list any) []string { return each(list, value.String) }

func pathOf(list any) pipeline.Path { return value.AsList(list) }

// listOf converts the elements of a slice to values.
func listOf[T any](elements []T, convert func(*T) any) []any {
	list := make([]any, len(elements))
	for i := range elements {
		list[i] = convert(&elements[i])
	}
	return list
}
