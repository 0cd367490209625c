package replica

import (
	"context"
	"strings"
	"sync"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// leases is who has which lease, as the leader knows it. Only changes of hands are in the
// log: renewals cost no write. A new leader begins each lease at its full length, counted from
// when a leader before it may last have renewed one.
type leases struct {
	mu   sync.Mutex
	term uint64 // of raft, in which all was read from the state
	old  bool   // the state knows more
	all  map[string]*held
}

type held struct {
	odb.Lease               // without times
	length    time.Duration // that the log knows
	until     time.Time     // by the leader's steady clock; zero: it was released
}

// apart is how long after the end of a lease the next one begins at the earliest: wall
// clocks are read in microseconds.
const apart = time.Millisecond

// leaseCall has what the calls about leases want to say.
type leaseCall struct {
	Lease odb.Lease
	TTL   time.Duration
	Set   odb.RunSet

	asked time.Time // by this replica, before the majority was
}

// at is the lease as it is now, with its end by the time of the group.
func (h *held) at(c *clock, name string) odb.Lease {
	if h == nil {
		return odb.Lease{Name: name}
	}
	l := h.Lease
	if l.Expires = time.UnixMicro(0).UTC(); h.until.IsZero() {
		return l
	}
	left := h.until.Sub(c.steady())
	l.Left, l.Expires = max(0, left), c.now().Add(left).UTC().Round(time.Millisecond) // the two clocks are read one after the other
	return l
}

// has reports whether it is this very lease and has not ended.
func (h *held) has(l odb.Lease, now time.Time) bool {
	return h != nil && h.Holder == l.Holder && h.Term == l.Term && now.Before(h.until)
}

// inherit reads the leases from the state, if that was not done in this term.
func (s *Store) inherit(ctx context.Context, l *life, p point) error {
	if l.leases.term == p.Term && !l.leases.old {
		return nil
	}
	if l.leases.term > p.Term {
		return errElsewhere
	}
	if err := l.machine.catchUp(ctx, p); err != nil {
		return err
	}
	l.machine.using.RLock()
	kept, err := l.machine.db.KeptLeases(ctx)
	l.machine.using.RUnlock()
	if err != nil {
		return err
	}
	from := s.clock.steady()
	if l.leases.term != p.Term {
		from = s.predecessors(ctx, l, p.Term)
	}
	all := map[string]*held{}
	for _, k := range kept {
		h := &held{Lease: k.Lease, length: k.Length}
		if k.Length > 0 {
			h.until = from.Add(k.Length)
		}
		before := l.leases.all[k.Lease.Name]
		if l.leases.term == p.Term && before != nil && before.Term == h.Term && before.length == h.length {
			h = before // its time goes on
		}
		all[k.Lease.Name] = h
	}
	l.leases.term, l.leases.old, l.leases.all = p.Term, false, all
	return nil
}

// free has the log free storage, but none of the leases that the leader knows to be held.
func (s *Store) free(ctx context.Context, l *life, r request) (outcome, error) {
	var a freeing
	if err := decode(r.Args, &a); err != nil {
		return outcome{}, err
	}
	p, err := s.verify(ctx, l)
	if err != nil {
		return outcome{}, err
	}
	l.leases.mu.Lock()
	defer l.leases.mu.Unlock()
	if err := s.inherit(ctx, l, p); err != nil {
		return outcome{}, err
	}
	for _, h := range l.leases.all {
		if s.clock.steady().Before(h.until) {
			a.Held = append(a.Held, sqldb.KeptLease{Lease: h.Lease, Length: h.length})
		}
	}
	l.leases.old = true // locks that nobody took for long go
	return s.propose(ctx, l, r.ID, "free", encode(a))
}

// leaseTask answers what is asked about leases.
func (s *Store) leaseTask(ctx context.Context, l *life, r request) (outcome, error) {
	var c leaseCall
	if err := decode(r.Args, &c); err != nil {
		return outcome{}, err
	}
	now := s.clock.steady() // before the majority is asked: a later leader counts from later on
	l.obeyed.note(l.raft.CurrentTerm())
	p, err := s.verify(ctx, l)
	if err != nil {
		return outcome{}, err
	}
	l.leases.mu.Lock()
	defer l.leases.mu.Unlock()
	if err := s.inherit(ctx, l, p); err != nil {
		return outcome{}, err
	}
	h := l.leases.all[c.Lease.Name]
	switch r.Name {
	case "take lease":
		return s.takeLease(ctx, l, r, c, h)
	case "renew lease":
		if err := l.machine.marked(ctx); err != nil { // whoever has the ODB next counts from now
			return refused(err), nil
		}
		c.asked = now
		return s.renewLease(ctx, l, r, c, h)
	case "release lease":
		if h.has(c.Lease, now) {
			out, err := s.propose(ctx, l, r.ID, "release lease", encode(h.Lease))
			if err == nil {
				h.until = time.Time{}
			}
			return out, err
		}
		return outcome{}, nil
	case "write runs":
		if !h.has(c.Lease, s.clock.steady()) {
			return refused(odb.Errorf(odb.Conflict, "write runs", c.Lease.Name, "the lease for term %d was lost; nothing was written", c.Lease.Term)), nil
		}
		return s.propose(ctx, l, r.ID, "write runs", encode(runSet{sqldb.KeptLease{Lease: h.Lease, Length: h.length}, c.Set}))
	case "give up runs":
		if h.at(s.clock, "").Left > 0 {
			return outcome{}, nil
		}
		return s.propose(ctx, l, r.ID, "give up runs", encode(h.at(s.clock, c.Lease.Name)))
	}
	return outcome{Result: encode(h.at(s.clock, c.Lease.Name))}, nil
}

func refused(err error) outcome { return outcome{Fault: newFault(err)} }

func (s *Store) takeLease(ctx context.Context, l *life, r request, c leaseCall, h *held) (outcome, error) {
	now, name := s.clock.steady(), c.Lease.Name
	next := odb.Lease{Name: name, Holder: c.Lease.Holder, Term: 1}
	if h != nil {
		if !h.until.IsZero() && now.Before(h.until.Add(apart)) {
			present := h.at(s.clock, name)
			out := outcome{Result: encode(present)}
			if r.Again && h.Holder == next.Holder { // an attempt before this one took it
				return out, nil
			}
			out.Fault = newFault(odb.Errorf(odb.Conflict, r.Name, name, "%s holds it for another %s", h.Holder, present.Left.Round(time.Millisecond)))
			return out, nil
		}
		next.Term = h.Term + 1
	} else if last := l.leases.all[odb.LockPrefix]; last != nil && strings.HasPrefix(name, odb.LockPrefix) {
		next.Term = last.Term + 1 // it may be one of those that were removed
	}
	out, err := s.propose(ctx, l, r.ID, "keep lease", encode(sqldb.KeptLease{Lease: next, Length: c.TTL}))
	if err != nil || out.Fault != nil {
		l.leases.old = true // nobody knows who has it
		return outcome{Fault: out.Fault}, err
	}
	h = &held{Lease: next, length: c.TTL, until: now.Add(c.TTL)}
	l.leases.all[name] = h
	return outcome{Result: encode(h.at(s.clock, name))}, nil
}

func (s *Store) renewLease(ctx context.Context, l *life, r request, c leaseCall, h *held) (outcome, error) {
	name := c.Lease.Name
	if now := s.clock.steady(); !h.has(c.Lease, now) {
		return outcome{
			Result: encode(h.at(s.clock, name)),
			Fault:  newFault(odb.Errorf(odb.Conflict, r.Name, name, "the lease for term %d was lost", c.Lease.Term)),
		}, nil
	}
	if c.TTL != h.length { // a new leader begins with what is in the log
		if out, err := s.propose(ctx, l, r.ID, "keep lease", encode(sqldb.KeptLease{Lease: h.Lease, Length: c.TTL})); err != nil || out.Fault != nil {
			return outcome{Fault: out.Fault}, err
		}
		h.length = c.TTL
	}
	h.until = c.asked.Add(c.TTL)
	return outcome{Result: encode(h.at(s.clock, name))}, nil
}
