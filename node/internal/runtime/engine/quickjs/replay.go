package quickjs

import (
	"modernc.org/quickjs"

	"signalbox.internal/node/library/ordered"
)

// dispatch runs the operations that support a workflow's replay, and passes all others to the host.
func (m *machine) dispatch(op string, args []byte) ([]byte, error) {
	switch op {
	case "call.text": // args already has its original digits
		return ordered.AppendText(nil, string(args)), nil
	case "call.replay":
		return []byte("null"), m.replay()
	case "call.interrupt":
		panic(suspension{}) //nolint:forbidigo // see suspension
	}
	return m.settle(op, args)
}

// suspension stops a workflow's function that keeps catching the SDK's exception. The wrapper turns
// a host function's panic into an exception that no script can catch, and resumes the panic in
// replay with the VM intact. An interrupt would end the whole call.
type suspension struct{}

// replay calls a workflow's function.
func (m *machine) replay() error {
	defer func() {
		if p := recover(); p != nil && p != (suspension{}) {
			panic(p) //nolint:forbidigo // guarded reports it
		}
	}()
	_, err := m.vm.Eval("__signalbox.enterReplay()", quickjs.EvalGlobal)
	return err
}
