package service

import (
	"net/http"
	"slices"
	"strings"
	"sync"
)

// unconfirmedAdvice ends the message of an error that follows an unconfirmed write.
const unconfirmedAdvice = "may have executed the write, so check the device, then settle or release the unknown outcome"

// deviceWrites lists the writes of one tree of calls that have no known outcome.
type deviceWrites struct {
	mu          sync.Mutex
	connections []string // one entry per write
}

// BeginWrite records that a write that must not be repeated is about to be sent on a connection.
// It counts as unconfirmed unless resolve is called, once, because it was confirmed or certainly
// had no effect. It is safe for concurrent use.
func (c *Call) BeginWrite(connection string) (resolve func()) {
	w := new(deviceWrites)
	for root := c.rootOrSelf(); !root.writes.CompareAndSwap(nil, w); {
		if existing := root.writes.Load(); existing != nil {
			w = existing
			break
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.connections = append(w.connections, connection)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if i := slices.Index(w.connections, connection); i >= 0 {
			w.connections = slices.Delete(w.connections, i, i+1)
		}
	}
}

func (c *Call) rootOrSelf() *Call {
	if c.root != nil {
		return c.root
	}
	return c
}

// MarkUnconfirmed returns err unchanged, unless the tree of calls has an unconfirmed write. It then
// returns a copy that says so, with the status 424 instead of one that invites a retry. The invoker
// applies it to the error of every root call. err can be nil.
func (c *Call) MarkUnconfirmed(err *Error) *Error {
	w := c.rootOrSelf().writes.Load()
	if err == nil || w == nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.connections) == 0 {
		return err
	}
	marked := *err
	marked.unconfirmed = true
	if !strings.Contains(err.Message, unconfirmedAdvice) {
		names := slices.Compact(slices.Sorted(slices.Values(w.connections)))
		marked.Message += "; the device at " + strings.Join(names, ", ") + " " + unconfirmedAdvice
	}
	switch status := err.HTTPStatus(); {
	case err.Code == CodeTimeout, err.Code == CodeCanceled:
		marked.Code, marked.Status = CodeOutgoing, http.StatusFailedDependency
		marked.Details = map[string]any{"connection": w.connections[0], "sent": true}
	case status == http.StatusRequestTimeout, status == http.StatusTooEarly, status == http.StatusTooManyRequests, status >= 500:
		marked.Status = http.StatusFailedDependency
	}
	return &marked
}

// Unconfirmed reports whether the call failed after an unconfirmed write, so that it must not be
// repeated automatically. e can be nil.
func (e *Error) Unconfirmed() bool { return e != nil && e.unconfirmed }
