package replica

import (
	"context"
	"strings"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// leaseTable is the leader's in-memory record of leases. Changes of holder are logged; renewals
// cost no write. A new leader restarts each lease at its full TTL, counted from the latest time at
// which a previous leader could have renewed it.
type leaseTable struct {
	mu     sync.Mutex
	term   uint64 // the raft term in which byName was loaded
	stale  bool   // byName must be reloaded from the state
	byName map[string]*leaseRecord
}

// leaseRecord is the leader's in-memory record of one lease, which may have expired or been released.
type leaseRecord struct {
	odb.Lease               // without times
	ttl       time.Duration // as recorded in the log
	expires   time.Time     // on the leader's monotonic clock; zero if released
}

// minLeaseInterval is the minimum time between the expiry of a lease and its next acquisition. Wall clocks
// are read in microseconds, so without a gap two holders could appear to overlap.
const minLeaseInterval = time.Millisecond

// leaseCall holds the arguments of lease requests.
type leaseCall struct {
	Lease odb.Lease
	TTL   time.Duration
	Set   odb.RunSet // only for "write runs"

	received time.Time // on the leader, before it contacted the quorum
}

// toLease returns the lease with its remaining time and its expiry on the group's clock. For a nil
// h it returns an unheld lease with the given name.
func (h *leaseRecord) toLease(c *clock, name string) odb.Lease {
	if h == nil {
		return odb.Lease{Name: name}
	}
	l := h.Lease
	l.Expires = time.UnixMicro(0).UTC()
	if h.expires.IsZero() {
		return l
	}
	left := h.expires.Sub(c.monotonic())
	l.Left, l.Expires = max(0, left), c.now().Add(left).UTC().Round(time.Millisecond) // the two clocks are read one after the other
	return l
}

// matches reports whether h has the holder and term of l and has not expired.
func (h *leaseRecord) matches(l odb.Lease, now time.Time) bool {
	return h != nil && h.Holder == l.Holder && h.Term == l.Term && now.Before(h.expires)
}

// loadLeases fills the leader's lease table from the state database as of readIndex, once per raft term
// or when the table is stale. The caller holds the table's mu.
func (s *Store) loadLeases(ctx context.Context, inst *instance, readIndex point) error {
	if inst.leases.term == readIndex.Term && !inst.leases.stale {
		return nil
	}
	if inst.leases.term > readIndex.Term {
		return errNoLeader
	}
	if err := inst.fsm.catchUp(ctx, readIndex); err != nil {
		return err
	}
	inst.fsm.dbMu.RLock()
	stored, err := inst.fsm.db.KeptLeases(ctx)
	inst.fsm.dbMu.RUnlock()
	if err != nil {
		return err
	}
	from := s.clock.monotonic()
	if inst.leases.term != readIndex.Term {
		from = s.previousLeadershipEnd(ctx, inst, readIndex.Term)
	}
	all := map[string]*leaseRecord{}
	for _, k := range stored {
		h := &leaseRecord{Lease: k.Lease, ttl: k.Length}
		if k.Length > 0 {
			h.expires = from.Add(k.Length)
		}
		before := inst.leases.byName[k.Lease.Name]
		if inst.leases.term == readIndex.Term && before != nil && before.Term == h.Term && before.ttl == h.ttl {
			h = before // retain its expiry
		}
		all[k.Lease.Name] = h
	}
	inst.leases.term, inst.leases.stale, inst.leases.byName = readIndex.Term, false, all
	return nil
}

// freeDecidedCommand is the request and the command that also delete job runs. Format 8 introduced it, because
// the command "free" would delete the runs that wait for an operator.
const freeDecidedCommand = "free storage and decided runs"

// serveFreeStorage commits the command that deletes data past its retention period. The command retains
// the leases that are currently held.
func (s *Store) serveFreeStorage(ctx context.Context, inst *instance, r request) (outcome, error) {
	var a freeing
	if err := decode(r.Args, &a); err != nil {
		return outcome{}, err
	}
	if out, err := s.renewLostOnces(ctx, inst); err != nil || out.Fault != nil {
		return out, err
	}
	p, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return outcome{}, err
	}
	inst.leases.mu.Lock()
	defer inst.leases.mu.Unlock()
	if err := s.loadLeases(ctx, inst, p); err != nil {
		return outcome{}, err
	}
	for _, h := range inst.leases.byName {
		if s.clock.monotonic().Before(h.expires) {
			a.Held = append(a.Held, sqldb.KeptLease{Lease: h.Lease, Length: h.ttl})
		}
	}
	inst.leases.stale = true // the command removes long-unused locks
	if r.Name == freeDecidedCommand {
		return s.propose(ctx, inst, r.ID, freeDecidedCommand, encode(a))
	}
	a.Keep.RunDays = 0 // an older caller sets it
	return s.propose(ctx, inst, r.ID, "free", encode(a))
}

// serveLease serves the requests that depend on the lease table.
func (s *Store) serveLease(ctx context.Context, inst *instance, r request) (outcome, error) {
	var c leaseCall
	if err := decode(r.Args, &c); err != nil {
		return outcome{}, err
	}
	now := s.clock.monotonic() // before contacting the quorum, so that a later leader counts from a later time
	inst.leaderContact.record(inst.raft.CurrentTerm())
	p, err := s.leaderReadIndex(ctx, inst)
	if err != nil {
		return outcome{}, err
	}
	inst.leases.mu.Lock()
	defer inst.leases.mu.Unlock()
	if err := s.loadLeases(ctx, inst, p); err != nil {
		return outcome{}, err
	}
	h := inst.leases.byName[c.Lease.Name]
	switch r.Name {
	case "take lease":
		return s.serveTakeLease(ctx, inst, r, c, h)
	case "renew lease":
		if err := inst.fsm.checkMoved(ctx); err != nil { // the ODB's new location counts from the move
			return rejected(err), nil
		}
		c.received = now
		return s.serveRenewLease(ctx, inst, r, c, h)
	case "release lease":
		if h.matches(c.Lease, now) {
			out, err := s.propose(ctx, inst, r.ID, "release lease", encode(h.Lease))
			if err == nil {
				h.expires = time.Time{}
			}
			return out, err
		}
		return outcome{}, nil
	case "write runs":
		if !h.matches(c.Lease, s.clock.monotonic()) {
			return rejected(odb.Errorf(odb.Conflict, "write runs", c.Lease.Name, "the lease for term %d was lost; nothing was written", c.Lease.Term)), nil
		}
		return s.propose(ctx, inst, r.ID, "write runs", encode(runSet{sqldb.KeptLease{Lease: h.Lease, Length: h.ttl}, c.Set}))
	case "give up runs":
		if h.toLease(s.clock, "").Left > 0 {
			return outcome{}, nil
		}
		return s.propose(ctx, inst, r.ID, "give up runs", encode(h.toLease(s.clock, c.Lease.Name)))
	}
	return outcome{Result: encode(h.toLease(s.clock, c.Lease.Name))}, nil
}

// rejected returns the outcome of a request that was rejected with err.
func rejected(err error) outcome { return outcome{Fault: encodeError(err)} }

// serveTakeLease grants a lease on the leader, unless the lease is still held. record is the lease's
// entry in the lease table, or nil.
func (s *Store) serveTakeLease(ctx context.Context, inst *instance, r request, call leaseCall, record *leaseRecord) (outcome, error) {
	now, name := s.clock.monotonic(), call.Lease.Name
	next := odb.Lease{Name: name, Holder: call.Lease.Holder, Term: 1}
	if record != nil {
		if !record.expires.IsZero() && now.Before(record.expires.Add(minLeaseInterval)) {
			present := record.toLease(s.clock, name)
			out := outcome{Result: encode(present)}
			if r.Again && record.Holder == next.Holder { // an earlier attempt acquired it
				return out, nil
			}
			out.Fault = encodeError(odb.Errorf(odb.Conflict, r.Name, name, "%s holds it for another %s", record.Holder, present.Left.Round(time.Millisecond)))
			return out, nil
		}
		next.Term = record.Term + 1
	} else if last := inst.leases.byName[odb.LockPrefix]; last != nil && strings.HasPrefix(name, odb.LockPrefix) {
		next.Term = last.Term + 1 // the lock may have existed and been removed
	}
	out, err := s.propose(ctx, inst, r.ID, "keep lease", encode(sqldb.KeptLease{Lease: next, Length: call.TTL}))
	if err != nil || out.Fault != nil {
		inst.leases.stale = true // the holder is unknown
		return outcome{Fault: out.Fault}, err
	}
	record = &leaseRecord{Lease: next, ttl: call.TTL, expires: now.Add(call.TTL)}
	inst.leases.byName[name] = record
	return outcome{Result: encode(record.toLease(s.clock, name))}, nil
}

// serveRenewLease extends a lease on the leader, unless the caller has lost the lease. record is the
// lease's entry in the lease table, or nil. It writes to the log only if the TTL changes.
func (s *Store) serveRenewLease(ctx context.Context, inst *instance, r request, call leaseCall, record *leaseRecord) (outcome, error) {
	name := call.Lease.Name
	if now := s.clock.monotonic(); !record.matches(call.Lease, now) {
		return outcome{
			Result: encode(record.toLease(s.clock, name)),
			Fault:  encodeError(odb.Errorf(odb.Conflict, r.Name, name, "the lease for term %d was lost", call.Lease.Term)),
		}, nil
	}
	if call.TTL != record.ttl { // a new leader uses the TTL in the log
		if out, err := s.propose(ctx, inst, r.ID, "keep lease", encode(sqldb.KeptLease{Lease: record.Lease, Length: call.TTL})); err != nil || out.Fault != nil {
			return outcome{Fault: out.Fault}, err
		}
		record.ttl = call.TTL
	}
	record.expires = call.received.Add(call.TTL)
	return outcome{Result: encode(record.toLease(s.clock, name))}, nil
}
