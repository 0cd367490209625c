package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/messageapi"
)

// BusinessKey is an alias for [api.BusinessKey].
type BusinessKey = api.BusinessKey

// SearchScope is an alias for [api.SearchScope].
type SearchScope = api.SearchScope

// Timeline is an alias for [api.Timeline].
type Timeline = api.Timeline

// Timeline returns what happened to the messages with a business key, which is VALUE or NAME=VALUE.
func (c *Client) Timeline(ctx context.Context, key string) (Timeline, error) {
	return Call(ctx, c, messageapi.MessageTimeline, messageapi.MessageTimelineInput{Key: key})
}
