package floating

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

// Config configures the floating address of a node.
type Config struct {
	Address      netip.Prefix // with its prefix length; an invalid prefix disables the feature
	Interface    string       // empty selects the interface in the address's network
	Network      string       // "wired", "radio" or "bench"
	Node         string       // name of this node
	ID           string       // of this node
	Dir          string       // data directory, for commands in error messages
	TrafficAddr  net.Addr     // listen address of the traffic port
	Leases       odb.Leases
	Nodes        *peer.Nodes
	Ready        func() bool                               // whether this node serves or forwards requests
	Idle         func() bool                               // whether no request is in flight; can be nil
	MembersKnown <-chan struct{}                           // closed once the member list is known
	AwaitResumed func(ctx context.Context, id string) bool // blocks while the cluster's pause holds an item; can be nil
	Log          *slog.Logger                              // nil means slog.Default()
}

// timing holds the timeouts that depend on the kind of network (Config.Network).
type timing struct {
	leaseTTL  time.Duration // one lease term: the duration of the lease and of promises between nodes
	probeWait time.Duration // how long neighbors have to respond to a probe
}

// timingOf returns the timeouts for the named network profile.
func timingOf(network string) timing {
	if network == "radio" {
		return timing{leaseTTL: 15 * time.Second, probeWait: 600 * time.Millisecond}
	}
	return timing{leaseTTL: 4 * time.Second, probeWait: 100 * time.Millisecond}
}

// Floating manages a floating (virtual) IP address, which it assigns to this host while this node
// is the elected holder. It is safe for concurrent use.
type Floating struct {
	cfg     Config
	log     *slog.Logger
	timing  timing
	elector *lease.Keeper
	started time.Time

	mu             sync.Mutex
	heldLease      *lease.Held // nil without the lease
	grantedUntil   time.Time   // until then, the other nodes have promised this node the address
	promised       promise     // made to another node
	requesting     bool        // this node is requesting promises from the other nodes
	lastResort     bool        // unresponsive nodes count as consenting; see lastResortLeaseTerms
	vacantSince    time.Time   // no possible holder has been known since then
	rxPackets      uint64      // the interface's count of received packets
	lastRx         time.Time   // when that count last changed
	unusableReason string      // why this node cannot hold the address
	conflictMAC    string      // hardware address of another device that uses the address, if any
	assigned       bool        // the address is on the interface

	nicMu         sync.Mutex // serializes changes to the interface; lock it before mu
	nic           nic
	expiresAt     time.Time // when the kernel removes the address
	announcements int       // sent since the address was acquired
	nextAnnounce  time.Time

	leave func()        // stops competing for the address
	left  chan struct{} // closed when this node has stopped competing
}

// New returns a Floating that is inactive until Run is called.
func New(cfg Config) *Floating {
	f := &Floating{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "floating", "address", cfg.Address.Addr().String()),
		timing: timingOf(cfg.Network), started: time.Now(), vacantSince: time.Now(), left: make(chan struct{}),
	}
	f.elector = lease.New(lease.Config{
		Store: cfg.Leases, Name: smallstate.FloatingLease.Name(), Holder: cfg.Node, TTL: f.timing.leaseTTL, Alone: f.isSingleNode, Succeeds: true, Log: cmp.Or(cfg.Log, slog.Default()),
		Wants: func(time.Duration) bool { return f.mayAcquire() }, Work: f.hold,
	})
	return f
}

// Run competes for the address, and holds it while elected, until ctx is canceled.
func (f *Floating) Run(ctx context.Context) error {
	if !f.cfg.Address.IsValid() || f.cfg.AwaitResumed != nil && !f.cfg.AwaitResumed(ctx, pause.FloatingAddress) {
		close(f.left)
		return nil
	}
	select {
	case <-ctx.Done():
		close(f.left)
		return nil
	case <-f.cfg.MembersKnown:
	}
	f.checkHost()
	if !f.isSingleNode() {
		f.remove() // the previous process may have left it
	}
	competing, leave := context.WithCancel(ctx)
	defer leave()
	f.mu.Lock()
	f.leave = leave
	f.mu.Unlock()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		err := f.elector.Run(competing)
		f.stepDown() //nolint:contextcheck // ctx is canceled
		close(f.left)
		f.elector.Watch(ctx) // so that View still reports the holder
		return err
	})
	g.Go(func() error { f.runEvery(competing, f.timing.leaseTTL/8, f.holdWithoutLease); return nil })
	g.Go(func() error { f.runEvery(ctx, reconcileEvery, f.reconcile); return nil })
	g.Go(func() error { f.runEvery(ctx, hostCheckEvery, func(context.Context) { f.checkHost() }); return nil })
	return g.Wait()
}

// runEvery calls do once per interval until ctx is canceled.
func (*Floating) runEvery(ctx context.Context, interval time.Duration, do func(context.Context)) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			do(ctx)
		}
	}
}

// Leave permanently hands the address over to another node, and does nothing if the cluster has no
// other node. It returns when another node may acquire the address, or after a timeout.
func (f *Floating) Leave(ctx context.Context) {
	f.mu.Lock()
	leave := f.leave
	f.mu.Unlock()
	if leave == nil || f.isSingleNode() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, f.timing.leaseTTL)
	defer cancel()
	leave()
	select {
	case <-ctx.Done():
	case <-f.left:
	}
}

// isSingleNode reports whether the cluster has no other node.
func (f *Floating) isSingleNode() bool { return len(f.cfg.Nodes.Views()) <= 1 }

// isEligible reports whether this node can serve the address. The only node of a cluster retains the address
// even while it is not ready, so that clients get a "not ready" response instead of a timeout.
func (f *Floating) isEligible() bool {
	singleNode := f.isSingleNode()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.unusableReason == "" && (f.cfg.Ready() || singleNode && f.assigned)
}

// mayAcquire reports whether this node may acquire the lease if it is free. The node must be ready and able to
// use the address, and must not have promised it to another node. Unless it is the only node, it must also have
// run for one lease term, because its previous process may have made such a promise.
func (f *Floating) mayAcquire() bool {
	isNew := time.Since(f.started) < f.timing.leaseTTL && !f.isSingleNode()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.unusableReason == "" && f.cfg.Ready() && !isNew && !f.promised.active()
}

// hold keeps the address on this host under the lease, until the lease is lost or the node becomes
// ineligible.
func (f *Floating) hold(ctx context.Context, held *lease.Held) {
	f.mu.Lock()
	f.heldLease = held
	f.mu.Unlock()
	f.reconcile(ctx)
	tick := time.NewTicker(reconcileEvery)
	defer tick.Stop()
	for f.isEligible() {
		select {
		case <-tick.C:
			continue
		case <-ctx.Done():
		}
		break
	}
	lost := errors.Is(context.Cause(ctx), lease.ErrLost)
	if !lost && ctx.Err() != nil && f.isSingleNode() {
		f.retainAddressAfterExit()
		return
	}
	if !lost {
		f.awaitIdle(held.Until())
	}
	f.mu.Lock()
	f.heldLease = nil
	keepsAddress := lost && time.Until(f.grantedUntil) > 0
	f.mu.Unlock()
	if keepsAddress {
		f.log.WarnContext(ctx, "cannot renew floating address lease; keeping the address while no other node claims it")
		return
	}
	f.relinquish()
	if !lost {
		f.handOver(held.Lease()) //nolint:contextcheck // ctx is canceled
	}
}

// awaitIdle waits until no request is in flight, because removing the address would drop those requests.
// It waits for at most a second, and stops shortly before leaseExpiry.
func (f *Floating) awaitIdle(leaseExpiry time.Time) {
	if f.cfg.Idle == nil {
		return
	}
	end := time.NewTimer(min(time.Until(leaseExpiry.Add(-2*expiryMargin)), time.Second))
	defer end.Stop()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !f.cfg.Idle() {
		select {
		case <-tick.C:
		case <-end.C:
			return
		}
	}
}
