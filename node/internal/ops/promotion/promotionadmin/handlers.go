// Package promotionadmin handles the admin operations for promotions and their verification.
package promotionadmin

import (
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/promotion"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/promotionapi"
)

// Handlers has what the operations need.
type Handlers struct {
	Promotions *promotion.Manager
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(promotionapi.PlanMerge, h.planMerge),
		endpoint.Handle(promotionapi.MergeOp, h.merge),
		endpoint.Handle(promotionapi.Revert, h.revert),
		endpoint.Handle(promotionapi.GetDrift, h.drift),
		endpoint.Handle(promotionapi.DiscardDrift, h.discard),
		endpoint.Handle(promotionapi.VerifyRevision, h.verify),
		endpoint.Handle(promotionapi.AcceptRevision, h.accept),
	}
}

func (h Handlers) planMerge(c *endpoint.Call, in wire.Body[promotionapi.MergeRequest]) (promotionapi.Merge, error) {
	return h.Promotions.PlanMerge(c, in.Body)
}

func (h Handlers) merge(c *endpoint.Call, in wire.Body[promotionapi.MergeRequest]) (promotionapi.Merge, error) {
	return h.Promotions.Merge(c, in.Body)
}

func (h Handlers) revert(c *endpoint.Call, in wire.Body[promotionapi.RevertRequest]) (promotionapi.Merge, error) {
	return h.Promotions.Revert(c, in.Body)
}

func (h Handlers) discard(c *endpoint.Call, in wire.Body[promotionapi.DiscardRequest]) (promotionapi.Merge, error) {
	return h.Promotions.Discard(c, in.Body)
}

func (h Handlers) verify(c *endpoint.Call, in wire.Body[promotionapi.VerifyRequest]) (promotionapi.CallVerification, error) {
	return h.Promotions.Verify(c, in.Body)
}

func (h Handlers) accept(c *endpoint.Call, in wire.Body[promotionapi.AcceptRequest]) (wire.None, error) {
	return wire.None{}, h.Promotions.Accept(c, in.Body)
}

func (h Handlers) drift(c *endpoint.Call, _ wire.None) (promotionapi.DriftReport, error) {
	return h.Promotions.Drift(c)
}
