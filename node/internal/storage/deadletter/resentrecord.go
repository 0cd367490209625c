package deadletter

import (
	"context"

	"signalbox.internal/node/service"
)

type resentRecordKey struct{ root *service.Call }

// WithResentRecord marks the input of a root call as the rejected record that claim reserves.
func WithResentRecord(ctx context.Context, root *service.Call, claim *Claim) context.Context {
	return context.WithValue(ctx, resentRecordKey{root}, claim)
}

// ResentRecord returns the claim on the rejected record that is the input of a call, or nil.
func ResentRecord(ctx context.Context, c *service.Call) *Claim {
	claim, _ := ctx.Value(resentRecordKey{c}).(*Claim)
	return claim
}
