package shared

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

// LeaseName is the lease whose holder has the data.
const LeaseName = "redis"

// lookEvery is how often a node looks who has the data, and whether it is alone.
const lookEvery = 100 * time.Millisecond

// ODB has the lease and the in-sync set. A node that is alone does not use it.
type ODB interface {
	odb.Leases
	odb.Marks
}

// Config is what a Shared needs.
type Config struct {
	Node   string // its name
	Data   *embedded.Data
	Leases ODB
	Nodes  *peer.Nodes
	Trust  cluster.PeerConfig
	Begun  <-chan struct{} // is closed when it is known who the other nodes are
	Log    *slog.Logger    // nil means slog.Default()
	// Route, if set, receives the commands of all nodes while this node is the holder, instead of
	// [Shared.Local]. It is called without any lock.
	Route func(ctx context.Context, commands ...[]string) ([]any, error)
}

// Shared does commands on the data of the cluster. Any number of goroutines may use it.
type Shared struct {
	cfg     Config
	log     *slog.Logger
	keeper  *lease.Keeper
	callers callers
	maxLag  time.Duration

	gate  sync.RWMutex // whoever uses the data as their holder has it for reading
	holds bool
	since time.Time   // of the present state
	held  *lease.Held // the last lease; nil for a node that is alone

	pending sync.WaitGroup           // calls that have run and may wait for acknowledgements
	honours sync.Map                 // by ID of a node that has followed this one: whether its version honours the in-sync set
	live    atomic.Bool              // this node has led or followed since it started
	elected record                   // on which the keeper last decided whether to take the lease
	missing atomic.Pointer[[]string] // the nodes without which it found that no node can take over

	reign    context.Context //nolint:containedctx // ends when this node does not have the data any more
	endReign context.CancelFunc

	turn     sync.Mutex // who has it begins or ends to have the data
	unleased bool       // this node has them without a lease

	busy     sync.Mutex             // who has it leads or follows
	line     atomic.Pointer[line]   // by which this node follows
	level    atomic.Int64           // when this node last had all that the holder had, in ns since 1970
	reliance atomic.Pointer[leader] // who relies on this node; nil: nobody did

	far   atomic.Pointer[far]
	leave atomic.Pointer[context.CancelFunc]
	left  chan struct{} // is closed when the node has given up the data
}

// New returns one that has no data before its Run.
func New(cfg Config) *Shared {
	s := &Shared{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "redis"), left: make(chan struct{}), since: time.Now(), maxLag: maxLag}
	s.keeper = lease.New(lease.Config{
		Store: cfg.Leases, Name: LeaseName, Holder: cfg.Node, Log: cfg.Log, Wants: s.wants, Succeeds: true, // it has the file of the data
		Work: s.hold,
	})
	return s
}

// Run has the data or follows whoever has them, until ctx ends.
func (s *Shared) Run(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-s.cfg.Begun:
	}
	defer s.callers.end()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.find(ctx) })
	g.Go(func() error { return s.follow(ctx) })
	g.Go(func() error { return s.watch(ctx) })
	g.Go(func() error {
		defer s.keeper.Watch(ctx) // to find the data where they are then
		defer close(s.left)
		taking, leave := context.WithCancel(ctx)
		defer leave()
		s.leave.Store(&leave)
		for taking.Err() == nil {
			if s.alone() {
				s.holdAlone(s.while(taking, s.alone))
			} else if err := s.keeper.Run(s.while(taking, func() bool { return !s.alone() })); err != nil {
				return err
			}
		}
		return nil
	})
	err := g.Wait()
	s.endUnleased(true) //nolint:contextcheck // ctx has ended, and the data still go to another node
	return err
}

// alone reports whether the cluster has no other node.
func (s *Shared) alone() bool { return len(s.cfg.Nodes.Views()) <= 1 }

// while returns a context that ends with ctx, or when something does not hold any more.
func (*Shared) while(ctx context.Context, holds func() bool) context.Context {
	ctx, end := context.WithCancel(ctx)
	go func() {
		defer end()
		tick := time.NewTicker(lookEvery)
		defer tick.Stop()
		for holds() {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
	}()
	return ctx
}

// Leave gives the data to another node, if there is one, and ends the connections of the
// others. It returns when that is done or ctx ends. A node that is alone goes on.
func (s *Shared) Leave(ctx context.Context) {
	leave := s.leave.Load()
	if leave == nil || s.alone() {
		return
	}
	(*leave)()
	select {
	case <-ctx.Done():
	case <-s.left:
	}
	s.endUnleased(true) //nolint:contextcheck // ctx has ended, and the data still go to another node
	s.callers.end()
}

// Do does commands as [remote.Single.Do] does.
func (s *Shared) Do(ctx context.Context, commands ...[]string) ([]any, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", remote.ErrAway, err)
	}
	if s.Holds() {
		return s.route(ctx, commands)
	}
	if to := s.far.Load(); to != nil {
		replies, err := to.Do(ctx, commands...)
		if slices.ContainsFunc(replies, func(r any) bool { return r == errAway }) { // it ran only part of a long pipeline
			return nil, fmt.Errorf("%w: %s stopped serving during the call", outcome(commands), to.name)
		}
		return replies, err
	}
	return nil, s.noHolder()
}
