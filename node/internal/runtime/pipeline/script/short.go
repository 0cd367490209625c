package script

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Interpreting a message costs the script more than a typical function does. The calls that occur for each record or
// field therefore have short forms.

// The short forms of a call into the script, by the parameters of its function.
var (
	ofRecord     any = value.Int(0) // record, meta, ctx, item
	ofExpression any = value.Int(1) // record, item, meta
)

// invokeFor calls a function of a record. The short form applies if the script already has the metadata.
func (b *Bridge) invokeFor(run *pipeline.Run, form any, f callback, in subject) (any, error) {
	retained := &b.job.retained
	record, isObject := in.record.(*value.Object)
	isShort := isObject && in.item == in.record && !run.Isolated && in.meta.Line > 0 && retained.meta != nil && in.meta.Fields == retained.meta
	switch {
	case isShort && record == retained.record:
		return b.await(run, form, f, []any{value.Int(in.meta.Line)})
	case isShort:
		retained.record = record
		return b.await(run, form, f, []any{value.Int(in.meta.Line), record})
	case form == ofExpression:
		return b.invoke(run, f, b.exportRecord(in.record), b.exportItem(in.item), b.exportMeta(in.meta))
	}
	return b.invoke(run, f, b.exportRecord(in.record), b.exportMeta(in.meta), exportCtx(run), b.exportItem(in.item))
}

// subject is what a function of the script is called for. Without a list, item is the record.
type subject struct {
	record, item any
	meta         *pipeline.Meta
}

// Evaluate calls a function that only computes, with two arguments as in a message. It returns the result as JSON, which
// is empty if that is absent, and valid until the next call. If it declines, the script sends a request, which also
// reports any error.
func (b *Bridge) Evaluate(handle int, first, second string) (result []byte, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f, isKnown := b.handles.values[handle].(*method)
	if !isKnown || !f.isPure || b.job == nil {
		return nil, false
	}
	v, err := f.call(arguments{b.job.parser.ParseValid(first), b.job.parser.ParseValid(second)})
	if v == nil || err != nil {
		return nil, err == nil
	}
	e := encoder{out: b.job.scratch[:0]}
	e.value(v)
	b.job.scratch = e.out
	return e.out, len(e.patches) == 0
}
