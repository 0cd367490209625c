package quickjs

import (
	"errors"

	"signalbox.internal/node/library/ordered"
)

// errCaughtSuspension fails a replay that would otherwise loop until its timeout.
var errCaughtSuspension = errors.New("the workflow keeps catching the exception that suspends it; in a catch block, rethrow unless StepError.is(error)")

// dispatch runs the operations that support a workflow's replay, and passes all others to the host.
func (m *machine) dispatch(op string, args []byte) ([]byte, error) {
	switch op {
	case "call.text": // args already has its original digits
		return ordered.AppendText(nil, string(args)), nil
	case "call.interrupt":
		m.aborted = errCaughtSuspension
		m.vm.Interrupt()
		return nil, m.aborted
	}
	return m.settle(op, args)
}
