package floating

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/shellword"
)

const (
	reconcileEvery = 200 * time.Millisecond
	hostCheckEvery = time.Second
	// expiryMargin allows for the delay between the end of an address's lifetime and its removal by the kernel.
	expiryMargin = 300 * time.Millisecond
	// addressLingerTime is how long the address remains after the only node of a cluster exits. It is long enough
	// for the restart during an upgrade.
	addressLingerTime = 30 * time.Second
	// minRenewalGain is how much a renewal must extend the address's lifetime to be worth a netlink call.
	minRenewalGain = 900 * time.Millisecond
	// maxAnnounceInterval caps the backoff between announcements.
	maxAnnounceInterval = time.Minute
)

// holdDeadline returns the time at which this node's right to hold the address expires, whether
// that right comes from the lease or from the other nodes' promises.
func (f *Floating) holdDeadline() time.Time {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.heldLease == nil || f.grantedUntil.After(f.heldLease.Until()) {
		return f.grantedUntil
	}
	return f.heldLease.Until()
}

// reconcile adds, renews or removes the address according to holdDeadline.
func (f *Floating) reconcile(context.Context) {
	f.nicMu.Lock()
	defer f.nicMu.Unlock()
	until := f.holdDeadline()
	left := min(time.Until(until.Add(-expiryMargin)), f.timing.leaseTTL-time.Second)
	switch assigned := f.isAssigned(); {
	case assigned && left <= 0:
		f.removeLocked()
	case left < time.Second: // below the kernel's minimum lifetime; let it expire
	case assigned:
		f.renew(left, until)
	case f.isEligible() && !f.hasPromised():
		f.acquire(left, until)
	}
}

// hasPromised reports whether this node has promised the address to another node.
func (f *Floating) hasPromised() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.promised.active()
}

// isAssigned reports whether this node has the address on its interface.
func (f *Floating) isAssigned() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.assigned
}

// acquire adds the address to the interface unless another device uses it. lifetime and deadline
// are as for renew. The caller holds nicMu.
func (f *Floating) acquire(lifetime time.Duration, deadline time.Time) {
	n, err := f.nic.openNeighborConn()
	if err != nil {
		f.setUnusable(err)
		return
	}
	defer n.close()
	if f.detectConflict(n) {
		return
	}
	f.announcements, f.nextAnnounce, f.expiresAt = 0, time.Now(), time.Time{}
	f.renew(lifetime-f.timing.probeWait, deadline)
	if f.isAssigned() {
		f.log.Info("floating address acquired", "interface", f.nic.Name)
	}
}

// detectConflict reports whether another device uses the address, and records its hardware
// address.
func (f *Floating) detectConflict(n neighborConn) bool {
	by := ""
	for range 2 { // a probe can get lost
		if n.probe() != nil {
			break
		}
		if device, _ := n.listen(time.Now().Add(f.timing.probeWait / 2)); device != nil {
			by = cmp.Or(device.String(), "unknown")
			break
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if by != "" && by != f.conflictMAC {
		f.log.Warn("floating address is in use by another device", "hardware_address", by)
	}
	f.conflictMAC = by
	return by != ""
}

// renew adds the address to the interface, or extends it, with the given lifetime. If deadline has
// passed once the address is added, renew removes the address again. The caller holds nicMu.
func (f *Floating) renew(lifetime time.Duration, deadline time.Time) {
	lifetime = max(lifetime.Truncate(time.Second), time.Second)
	expiresAt := time.Now().Add(lifetime)
	if expiresAt.Sub(f.expiresAt) < minRenewalGain {
		f.announceIfDue()
		return
	}
	err := f.nic.addAddress(lifetime)
	if err != nil || time.Until(deadline) <= 0 { // the process was frozen, and another node may hold the address by now
		f.removeLocked()
		f.setUnusable(err)
		return
	}
	f.mu.Lock()
	f.assigned = true
	f.mu.Unlock()
	f.expiresAt = expiresAt
	f.announceIfDue()
}

// announceIfDue announces the address to the neighbors, with backoff. The caller holds nicMu.
func (f *Floating) announceIfDue() {
	if time.Until(f.nextAnnounce) > 0 {
		return
	}
	n, err := f.nic.openNeighborConn()
	if err == nil {
		err = n.announce()
		n.close()
	}
	if err != nil {
		f.log.Warn("cannot announce floating address to neighbors", "error", err)
	}
	f.nextAnnounce = time.Now().Add(backoff.Policy{First: reconcileEvery, Max: maxAnnounceInterval}.Delay(f.announcements))
	f.announcements++
}

// removeLocked removes the address. The caller holds nicMu.
func (f *Floating) removeLocked() {
	if f.nic.Interface == nil {
		return
	}
	if err := f.nic.removeAddress(); err != nil && !isPermissionDenied(err) {
		f.log.Warn("cannot remove floating address; it will expire in a few seconds", "error", err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.assigned {
		f.log.Info("floating address released")
	}
	f.assigned = false
}

// retainAddressAfterExit leaves the address on the interface for addressLingerTime when the only node of a
// cluster stops, so that the address is still reachable when the node's next process starts. This is safe
// because no other node can acquire it.
func (f *Floating) retainAddressAfterExit() {
	f.nicMu.Lock()
	defer f.nicMu.Unlock()
	f.mu.Lock()
	assigned := f.assigned
	f.heldLease, f.assigned = nil, false
	f.mu.Unlock()
	if assigned && f.nic.addAddress(addressLingerTime) != nil {
		f.removeLocked()
	}
}

// remove locks nicMu and removes the address from the interface.
func (f *Floating) remove() {
	f.nicMu.Lock()
	defer f.nicMu.Unlock()
	f.removeLocked()
}

// checkHost finds the interface and records whether this node could hold the address.
func (f *Floating) checkHost() {
	f.nicMu.Lock()
	defer f.nicMu.Unlock()
	ifc, err := findNIC(f.cfg.Address, f.cfg.Interface)
	if err == nil && !f.isAssigned() {
		f.nic = ifc
		err = f.checkUsable(ifc)
	}
	f.setUnusable(err)
}

// checkUsable returns why this node cannot hold the address on an interface, or nil.
func (f *Floating) checkUsable(ifc nic) error {
	address := f.cfg.Address.Addr()
	host, _, _ := net.SplitHostPort(f.cfg.TrafficAddr.String())
	ip := net.ParseIP(host)
	isOther := ip != nil && !ip.IsUnspecified() && host != address.String()
	if isOther || host == "0.0.0.0" && address.Is6() {
		return fmt.Errorf(`the traffic port listens only on %s, so it would not accept connections to this address; set traffic = ":%d"`, host, portOf(f.cfg.TrafficAddr))
	}
	if isStatic(address) {
		return errors.New("it is statically assigned to this host; remove it from the system's network configuration")
	}
	err := ifc.checkPermission()
	if isPermissionDenied(err) {
		return fmt.Errorf("this process lacks the CAP_NET_ADMIN and CAP_NET_RAW capabilities; run as root: signalbox config rights --dir %s (%w)", shellword.Quote(f.cfg.Dir), err)
	}
	return err
}

// portOf returns the port of a TCP address, or 0 for any other address.
func portOf(a net.Addr) int {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.Port
	}
	return 0
}

// setUnusable records why this node cannot hold the address; nil clears the reason.
func (f *Floating) setUnusable(err error) {
	why := ""
	if err != nil {
		why = err.Error()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if why != "" && why != f.unusableReason {
		f.log.Warn("cannot acquire floating address", "why", why)
	}
	f.unusableReason = why
}

// problemReason returns why this node cannot hold the address, or "". The caller holds mu.
func (f *Floating) problemReason() string {
	if f.unusableReason == "" && f.conflictMAC != "" {
		return "another device on the network is using it (hardware address " + f.conflictMAC + ")"
	}
	return f.unusableReason
}

// Problems reports why this node cannot hold the address.
func (f *Floating) Problems() []odb.Problem {
	f.mu.Lock()
	defer f.mu.Unlock()
	if why := f.problemReason(); why != "" {
		return []odb.Problem{{Reason: fmt.Sprintf("this node cannot hold the floating address %s: %s", f.cfg.Address.Addr(), why)}}
	}
	return nil
}

// View returns the floating address and the node that holds it, as far as this node knows. It
// returns nil if no address is configured.
func (f *Floating) View() *nodeapi.Floating {
	if !f.cfg.Address.IsValid() {
		return nil
	}
	seen := f.elector.Seen()
	f.mu.Lock()
	defer f.mu.Unlock()
	out := &nodeapi.Floating{Address: f.cfg.Address.Addr().String(), Why: f.problemReason()}
	holder := seen.Holder[:max(0, strings.LastIndexByte(seen.Holder, ' '))]
	switch {
	case f.assigned:
		out.Node = f.cfg.Node
	case f.promised.active():
		out.Node = f.promised.name
	case seen.Left > 0 && holder != f.cfg.Node:
		out.Node = holder
	}
	return out
}
