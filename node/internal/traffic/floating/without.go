package floating

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

// vacancy is for how many terms nobody must seem to have the address before a node without the
// ODB takes it though others are silent. If one of them has the ODB, it takes it within one.
const vacancy = 2

// hasODB reports whether the ODB has told this node just now who has the lease.
func (f *Floating) hasODB() bool { return time.Since(f.keeper.Seen().Read) < f.pace.term/3 }

// withoutLease has this node keep the address, or take it, while the ODB is away. DESIGN.md
// tells why this is safe.
func (f *Floating) withoutLease(ctx context.Context) {
	f.mu.Lock()
	isRenewed := f.held != nil && time.Until(f.held.Until()) > f.pace.term*5/8
	if isRenewed {
		f.resort = false
	}
	on, resort := f.on, f.resort
	f.mu.Unlock()
	switch {
	case isRenewed:
		return
	case !f.isAble():
		f.stepDown() //nolint:contextcheck // others are told even if ctx ends
		return
	case !on:
		vacant, turn := f.vacantFor(), f.turn()
		if vacant < turn {
			return
		}
		resort = vacant >= vacancy*f.pace.term+turn
	}
	if resort && !f.isMissed(on) {
		if on {
			f.giveUp()
			return
		}
		resort = false
	}
	f.mu.Lock()
	f.asks = !on
	f.mu.Unlock()
	sent := time.Now()
	agreed := f.areAgreed(ctx, resort)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asks = false
	if agreed && !f.promised.holds() {
		f.backed, f.resort = sent.Add(f.pace.term), resort
	}
}

// vacantFor returns for how long this node has known of nobody who has the address or decides
// about it.
func (f *Floating) vacantFor() time.Duration {
	known := f.hasODB() || f.keeper.Seen().Left > 0
	f.mu.Lock()
	defer f.mu.Unlock()
	if known || f.promised.holds() {
		f.vacant = time.Now()
	}
	return time.Since(f.vacant)
}

// turn is how long the address has to be vacant before this node asks for it: it differs, so
// that nodes do not all ask each other.
func (f *Floating) turn() time.Duration {
	place := slices.IndexFunc(f.cfg.Nodes.Views(), func(v member.View) bool { return v.Local })
	return time.Duration(max(0, place)+1) * f.pace.term / 4
}

// isMissed reports whether no other device has the address, and some device wants to reach it. When
// this node has it, it is enough that this box hears its network: one that does not knows
// nothing of the others.
func (f *Floating) isMissed(on bool) bool {
	f.kernel.Lock()
	c := f.card
	f.kernel.Unlock()
	n, err := c.neighbours()
	if err != nil {
		return false
	}
	defer n.close()
	callers, err := c.callers()
	if err != nil {
		return false
	}
	defer callers.close()
	if n.ask() != nil {
		return false
	}
	owner, wanted := n.hear(time.Now().Add(f.pace.term / 8))
	count := c.received()
	f.mu.Lock()
	defer f.mu.Unlock()
	if count != f.received {
		f.received, f.heard = count, time.Now()
	}
	if owner != nil {
		f.log.Info("floating address is in use by another device; not holding it without the ODB", "hardware_address", owner.String())
		f.vacant = time.Now()
		return false
	}
	return on && time.Since(f.heard) < f.pace.term || !on && (wanted || callers.came())
}

// giveUp ends this node's right to the address that the others gave it, and takes it off.
func (f *Floating) giveUp() {
	f.mu.Lock()
	f.backed, f.resort, f.vacant, f.used = time.Time{}, false, time.Now(), ""
	f.mu.Unlock()
	f.takeOff()
}

// stepDown gives up an address that this node has without a lease, and tells the others.
func (f *Floating) stepDown() {
	f.mu.Lock()
	isBacked := f.on && f.held == nil
	f.mu.Unlock()
	switch {
	case !isBacked:
	case f.isAlone():
		f.linger()
	default:
		f.giveUp()
		f.handOver(odb.Lease{})
	}
}
