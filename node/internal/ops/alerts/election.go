package alerts

import (
	"context"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

const (
	leaseName = "alerts"
	leaseTTL  = 15 * time.Second
	// startGrace is how long a starting node tries to reach all others before it may coordinate.
	startGrace = 30 * time.Second
)

// role is a node's part in choosing the coordinator.
type role struct {
	Candidate bool `json:"candidate,omitempty"` // it has started and is not stopping
	HasODB    bool `json:"has_odb,omitempty"`
	Active    bool `json:"active,omitempty"` // it is the coordinator, or is claiming or handing over that role
	Leased    bool `json:"leased,omitempty"`

	sending bool // deliveries may start
}

func (m *Manager) currentRole() role {
	hasODB := !m.cfg.ODBDown()
	defer m.lock()()
	r := m.role
	r.HasODB = hasODB
	return r
}

func (m *Manager) setRole(change func(*role)) {
	defer m.lock()()
	change(&m.role)
}

// outranks reports whether r should be the coordinator rather than other. With the ODB, the
// current coordinator stays; without it, the lowest ID wins.
func (r report) outranks(other report) bool {
	switch {
	case !r.Candidate:
		return false
	case r.HasODB != other.HasODB:
		return r.HasODB
	case r.HasODB && r.Leased != other.Leased:
		return r.Leased
	case r.HasODB && r.Active != other.Active:
		return r.Active
	}
	return r.ID < other.ID
}

func isActive(r report) bool { return r.Active }

// elect synchronizes with other nodes and reports whether this node is the coordinator.
func (m *Manager) elect(ctx context.Context) bool {
	self := report{role: m.currentRole(), ID: m.cfg.ID}
	better := func(r report) bool { return r.outranks(self) }
	if !self.Active { // usually one request to the coordinator suffices
		coordinators, _ := m.survey(ctx, false, func(last report, _ bool) bool { return last.Active })
		if slices.ContainsFunc(coordinators, func(r report) bool { return r.Active && better(r) }) {
			clear(m.uncontacted) // the coordinator knows what they know
			return false
		}
	}
	others, complete := m.survey(ctx, false, nil)
	if ctx.Err() != nil {
		return false
	}
	if m.awaitsFirstContact(others) || slices.ContainsFunc(others, better) || !m.exclusive(ctx, complete) {
		m.stepDown(ctx)
		if !complete && !slices.ContainsFunc(others, isActive) {
			m.followThroughODB(ctx)
		}
		return false
	}
	if !self.Active && !m.claim(ctx, others) {
		return false
	}
	m.noteMembers(others, !self.Active)
	m.setRole(func(r *role) { r.sending = r.Candidate })
	return true
}

// awaitsFirstContact reports whether this node has just started and has not reached some node yet.
// That node may have notified without the ODB, and be the only one that knows.
func (m *Manager) awaitsFirstContact(reached []report) bool {
	for _, r := range reached {
		delete(m.uncontacted, r.ID)
	}
	return len(m.uncontacted) > 0 && m.now().Sub(m.started).Abs() < startGrace
}

// followThroughODB follows a coordinator that this node cannot reach.
func (m *Manager) followThroughODB(ctx context.Context) {
	if !m.load(ctx) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	if l, err := m.cfg.ODB.ReadLease(ctx, leaseName); err == nil && l.Left > 0 {
		defer m.lock()()
		m.evaluated = m.now()
	}
}

// claim makes this node active unless another one is. It announces the claim before it checks, so
// of two nodes that claim at once, at least one sees the other.
func (m *Manager) claim(ctx context.Context, others []report) bool {
	if slices.ContainsFunc(others, isActive) {
		return false
	}
	m.setRole(func(r *role) { r.Active = true })
	others, _ = m.survey(ctx, false, func(_ report, known bool) bool { return known })
	if ctx.Err() != nil || slices.ContainsFunc(others, isActive) {
		m.setRole(func(r *role) { r.Active = false })
		return false
	}
	m.log.DebugContext(ctx, "this node now evaluates alerts")
	return true
}

// stepDown starts no further deliveries, and gives up the role once the running ones are recorded.
func (m *Manager) stepDown(ctx context.Context) {
	unlock := m.lock()
	m.role.sending = false
	active, busy := m.role.Active, false
	for _, l := range m.lanes {
		busy = busy || l.busy
	}
	unlock()
	if busy {
		return
	}
	if active {
		m.publish(ctx, m.pack().digest != m.store.head.Digest && m.load(ctx))
	}
	m.releaseLease(ctx)
	m.setRole(func(r *role) { r.Active = false })
}

// exclusive reports whether no unreachable node with access to the ODB is the coordinator. The
// lease is needed only while a node is unreachable, so a healthy cluster does not write.
func (m *Manager) exclusive(ctx context.Context, allReachable bool) bool {
	if allReachable || m.cfg.ODBDown() {
		m.releaseLease(ctx)
		return true
	}
	now := m.now()
	if m.lease.Term != 0 && now.Sub(m.renewed).Abs() < leaseTTL/3 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience)
	defer cancel()
	held, err := m.acquireLease(ctx)
	switch {
	case err == nil:
		m.lease, m.renewed = held, now
	case odb.KindOf(err) == odb.Conflict:
		m.lease = odb.Lease{}
	}
	m.setRole(func(r *role) { r.Leased = m.lease.Term != 0 })
	return odb.KindOf(err) != odb.Conflict // an ODB that accepts no writes must not silence alerts
}

// acquireLease renews or takes the lease. The error is a Conflict if another node holds it.
func (m *Manager) acquireLease(ctx context.Context) (odb.Lease, error) {
	holder := m.cfg.ID + " " + m.instance
	current, err := m.cfg.ODB.ReadLease(ctx, leaseName)
	switch {
	case err != nil:
		return current, err
	case current.Left == 0:
		return m.cfg.ODB.TakeLease(ctx, leaseName, holder, leaseTTL)
	case strings.HasPrefix(current.Holder, m.cfg.ID+" "): // also that of this node's previous process
		return m.cfg.ODB.RenewLease(ctx, current, leaseTTL)
	}
	return current, odb.Errorf(odb.Conflict, "take lease", leaseName, "%s holds it", current.Holder)
}

func (m *Manager) releaseLease(ctx context.Context) {
	if m.lease.Term == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, peer.Patience/2)
	defer cancel()
	if err := m.cfg.ODB.ReleaseLease(ctx, m.lease); err != nil {
		m.log.DebugContext(ctx, "cannot release the alert lease; it will expire", "error", err)
	}
	m.lease = odb.Lease{}
	m.setRole(func(r *role) { r.Leased = false })
}

// noteMembers tells the evaluator when this node has taken over, or another has started or stopped.
func (m *Manager) noteMembers(others []report, tookOver bool) {
	var running []string
	for _, r := range others {
		if r.Candidate {
			running = append(running, r.Instance)
		}
	}
	slices.Sort(running)
	if members := strings.Join(running, " "); tookOver || members != m.members {
		m.members = members
		m.evaluator.disturb(m.now())
	}
}
