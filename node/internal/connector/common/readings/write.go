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
	Text       string // the value as operators see it

	resolve func() // nil unless the outcome is unknown
}

// Do runs send, which must call Begin and End, unless an earlier attempt at the call's message has
// executed the write or may have.
func (w *Write) Do(ctx context.Context, target string, value []byte, send func() error) error {
	tracker := w.Call.Tracker()
	if tracker == nil {
		return send()
	}
	end, err := tracker.RecordWrite(ctx, service.DeviceWrite{Service: w.Call.Service, Connection: w.Connection, Target: target, Value: value, Text: w.Text})
	if err != nil {
		w.Call.BeginWrite(w.Connection) // never resolved, so the call is not retried
		return w.Call.MarkUnconfirmed(service.AsError(err))
	}
	if end == nil {
		return nil
	}
	switch err = send(); {
	case err == nil:
		end(service.WriteExecuted)
	case w.resolve == nil:
		end(service.WriteNotExecuted)
	default:
		end(service.WriteUnknown)
	}
	return err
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
		w.resolve = nil
		return err
	}
	if seen, ok := errors.AsType[*connector.Seen](err); ok {
		seen.Err = w.Call.MarkUnconfirmed(seen.Err)
		return seen
	}
	// A call that ends early says nothing about the connection's health.
	return w.Call.MarkUnconfirmed(connector.Unavailable(w.Connection, true, errors.New("the call ended before the device responded")).Err)
}
