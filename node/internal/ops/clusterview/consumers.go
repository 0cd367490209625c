package clusterview

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/channelapi"
)

// Consumers returns the condition of the channels that consume messages, on all responding nodes.
func (c *Cluster) Consumers(ctx context.Context) channelapi.Consumers {
	got, coverage := gather(ctx, c.cfg.Nodes, "/consumers", c.ownConsumers)
	channels := consumer.Summarize(slices.Concat(got...))
	for i, sum := range channels {
		empty := sum.Backlog != nil && sum.Backlog.Messages == 0
		if empty && len(coverage.Missing) > 0 && (sum.Buffered || readings.Buffered(sum.Transport)) {
			channels[i].Backlog = nil // unknown, because each node has its own buffer
		}
	}
	return channelapi.Consumers{Channels: channels, Coverage: coverage}
}

func (c *Cluster) ownConsumers(context.Context) []channelapi.ChannelStatus {
	if c.cfg.Consumers == nil {
		return nil
	}
	return c.cfg.Consumers()
}

// idleChannels returns the channels that are up on no node.
func (c *Cluster) idleChannels(ctx context.Context) (idle []channelapi.ChannelStatus) {
	for _, channel := range c.Consumers(ctx).Channels {
		if channel.State != channelapi.ChannelUp {
			idle = append(idle, channel.ChannelStatus)
		}
	}
	return idle
}
