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

// updateEvery is how often the balancer is updated from the member list.
const updateEvery = 100 * time.Millisecond

// Config configures a mesh.
type Config struct {
	ID       string // of this node
	Trust    cluster.PeerConfig
	Profile  cluster.Profile
	Nodes    *peer.Nodes
	Balancer *lb.Balancer
	// ForwardOnly means that this node lacks the server role, and forwards all its requests.
	ForwardOnly bool
	// Revision returns the revision of the active configuration. fromODB is false if it comes from
	// the node's disk instead of the ODB.
	Revision func() (revision int64, fromODB bool)
	// MissingServices reports that this node cannot run some deployed services. It may be nil.
	MissingServices func() bool
	MaxHeader       int          // of a client's request, in bytes
	Log             *slog.Logger // nil means slog.Default()
}

// Mesh connects a node's balancer to the cluster. It is safe for concurrent use.
type Mesh struct {
	cfg    Config
	log    *slog.Logger
	server front.Server

	conns peerConns

	mu           sync.Mutex
	remotes      []backend                  // as last passed to the balancer
	dialers      map[peerAddr]*trunk.Dialer // one per remote
	stopping     map[string]time.Time       // by node ID: when it announced its shutdown
	enterStarted time.Time                  // when EnterRotation was called
	odbLostAt    time.Time                  // since when this node lacks the ODB while another has it; zero otherwise
	entered      bool                       // this node has entered the rotation
	left         bool                       // this node is stopping, so its rotation state is final
}

// New returns a mesh. Its balancer has no remote backends yet, and the local one is down.
func New(cfg Config) *Mesh {
	m := &Mesh{cfg: cfg, log: cmp.Or(cfg.Log, slog.Default()).With("component", "mesh"), stopping: map[string]time.Time{}}
	m.server = front.Server{Handler: cfg.Balancer.Member(), Log: m.log, FinishUnsafe: true, BehindBalancer: true, Limits: peerConnLimits(cfg.MaxHeader)}
	return m
}

// Run runs the balancer and keeps it up to date until ctx is canceled.
func (m *Mesh) Run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return m.cfg.Balancer.Run(ctx) })
	g.Go(func() error {
		tick := time.NewTicker(updateEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-tick.C:
				m.UpdateBackends()
			}
		}
	})
	return g.Wait()
}

// UpdateBackends updates the balancer's backends from the current member list.
func (m *Mesh) UpdateBackends() {
	m.mu.Lock()
	defer m.mu.Unlock()
	views := m.cfg.Nodes.Views()
	m.updateRemotes(views)
	m.conns.closeNonMembers(views)
	if m.left || !m.tryEnterRotation(views) {
		return
	}
	local := m.cfg.Balancer.Local()
	self := odb.Member{Rotation: odb.Online, Weight: odb.UsualWeight}
	if i := slices.IndexFunc(views, func(v member.View) bool { return v.Local }); i >= 0 {
		self = views[i].Member
	} else if local.State() != lb.Down {
		return // the member list is unavailable; keep the last state
	}
	local.SetWeight(self.Weight)
	want, _ := rotationOf(self)
	if m.cfg.ForwardOnly {
		want = lb.Maintenance
	}
	if yields := m.shouldForwardForMissingODB(views); yields && want == lb.Up {
		if want = lb.Down; local.State() != want {
			m.log.Warn("the ODB is unavailable on this node but not on others; forwarding requests to them")
		}
	}
	if want == lb.Up && m.shouldForwardForMissingServices(views) {
		if want = lb.Down; local.State() != want {
			m.log.Warn("this node cannot run all deployed services; forwarding requests to other nodes")
		}
	}
	if local.State() != want {
		m.log.Info("rotation changed", "backend", string(want), "in_flight", m.cfg.Balancer.InFlight())
	}
	if want == lb.Down {
		local.Yield() // the other nodes can fail before the next update
	} else {
		local.SetState(want)
	}
}

// shouldForwardForMissingServices reports whether this node should leave the rotation and forward
// its requests, because it cannot run some deployed services and another available node reports no
// missing services. If no such node exists, this node stays in rotation so that its remaining
// services are available.
func (m *Mesh) shouldForwardForMissingServices(views []member.View) bool {
	return m.cfg.MissingServices != nil && m.cfg.MissingServices() && slices.ContainsFunc(views, func(v member.View) bool {
		state, _ := m.stateOf(v)
		return !v.Local && state == lb.Up && !v.Meta.Partial
	})
}

// rotationOf returns the backend state for a member's rotation setting, and the reason if it is
// not up.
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
