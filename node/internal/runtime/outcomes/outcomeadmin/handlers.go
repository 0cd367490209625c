// Package outcomeadmin handles the admin operations for unknown outcomes.
package outcomeadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/workflow/unknownstep"
	"signalbox.internal/node/internal/runtime/workflow/workflowadmin"
	outcomeswire "signalbox.internal/node/wire/outcomes"
)

// Ledger stores the outcomes; see [outcomes.Ledger].
type Ledger interface {
	unknownstep.Records
	Settle(ctx context.Context, in api.OnceDecision) (outcomes.Decision, error)
	Release(ctx context.Context, in api.OnceDecision) (outcomes.Decision, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Ledger    Ledger
	Messages  outcomes.Messages
	Workflows workflowadmin.Handlers // a run is the only record of its steps' outcomes
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(outcomeswire.ListOnce, h.listOnce),
		endpoint.Handle(outcomeswire.SettleOnce, h.settleOnce),
		endpoint.Handle(outcomeswire.ReleaseOnce, h.releaseOnce),
	}
}
