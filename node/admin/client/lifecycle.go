package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// These constants are documented in package [api].
const (
	MessageDone     = api.MessageDone
	MessageRefused  = api.MessageRefused
	MessageRetrying = api.MessageRetrying
	MessageFailed   = api.MessageFailed
	MessageResolved = api.MessageResolved
)

// These constants are documented in package [api].
const (
	ResolvedByResend  = api.ResolvedByResend
	ResolvedByRetry   = api.ResolvedByRetry
	ResolvedByDiscard = api.ResolvedByDiscard
)

// Resolution is an alias for [api.Resolution].
type Resolution = api.Resolution

// MessageAttempt is an alias for [api.MessageAttempt].
type MessageAttempt = api.MessageAttempt

// Discard is an alias for [api.Discard].
type Discard = api.Discard

// Discarded is an alias for [api.Discarded].
type Discarded = api.Discarded

// DiscardedMessages is an alias for [api.DiscardedMessages].
type DiscardedMessages = api.DiscardedMessages

// Discard resolves failed messages without processing them. It is idempotent.
func (c *Client) Discard(ctx context.Context, in Discard) (DiscardedMessages, error) {
	return Call(ctx, c, messageapi.DiscardMessages, wire.Body[Discard]{Body: in})
}
