package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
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
	return Call(ctx, c, nodeapi.Balancer, wire.None{})
}

// Running lists the requests that have not ended, the oldest first; with a correlation id
// only those that have it.
func (c *Client) Running(ctx context.Context, cid string) (RequestRecords, error) {
	return Call(ctx, c, nodeapi.RunningRequests, nodeapi.RequestsInput{CID: cid})
}

// Failed lists the last requests that went wrong, the newest first; with a correlation id
// only those that have it.
func (c *Client) Failed(ctx context.Context, cid string) (RequestRecords, error) {
	return Call(ctx, c, nodeapi.FailedRequests, nodeapi.RequestsInput{CID: cid})
}
