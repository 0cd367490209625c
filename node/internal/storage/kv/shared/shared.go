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
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

// pollInterval is how often a node checks which node is the primary, and whether the
// cluster has other nodes.
const pollInterval = 100 * time.Millisecond

// ODB stores the lease and the in-sync set. A single node does not use it.
type ODB interface {
	odb.Leases
	odb.Marks
}

// Config configures a Shared.
type Config struct {
	Node         string // this node's name
	Data         *embedded.Data
	Leases       ODB
	Nodes        *peer.Nodes
	Trust        cluster.PeerConfig
	MembersKnown <-chan struct{} // closed once the cluster's members are known
	Log          *slog.Logger    // nil means slog.Default()
	// Route, if set, receives the commands of all nodes while this node is the primary, instead of
	// [Shared.Local]. It is called without any lock.
	Route func(ctx context.Context, commands ...[]string) ([]any, error)
}

// Shared is the embedded Redis that a cluster's nodes share. It runs commands on the primary, the one
// node that serves the data; the other nodes are followers. It is safe for concurrent use.
type Shared struct {
	cfg     Config
	log     *slog.Logger
	elector *lease.Keeper // acquires and renews the lease
	inbound connSet
	maxLag  time.Duration

	mu        sync.RWMutex // guards the next three fields; read-locked while commands execute
	isPrimary bool
	since     time.Time   // when isPrimary last changed
	heldLease *lease.Held // the last lease; nil on a single node

	pending          sync.WaitGroup           // calls that have run and may wait for acknowledgements
	syncedSinceStart atomic.Bool              // it has been the primary or a follower since it started
	electionRecord   inSyncRecord             // the record that the last election was based on
	awaited          atomic.Pointer[[]string] // the nodes that the last election had to wait for

	primaryCtx    context.Context // canceled when this node steps down
	cancelPrimary context.CancelFunc

	transitionMu sync.Mutex // serializes promote and stepDown
	unleased     bool       // this node is the primary although its lease has expired

	roleMu     sync.Mutex                      // held while this node is the primary or a follower
	upstream   atomic.Pointer[replicationConn] // nil unless this node is following
	lastInSync atomic.Int64                    // when this node was last in sync with the primary, in Unix nanoseconds
	promise    atomic.Pointer[promise]         // this node's promise not to take over; nil if none

	vacantSince atomic.Pointer[time.Time] // when a call first found no primary; nil once there is one

	client atomic.Pointer[primaryClient]      // nil unless another node is the primary
	leave  atomic.Pointer[context.CancelFunc] // stops competing for the lease
	left   chan struct{}                      // closed once this node has stepped down and stopped competing for the lease

	// handedOver is set when the primary leaves. It then does not follow its successor, because joining the
	// in-sync set just before it exits would delay all writes by maxLag.
	handedOver atomic.Bool
}

// New returns a Shared that serves no commands until [Shared.Run] is called.
func New(cfg Config) *Shared {
	s := &Shared{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "redis"), left: make(chan struct{}), since: time.Now(), maxLag: maxLag}
	s.elector = lease.New(lease.Config{
		Store: cfg.Leases, Name: smallstate.RedisLease.Name(), Holder: cfg.Node, Log: cfg.Log, Wants: s.shouldAcquire, Succeeds: true, // only this process has the node's data file
		Work: s.serveAsPrimary,
	})
	return s
}

// Run serves the data as the primary, or replicates from the primary, until ctx ends.
func (s *Shared) Run(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-s.cfg.MembersKnown:
	}
	defer s.inbound.closeAll()
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.trackPrimary(ctx) })
	g.Go(func() error { return s.follow(ctx) })
	g.Go(func() error { return s.watchLease(ctx) })
	g.Go(func() error {
		defer s.elector.Watch(ctx) // after Leave, calls must still find the primary
		defer close(s.left)
		electCtx, leave := context.WithCancel(ctx)
		defer leave()
		s.leave.Store(&leave)
		for electCtx.Err() == nil {
			if s.isSingleNode() {
				s.serveAsSingleNode(s.contextWhile(electCtx, s.isSingleNode))
			} else if err := s.elector.Run(s.contextWhile(electCtx, func() bool { return !s.isSingleNode() })); err != nil {
				return err
			}
		}
		return nil
	})
	err := g.Wait()
	s.stepDownIfUnleased(true) //nolint:contextcheck // the handover outlives ctx
	return err
}

// isSingleNode reports whether the cluster has no other node.
func (s *Shared) isSingleNode() bool { return len(s.cfg.Nodes.Views()) <= 1 }

// contextWhile returns a child of ctx that is canceled once cond returns false.
func (*Shared) contextWhile(ctx context.Context, cond func() bool) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		tick := time.NewTicker(pollInterval)
		defer tick.Stop()
		for cond() {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
	}()
	return ctx
}

// Leave hands the primary role over to another node and closes the inbound connections. It
// returns when the handover is complete or ctx ends. In a single-node cluster it does nothing, and
// the node continues to serve.
func (s *Shared) Leave(ctx context.Context) {
	leave := s.leave.Load()
	if leave == nil || s.isSingleNode() {
		return
	}
	hadFollowers := s.IsPrimary() && len(s.cfg.Data.Followers(0)) > 0
	if hadFollowers {
		s.handedOver.Store(true)
	}
	(*leave)()
	select {
	case <-ctx.Done():
	case <-s.left:
	}
	s.stepDownIfUnleased(true) //nolint:contextcheck // the handover outlives ctx
	if hadFollowers {
		s.awaitDisconnects(ctx)
	}
	s.inbound.closeAll()
}

// doOnce makes one attempt to run commands, without retries. It runs them on this node if it is the primary,
// and otherwise sends them through client, which is nil if no primary is known.
func (s *Shared) doOnce(ctx context.Context, client *primaryClient, commands [][]string) ([]any, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", remote.ErrUnavailable, err)
	}
	if s.IsPrimary() {
		return s.route(ctx, commands)
	}
	if client != nil {
		replies, err := client.Do(ctx, commands...)
		if slices.ContainsFunc(replies, func(r any) bool { return r == notPrimaryReply }) { // it ran only part of a long pipeline
			return nil, fmt.Errorf("%w: %s stopped serving during the call", unconfirmedError(commands), client.name)
		}
		return replies, err
	}
	return nil, s.noPrimaryError()
}
