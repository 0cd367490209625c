package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
)

// BusinessKey is an alias for [api.BusinessKey].
type BusinessKey = api.BusinessKey

// SearchScope is an alias for [api.SearchScope].
type SearchScope = api.SearchScope

// Timeline is an alias for [api.Timeline].
type Timeline = api.Timeline

// Timeline returns what happened to the messages with a business key, which is VALUE or NAME=VALUE.
func (c *Client) Timeline(ctx context.Context, key string) (Timeline, error) {
	var t Timeline
	err := c.get(ctx, path("messages", "timeline"), url.Values{"key": {key}}, &t)
	return t, err
}
