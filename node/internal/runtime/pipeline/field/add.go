package field

import (
	"cmp"
	"strconv"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// WithField returns a copy of a record that has another field. A record that is a single value retains it like an XML
// element with attributes.
func WithField(record any, name string, v any) *value.Object {
	switch record := record.(type) {
	case *value.Object:
		return record.With(name, v)
	case value.NullValue:
		return value.Of(name, v)
	case []any:
		var fields value.Builder
		for i, element := range record {
			fields.Set(strconv.Itoa(i), element)
		}
		fields.Set(name, v)
		return fields.Object()
	}
	return value.Of("#text", record, name, v)
}

// AddField returns a copy in which the record, or each element at each, has another field. In the path, $hl7 precedes
// the name of a segment.
func AddField(record any, each pipeline.Path, name string, compute func(item any) (any, error)) (any, error) {
	switch {
	case len(each) == 0:
		v, err := compute(record)
		if err != nil {
			return nil, err
		}
		return WithField(record, name, v), nil
	case each[0] == "$hl7" && len(each) > 1:
		return hl7map.AddSegmentField(record, value.String(each[1]), name, compute)
	case value.IsMissing(record) || record == "":
		return record, nil
	case each[0] == pipeline.Each:
		return addToEach(record, each[1:], name, compute)
	}
	parent, key := value.AsObject(record), value.AsString(each[0])
	part, isPresent := parent.Lookup(key)
	if !isPresent {
		return record, nil
	}
	part, err := AddField(part, each[1:], name, compute)
	if err != nil {
		return nil, err
	}
	return parent.With(key, part), nil
}

// Within returns a function for [AddField] that fails once its values for one record exceed the limit, or its call has ended.
func Within(run *pipeline.Run, compute func(item any) (any, error)) func(item any) (any, error) {
	budget := run.Memory.Record()
	return func(item any) (any, error) {
		v, err := compute(item)
		if err != nil {
			return nil, err
		}
		return v, cmp.Or(budget.Add(v), run.Interrupted())
	}
}

func addToEach(list any, each pipeline.Path, name string, compute func(item any) (any, error)) (_ any, err error) {
	elements, isList := list.([]any)
	if !isList {
		elements = []any{list}
	}
	changed := make([]any, len(elements))
	for i, element := range elements {
		if changed[i], err = AddField(element, each, name, compute); err != nil {
			return nil, err
		}
	}
	return changed, nil
}
