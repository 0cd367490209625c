package mesh

import (
	"slices"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/node/internal/peering/member"
)

// odbLossGracePeriod returns how long a node that has lost the ODB stays in rotation while another node still
// has access. Nodes exchange their state three times in that period, so that none leaves because of stale
// information when the ODB fails or recovers for all of them.
func odbLossGracePeriod(p cluster.Profile) time.Duration {
	if p == cluster.Radio {
		return 15 * time.Second
	}
	return 3 * time.Second
}

// shouldForwardForMissingODB reports whether this node should forward its requests because it has
// been without the ODB for the grace period while another node has had access. The caller holds mu.
func (m *Mesh) shouldForwardForMissingODB(views []member.View) bool {
	if _, fromODB := m.cfg.Revision(); fromODB || !m.reachesNodeWithODB(views) {
		m.odbLostAt = time.Time{}
		return false
	}
	if m.odbLostAt.IsZero() {
		m.odbLostAt = time.Now()
	}
	return time.Since(m.odbLostAt) >= odbLossGracePeriod(m.cfg.Profile)
}

// reachesNodeWithODB reports whether the balancer can forward requests to a node that has access to the ODB.
// It checks the backend's state as well as the member list, which may be stale: an isolated node must continue
// to serve requests with its last valid configuration.
func (m *Mesh) reachesNodeWithODB(views []member.View) bool {
	return slices.ContainsFunc(m.cfg.Balancer.Backends(), func(b lb.Figures) bool {
		return !b.Local && b.State == lb.Up &&
			slices.ContainsFunc(views, func(v member.View) bool { return v.ID == b.ID && v.Meta.ODB })
	})
}
