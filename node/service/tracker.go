package service

import (
	"context"
	"net/http"
	"sync"
)

// Outcomes stores what calls did to other systems, so that another attempt does not repeat it.
type Outcomes interface {
	// Track is called at most once for a root call, when it first needs a tracker.
	Track(root *Call) Tracker
}

// Tracker records the outcomes of one tree of calls. It is safe for concurrent use.
type Tracker interface {
	// RecordWrite precedes a write to a device. The write is sent only if end is not nil. If err
	// is nil too, an earlier attempt has executed it.
	RecordWrite(ctx context.Context, w DeviceWrite) (end func(WriteOutcome), err error)
	// End is called when the root call has returned.
	End(ctx context.Context, failed bool)
}

// DeviceWrite describes a write to a device.
type DeviceWrite struct {
	Service, Connection string
	Target              string // the address within the connection
	Value               []byte
	Text                string // the value as operators see it
}

// WriteOutcome is what is known about a write after its request has ended.
type WriteOutcome int

// The outcomes of a write.
const (
	WriteUnknown WriteOutcome = iota
	WriteExecuted
	WriteNotExecuted
)

// Tracker returns the tracker of the call's tree, or nil if its invoker has no [Outcomes].
func (c *Call) Tracker() Tracker {
	if c.inv == nil || c.inv.outcomes == nil {
		return nil
	}
	root := c.rootOrSelf()
	get := sync.OnceValue(func() Tracker { return c.inv.outcomes.Track(root) })
	root.tracker.CompareAndSwap(nil, &get)
	if first := root.tracker.Load(); first != nil {
		return (*first)()
	}
	return nil // the root call has just ended
}

func (c *Call) endTracking(ctx context.Context, err *Error) {
	if get := c.tracker.Swap(nil); get != nil {
		(*get)().End(ctx, err != nil || c.Reply.Status >= http.StatusBadRequest)
	}
}
