package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/outcomeapi"
)

// OnceRecord is an alias for [api.OnceRecord].
type OnceRecord = api.OnceRecord

// OnceQuery is an alias for [api.OnceQuery].
type OnceQuery = api.OnceQuery

// OnceDecision is an alias for [api.OnceDecision].
type OnceDecision = api.OnceDecision

// OnceDecided is an alias for [api.OnceDecided].
type OnceDecided = api.OnceDecided

// OnceRecords lists the records of ctx.once, or all unknown outcomes.
func (c *Client) OnceRecords(ctx context.Context, q OnceQuery) (List[OnceRecord], error) {
	return Call(ctx, c, outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: q.Lost, Service: q.Service, Limit: wire.Limit(q.Limit), After: q.After})
}

// SettleOnce records that an operation with an unknown outcome happened.
func (c *Client) SettleOnce(ctx context.Context, in OnceDecision) (OnceDecided, error) {
	return Call(ctx, c, outcomeapi.SettleOnce, wire.Body[OnceDecision]{Body: in})
}

// ReleaseOnce records that an operation did not happen, so that it can run again.
func (c *Client) ReleaseOnce(ctx context.Context, in OnceDecision) (OnceDecided, error) {
	return Call(ctx, c, outcomeapi.ReleaseOnce, wire.Body[OnceDecision]{Body: in})
}
