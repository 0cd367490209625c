// Package gossipadmin handles the admin operations for the keys that encrypt gossip.
package gossipadmin

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
)

// Handlers has what the operations need.
type Handlers struct {
	// Keys lists the IDs of each node's keys.
	Keys func(ctx context.Context) []keyapi.KeyedNode
	// Rotate replaces the key on all nodes.
	Rotate func(ctx context.Context) (keyapi.KeyRotation, error)
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(keyapi.ListGossipKeys, h.list),
		endpoint.Handle(keyapi.RotateGossipKeys, h.rotate),
	}
}

func (h Handlers) list(c *endpoint.Call, _ wire.None) (api.List[keyapi.KeyedNode], error) {
	return api.List[keyapi.KeyedNode]{Items: append([]keyapi.KeyedNode{}, h.Keys(c.Context())...)}, nil
}

func (h Handlers) rotate(c *endpoint.Call, _ wire.None) (keyapi.KeyRotation, error) {
	out, err := h.Rotate(c.Context())
	if err != nil {
		return keyapi.KeyRotation{}, err
	}
	c.Audit("gossip keys rotated", "key", out.Key, "complete", out.Complete)
	return out, nil
}
