package floating

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/odb"
)

// lastResortLeaseTerms is the number of lease terms for which the address must appear unassigned before
// a node without the ODB takes it despite unresponsive nodes. A node with the ODB would take the
// address within one term.
const lastResortLeaseTerms = 2

// hasODB reports whether the ODB is available, judging by whether this node has recently read the
// lease.
func (f *Floating) hasODB() bool { return time.Since(f.elector.Seen().Read) < f.timing.leaseTTL/3 }

// holdWithoutLease keeps or acquires the address while the ODB is unavailable. DESIGN.md explains
// why this is safe.
func (f *Floating) holdWithoutLease(ctx context.Context) {
	f.mu.Lock()
	isRenewed := f.heldLease != nil && time.Until(f.heldLease.Until()) > f.timing.leaseTTL*5/8
	if isRenewed {
		f.lastResort = false
	}
	assigned, lastResort := f.assigned, f.lastResort
	f.mu.Unlock()
	switch {
	case isRenewed:
		return
	case !f.isEligible():
		f.stepDown() //nolint:contextcheck // peers are notified even if ctx is canceled
		return
	case !assigned:
		vacant, delay := f.unassignedFor(), f.requestDelay()
		if vacant < delay {
			return
		}
		lastResort = vacant >= lastResortLeaseTerms*f.timing.leaseTTL+delay
	}
	if lastResort && !f.isAddressNeeded(assigned) {
		if assigned {
			f.relinquish()
			return
		}
		lastResort = false
	}
	f.mu.Lock()
	f.requesting = !assigned
	f.mu.Unlock()
	sent := time.Now()
	agreed := f.requestPromises(ctx, lastResort)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requesting = false
	if agreed && !f.promised.active() {
		f.grantedUntil, f.lastResort = sent.Add(f.timing.leaseTTL), lastResort
	}
}

// unassignedFor returns how long the address has appeared unassigned: the time since this node last had access
// to the ODB or knew of a node that might hold the address.
func (f *Floating) unassignedFor() time.Duration {
	known := f.hasODB() || f.elector.Seen().Left > 0
	f.mu.Lock()
	defer f.mu.Unlock()
	if known || f.promised.active() {
		f.vacantSince = time.Now()
	}
	return time.Since(f.vacantSince)
}

// requestDelay returns how long the address must be vacant before this node requests it. The delay
// differs by node, so that the nodes do not all request the address at once.
func (f *Floating) requestDelay() time.Duration {
	position := slices.IndexFunc(f.cfg.Nodes.Views(), func(v member.View) bool { return v.Local })
	return time.Duration(max(0, position)+1) * f.timing.leaseTTL / 4
}

// isAddressNeeded reports whether no other device has the address and a client is trying to reach it. assigned
// means that this node already has the address. It then suffices that the interface has recently received any
// packet, which shows that the host is not isolated.
func (f *Floating) isAddressNeeded(assigned bool) bool {
	f.nicMu.Lock()
	ifc := f.nic
	f.nicMu.Unlock()
	n, err := ifc.openNeighborConn()
	if err != nil {
		return false
	}
	defer n.close()
	packets, err := ifc.openPacketProbe()
	if err != nil {
		return false
	}
	defer packets.close()
	if n.probe() != nil {
		return false
	}
	owner, requested := n.listen(time.Now().Add(f.timing.leaseTTL / 8))
	count := ifc.rxPackets()
	f.mu.Lock()
	defer f.mu.Unlock()
	if count != f.rxPackets {
		f.rxPackets, f.lastRx = count, time.Now()
	}
	if owner != nil {
		f.log.Info("floating address is in use by another device; not holding it without the ODB", "hardware_address", owner.String())
		f.vacantSince = time.Now()
		return false
	}
	return assigned && time.Since(f.lastRx) < f.timing.leaseTTL || !assigned && (requested || packets.sawPacket())
}

// relinquish gives up the address: it discards the other nodes' promises to this node and removes
// the address from the interface.
func (f *Floating) relinquish() {
	f.mu.Lock()
	f.grantedUntil, f.lastResort, f.vacantSince, f.conflictMAC = time.Time{}, false, time.Now(), ""
	f.mu.Unlock()
	f.remove()
}

// stepDown releases an address that this node holds without a lease, and notifies the other
// nodes.
func (f *Floating) stepDown() {
	f.mu.Lock()
	withoutLease := f.assigned && f.heldLease == nil
	f.mu.Unlock()
	switch {
	case !withoutLease:
	case f.isSingleNode():
		f.retainAddressAfterExit()
	default:
		f.relinquish()
		f.handOver(odb.Lease{})
	}
}
