package readings

import (
	"context"
	"errors"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// Write records one write to a device on its call, so that the call is not retried if the outcome
// is unknown.
type Write struct {
	Call       *service.Call
	Connection string

	resolve func() // nil unless the request may have been sent
}

// Begin must immediately precede the request, which must not be sent after an error.
func (w *Write) Begin(ctx context.Context) error {
	resolve := w.Call.BeginWrite(w.Connection)
	if err := ctx.Err(); err != nil { // the call may have returned without seeing the record
		resolve()
		return err
	}
	w.resolve = resolve
	return nil
}

// End returns the operation's error, which has the status 424 if the device may have executed the
// write. unexecuted means that the device's response rules that out.
func (w *Write) End(err error, unexecuted bool) error {
	if w.resolve == nil {
		return err
	}
	if err == nil || unexecuted {
		w.resolve()
		return err
	}
	if seen, ok := errors.AsType[*connector.Seen](err); ok {
		seen.Err = w.Call.MarkUnconfirmed(seen.Err)
		return seen
	}
	// A call that ends early says nothing about the connection's health.
	return w.Call.MarkUnconfirmed(connector.Unavailable(w.Connection, true, errors.New("the call ended before the device responded")).Err)
}
