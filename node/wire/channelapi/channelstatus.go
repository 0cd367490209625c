package channelapi

import (
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
)

// States of a channel that consumes messages.
const (
	ChannelUp      = "up"      // it receives messages
	ChannelDown    = "down"    // it cannot receive messages, or is still connecting
	ChannelPaused  = "paused"  // it waits for the node, the ODB, an outgoing connection, retries or an operator
	ChannelStandby = "standby" // another node consumes it
)

// ChannelStatus is the condition of a channel that consumes messages, on one node or on all.
type ChannelStatus struct {
	Channel     string    `json:"channel"`
	Transport   string    `json:"transport"`
	Node        string    `json:"node,omitempty" jsonschema:"absent in the summary of all nodes"`
	State       string    `json:"state" jsonschema:"up, down, paused or standby; in a summary, the first of these that any node has, or paused if only paused nodes have messages"`
	Since       time.Time `json:"since,omitzero" jsonschema:"when the state began"`
	Reason      string    `json:"reason,omitempty" jsonschema:"why the channel is not up, or why its messages are waiting"`
	LastMessage time.Time `json:"last_message,omitzero" jsonschema:"absent if no message has arrived since the channel started"`
	InFlight    int       `json:"in_flight" jsonschema:"messages that are being processed"`
	Waiting     int       `json:"waiting" jsonschema:"received messages that wait for their turn, a retry or an outgoing connection"`

	Backlog *ChannelBacklog `json:"backlog,omitempty" jsonschema:"absent if the source does not report it"`

	Buffered bool `json:"buffered,omitempty" jsonschema:"the backlog is in a buffer on each node, which is not replicated"`

	Cause *base.Cause `json:"cause,omitempty" jsonschema:"why it is paused or waits, or a rejected login if it is down"`
}

// ChannelBacklog describes the messages that wait at a channel's source, for all nodes.
type ChannelBacklog struct {
	Messages      int64     `json:"messages"`
	OldestSeconds float64   `json:"oldest_seconds,omitempty" jsonschema:"age of the oldest message; absent if unknown"`
	Measured      time.Time `json:"measured"`
}

// ChannelSummary is the condition of a channel in the cluster.
type ChannelSummary struct {
	ChannelStatus
	Nodes []ChannelStatus `json:"nodes" jsonschema:"on each responding node"`
}

// Consumers lists the enabled channels that consume messages, by name.
type Consumers struct {
	Channels []ChannelSummary `json:"channels"`
	Coverage api.Coverage     `json:"coverage"`
}

// LastMessages has the time of each channel's most recent message.
type LastMessages struct {
	Channels map[string]time.Time `json:"channels" jsonschema:"by channel name; absent if no responding node has received a message since it started"`
	Coverage api.Coverage         `json:"coverage"`
}
