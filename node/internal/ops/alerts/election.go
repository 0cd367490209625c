package alerts

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
)

const (
	statusPath   = "/alerts/status"
	handoverPath = "/alerts/handover"
	maxHandover  = 8 << 20 // bytes

	// silenceGrace is how long a node whose responses time out keeps its last known status.
	silenceGrace = 10 * time.Second
	// startGrace is how long a starting node tries to reach all others before it may coordinate.
	startGrace = 30 * time.Second
)

var errNotReady = errors.New("the node is starting or stopping")

// status is what other nodes need in order to find the coordinator.
type status struct {
	Ready  bool `json:"ready"` // the node has started and is not stopping
	HasODB bool `json:"has_odb"`
	Active bool `json:"active"` // it is the coordinator, or has state to hand over

	WithODB time.Duration `json:"with_odb,omitempty"` // how long it has had the ODB

	node    member.View
	at      time.Time
	reached map[string]bool // see [Manager.askReached]
}

// outranks reports whether s should be the coordinator rather than other.
func (s status) outranks(other status) bool {
	if s.Ready != other.Ready {
		return s.Ready
	} else if s.HasODB != other.HasODB {
		return s.HasODB
	}
	return s.node.ID < other.node.ID
}

// Handle registers the routes that other nodes call.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.Handle("GET "+statusPath, peer.Tell(func(context.Context) status { return m.status() }))
	mux.Handle("POST "+handoverPath, peer.TakeUpTo(maxHandover, m.acceptHandover))
	mux.Handle("POST "+reachedPath, peer.Take(m.reached))
	mux.Handle("POST "+requestPath, peer.Take(m.acceptRequest))
}

func (m *Manager) status() status {
	s := status{HasODB: !m.cfg.ODBDown()}
	defer m.lock()()
	s.node.ID, s.Ready, s.Active = m.cfg.ID, m.ready, m.leading || m.unsaved
	s.at = m.now()
	s.WithODB = m.odbAccess.duration(s.at)
	return s
}

// probe returns the status of the other reachable nodes, or only of those with a lower ID.
func (m *Manager) probe(ctx context.Context, lowerOnly bool) (all []status) {
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	var mu sync.Mutex
	var asked sync.WaitGroup
	for _, v := range m.cfg.Nodes.Views() {
		if v.Local || lowerOnly && v.ID > m.cfg.ID {
			continue
		}
		asked.Go(func() {
			s := status{node: v, at: m.now()}
			err := m.cfg.Nodes.Ask(ctx, v, statusPath, nil, &s)
			mu.Lock()
			defer mu.Unlock()
			switch last, known := m.statuses[v.ID]; {
			case err == nil:
				m.statuses[v.ID], all = s, append(all, s)
			case ctx.Err() != nil && known && m.now().Sub(last.at).Abs() < silenceGrace:
				all = append(all, last)
			}
		})
	}
	asked.Wait()
	return all
}

// best returns the ready node among others that outranks self and all the rest; nil if there is none.
func best(self status, others []status) (found *member.View) {
	for _, s := range others {
		if s.Ready && s.outranks(self) {
			self, found = s, &s.node
		}
	}
	return found
}

// elect reports whether this node is the coordinator. If another one is, it hands over.
func (m *Manager) elect(ctx context.Context) bool {
	self, unconfirmed := m.status(), m.hasUnconfirmed()
	if self.HasODB {
		m.update(func() { m.odbAccess.note(m.now()) })
	}
	others := m.probe(ctx, self.HasODB && !unconfirmed)
	m.evaluator.noteIsolation(!self.HasODB && len(others) < len(m.cfg.Nodes.Views())-1, m.now())
	m.askReached(ctx, others)
	if unconfirmed && ctx.Err() == nil {
		m.review(self, others)
	}
	coordinator := best(self, others)
	if coordinator == nil && !m.leading && self.HasODB {
		others = m.probe(ctx, false) // to find a predecessor
	}
	if ctx.Err() != nil {
		return false
	}
	m.update(func() { m.coordinator = coordinator })
	switch {
	case coordinator != nil:
		m.yield(ctx, coordinator)
		return false
	case m.leading:
		return true
	case slices.ContainsFunc(others, func(s status) bool { return s.Active }) || m.awaitsFirstContact():
		return false
	}
	m.update(func() { m.leading = true })
	m.evaluator.disturb(m.now())
	m.log.DebugContext(ctx, "this node now evaluates alerts")
	return true
}

// awaitsFirstContact reports whether this node has just started and has not reached some member
// yet. That member may have notified without the ODB, and be the only one that knows.
func (m *Manager) awaitsFirstContact() bool {
	return m.now().Sub(m.started).Abs() < startGrace && slices.ContainsFunc(m.initial, func(v member.View) bool {
		_, reached := m.statuses[v.ID]
		return !v.Local && !reached
	})
}

// yield starts no further deliveries. Once the running ones are recorded, it stores the state and
// passes it to the successor, which may be unable to read the ODB. successor may be nil.
func (m *Manager) yield(ctx context.Context, successor *member.View) {
	var busy, unsaved bool
	m.update(func() { m.sending, busy, unsaved = false, m.busy(), m.unsaved })
	if busy || !m.leading && !unsaved {
		return
	}
	mayWrite := m.leading && unsaved && !m.cfg.ODBDown() && !m.hasUnconfirmed() && m.holdLease(ctx)
	if mayWrite && m.lease.Term != 0 && m.load(ctx) {
		m.save(ctx)
	}
	m.releaseLease(ctx)
	p := m.pack()
	asking, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	passed := p.digest == "" || successor != nil && m.cfg.Nodes.Ask(asking, *successor, handoverPath, p.data, nil) == nil
	m.update(func() { m.leading, m.unsaved = false, !passed || m.packed != p })
}

func (m *Manager) acceptHandover(_ context.Context, data []byte) (accepted bool, err error) {
	theirs, err := unpack(data)
	if err != nil {
		return false, err
	}
	m.update(func() {
		if accepted = m.ready; accepted {
			m.state.merge(theirs)
			m.changed()
		}
	})
	if !accepted {
		return false, errNotReady
	}
	m.keepLocalCopy()
	signal(m.wake)
	return true, nil
}
