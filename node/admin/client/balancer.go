package client

import (
	"context"
	"net/url"

	"signalbox.internal/node/api"
)

// Balancer is an alias for [api.Balancer].
type Balancer = api.Balancer

// Backend is an alias for [api.Backend].
type Backend = api.Backend

// RequestRecord is an alias for [api.RequestRecord].
type RequestRecord = api.RequestRecord

// RequestRecords is an alias for [api.RequestRecords].
type RequestRecords = api.RequestRecords

// Balancer tells how requests are spread over the nodes.
func (c *Client) Balancer(ctx context.Context) (Balancer, error) {
	var b Balancer
	err := c.get(ctx, path("balancer"), nil, &b)
	return b, err
}

// Running lists the requests that have not ended, the oldest first; with a correlation id
// only those that have it.
func (c *Client) Running(ctx context.Context, cid string) (RequestRecords, error) {
	return c.records(ctx, "running", cid)
}

// Failed lists the last requests that went wrong, the newest first; with a correlation id
// only those that have it.
func (c *Client) Failed(ctx context.Context, cid string) (RequestRecords, error) {
	return c.records(ctx, "failed", cid)
}

func (c *Client) records(ctx context.Context, which, cid string) (RequestRecords, error) {
	v := url.Values{}
	set(v, "cid", cid)
	var p RequestRecords
	err := c.get(ctx, path("balancer", which), v, &p)
	return p, err
}
