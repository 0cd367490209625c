package consumer

import (
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/wire/channelapi"
)

// Observation is a channel's status on this node, with the failure details from which the node's health is
// evaluated.
type Observation struct {
	channelapi.ChannelStatus
	Failure     string    `json:"failure,omitempty"`     // why the channel cannot receive messages
	Stuck       []string  `json:"stuck,omitempty"`       // messages that the source cannot deliver
	SilentSince time.Time `json:"silent_since,omitzero"` // start of a silence that exceeds expect_every
	Dead        int       `json:"dead,omitempty"`        // failed messages that the source retains
	DeadError   string    `json:"dead_error,omitempty"`  // of the newest one
	NeedsODB    bool      `json:"needs_odb"`             // an outage of the ODB explains why the channel does not consume

	SourceGaps []Gap `json:"source_gaps,omitempty"` // the same on each node that has loaded them

	Gaps     []readings.Gap `json:"gaps,omitempty"`
	Degraded []string       `json:"degraded,omitempty"` // problems of the device or buffer that do not stop delivery

	BufferFull bool `json:"buffer_full,omitempty"` // messages stay at the broker
}

// blockedByODB reports whether an unavailable ODB is blocking the channel. For a channel that is down, it
// reports whether the ODB caused that. For any other, it reports whether a message is waiting or stuck because
// of the ODB. The caller holds cr.mu.
func (cr *channelRunner) blockedByODB() bool {
	if cr.downReason != "" {
		return cr.downByODB
	}
	for _, cause := range cr.waiting {
		if cause.needsODB {
			return true
		}
	}
	stuck := cr.stuck.Load()
	return stuck != nil && slices.ContainsFunc(*stuck, func(s connector.Stuck) bool { return s.NeedsODB })
}

// Observe returns an [Observation] for each channel on this node. Unlike [Manager.Status], it does not request
// a backlog measurement, so frequent calls cause no traffic to the sources.
func (m *Manager) Observe() []Observation {
	runners := m.activeRunners()
	all := make([]Observation, len(runners))
	for i, cr := range runners {
		o := Observation{ChannelStatus: cr.status(), Stuck: cr.stuckReasons(), SourceGaps: cr.gaps.recent(m.cfg.Now())}
		cr.applyStandbyFromSource(&o.ChannelStatus)
		if cr.overdueReason() != "" {
			o.SilentSince = cr.arrivals.silentSince.get()
		}
		cr.mu.Lock()
		if o.Failure, o.Dead = cr.downReason, len(cr.currentDead()); o.Dead > 0 {
			o.DeadError = describeFailure(cr.dead[0])
		}
		o.NeedsODB = cr.blockedByODB()
		cr.mu.Unlock()
		cr.observePoller(&o)
		all[i] = o
	}
	return m.withBuffers(all)
}
