package service

import (
	"context"
	"net/http"
	"slices"
)

// Detach prepares a root call of another service for the same user. The returned function runs it
// and can outlive c. Its outcome goes only to the log, the statistics and the trace.
func (c *Call) Detach(cid, name string, input []byte) (run func(context.Context), err error) {
	if _, ok := c.table.services[name]; !ok {
		return nil, Errorf(http.StatusNotFound, CodeNotFound, "service %q not found", name)
	}
	call := &Call{CID: cid, Service: name, Channel: "async", Input: slices.Clone(input)}
	if c.User != nil {
		user := *c.User
		call.User = &user
	}
	call.Identity.Agent = c.Agent()
	call.inherited = c.Keys()
	c.NoteEffect()
	invoker := c.inv
	return func(ctx context.Context) { _, _ = invoker.Invoke(ctx, call) }, nil // the invoker logs errors
}
