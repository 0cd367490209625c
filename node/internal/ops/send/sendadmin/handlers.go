// Package sendadmin handles the admin operation that sends a message through a channel.
package sendadmin

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/send"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// Handlers has what the operation needs.
type Handlers struct {
	Sender send.Sender
	// NoteSample tells the integration of a channel that its next file with a name is a sample.
	NoteSample func(ctx context.Context, channel, file string) (undo func(), err error)
}

// Routes returns the operation with its handler.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{endpoint.Handle(channelapi.SendMessage, h.sendMessage)}
}

// sendMessage audits neither the path nor the headers, which can contain credentials.
func (h Handlers) sendMessage(c *endpoint.Call, in wire.NameAndBody[channelapi.ChannelMessage]) (channelapi.SentMessage, error) {
	at := c.Env.Now().UTC()
	out, err := h.send(c.Context(), send.Request{ChannelMessage: in.Body, Channel: odb.CleanName(in.Name), CID: c.CID(), Remote: c.RemoteAddr})
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		problem.Detail = c.Env.Mask(problem.Detail)
	}
	if err != nil {
		return out, err
	}
	status := ""
	if out.Status != 0 {
		status = strconv.Itoa(out.Status)
	}
	c.Audit("message sent", "bytes", len(in.Body.Content), "file", out.File, "tool", in.Body.Tool, "status", status)
	out.At = at
	return out, nil
}

func (h Handlers) send(ctx context.Context, in send.Request) (channelapi.SentMessage, error) {
	if !in.Sample || in.File == "" {
		return h.Sender.Send(ctx, in)
	}
	undo, err := h.NoteSample(ctx, in.Channel, in.File)
	if err != nil {
		return channelapi.SentMessage{}, err
	}
	out, err := h.Sender.Send(ctx, in)
	// After a 502, the file may have been written.
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status < http.StatusInternalServerError {
		undo()
	}
	return out, err
}
