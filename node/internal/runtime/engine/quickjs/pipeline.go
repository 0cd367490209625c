package quickjs

import (
	"context"

	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/script"
	"signalbox.internal/node/library/ordered"
)

// exchange passes a message of an integration's script, as a value or else as text, and returns the next one for it.
// If the codec declines the value, it passes nothing and returns undefined.
func (m *machine) exchange(message quickjs.Value, text string) quickjs.Value {
	if !message.IsUndefined() {
		data, ok := m.codec.StringifyWithUndefined(message)
		if !ok {
			return quickjs.UndefinedValue
		}
		text = string(data)
	}
	next := m.pipeline.Exchange(text)
	if list, ok := m.codec.ParseExact(next); ok {
		return list
	}
	found, _ := ordered.Inspect(next, len(next)+1) //nolint:errcheck // nothing is nested deeper than it is long
	return m.toScript(next, found)
}

// evaluate calls a helper of integrations directly. It returns a list with the result, 0 if that is undefined, or
// undefined if it declines.
func (m *machine) evaluate(handle int, a, b quickjs.Value) quickjs.Value {
	var args [2]string
	for i, arg := range [...]quickjs.Value{a, b} {
		args[i] = "undefined"
		if arg.IsUndefined() {
			continue
		}
		data, ok := m.codec.StringifyWithUndefined(arg)
		if !ok {
			return quickjs.UndefinedValue
		}
		args[i] = string(data)
	}
	result, ok := m.pipeline.Evaluate(handle, args[0], args[1])
	switch {
	case !ok:
		return quickjs.UndefinedValue
	case len(result) == 0:
		return m.vm.NewInt(0)
	}
	list, _ := m.codec.ParseExact(result)
	return list
}

// outsideCall is the [script.Host] of a package's top level, and of a test.
type outsideCall struct{ env *pipeline.Environment }

var topLevel script.Host = outsideCall{&pipeline.Environment{Context: context.Background()}}

// Environment implements [script.Host].
func (o outsideCall) Environment() pipeline.Environment { return *o.env }

// Fault implements [script.Host].
func (outsideCall) Fault(err error) string { return encodeFault(err) }

// Pause implements [script.Host].
func (outsideCall) Pause() func() { return func() {} }

// BeginExpression implements [script.Host]. A test has a short timeout of its own.
func (outsideCall) BeginExpression(string, int) {}

// EndExpression implements [script.Host].
func (outsideCall) EndExpression() {}

// Environment implements [script.Host].
func (t *task) Environment() pipeline.Environment { return pipeline.EnvironmentOf(t.ctx, t.call) }

// Fault implements [script.Host].
func (t *task) Fault(err error) string { return encodeFault(t.remember(err)) }

// Pause implements [script.Host]. A run counts like one long host operation.
func (t *task) Pause() func() {
	e := t.module.engine
	e.pace.rest(&t.stride)
	e.admission.pause(t.ticket, t.machine.size())
	return func() {
		e.admission.resume(t.ticket)
		e.pace.resume(&t.stride)
	}
}
