package invocationadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
)

// Drain rejects new asynchronous calls and waits for the service calls in progress. It cancels
// those that are still running when ctx ends.
func (h *Handlers) Drain(ctx context.Context) {
	defer context.AfterFunc(ctx, h.outcomes.cancel)()
	h.outcomes.wait()
}

// Close cancels the service calls in progress and waits for them.
func (h *Handlers) Close() { h.outcomes.close() }

// detach returns the request with a context that ends at the route's timeout or when the node
// stops, but not when the client disconnects. Drain waits until done is called. The result is
// false if the node is already stopping.
func (o *outcomes) detach(c *endpoint.Call) (detached *endpoint.Call, done func(), ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.draining {
		return nil, nil, false
	}
	o.busy.Add(1)
	ctx, cancel := context.WithTimeout(o.ctx, c.Route.Timeout)
	who := *c
	who.Request = c.WithContext(ctx)
	return &who, func() { cancel(); o.busy.Done() }, true
}

// wait rejects new calls and returns when none is running.
func (o *outcomes) wait() {
	o.mu.Lock()
	o.draining = true
	o.mu.Unlock()
	o.busy.Wait()
}
