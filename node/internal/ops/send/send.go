// Package send delivers an administrator's message to a channel as its usual sender would.
// It bypasses none of the channel's checks, and never calls a service itself.
package send

import (
	"context"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

// Sender is safe for concurrent use.
type Sender struct {
	Node    string
	Nodes   *peer.Nodes
	Running func() *odb.Snapshot

	Traffic   http.Handler               // the load balancer
	Route     func(*http.Request) string // returns the ID of a request's channel
	Files     func(connection string) (system file.System, release func(), err error)
	Publish   func(ctx context.Context, cid, topic string, in topicapi.Publish) (topicapi.Published, error)
	Consumers func(ctx context.Context) channelapi.Consumers
}

// Request is one message with its origin.
type Request struct {
	channelapi.ChannelMessage
	Channel string
	CID     string
	Remote  string // the caller's address and port, to which allow_ips applies
}

// Send delivers a message. An HTTP response with an error status is a result, not an error.
func (s Sender) Send(ctx context.Context, in Request) (channelapi.SentMessage, error) {
	channel, err := s.activeChannel(in.Channel)
	if err != nil {
		return channelapi.SentMessage{}, err
	}
	switch transport := channel.S.Transport; {
	case len(in.Content) > channelapi.MaxMessage:
		err = endpoint.Reject(http.StatusRequestEntityTooLarge, api.CodeTooLarge, "%s", channelapi.SendMessage.TooLarge)
	case in.Tool != "":
		return s.callTool(ctx, channel, in)
	case transport == odb.TransportHTTP && channel.S.Upgrade != odb.UpgradeWebSocket:
		return s.request(ctx, channel, in)
	case transport == "file":
		return s.sendFile(ctx, channel, in)
	case transport == odb.TransportTopic:
		return s.publish(ctx, channel, in)
	default:
		err = endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable,
			"only HTTP, file and topic channels accept this, and no WebSocket servers; send the message at its source, or invoke the service %s", channel.S.Service)
	}
	return channelapi.SentMessage{}, err
}

// activeChannel returns a channel that is enabled and not paused.
func (s Sender) activeChannel(name string) (channel odb.Named[*odb.ChannelSpec], err error) {
	snap := s.Running()
	if snap == nil {
		return channel, odb.Errorf(odb.Unavailable, "send to channel", name, "the node has no configuration yet; try again")
	}
	spec, exists := odb.Find[*odb.ChannelSpec](snap, "channel", name)
	if !exists {
		return channel, endpoint.NotFound("channel", name)
	}
	channel.S = spec
	channel.Definition, _ = snap.Get("channel", name)
	if err := snap.CheckResumed("channel", name); err != nil {
		return channel, endpoint.Reject(http.StatusConflict, channelapi.CodePaused, "%v", err)
	}
	switch {
	case !spec.Enabled:
		err = endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "channel %s is disabled; enable it first", name)
	case snap.ChannelControls()[channel.ID].Paused:
		err = endpoint.Reject(http.StatusConflict, channelapi.CodePaused, "channel %s is paused; resume it first", name)
	}
	return channel, err
}

func (s Sender) publish(ctx context.Context, channel odb.Named[*odb.ChannelSpec], in Request) (channelapi.SentMessage, error) {
	if !json.Valid(in.Content) {
		return channelapi.SentMessage{}, endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "a topic's message must be JSON")
	}
	if _, err := s.Publish(ctx, in.CID, channel.S.Topic.Name, topicapi.Publish{Body: in.Content}); err != nil {
		failure := service.AsError(err)
		return channelapi.SentMessage{}, endpoint.RejectWith(failure.HTTPStatus(), failure.Code, &message.Notice{Text: failure.Message, Cause: failure.Diagnosis})
	}
	return channelapi.SentMessage{CID: in.CID}, nil
}
