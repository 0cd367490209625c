package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
)

// These constants are documented in package [api].
const (
	ChannelUp      = api.ChannelUp
	ChannelDown    = api.ChannelDown
	ChannelPaused  = api.ChannelPaused
	ChannelStandby = api.ChannelStandby
)

// Consumers is an alias for [api.Consumers].
type Consumers = api.Consumers

// ChannelSummary is an alias for [api.ChannelSummary].
type ChannelSummary = api.ChannelSummary

// ChannelStatus is an alias for [api.ChannelStatus].
type ChannelStatus = api.ChannelStatus

// ChannelBacklog is an alias for [api.ChannelBacklog].
type ChannelBacklog = api.ChannelBacklog

// Consumers returns the condition of the channels that consume messages.
func (c *Client) Consumers(ctx context.Context) (Consumers, error) {
	return Call(ctx, c, channelapi.ListConsumers, wire.None{})
}
