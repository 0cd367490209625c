package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"signalbox.internal/node/api"
)

// Started is an alias for [api.Started].
type Started = api.Started

// Invocation is an alias for [api.Invocation].
type Invocation = api.Invocation

// Start calls a service without waiting for its answer; cid may be empty.
func (c *Client) Start(ctx context.Context, name string, input json.RawMessage, cid string) (Started, error) {
	if len(input) == 0 {
		input = json.RawMessage("null")
	}
	req := request{method: http.MethodPost, path: path("services", name, "invoke"), query: url.Values{"async": {"true"}}, header: http.Header{}, body: input}
	if cid != "" {
		req.header.Set("X-Correlation-ID", cid)
	}
	var out Started
	err := c.call(ctx, req, &out)
	return out, err
}

// Invocation tells how a call that was started is, at the node that runs it.
func (c *Client) Invocation(ctx context.Context, cid string) (Invocation, error) {
	var out Invocation
	err := c.get(ctx, path("invocations", cid), nil, &out)
	return out, err
}
