// Package messageadmin handles the admin operations for the message log.
package messageadmin

import (
	"context"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/nodeapi"
)

// Messages is the message log of all nodes.
type Messages interface {
	// List returns one page, newest first. The search includes stored content only with permission.
	List(ctx context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error)
	// Timeline returns the messages with a business key, and their outgoing calls.
	Timeline(ctx context.Context, key string) (messageapi.Timeline, error)
	// Content returns the stored content of a message.
	Content(ctx context.Context, id string, permission content.Permission) (messageapi.MessageContent, error)
	// Trace returns the messages and spans with a correlation ID, without requests and runs.
	Trace(ctx context.Context, cid string) (messageapi.Trace, error)
}

// Cluster reports what the nodes' load balancers have recorded.
type Cluster interface {
	// Failed returns the latest failed requests with a correlation ID.
	Failed(ctx context.Context, cid string) nodeapi.RequestRecords
}

// Handlers has what the operations need.
type Handlers struct {
	Messages Messages
	Cluster  Cluster
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(messageapi.ListMessages, h.listMessages),
		endpoint.Handle(messageapi.MessageTimeline, h.messageTimeline),
		endpoint.Handle(messageapi.GetMessageContent, h.messageContent),
		endpoint.Handle(messageapi.GetTrace, h.trace),
	}
}
