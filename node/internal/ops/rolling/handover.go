package rolling

import (
	"context"
	"time"

	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
)

// Handover replaces a node's process without closing its ports.
type Handover interface {
	// CanHandOver reports whether the platform and the process support it.
	CanHandOver() bool
	// Replace starts a handover to the binary that a restart would run, unless one is in progress.
	Replace(ctx context.Context, timeout time.Duration) error
	// SwitchError returns why the last handover or switch failed, or "".
	SwitchError() string
}

// Handover returns the handover of the member's process.
func (m *Member) Handover() Handover { return m.cfg.Process }

// handsOver reports whether a cluster is restarted by a handover. A single node is, because no other
// node could serve its requests while it is drained.
func (r *Restarts) handsOver(t nodeapi.Topology) bool {
	return r.cfg.Handover != nil && r.cfg.Handover.CanHandOver() && len(t.Nodes) == 1 && isOnline(t.Nodes[0].Rotation)
}

// isHandover reports whether a node that is being restarted was left in rotation for a handover.
func (d *driver) isHandover(s *restartapi.RestartStep, seen nodeapi.Node) bool {
	return d.cfg.Handover != nil && seen.Local && isOnline(s.Rotation) && !s.Drained
}

// handOver starts the handover of this node. The next process continues the rolling restart.
func (d *driver) handOver(ctx context.Context, s *restartapi.RestartStep) error {
	err := d.cfg.Handover.Replace(ctx, min(d.wait(), maxHandover))
	if err != nil && ctx.Err() == nil {
		return d.fail(ctx, s, "it was not restarted: "+err.Error())
	}
	return err
}
