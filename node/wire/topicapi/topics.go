package topicapi

import (
	"encoding/json"
)

// The states of a [Subscription].
const (
	SubscriptionActive   = "active"
	SubscriptionDisabled = "disabled" // messages accumulate
	SubscriptionOrphaned = "orphaned" // its channel was deleted, or no longer consumes stored messages
)

// Subscription is the backlog of a topic channel or an asynchronous HTTP channel.
type Subscription struct {
	ID          string  `json:"id" jsonschema:"ID of the channel"`
	Channel     string  `json:"channel" jsonschema:"name of the channel; empty if it was deleted"`
	Topic       string  `json:"topic" jsonschema:"empty for an asynchronous HTTP channel"`
	Service     string  `json:"service,omitempty"`
	State       string  `json:"state" jsonschema:"active; disabled: messages accumulate; orphaned: the channel was deleted or no longer consumes stored messages"`
	Depth       int64   `json:"depth" jsonschema:"messages that are waiting or being processed"`
	Delayed     int64   `json:"delayed" jsonschema:"messages that are not yet due"`
	Bytes       int64   `json:"bytes" jsonschema:"stored size of both"`
	MaxMessages int64   `json:"max_messages" jsonschema:"0 if orphaned"`
	MaxBytes    int64   `json:"max_bytes" jsonschema:"0 if orphaned"`
	Oldest      float64 `json:"oldest_seconds" jsonschema:"age of the oldest message that is due"`
	Published   int64   `json:"published" jsonschema:"messages stored since the channel was created"`
	InRate      float64 `json:"in_per_second" jsonschema:"messages stored, averaged over the last minute"`
	OutRate     float64 `json:"out_per_second" jsonschema:"messages completed or purged, averaged over the last minute"`
	DeadLetters int64   `json:"dead_letters"`

	FormerChannel string `json:"former_channel,omitempty" jsonschema:"last name of a deleted channel, if its deletion is among the recent changes"`
	DeletedIn     int64  `json:"deleted_in,omitempty" jsonschema:"the revision that deleted it"`

	Paused bool `json:"paused,omitempty" jsonschema:"the cluster's pause or a restored backlog holds the channel, so messages accumulate"`
}

// Publish is a message for a topic.
type Publish struct {
	Body  json.RawMessage `json:"body" jsonschema:"any JSON of at most 4MiB"`
	ID    string          `json:"id,omitempty" jsonschema:"message ID and deduplication key; at most 200 bytes"`
	Key   string          `json:"key,omitempty" jsonschema:"messages with the same key are processed in order; at most 200 bytes"`
	Delay string          `json:"delay,omitempty" jsonschema:"a duration such as 10m"`
}

// Published is the result of a publication.
type Published struct {
	ID        string `json:"id"`
	Duplicate bool   `json:"duplicate" jsonschema:"the ID was already accepted, so nothing was stored"`
}

// Purged is the result of purging a subscription.
type Purged struct {
	Messages int64 `json:"messages" jsonschema:"number of deleted messages"`
}

// MoveBacklog names the channel that receives an orphaned backlog.
type MoveBacklog struct {
	Channel string `json:"channel" jsonschema:"name of a channel with transport=topic or async=true"`
}

// MovedBacklog is the result of moving a backlog.
type MovedBacklog struct {
	Messages int64 `json:"messages" jsonschema:"number of moved messages"`
}
