package raftgroup

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/replica/comparison"
)

// Config identifies the node's replica and configures how it reaches the other replicas.
type Config struct {
	ID      string // of the node and its replica
	Dir     string // the data directory
	Profile cluster.Profile
	Trust   cluster.PeerConfig // its Member check is replaced by one that also consults the group
	Nodes   *peer.Nodes
	// Control returns the address at which others reach this node. It is nil on a witness.
	Control func() string
	// IsMember reports whether a node is a member according to the cached member list. It does not
	// query the ODB.
	IsMember func(id string) (member, known bool)
	Clock    func() time.Time // nil means time.Now
	// ClockUnchecked is [replica.Config.ClockUnchecked].
	ClockUnchecked func() bool
	// NoMigrate reports whether schema migrations are currently forbidden; nil allows them.
	NoMigrate func() bool
	InUse     func() bool  // reports whether the cluster's ODB is a replicated one; nil: always
	Log       *slog.Logger // nil means slog.Default()

	// OnOutvoted is called when this node's replica turns out to differ from the majority's. It is nil on a witness.
	OnOutvoted func(ctx context.Context)
	// OnRescue is [replica.Config.OnRecovery]. It is nil on a witness.
	OnRescue RescueFunc

	Witness  bool                    // this member is a witness
	Unlisted func() []member.Contact // reachable nodes that Nodes lacks; may be nil
}

// Group manages this node's membership in the Raft group that replicates the ODB. It is idle unless
// the ODB is replicated.
type Group struct {
	cfg       Config
	log       *slog.Logger
	confirmed confirmedMemberCache
	view      viewCache
	removal   removalChecks
	sightings sync.Map     // by node ID: the latest sighting of a removed node
	rescuing  sync.RWMutex // locked during a rescue, which drops the witnesses and adds them again
	endpoints sync.Map     // by node ID: the control address in its latest handshake

	removedNames sync.Map // by node ID; unlike the roster, it includes removed nodes

	mu      sync.RWMutex
	current *openReplica   // nil unless a replica is in use
	retired []*openReplica // see retireIfMoved
	openErr error          // of the last attempt to open the replica
	running bool
}

// openReplica is an open replica and the queue of its inbound connections.
type openReplica struct {
	*replica.Store
	comparer comparison.Replica
	group    *Group
	name     string // of the group
	queue    *peer.Queue
	closeAt  time.Time // see retireIfMoved
}

// New returns a Group with no open replica.
func New(cfg Config) *Group {
	g := &Group{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "odb group")}
	g.confirmed.expiresAt = map[string]time.Time{}
	g.removal.next = map[member.Contact]time.Time{}
	g.removal.notices = make(chan removalReply, maxPendingNotices)
	return g
}

// ReplicaDir returns the directory, inside the data directory dir, of the node's replica of the
// named group. A cluster's first group has an empty name.
func ReplicaDir(dir, group string) string {
	if group == "" {
		return filepath.Join(dir, "replica")
	}
	return filepath.Join(dir, "replica-"+group)
}

// StoredGroups returns the names of the groups that have a replica in a data directory.
func StoredGroups(dir string) (groups []string) {
	entries, _ := os.ReadDir(dir) //nolint:errcheck // an unreadable directory has none
	for _, e := range entries {
		if name, group, _ := strings.Cut(e.Name(), "-"); name == "replica" && e.IsDir() {
			groups = append(groups, group)
		}
	}
	return groups
}

// baseInterval returns the unit of the replica's timeouts and intervals ([replica.Config.Pace]) for a
// network profile.
func baseInterval(p cluster.Profile) time.Duration {
	if p == cluster.Radio {
		return 3 * time.Second
	}
	return time.Second
}

// electionTimeout returns how soon an unresponsive leader is replaced.
func electionTimeout(p cluster.Profile) time.Duration {
	if p == cluster.Patient {
		return 5 * time.Second
	}
	return baseInterval(p)
}

// Open opens the node's replica of the named group. A new replica waits until the leader adds it,
// which happens once the node is in the cluster's member list.
func (g *Group) Open(ctx context.Context, name string) (odb.Store, error) {
	q := peer.NewQueue(nodeAddr(g.cfg.ID))
	var comparer comparison.Replica
	ctx = comparison.WithReceiver(ctx, func(r comparison.Replica) { comparer = r })
	s, err := replica.Open(ctx, replica.Config{
		ID: g.cfg.ID, Folder: ReplicaDir(g.cfg.Dir, name), Listener: q,
		Dial:     func(ctx context.Context, address string) (net.Conn, error) { return g.dial(ctx, name, address) },
		Endpoint: g.cfg.Control, OnEndpoint: func(id, endpoint string) { g.endpoints.Store(id, endpoint) },
		Pace: baseInterval(g.cfg.Profile), ElectionTimeout: electionTimeout(g.cfg.Profile),
		Clock: g.cfg.Clock, ClockUnchecked: g.cfg.ClockUnchecked, AsItIs: g.cfg.NoMigrate, OnRecovery: g.cfg.OnRescue, Log: g.cfg.Log,
	})
	g.mu.Lock()
	defer g.mu.Unlock()
	g.openErr = err
	if err != nil {
		return nil, errors.Join(err, q.Close())
	}
	o := &openReplica{Store: s, comparer: comparer, group: g, name: name, queue: q}
	g.current = o
	return o, nil
}

// Close closes the replica, or defers closing if other members may still need it; see
// [Group.retireIfMoved]. The other members continue.
func (o *openReplica) Close() error {
	o.group.mu.Lock()
	if o.group.current == o {
		o.group.current = nil
	}
	o.group.mu.Unlock()
	if o.group.retireIfMoved(o) {
		return nil
	}
	return o.Store.Close()
}

// Replica returns the node's replica, or nil if it is closed or the ODB is not replicated.
func (g *Group) Replica() *replica.Store {
	if o := g.currentReplica(); o != nil {
		return o.Store
	}
	return nil
}

// EpochID returns the current epoch in the form of [replica.EpochOf], or "" without a running replica.
func (g *Group) EpochID() string {
	if r := g.Replica(); r != nil {
		if _, id, err := r.Epoch(); err == nil {
			return strconv.FormatUint(id, 16)
		}
	}
	return ""
}

// RescueID identifies the latest rescue of the running replica. It is empty if there was none.
func (g *Group) RescueID() string {
	if r := g.Replica(); r != nil {
		if number, id, err := r.Epoch(); err == nil && number > 0 {
			return "rescue " + strconv.FormatUint(id, 16)
		}
	}
	return ""
}

// Leave prepares for shutdown: it transfers leadership and stops accepting connections. This
// node's own calls work until the replica is closed.
func (g *Group) Leave(ctx context.Context) {
	g.setRunning(false)
	if err := g.closeRetired(time.Time{}, true); err != nil { //nolint:contextcheck // closing has no context
		g.log.DebugContext(ctx, "cannot close retired ODB replica", "error", err)
	}
	o := g.currentReplica()
	if o == nil {
		return
	}
	if err := o.HandOver(ctx); err != nil {
		g.log.InfoContext(ctx, "no other node has taken over ODB Raft leadership yet", "error", err)
	}
	_ = o.queue.Close() // it never fails
}

// currentReplica returns the replica that is in use, or nil if there is none.
func (g *Group) currentReplica() *openReplica {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.current
}

// nodeAddr is the address of a replica, which is its node's ID.
type nodeAddr string

// Network implements net.Addr.
func (nodeAddr) Network() string { return "signalbox" }

// String implements net.Addr.
func (a nodeAddr) String() string { return string(a) }

// OpenOrBootstrap opens the replica of a stopped node, and bootstraps a new group if the directory
// has none. It contacts no other replica, so it can read and write only while the group has a
// single voter.
func OpenOrBootstrap(ctx context.Context, dir, group, id string, log *slog.Logger) (*replica.Store, error) {
	return replica.Found(ctx, replica.Config{ID: id, Folder: ReplicaDir(dir, group), Log: log})
}
