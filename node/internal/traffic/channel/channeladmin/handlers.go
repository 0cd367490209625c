// Package channeladmin handles the admin operations for the state of channels.
package channeladmin

import (
	"context"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/messageapi"
)

// Channels reports on the channels of all nodes.
type Channels interface {
	Files(ctx context.Context, q connector.FileQuery) base.ChannelFiles
	LastMessages(ctx context.Context) channelapi.LastMessages
}

// Messages is the message log of all nodes.
type Messages interface {
	List(ctx context.Context, q messageapi.MessageQuery, permission content.Permission) (messageapi.Messages, error)
}

// Services lists the services that this node runs.
type Services interface {
	List() []service.Info
	Get(name string) (service.Info, bool)
}

// Handlers has what the operations need.
type Handlers struct {
	Channels  Channels
	Messages  Messages
	Services  Services
	Positions Positions
	Consumers func(ctx context.Context) channelapi.Consumers // the state of the channels that consume messages
	// RequireUpgraded returns an error until every member runs this release.
	RequireUpgraded func(ctx context.Context, usedBy string) error
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(channelapi.DescribeChannels, h.describeChannels),
		endpoint.Handle(channelapi.ListConsumers, h.listConsumers),
		endpoint.Handle(channelapi.ResumeConsumer, h.resumeConsumer),
		endpoint.Handle(channelapi.ListChannelFiles, h.listChannelFiles),
		endpoint.Handle(channelapi.ListTools, h.listTools),
		endpoint.Handle(channelapi.GetLastMessages, h.lastMessages),
	}
}

func (h Handlers) listConsumers(c *endpoint.Call, _ wire.None) (channelapi.Consumers, error) {
	return h.Consumers(c.Context()), nil
}

func (h Handlers) lastMessages(c *endpoint.Call, _ wire.None) (channelapi.LastMessages, error) {
	return h.Channels.LastMessages(c.Context()), nil
}
