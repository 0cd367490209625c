package script

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// element returns what the script reads HL7 fields from. If that has an index, it is an element of the job's segments.
func (b *Bridge) element(description any) any {
	j, o := b.job, value.AsObject(description)
	if segments, ok := o.Get("segments").([]any); ok {
		j.segments, j.retained.hasSegments = segments, true
	}
	switch from, index := o.Get("from"), o.Get("index"); {
	case index != nil:
		return hl7map.AtPosition(value.AsObject(from), j.segments, value.AsInt(index))
	case o.Get("isMessage") == true:
		return object("segments", j.segments)
	default:
		return from
	}
}

// segmentIndexes is [hl7map.Segments]. The script builds the elements itself.
func (b *Bridge) segmentIndexes(args arguments) (any, error) {
	elements, err := hl7map.Segments(b.element(args.at(0)), args.text(1))
	return listOf(elements, func(element *any) any {
		_, index, _ := hl7map.PositionOf(*element)
		return value.Int(index)
	}), err
}

// patching returns the SDK's function of hl7Patch.
func (b *Bridge) patching(options hl7map.PatchOptions) helper {
	patch := hl7map.Patch(options)
	return func(args arguments) (any, error) {
		message, err := patch(args.at(0), value.AsObject(args.at(1)), args.meta(2), b.recordBudget())
		if run := b.job.run; err == nil && run != nil && run.Preview {
			b.job.patched = append(b.job.patched, message)
		}
		return message, err
	}
}

// importMap imports the mapping of a target. A preview shows how an HL7 message differs from its origin, which the
// script cannot see, so a result that equals one of hl7Patch becomes that again.
func (l *linker) importMap(reference any) pipeline.Func[[]any] {
	return l.importFunc(reference, func(v any, err error) ([]any, error) {
		for _, message := range l.job.patched {
			v = replaced(v, value.JSON(message), message)
		}
		l.job.patched = nil
		return asList(v, err)
	})
}

// replaced returns a value with message instead of each message that has this JSON.
func replaced(v any, text string, message any) any {
	replace := func(part any) any { return replaced(part, text, message) }
	switch v := v.(type) {
	case []any:
		return each(v, replace)
	case *value.Object:
		if !v.Has("segments") {
			return v.Shape().InOrder(each(v.Values(), replace))
		}
		if value.JSON(v) == text {
			return message
		}
	}
	return v
}
