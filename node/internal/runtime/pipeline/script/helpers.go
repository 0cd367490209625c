package script

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/field"
	"signalbox.internal/node/internal/runtime/pipeline/function"
	"signalbox.internal/node/internal/runtime/pipeline/hl7map"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// helper computes a value for the script.
type helper = func(args arguments) (any, error)

// helpers are the SDK's functions for values that have no settings, by their name there.
var helpers = map[string]helper{
	"at":       func(a arguments) (any, error) { return field.At(a.at(0), texts(a.at(1))...) },
	"text":     func(a arguments) (any, error) { return field.TextValue(a.at(0)) },
	"list":     func(a arguments) (any, error) { return field.List(a.at(0)), nil },
	"nonEmpty": func(a arguments) (any, error) { return field.NonEmpty(a.at(0), a.text(1)) },
	"valuesAt": func(a arguments) (any, error) { return field.ValuesAt(a.at(0), pathOf(a.at(1))) },
	"xmlText":  func(a arguments) (any, error) { return field.XMLText(a.at(0), a.text(1)) },
	"optional": func(a arguments) (any, error) { return field.Optional(a.at(0), a.text(1), each(a.at(2), texts)...) },
	"optionalOrNull": func(a arguments) (any, error) {
		return field.OptionalOrNull(a.at(0), a.text(1), each(a.at(2), texts)...)
	},
	"stateAt":          func(a arguments) (any, error) { return field.StateAt(a.at(0), texts(a.at(1))...), nil },
	"combinedState":    func(a arguments) (any, error) { return field.CombinedState(a.list(0)...), nil },
	"fromResponse":     func(a arguments) (any, error) { return field.FromResponse(a.at(0), a.text(1), a.text(2)) },
	"withoutResponses": func(a arguments) (any, error) { return field.WithoutResponses(a.at(0), texts(a.at(1))), nil },
	"rowsByKey":        func(a arguments) (any, error) { return field.RowsByKey(a.list(0), texts(a.at(1)), a.list(2)), nil },
	"namePart":         func(a arguments) (any, error) { return field.NamePart(a.text(0)), nil },
	"requiredNamePart": func(a arguments) (any, error) { return field.RequiredNamePart(a.text(0), a.text(1)) },
	"folderPart":       func(a arguments) (any, error) { return field.FolderPart(a.text(0)), nil },
	"portablePath":     func(a arguments) (any, error) { return field.PortablePath(a.text(0)), nil },
	"foldCase":         func(a arguments) (any, error) { return convert.FoldCase(a.at(0)) },
	"withComma":        func(a arguments) (any, error) { return convert.WithComma(a.at(0), value.IsTruthy(a.at(1))) },
	"hl7Field":         func(a arguments) (any, error) { return hl7map.Field(a.at(0), a.text(1), value.IsTruthy(a.at(2))) },
	"hl7Copy":          func(a arguments) (any, error) { return hl7map.Copy(a.at(0), a.text(1)) },
	"hl7State":         func(a arguments) (any, error) { return hl7map.State(a.at(0), a.text(1)) },
	"hl7Segment":       func(a arguments) (any, error) { return hl7map.Segment(a.at(0), a.text(1)) },
	"hl7Repetitions":   func(a arguments) (any, error) { return hl7map.Repetitions(a.at(0), a.text(1)) },
}

// compute runs a helper.
func (b *Bridge) compute(name string, args arguments) (any, error) {
	switch name {
	case "hl7Segments":
		return b.segmentIndexes(args)
	case "joinList":
		return function.JoinList(args.at(0), args.list(1), value.IsTruthy(args.at(2)), b.recordBudget())
	case "hl7Values":
		return field.HL7Values(b.element(args.at(0)), pathOf(args.at(1)), b.recordBudget())
	}
	return helpers[name](args)
}

// defineHelper builds one of the SDK's functions for values that has settings.
func (l *linker) defineHelper(kind string, args arguments) any {
	signature, call := "v", helper(nil)
	l.isPure = kind != "dictionary" && kind != "hl7Patch"
	switch kind {
	case "functions":
		return l.functions(value.IsTruthy(args.at(0)))
	case "converter":
		converter, err := function.NewConverter(args.text(0), args.text(1), value.AsObject(args.at(2)))
		l.fail(err)
		call = func(a arguments) (any, error) { return converter(l.current(), a.at(0)) }
	case "comparison":
		holds := convert.Comparison(args.text(0), args.text(1))
		signature, call = "vv", func(a arguments) (any, error) { return holds(a.at(0), a.at(1)) }
	case "dictionary":
		signature, call = "cv", l.translating(function.Dictionary(args.text(0), args.text(1), args.text(2)))
	case "expectFields":
		call = checking(field.ExpectFields(each(args.at(0), pathOf), args.text(1), texts(args.at(2))))
	case "expectAnyValue":
		call = checking(field.ExpectAnyValue(each(args.at(0), pathOf), args.text(1)))
	case "byState":
		valueOf := field.ByState(l.decode[field.StateResults](args.at(0)))
		call = func(a arguments) (any, error) { return valueOf(a.at(0)), nil }
	case "hl7Patch":
		signature, call = "vvv", l.patching(l.decode[hl7map.PatchOptions](args.at(0)))
	default:
		l.fail(misuse("unknown definition " + kind))
	}
	return l.export(nil, signature, call)
}

func (b *Bridge) recordBudget() pipeline.Budget {
	if b.memory == nil {
		b.memory = new(b.host.Environment().Memory)
	}
	return b.memory.Record()
}

func checking(check func(record any) error) helper {
	return func(args arguments) (any, error) { return nil, check(args.at(0)) }
}

func (b *Bridge) translating(translate func(run *pipeline.Run, code any) (any, error)) helper {
	return func(args arguments) (any, error) {
		run, err := b.runOfCtx(args.at(0))
		if err != nil {
			return nil, err
		}
		return translate(run, args.at(1))
	}
}

// functions returns the SDK's fn or, with verbatim, the functions that have such a variant.
func (l *linker) functions(verbatim bool) *value.Object {
	var byName value.Builder
	for _, f := range function.All() {
		if f.Conditional || verbatim && !f.Verbatim {
			continue
		}
		signature := strings.Repeat("v", f.MaxArgs())
		if f.Zone {
			signature += "v"
		}
		if f.MaxArgs() == 0 {
			signature = "*"
		}
		call := f.Bind(verbatim)
		byName.Set(camelCase(f.Name), l.export(nil, signature, func(args arguments) (any, error) { return call(args, l.recordBudget()) }))
	}
	return byName.Object()
}

func camelCase(name string) string {
	words := strings.Split(name, "_")
	for i := 1; i < len(words); i++ {
		words[i] = strings.ToUpper(words[i][:1]) + words[i][1:]
	}
	return strings.Join(words, "")
}
