package script

import (
	"cmp"
	"fmt"
	"reflect"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// temporary is the definition of what a run creates. It ends with the job.
const temporary = 0

// handles numbers the Go values to which the script refers.
type handles struct {
	values       map[int]any
	byDefinition map[int][]int
	count        int
}

func (h *handles) add(definition int, v any) value.Number {
	if h.values == nil {
		h.values, h.byDefinition = map[int]any{}, map[int][]int{}
	}
	h.count++
	h.values[h.count] = v
	h.byDefinition[definition] = append(h.byDefinition[definition], h.count)
	return value.Int(h.count)
}

func (h *handles) get[T any](number any) (T, error) {
	v, ok := h.values[value.AsInt(number)].(T)
	if !ok {
		return v, misuse("a function of a run is used after its call has ended")
	}
	return v, nil
}

func (h *handles) forget(definition int) {
	for _, number := range h.byDefinition[definition] {
		delete(h.values, number)
	}
	delete(h.byDefinition, definition)
}

// method is a Go function that the script can call.
type method struct {
	call     func(args arguments) (any, error)
	original any  // the typed function, which a part uses directly if the script passes it on unchanged
	owner    any  // the part that it belongs to, if that has more than the script sees
	isEdited bool // it may call more of the script than expressions
	isPure   bool // it only computes
}

// linker converts the parts of one definition in both directions.
type linker struct {
	*Bridge
	definition int
	owner      any   // of the functions that it exports
	isEdited   bool  // it has imported a function of the script
	isPure     bool  // the functions that it exports only compute
	err        error // the first one of an import
}

// during returns a linker for what a run creates.
func (b *Bridge) during() *linker { return &linker{Bridge: b, definition: temporary} }

// of returns a linker for the functions of a part.
func (l *linker) of(owner any) *linker {
	own := *l
	own.owner = owner
	return &own
}

func (l *linker) fail(err error) { l.err = cmp.Or(l.err, err) }

// export returns a function for the script, or nil if original is a nil function. The signature has a letter for each
// parameter: value, context, run, transaction, error, log of lookups, or k for a call of a lookup. * is
// any number of values.
func (l *linker) export(original any, signature string, call func(args arguments) (any, error)) any {
	return l.exportWith(original, signature, nil, call)
}

// exportWith is like export for a function that has members.
func (l *linker) exportWith(original any, signature string, members any, call func(args arguments) (any, error)) any {
	if original != nil && reflect.ValueOf(original).IsNil() {
		return nil
	}
	id := l.handles.add(l.definition, &method{call: call, original: original, owner: l.owner, isEdited: l.isEdited, isPure: l.isPure})
	return special{"function", object(
		"id", id, "signature", signature, "isTemporary", l.definition == temporary, "isPure", l.isPure, "members", members,
	)}
}

// builtIn returns the Go function behind a reference of the script. It is empty for the script's own.
func (l *linker) builtIn(reference any) *method {
	f, err := l.handles.get[*method](value.Get(reference, "node"))
	if err != nil {
		return &method{}
	}
	return f
}

// link returns the Go function for a reference: nil, a built-in one, or the one that adapt builds.
func (l *linker) link[F any](reference any, adapt func(f callback) F) (f F) {
	if reference == nil {
		return f
	}
	known := l.builtIn(reference)
	if original, ok := known.original.(F); ok {
		l.isEdited = l.isEdited || known.isEdited
		return original
	}
	l.isEdited = true
	return adapt(callbackOf(reference))
}

func callbackOf(reference any) callback {
	numbers := arguments(value.AsList(value.Get(reference, "script")))
	return callback{numbers.at(0), numbers.at(1)}
}

// decode reads data of the script into the Go type that has its names.
func (l *linker) decode[T any](data any) T {
	v, err := decoded[T](data, nil)
	l.fail(err)
	return v
}

// result converts what a function of the script has returned.
type result[T any] func(v any, err error) (T, error)

func asValue(v any, err error) (any, error) { return v, err }

func asBool(v any, err error) (bool, error) { return value.IsTruthy(v), err }

func asText(v any, err error) (string, error) { return value.AsString(v), err }

func asObject(v any, err error) (*value.Object, error) { return value.AsObject(v), err }

func asList(v any, err error) ([]any, error) {
	list, isList := v.([]any)
	if err == nil && !isList {
		return nil, misuse("a function of the integration must return a list")
	}
	return list, err
}

func decoded[T any](data any, err error) (v T, _ error) {
	if err != nil {
		return v, err
	}
	if err := value.Unmarshal(value.Append(nil, data), &v); err != nil {
		return v, misuse(fmt.Sprintf("invalid settings: %v", err))
	}
	return v, nil
}

func errorOf(_ any, err error) error { return err }

// importFunc imports a function of (record, meta, ctx).
func (l *linker) importFunc[T any](reference any, convert result[T]) pipeline.Func[T] {
	return l.link(reference, func(f callback) pipeline.Func[T] {
		return func(run *pipeline.Run, record any, meta *pipeline.Meta) (T, error) {
			return convert(l.invokeFor(run, ofRecord, f, subject{record, record, meta}))
		}
	})
}

func (l *linker) exportFunc[T any](f pipeline.Func[T]) any {
	return l.export(f, "vvc", func(args arguments) (any, error) {
		run, err := l.runOfCtx(args.at(2))
		if err != nil {
			return nil, err
		}
		v, err := f(run, args.at(0), args.meta(1))
		return value.From(v), err
	})
}

// importItemFunc imports a function of (record, meta, ctx, item).
func (l *linker) importItemFunc[T any](reference any, convert result[T]) pipeline.ItemFunc[T] {
	return l.link(reference, func(f callback) pipeline.ItemFunc[T] {
		return func(run *pipeline.Run, record any, meta *pipeline.Meta, item any) (T, error) {
			return convert(l.invokeFor(run, ofRecord, f, subject{record, item, meta}))
		}
	})
}

// importMetaFunc imports a function of (meta, ctx).
func (l *linker) importMetaFunc[T any](reference any, convert result[T]) pipeline.MetaFunc[T] {
	return l.link(reference, func(f callback) pipeline.MetaFunc[T] {
		return func(run *pipeline.Run, meta *pipeline.Meta) (T, error) {
			return convert(l.invoke(run, f, meta.Object(), exportCtx(run)))
		}
	})
}
