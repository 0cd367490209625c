package mesh

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/lb"
	"signalbox.internal/lb/front"
	"signalbox.internal/lb/trunk"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/odb"
)

// followEvery is how often the balancer is held to what is known of the nodes.
const followEvery = 100 * time.Millisecond

// Config is what a mesh needs.
type Config struct {
	ID       string // of this node
	Trust    cluster.PeerConfig
	Profile  cluster.Profile
	Nodes    *peer.Nodes
	Balancer *lb.Balancer
	// OnlyHandsOn says that this node has not the role server: others answer its requests.
	OnlyHandsOn bool
	// Revision is that of the configuration that this node runs; fresh says that it comes
	// from the ODB, not from the node's disk.
	Revision func() (revision int64, fresh bool)
	// Incomplete reports that this node cannot run some deployed services. It may be nil.
	Incomplete func() bool
	// Plain says that the network between the nodes is trusted: requests go over it without
	// encryption to nodes that say so, too.
	Plain     bool
	MaxHeader int          // of a client's request, in bytes
	Log       *slog.Logger // nil means slog.Default()
}

// Mesh keeps a node's balancer in the cluster. Any number of goroutines may use it.
type Mesh struct {
	cfg    Config
	log    *slog.Logger
	server front.Server

	conns conns

	mu       sync.Mutex
	told     []backend             // what the balancer knows
	ways     map[way]*trunk.Dialer // to them
	stopping map[string]time.Time  // when a node, by id, said that it stops
	begun    time.Time             // when this node was told to enter the rotation
	outdone  time.Time             // since when it lacks the ODB that another node has; zero: it does not
	entered  bool
	left     bool // it stops, so its rotation stays what it is
}

// New returns a mesh; its balancer knows no other node yet, and its local backend is down.
func New(cfg Config) *Mesh {
	m := &Mesh{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "mesh"), stopping: map[string]time.Time{}}
	m.server = front.Server{Handler: cfg.Balancer.Member(), Log: m.log, FinishUnsafe: true, Limits: hopLimits(cfg.MaxHeader)}
	return m
}

// Run keeps the balancer at what is known of the nodes until ctx ends.
func (m *Mesh) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return m.cfg.Balancer.Run(ctx) })
	g.Go(func() error {
		tick := time.NewTicker(followEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-tick.C:
				m.Follow()
			}
		}
	})
	return g.Wait()
}

// Follow takes what is known of the nodes now.
func (m *Mesh) Follow() {
	m.mu.Lock()
	defer m.mu.Unlock()
	views := m.cfg.Nodes.Views()
	m.tellOthers(views)
	m.conns.keep(views)
	if m.left || !m.enters(views) {
		return
	}
	local := m.cfg.Balancer.Local()
	self := odb.Member{Rotation: odb.Online, Weight: odb.UsualWeight}
	if i := slices.IndexFunc(views, func(v member.View) bool { return v.Local }); i >= 0 {
		self = views[i].Member
	} else if local.State() != lb.Down {
		return // the list is not known any more: it stays as it was given
	}
	local.SetWeight(self.Weight)
	want, _ := rotationOf(self)
	if m.cfg.OnlyHandsOn {
		want = lb.Maintenance
	}
	if yields := m.yields(views); yields && want == lb.Up {
		if want = lb.Down; local.State() != want {
			m.log.Warn("the ODB is unavailable on this node but not on others; forwarding requests to them")
		}
	}
	if want == lb.Up && m.defers(views) {
		if want = lb.Down; local.State() != want {
			m.log.Warn("this node cannot run all deployed services; forwarding requests to other nodes")
		}
	}
	if local.State() != want {
		m.log.Info("rotation changed", "backend", string(want), "in_flight", m.cfg.Balancer.InFlight())
		local.SetState(want)
	}
}

// defers reports whether this node lacks services that another one may run. Without such a node
// it stays in rotation, so that the remaining services are available.
func (m *Mesh) defers(views []member.View) bool {
	return m.cfg.Incomplete != nil && m.cfg.Incomplete() && slices.ContainsFunc(views, func(v member.View) bool {
		state, _ := m.stateOf(v)
		return !v.Local && state == lb.Up && !v.Meta.Partial
	})
}

// rotationOf is the state that its rotation gives a member, and why it is not up.
func rotationOf(m odb.Member) (lb.State, string) {
	switch m.Rotation {
	case odb.Draining:
		return lb.Draining, "an administrator drained it"
	case odb.Maintenance:
		return lb.Maintenance, "an administrator put it into maintenance"
	default:
		return lb.Up, ""
	}
}
