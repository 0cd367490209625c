package client

import (
	"context"
	"net/url"
	"time"
)

// Message is one that came through the cluster, and what became of it.
type Message struct {
	ID        string    `json:"id" jsonschema:"unique in the cluster"`
	CID       string    `json:"cid" jsonschema:"correlation id: the same for all that it caused"`
	At        time.Time `json:"at"`
	Node      string    `json:"node" jsonschema:"name of the node that worked on it"`
	Transport string    `json:"transport" jsonschema:"what brought it: http, file, scheduler, admin and others"`
	Channel   string    `json:"channel,omitempty" jsonschema:"absent: no channel brought it"`
	Source    string    `json:"source,omitempty" jsonschema:"the job that called, or the id of a message at the connection that brought it"`
	Attempt   int       `json:"attempt,omitempty" jsonschema:"from 1, of what is tried again"`
	Service   string    `json:"service,omitempty" jsonschema:"absent: it was refused before one was called"`
	Version   string    `json:"version,omitempty" jsonschema:"hash of the service's package"`
	Outcome   string    `json:"outcome" jsonschema:"done, failed or refused (its sender is at fault)"`
	Status    int       `json:"status,omitempty"`
	TookMS    float64   `json:"took_ms"`
	Slow      bool      `json:"slow,omitempty"`
	Code      string    `json:"code,omitempty"`
	Error     string    `json:"error,omitempty"`
	Place     string    `json:"place,omitempty" jsonschema:"file:line of the service's own source where it failed"`
	User      string    `json:"user,omitempty" jsonschema:"who sent it, as its credential says"`
	Client    string    `json:"client,omitempty" jsonschema:"address that it came from"`
	Method    string    `json:"method,omitempty"`
	Path      string    `json:"path,omitempty"`
	BytesIn   int64     `json:"bytes_in,omitempty"`
	BytesOut  int64     `json:"bytes_out,omitempty"`
	Phases    []Phase   `json:"phases,omitempty" jsonschema:"what its time went to"`
	Input     bool      `json:"input,omitempty" jsonschema:"what went in is kept"`
	Output    bool      `json:"output,omitempty" jsonschema:"what came out is kept"`
	Resent    string    `json:"resent,omitempty" jsonschema:"cid of the message that it repeats"`

	// The life cycle belongs to the message; the fields above describe one of its attempts.
	Identity   string           `json:"identity,omitempty" jsonschema:"the same for all attempts at one message"`
	State      string           `json:"state,omitempty" jsonschema:"done, refused, retrying, failed (it needs a resend or a discard) or resolved"`
	Resolved   bool             `json:"resolved,omitempty" jsonschema:"it failed, and then succeeded or was discarded"`
	Resolution *Resolution      `json:"resolution,omitempty"`
	Attempts   int              `json:"attempts,omitempty" jsonschema:"number of stored attempts, including resends"`
	History    []MessageAttempt `json:"history,omitempty" jsonschema:"its attempts if there are several, the oldest first; a long history omits older ones"`
}

// Phase is a part of the time that a message took.
type Phase struct {
	Kind   string  `json:"kind" jsonschema:"queue, security, input, service, outgoing or hop"`
	Name   string  `json:"name,omitempty" jsonschema:"of the connection or node"`
	TookMS float64 `json:"took_ms" jsonschema:"of several calls the sum; of a service without what it called"`
}

// MessageQuery selects messages; zero fields do not restrict.
type MessageQuery struct {
	CID       string    `json:"cid,omitempty"`
	Node      string    `json:"node,omitempty"`
	Channel   string    `json:"channel,omitempty"`
	Transport string    `json:"transport,omitempty"`
	Service   string    `json:"service,omitempty"`
	Outgoing  string    `json:"outgoing,omitempty" jsonschema:"only those that called this connection"`
	Outcome   []string  `json:"outcome,omitempty" jsonschema:"done, failed, refused or slow; any of them"`
	From      time.Time `json:"from,omitzero"`
	To        time.Time `json:"to,omitzero" jsonschema:"the first time that counts no more"`
	Search    string    `json:"search,omitempty" jsonschema:"a text in the error, the path or the content that is kept; FIELD=VALUE looks for a field"`
	Limit     int       `json:"limit,omitempty" jsonschema:"1 to 1000; 100 when absent"`
	After     string    `json:"after,omitempty" jsonschema:"next of the answer before"`

	Unresolved bool `json:"unresolved,omitempty" jsonschema:"only failed messages that need a resend or a discard"`
}

// Messages are those of all nodes that answered, the newest first.
type Messages struct {
	Items    []Message `json:"items"`
	Next     string    `json:"next,omitempty" jsonschema:"there are more: value of after for them"`
	Coverage Coverage  `json:"coverage"`
}

// Content is what went into a service or came out of it.
type Content struct {
	Type   string `json:"type" jsonschema:"media type"`
	Size   int64  `json:"size"`
	Text   string `json:"text,omitempty"`
	Base64 []byte `json:"base64,omitempty" jsonschema:"when it is no text"`
}

// MessageContent is what is kept of the content of a message.
type MessageContent struct {
	Input  *Content `json:"input,omitempty"`
	Output *Content `json:"output,omitempty"`
}

// Trace is all that is known of one correlation id, on all nodes that answered.
type Trace struct {
	CID      string          `json:"cid"`
	Messages []Message       `json:"messages" jsonschema:"in the order of their arrival"`
	Spans    []Span          `json:"spans" jsonschema:"in the order of their beginning"`
	Missing  int             `json:"missing,omitempty" jsonschema:"spans that were too many to be kept"`
	Requests []RequestRecord `json:"requests,omitempty" jsonschema:"what the balancers know of it: requests that were refused, failed, broke off or were slow"`
	Runs     []Run           `json:"runs,omitempty" jsonschema:"runs of jobs"`
	Coverage Coverage        `json:"coverage"`
}

// Span is one thing that was done.
type Span struct {
	ID        string    `json:"id"`
	Parent    string    `json:"parent,omitempty" jsonschema:"id of the span within which it happened"`
	Message   string    `json:"message" jsonschema:"id of the message that it belongs to"`
	Node      string    `json:"node"`
	Kind      string    `json:"kind" jsonschema:"message, queue, security, input, service, outgoing or hop"`
	Name      string    `json:"name"`
	Operation string    `json:"operation,omitempty" jsonschema:"of a connection: what was done, such as sql.query"`
	Version   string    `json:"version,omitempty"`
	Start     time.Time `json:"start"`
	TookMS    float64   `json:"took_ms"`
	Code      string    `json:"code,omitempty"`
	Error     string    `json:"error,omitempty"`
	Place     string    `json:"place,omitempty" jsonschema:"file:line of the service's own source where it failed"`
}

// Resend has messages sent again, each under a new correlation id.
type Resend struct {
	IDs     []string      `json:"ids,omitempty" jsonschema:"at most 1000; a correlation id stands for what failed of it"`
	Query   *MessageQuery `json:"query,omitempty" jsonschema:"all that it selects, the oldest first, in the place of ids; limit and after are those of one request"`
	Key     string        `json:"key,omitempty" jsonschema:"chosen by the caller: whatever is repeated, under one key no message is sent twice. Without one a message is sent again once"`
	Version string        `json:"version,omitempty" jsonschema:"now (the usual) or then: which code does it"`
	DryRun  bool          `json:"dry_run,omitempty" jsonschema:"only say which would be sent"`

	SkipResolved bool `json:"skip_resolved,omitempty" jsonschema:"skip ids of resolved messages instead of repeating them; a query always omits them"`
}

// Resent is what became of a message that was sent again.
type Resent struct {
	ID      string `json:"id" jsonschema:"of the first message"`
	Was     string `json:"was,omitempty" jsonschema:"its cid"`
	Service string `json:"service,omitempty"`
	CID     string `json:"cid,omitempty" jsonschema:"of the new one; absent: it was not sent"`
	Outcome string `json:"outcome" jsonschema:"done, failed, refused, skipped (it cannot be sent, as error says) or waiting (it was not its turn yet: ask again with the same key)"`
	Status  int    `json:"status,omitempty"`
	Error   string `json:"error,omitempty"`

	Resolved bool   `json:"resolved,omitempty" jsonschema:"it had already succeeded or been discarded before this request"`
	Warning  string `json:"warning,omitempty" jsonschema:"the resend repeats work, or differs from the first call"`
}

// ResentMessages is what became of the messages of one request.
type ResentMessages struct {
	Items    []Resent `json:"items"`
	Next     string   `json:"next,omitempty" jsonschema:"the query selects more: value of its after for them"`
	Coverage Coverage `json:"coverage" jsonschema:"messages of the nodes that are missing were not sent"`
}

// Messages lists what came through the cluster, the newest first.
func (c *Client) Messages(ctx context.Context, q MessageQuery) (Messages, error) {
	v := url.Values{"outcome": q.Outcome}
	set(v, "cid", q.CID)
	set(v, "node", q.Node)
	set(v, "channel", q.Channel)
	set(v, "transport", q.Transport)
	set(v, "service", q.Service)
	set(v, "outgoing", q.Outgoing)
	setTime(v, "from", q.From)
	setTime(v, "to", q.To)
	set(v, "search", q.Search)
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
