// Package failureadmin handles the admin operations for failed messages.
package failureadmin

import (
	"context"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/messageapi"
)

// Failures acts on the failed messages of all nodes; *failures.Manager implements it.
type Failures interface {
	// Groups returns the unresolved messages grouped by cause.
	Groups(ctx context.Context, q messageapi.FailureGroupQuery) (messageapi.FailureGroups, error)
	// Resend resends messages on behalf of an account.
	Resend(ctx context.Context, in messageapi.Resend, account string, permission content.Permission) (messageapi.ResentMessages, error)
	// Discard resolves failed messages on behalf of an account without processing them.
	Discard(ctx context.Context, in messageapi.Discard, account string, permission content.Permission) (messageapi.DiscardedMessages, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Failures Failures
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(messageapi.ListFailureGroups, h.listFailureGroups),
		endpoint.Handle(messageapi.ResendMessages, h.resendMessages),
		endpoint.Handle(messageapi.DiscardMessages, h.discardMessages),
	}
}
