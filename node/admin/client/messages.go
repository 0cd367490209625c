package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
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
	v := url.Values{"outcome": q.Outcome}
	set(v, "cid", q.CID)
	set(v, "node", q.Node)
	set(v, "channel", q.Channel)
	set(v, "job", q.Job)
	set(v, "transport", q.Transport)
	set(v, "service", q.Service)
	set(v, "invoked", q.Invoked)
	set(v, "outgoing", q.Outgoing)
	setTime(v, "from", q.From)
	setTime(v, "to", q.To)
	set(v, "search", q.Search)
	set(v, "cause", q.Cause)
	set(v, "key", q.Key)
	setInt(v, "limit", q.Limit)
	set(v, "after", q.After)
	if q.Unresolved {
		v.Set("unresolved", "true")
	}
	var m Messages
	err := c.get(ctx, path("messages"), v, &m)
	return m, err
}

// MessageContent returns what is kept of the content of a message; the audit log has an
// entry of each look.
func (c *Client) MessageContent(ctx context.Context, id string) (MessageContent, error) {
	var m MessageContent
	err := c.get(ctx, path("messages", id, "content"), nil, &m)
	return m, err
}

// Trace tells all that is known of a correlation id.
func (c *Client) Trace(ctx context.Context, cid string) (Trace, error) {
	var t Trace
	err := c.get(ctx, path("trace", cid), nil, &t)
	return t, err
}

// Resend sends messages again, and waits for what becomes of them.
func (c *Client) Resend(ctx context.Context, in Resend) (ResentMessages, error) {
	var r ResentMessages
	err := c.post(ctx, path("messages", "resend"), in, &r)
	return r, err
}
