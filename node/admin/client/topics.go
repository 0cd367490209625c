package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
)

// Subscription is an alias for [api.Subscription].
type Subscription = api.Subscription

// Publish is an alias for [api.Publish].
type Publish = api.Publish

// Published is an alias for [api.Published].
type Published = api.Published

// Purged is an alias for [api.Purged].
type Purged = api.Purged

// MovedBacklog is an alias for [api.MovedBacklog].
type MovedBacklog = api.MovedBacklog

// Subscriptions lists the backlogs of topic channels and asynchronous HTTP channels, by topic
// and channel.
func (c *Client) Subscriptions(ctx context.Context) ([]Subscription, error) {
	return items(Call(ctx, c, topicapi.ListSubscriptions, wire.None{}))
}

// Publish stores a message for every subscription of a topic.
func (c *Client) Publish(ctx context.Context, topic string, in Publish) (Published, error) {
	return Call(ctx, c, topicapi.Publish, wire.NameAndBody[Publish]{Name: topic, Body: in})
}

// PurgeSubscription deletes the undelivered messages of the subscription with this ID.
func (c *Client) PurgeSubscription(ctx context.Context, id string) (Purged, error) {
	return Call(ctx, c, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: id})
}

// PurgeUnreadable deletes only those messages of a subscription that the node cannot decrypt.
func (c *Client) PurgeUnreadable(ctx context.Context, id string) (Purged, error) {
	return Call(ctx, c, topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: id, Unreadable: true})
}

// MoveSubscription appends the orphaned backlog with this ID to the queue of the named channel.
func (c *Client) MoveSubscription(ctx context.Context, id, channel string) (MovedBacklog, error) {
	return Call(ctx, c, topicapi.MoveSubscription, topicapi.MoveSubscriptionInput{ID: id, Body: api.MoveBacklog{Channel: channel}})
}
