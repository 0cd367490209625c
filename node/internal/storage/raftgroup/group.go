package raftgroup

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// Config says whose replica it is and how it finds the others.
type Config struct {
	ID      string // of the node, and of its replica
	Dir     string // the node's folder
	Profile cluster.Profile
	Trust   cluster.PeerConfig // but for who is a member: the group itself knows that, too
	Nodes   *peer.Nodes
	// Known tells whether a node is a member by the list as it was last read; the ODB is not
	// asked for it.
	Known func(id string) (member, known bool)
	Clock func() time.Time // nil means time.Now
	// AsItIs reports whether no tables may be changed now; nil: they may.
	AsItIs func() bool
	InUse  func() bool  // reports whether the cluster's ODB is a replicated one; nil: always
	Log    *slog.Logger // nil means slog.Default()
}

// Group is the group of replicas as one node takes part in it. It does nothing while the
// ODB is another one.
type Group struct {
	cfg     Config
	log     *slog.Logger
	vouched vouched
	seen    seen

	mu      sync.RWMutex
	store   *opened   // nil: the ODB is another one
	left    []*opened // see linger
	failed  error     // why the replica could not be opened the last time
	running bool
}

// opened is a replica in use.
type opened struct {
	*replica.Store
	group *Group
	name  string // of the group
	queue *peer.Queue
	until time.Time // see linger
}

// New returns a group of which no replica is open.
func New(cfg Config) *Group {
	g := &Group{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "odb group")}
	g.vouched.ids = map[string]time.Time{}
	return g
}

// Folder returns where a node keeps its replica of a group; the first one has no name.
func Folder(dir, group string) string {
	if group == "" {
		return filepath.Join(dir, "replica")
	}
	return filepath.Join(dir, "replica-"+group)
}

// pace is how soon a silent leader is followed by another one.
func pace(p cluster.Profile) time.Duration {
	if p == cluster.Radio {
		return 3 * time.Second
	}
	return time.Second
}

// Open opens the node's replica of a group. A new one waits until the leader takes it in,
// which follows the list of members.
func (g *Group) Open(ctx context.Context, name string) (odb.Store, error) {
	q := peer.NewQueue(here(g.cfg.ID))
	s, err := replica.Open(ctx, replica.Config{
		ID: g.cfg.ID, Folder: Folder(g.cfg.Dir, name), Listener: q,
		Dial: func(ctx context.Context, address string) (net.Conn, error) { return g.dial(ctx, name, address) },
		Pace: pace(g.cfg.Profile), Clock: g.cfg.Clock, AsItIs: g.cfg.AsItIs, Log: g.cfg.Log,
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.failed = err; err != nil {
		return nil, errors.Join(err, q.Close())
	}
	o := &opened{Store: s, group: g, name: name, queue: q}
	g.store = o
	return o, nil
}

// Close closes the replica; the group goes on without it.
func (o *opened) Close() error {
	o.group.mu.Lock()
	if o.group.store == o {
		o.group.store = nil
	}
	o.group.mu.Unlock()
	if o.group.linger(o) {
		return nil
	}
	return o.Store.Close()
}

// Replica returns the node's replica; nil while the ODB is another one, or closed.
func (g *Group) Replica() *replica.Store {
	if o := g.open(); o != nil {
		return o.Store
	}
	return nil
}

// Leave has another node lead and ends what the others ask this one: it stops. Its own
// questions are answered until the replica is closed.
func (g *Group) Leave(ctx context.Context) {
	g.run(false)
	if err := g.letGo(time.Time{}, true); err != nil { //nolint:contextcheck // closing has no context
		g.log.DebugContext(ctx, "cannot close retired ODB replica", "error", err)
	}
	o := g.open()
	if o == nil {
		return
	}
	if err := o.HandOver(ctx); err != nil {
		g.log.InfoContext(ctx, "no other node has taken over ODB Raft leadership yet", "error", err)
	}
	_ = o.queue.Close() // it never fails
}

func (g *Group) open() *opened {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.store
}

// here is the address of a replica: the id of its node.
type here string

// Network implements net.Addr.
func (here) Network() string { return "signalbox" }

// String implements net.Addr.
func (h here) String() string { return string(h) }

// Found opens the replica of a box of which no node runs, and makes a new group of it when
// its folder has none. It reaches no other replica, so it can read and write only while
// the group has one voter.
func Found(ctx context.Context, dir, group, id string, log *slog.Logger) (*replica.Store, error) {
	return replica.Found(ctx, replica.Config{ID: id, Folder: Folder(dir, group), Log: log})
}
