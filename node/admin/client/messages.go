package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// Message is an alias for [api.Message].
type Message = api.Message

// Phase is an alias for [api.Phase].
type Phase = api.Phase

// MessageQuery is an alias for [api.MessageQuery].
type MessageQuery = api.MessageQuery

// Messages is an alias for [api.Messages].
type Messages = api.Messages

// Content is an alias for [api.Content].
type Content = api.Content

// MessageContent is an alias for [api.MessageContent].
type MessageContent = api.MessageContent

// Trace is an alias for [api.Trace].
type Trace = api.Trace

// Span is an alias for [api.Span].
type Span = api.Span

// Resend is an alias for [api.Resend].
type Resend = api.Resend

// Resent is an alias for [api.Resent].
type Resent = api.Resent

// ResentMessages is an alias for [api.ResentMessages].
type ResentMessages = api.ResentMessages

// Messages lists what came through the cluster, the newest first.
func (c *Client) Messages(ctx context.Context, q MessageQuery) (Messages, error) {
	return Call(ctx, c, messageapi.ListMessages, messageapi.ListMessagesInput{
		CID:        q.CID,
		Node:       q.Node,
		Channel:    q.Channel,
		Job:        q.Job,
		Transport:  q.Transport,
		Service:    q.Service,
		Invoked:    q.Invoked,
		Outgoing:   q.Outgoing,
		Outcome:    q.Outcome,
		Unresolved: q.Unresolved,
		Cause:      q.Cause,
		From:       q.From,
		To:         q.To,
		Search:     q.Search,
		Key:        q.Key,
		Limit:      wire.Limit(q.Limit),
		After:      q.After,
	})
}

// MessageContent returns what is kept of the content of a message; the audit log has an
// entry of each look.
func (c *Client) MessageContent(ctx context.Context, id string) (MessageContent, error) {
	return Call(ctx, c, messageapi.MessageContent, wire.ID{ID: id})
}

// Trace tells all that is known of a correlation id.
func (c *Client) Trace(ctx context.Context, cid string) (Trace, error) {
	return Call(ctx, c, messageapi.Trace, messageapi.TraceInput{CID: cid})
}

// Resend sends messages again, and waits for what becomes of them.
func (c *Client) Resend(ctx context.Context, in Resend) (ResentMessages, error) {
	return Call(ctx, c, messageapi.ResendMessages, wire.Body[Resend]{Body: in})
}
