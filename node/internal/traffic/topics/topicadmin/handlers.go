// Package topicadmin handles the admin operations for topics and their subscriptions.
package topicadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/wire/topicapi"
)

// Topics are the cluster's durable topics.
type Topics interface {
	Subscriptions(ctx context.Context) ([]topicapi.Subscription, error)
	// Publish returns a *service.Error if the message is rejected.
	Publish(ctx context.Context, cid, topic string, in topicapi.Publish) (topicapi.Published, error)
	// Purge returns the number of deleted messages, also with an error.
	Purge(ctx context.Context, id string) (int64, error)
	// Move returns the number of moved messages, also with an error.
	Move(ctx context.Context, id, channel string) (int64, error)
}

// Queues stores the encrypted messages of subscriptions.
type Queues interface {
	// PurgeUnreadable deletes the messages that this node cannot decrypt, and returns their number.
	PurgeUnreadable(ctx context.Context, queue string) (int64, error)
}

// Purges records the purges for the message log.
type Purges interface {
	// Add records a purge of the channel with an ID.
	Add(ctx context.Context, channelID string, p purge.Purge) error
}

// Handlers has what the operations need.
type Handlers struct {
	Topics Topics
	Queues Queues
	Purges Purges
	// Release ends the wait of a restored backlog, by the ID of its channel.
	Release func(ctx context.Context, id string) error
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(topicapi.ListSubscriptions, h.listSubscriptions),
		endpoint.Handle(topicapi.PurgeSubscription, h.purgeSubscription).Before(noteChannel),
		endpoint.Handle(topicapi.MoveSubscription, h.moveSubscription),
		endpoint.Handle(topicapi.PublishOp, h.publish),
	}
}
