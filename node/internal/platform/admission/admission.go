// Package admission is the contract between background work and the limits of outgoing connections. Work
// waits for a rate limit or a throttled partner before its service starts, where it holds no VM and has no
// deadline. Package throttle implements it.
package admission

import (
	"context"

	"signalbox.internal/node/service"
)

// Limits admits calls that are not queued messages.
type Limits interface {
	// Applies reports whether a service may use a connection that has limits. source names its caller.
	Applies(source, service string) bool
	// AdmitCall blocks until the service may start, or ctx ends. rejectedBy is the [Outcome.Connection] of the
	// previous attempt, or "". The caller must close the ticket.
	AdmitCall(ctx context.Context, source, service, rejectedBy string) Ticket
}

// Ticket follows one attempt.
type Ticket interface {
	// Bind associates the ticket with the attempt's root call, and returns the context in which to start it.
	Bind(ctx context.Context, c *service.Call) context.Context
	// Close ends the attempt, and refunds the admissions that it has not used. Call it once.
	Close(ctx context.Context) Outcome
}

// Outcome says how the limits affected an attempt. It is zero if they failed no operation.
type Outcome struct {
	Connection string
	Err        *service.Error // of the operation, whatever the service made of it
	Wait       bool           // the work is not at fault, and can wait for its next admission
	Repeats    bool           // a hold stopped the service after a write that the next attempt repeats
	Final      bool           // the rate limit stopped a service that had changed another system, so it must not restart
}
