// Package outcomeadmin handles the admin operations for unknown outcomes.
package outcomeadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	"signalbox.internal/node/wire/outcomeapi"
)

// Store stores the outcomes; see [outcomes.Store].
type Store interface {
	unknownstep.Records
	Settle(ctx context.Context, in outcomeapi.OnceDecision) (outcomes.Decision, error)
	Release(ctx context.Context, in outcomeapi.OnceDecision) (outcomes.Decision, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Store     Store
	Messages  outcomes.Messages
	Workflows workflowadmin.Handlers // a run is the only record of its steps' outcomes
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(outcomeapi.ListOnce, h.listOnce),
		endpoint.Handle(outcomeapi.SettleOnce, h.settleOnce),
		endpoint.Handle(outcomeapi.ReleaseOnce, h.releaseOnce),
	}
}
