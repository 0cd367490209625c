package field

import (
	"slices"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// AddPositions is like [AddField], and gives each element its position in its own list, from 1.
func AddPositions(record any, each pipeline.Path, name string) (any, error) {
	if each[0] == "$hl7" {
		position := 0
		return AddField(record, each, name, func(any) (any, error) {
			position++
			return strconv.Itoa(position), nil
		})
	}
	if each[0] != pipeline.Each {
		parent, key := value.AsObject(record), value.AsString(each[0])
		if value.IsMissing(parent.Get(key)) {
			return record, nil
		}
		part, err := AddPositions(parent.Get(key), each[1:], name)
		return parent.With(key, part), err
	}
	if isBlank(record) {
		return record, nil
	}
	return numberEach(slices.Clone(List(record)), each[1:], name)
}

// numberEach changes elements. inside is the rest of the path.
func numberEach(elements []any, inside pipeline.Path, name string) (_ any, err error) {
	for i, element := range elements {
		if len(inside) == 0 {
			elements[i] = WithField(element, name, strconv.Itoa(i+1))
		} else if elements[i], err = AddPositions(element, inside, name); err != nil {
			return nil, err
		}
	}
	return elements, nil
}
