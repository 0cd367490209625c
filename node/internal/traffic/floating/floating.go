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
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

// LeaseName is the lease whose holder has the address.
const LeaseName = "floating"

// Config says which address is to be where.
type Config struct {
	Address   netip.Prefix // with its network; not valid: there is none
	Interface string       // that is to have it; empty: the one in its network
	Network   string       // "wired", "radio" or "bench"
	Node      string       // name of this node
	ID        string       // of this node
	Dir       string       // its folder, for what people are told to type
	Traffic   net.Addr     // of the port that clients reach by the address
	Leases    odb.Leases
	Nodes     *peer.Nodes
	Ready     func() bool     // whether this node answers clients, by itself or by others
	Idle      func() bool     // whether it has no request in hand; nil: that is not known
	Begun     <-chan struct{} // is closed when it is known who the other nodes are
	Log       *slog.Logger    // nil means slog.Default()
}

// pace is how fast all goes in a kind of network.
type pace struct {
	term time.Duration // of the lease, and of what nodes promise each other
	hear time.Duration // for the neighbours to say who has an address
}

func paceOf(network string) pace {
	if network == "radio" {
		return pace{term: 15 * time.Second, hear: 600 * time.Millisecond}
	}
	return pace{term: 4 * time.Second, hear: 100 * time.Millisecond}
}

// Floating has this node answer on the address when it is its turn. Any number of goroutines
// may use it.
type Floating struct {
	cfg     Config
	log     *slog.Logger
	pace    pace
	keeper  *lease.Keeper
	started time.Time

	mu       sync.Mutex
	held     *lease.Held // nil: this node has no lease
	backed   time.Time   // until then all others leave the address to this node, lease or not
	promised promise     // what this node left to another one
	asks     bool        // this node is asking the others to leave it the address
	resort   bool        // it does without those who are silent, see vacancy
	vacant   time.Time   // since when this node knows of nobody who could have the address
	received uint64      // packets, by the interface
	heard    time.Time   // when it last received one
	why      string      // what keeps this node from having it
	used     string      // the hardware address of another device that has it; empty: none
	on       bool        // this node has it

	kernel sync.Mutex // who has it puts the address on or takes it off; before mu
	card   card
	ends   time.Time // when the kernel takes the address off by itself
	told   int       // how often the neighbours were told
	tellAt time.Time // when they are told again

	leave func() // ends that this node takes the address
	left  chan struct{}
}

// New returns one that does nothing before its Run.
func New(cfg Config) *Floating {
	f := &Floating{
		cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "floating", "address", cfg.Address.Addr().String()),
		pace: paceOf(cfg.Network), started: time.Now(), vacant: time.Now(), left: make(chan struct{}),
	}
	f.keeper = lease.New(lease.Config{
		Store: cfg.Leases, Name: LeaseName, Holder: cfg.Node, TTL: f.pace.term, Alone: f.isAlone, Succeeds: true, Log: cmp.Or(cfg.Log, slog.Default()),
		Wants: func(time.Duration) bool { return f.mayTake() }, Work: f.hold,
	})
	return f
}

// Run has the address whenever it is this node's turn, until ctx ends.
func (f *Floating) Run(ctx context.Context) error {
	if !f.cfg.Address.IsValid() {
		close(f.left)
		return nil
	}
	select {
	case <-ctx.Done():
		close(f.left)
		return nil
	case <-f.cfg.Begun:
	}
	f.look()
	if !f.isAlone() {
		f.takeOff() // what the process before may have left
	}
	taking, leave := context.WithCancel(ctx)
	defer leave()
	f.mu.Lock()
	f.leave = leave
	f.mu.Unlock()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error {
		err := f.keeper.Run(taking)
		f.stepDown() //nolint:contextcheck // ctx has ended
		close(f.left)
		f.keeper.Watch(ctx) // to tell who has it
		return err
	})
	g.Go(func() error { f.every(taking, f.pace.term/8, f.withoutLease); return nil })
	g.Go(func() error { f.every(ctx, stepEvery, f.step); return nil })
	g.Go(func() error { f.every(ctx, lookEvery, func(context.Context) { f.look() }); return nil })
	return g.Wait()
}

// every calls do again and again until ctx ends.
func (*Floating) every(ctx context.Context, pause time.Duration, do func(context.Context)) {
	tick := time.NewTicker(pause)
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

// Leave gives the address to another node for good, if there is one. It returns when that one
// may take it, or could not be told in time.
func (f *Floating) Leave(ctx context.Context) {
	f.mu.Lock()
	leave := f.leave
	f.mu.Unlock()
	if leave == nil || f.isAlone() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, f.pace.term)
	defer cancel()
	leave()
	select {
	case <-ctx.Done():
	case <-f.left:
	}
}

// isAlone reports whether the cluster has no other node.
func (f *Floating) isAlone() bool { return len(f.cfg.Nodes.Views()) <= 1 }

// isAble reports whether this node could answer on the address. One that is alone keeps it also
// while it takes no requests, as nobody else could say so to clients.
func (f *Floating) isAble() bool {
	alone := f.isAlone()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.why == "" && (f.cfg.Ready() || alone && f.on)
}

// mayTake reports whether this node may take the lease when it is free: it can use it, and
// leaves the address to nobody. A node that has just started may have been asked to before.
func (f *Floating) mayTake() bool {
	isNew := time.Since(f.started) < f.pace.term && !f.isAlone()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.why == "" && f.cfg.Ready() && !isNew && !f.promised.holds()
}

// hold has the address by a lease, until that is lost or this node is not to have it.
func (f *Floating) hold(ctx context.Context, held *lease.Held) {
	f.mu.Lock()
	f.held = held
	f.mu.Unlock()
	f.step(ctx)
	tick := time.NewTicker(stepEvery)
	defer tick.Stop()
	for f.isAble() {
		select {
		case <-tick.C:
			continue
		case <-ctx.Done():
		}
		break
	}
	lost := errors.Is(context.Cause(ctx), lease.ErrLost)
	if !lost && ctx.Err() != nil && f.isAlone() {
		f.linger()
		return
	}
	if !lost {
		f.awaitIdle(held.Until())
	}
	f.mu.Lock()
	f.held = nil
	goesOn := lost && time.Until(f.backed) > 0
	f.mu.Unlock()
	if goesOn {
		f.log.WarnContext(ctx, "cannot renew floating address lease; keeping the address while no other node claims it")
		return
	}
	f.giveUp()
	if !lost {
		f.handOver(held.Lease()) //nolint:contextcheck // ctx has ended
	}
}

// awaitIdle waits a moment until this node has no request in hand: one that is not answered when
// the address goes is lost.
func (f *Floating) awaitIdle(until time.Time) {
	if f.cfg.Idle == nil {
		return
	}
	end := time.NewTimer(min(time.Until(until.Add(-2*late)), time.Second))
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
