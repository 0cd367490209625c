package client

import (
	"context"

	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/pauseapi"
)

// Join asks to become a node, or how far that is.
func (c *Client) Join(ctx context.Context, in joinapi.JoinAsk) (joinapi.JoinAnswer, error) {
	req, err := requestFor(joinapi.Join, wire.WithBody(in))
	if err != nil {
		return joinapi.JoinAnswer{}, err
	}
	req.header.Set(pauseapi.HeaderSupportsPause, "true")
	var out joinapi.JoinAnswer
	err = c.call(ctx, req, &out)
	return out, err
}
