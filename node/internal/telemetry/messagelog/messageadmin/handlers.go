// Package messageadmin handles the admin operations for the message log.
package messageadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire/messages"
)

// Messages is the message log of all nodes.
type Messages interface {
	// List returns one page, newest first. The search includes stored content only if content is set.
	List(ctx context.Context, q api.MessageQuery, content bool) (api.Messages, error)
	// Groups returns the unresolved messages grouped by cause.
	Groups(ctx context.Context, q api.FailureGroupQuery) (api.FailureGroups, error)
	// Timeline returns the messages with a business key, and their outgoing calls.
	Timeline(ctx context.Context, key string) (api.Timeline, error)
	// Content returns the stored content of a message.
	Content(ctx context.Context, id string) (api.MessageContent, error)
	// Trace returns the messages and spans with a correlation ID, without requests and runs.
	Trace(ctx context.Context, cid string) (api.Trace, error)
	// Resend resends messages on behalf of an account.
	Resend(ctx context.Context, in api.Resend, by messagelog.Caller) (api.ResentMessages, error)
	// Discard resolves failed messages on behalf of an account without processing them.
	Discard(ctx context.Context, in api.Discard, by messagelog.Caller) (api.DiscardedMessages, error)
}

// Cluster reports what the nodes' load balancers have recorded.
type Cluster interface {
	// Failed returns the latest failed requests with a correlation ID.
	Failed(ctx context.Context, cid string) api.RequestRecords
}

// Handlers has what the operations need.
type Handlers struct {
	Messages Messages
	Cluster  Cluster
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(messages.ListMessages, h.listMessages),
		endpoint.Handle(messages.ListFailureGroups, h.listFailureGroups),
		endpoint.Handle(messages.MessageTimeline, h.messageTimeline),
		endpoint.Handle(messages.MessageContent, h.messageContent),
		endpoint.Handle(messages.Trace, h.trace),
		endpoint.Handle(messages.ResendMessages, h.resendMessages),
		endpoint.Handle(messages.DiscardMessages, h.discardMessages),
	}
}
