// Package pauseadmin handles the admin operations for resuming a paused cluster.
package pauseadmin

import (
	"context"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/pauseapi"
)

// Pause reviews and resumes a paused cluster.
type Pause interface {
	Review(ctx context.Context) pauseapi.ClusterPause
	Resume(ctx context.Context, in pauseapi.ResumeCluster) error
	// Decide returns what it has completed, also with an error.
	Decide(ctx context.Context, in pauseapi.RestoreDecision) (pauseapi.RestoreDecided, error)
}

// Handlers has what the operations need.
type Handlers struct {
	Pause Pause
}

// Routes returns the operations with their handlers.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(pauseapi.GetPause, h.review),
		endpoint.Handle(pauseapi.ResumeClusterOp, h.resume),
		endpoint.Handle(pauseapi.DecideRestored, h.decide),
	}
}

func (h Handlers) review(c *endpoint.Call, _ wire.None) (pauseapi.ClusterPause, error) {
	return h.Pause.Review(c.Context()), nil
}

func (h Handlers) resume(c *endpoint.Call, in wire.Body[pauseapi.ResumeCluster]) (pauseapi.ClusterPause, error) {
	if err := h.Pause.Resume(c.Context(), in.Body); err != nil {
		return pauseapi.ClusterPause{}, err
	}
	c.Audit("cluster resumed", "all", in.Body.All, "items", strings.Join(in.Body.Items, ", "))
	return h.Pause.Review(c.Context()), nil
}

func (h Handlers) decide(c *endpoint.Call, in wire.Body[pauseapi.RestoreDecision]) (pauseapi.RestoreDecided, error) {
	out, err := h.Pause.Decide(c.Context(), in.Body)
	if len(out.Channels) > 0 {
		c.Audit("restored channels decided", "decision", in.Body.Decision, "channels", endpoint.Shorten(out.Channels), "messages", out.Messages)
	}
	return out, err
}
