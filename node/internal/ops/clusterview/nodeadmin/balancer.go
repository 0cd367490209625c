package nodeadmin

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

// Balancer reports how requests are distributed over the nodes. A cid that is not empty selects
// the requests with that correlation ID.
type Balancer interface {
	Balancer(ctx context.Context) nodeapi.Balancer
	// Running returns the requests in flight.
	Running(ctx context.Context, cid string) nodeapi.RequestRecords
	// Failed returns the most recent requests that failed.
	Failed(ctx context.Context, cid string) nodeapi.RequestRecords
}

func (h Handlers) balancer(c *endpoint.Call, _ wire.None) (nodeapi.Balancer, error) {
	return h.Balancer.Balancer(c.Context()), nil
}

func (h Handlers) running(c *endpoint.Call, in nodeapi.RequestsInput) (nodeapi.RequestRecords, error) {
	return h.Balancer.Running(c.Context(), in.CID), nil
}

func (h Handlers) failed(c *endpoint.Call, in nodeapi.RequestsInput) (nodeapi.RequestRecords, error) {
	return h.Balancer.Failed(c.Context(), in.CID), nil
}
