// Package topicapi declares the admin operations for topics and their subscriptions.
package topicapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListSubscriptions is GET /subscriptions.
var ListSubscriptions = wire.Op[wire.None, api.List[Subscription]]{
	ID:      "listSubscriptions",
	Method:  http.MethodGet,
	Path:    "/subscriptions",
	Role:    odb.Viewer,
	Summary: "List the backlogs of topic channels and asynchronous HTTP channels, including those that deleted channels left.",
}

// PurgeSubscriptionInput is the input of [PurgeSubscription].
type PurgeSubscriptionInput struct {
	ID         string `path:"id"`
	Unreadable bool   `query:"unreadable" help:"delete only the messages that this node cannot decrypt"`
}

// PurgeSubscription is POST /subscriptions/{id}/purge.
var PurgeSubscription = wire.Op[PurgeSubscriptionInput, Purged]{
	ID:      "purgeSubscription",
	Method:  http.MethodPost,
	Path:    "/subscriptions/{id}/purge",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: time.Hour,
	Summary: "Permanently delete a subscription's undelivered messages, including delayed ones. Dead letters remain.",
}

// MoveSubscriptionInput is the input of [MoveSubscription].
type MoveSubscriptionInput struct {
	ID   string      `path:"id"`
	Body MoveBacklog `body:"json"`
}

// MoveSubscription is POST /subscriptions/{id}/move.
var MoveSubscription = wire.Op[MoveSubscriptionInput, MovedBacklog]{
	ID:      "moveSubscription",
	Method:  http.MethodPost,
	Path:    "/subscriptions/{id}/move",
	Role:    odb.Admin,
	Effect:  wire.Destructive,
	Timeout: time.Hour,
	Summary: "Append an orphaned backlog to the queue of a channel, in its original order. Repeat the request to resume an interrupted move.",
}

// PublishOp is POST /topics/{name}/publish.
var PublishOp = wire.Op[wire.NameAndBody[Publish], Published]{
	ID:      "publish",
	Method:  http.MethodPost,
	Path:    "/topics/{name}/publish",
	Role:    odb.Operator,
	Effect:  wire.Mutating,
	MaxBody: odb.MaxTopicMessage + wire.SmallBody,
	Summary: "Store a message for every subscription of a topic. Returns once the message is durable.",
}
