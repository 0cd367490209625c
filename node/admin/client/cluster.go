package client

import (
	"context"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
)

// Health asks whether the node serves; it needs no token. A node that answers
// but is not ready is a result, not an error.
func (c *Client) Health(ctx context.Context) (statusapi.Health, error) {
	h, err := c.Call(ctx, statusapi.GetHealth, wire.None{})
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusServiceUnavailable && p.Code == "" {
		return statusapi.Health{}, nil
	}
	return h, err
}

// Metrics returns the node's figures in Prometheus' text format.
func (c *Client) Metrics(ctx context.Context) ([]byte, error) {
	// This is the only operation whose path is not below the prefix.
	_, raw, err := c.raw(ctx, request{method: statusapi.Metrics.Method, path: statusapi.Metrics.Path})
	return raw, err
}
