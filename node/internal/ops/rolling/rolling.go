package rolling

import (
	"context"
	"log/slog"
	"time"

	"signalbox.internal/node/internal/runtime/drain"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/restartapi"
	"signalbox.internal/odb"
)

// The lease says which node drives a restart, so never two do.
const (
	leaseTTL = 10 * time.Second
	// idleEvery is how often a node looks whether there is something to carry on.
	idleEvery = 2 * time.Second
	// lookEvery is how often the driver looks at the node at work.
	lookEvery = 250 * time.Millisecond
	// forgottenAfter is when nobody goes on any more with what nobody went on with,
	// say after a power cut, or in an ODB that was restored.
	forgottenAfter = 15 * time.Minute
)

// Store is the part of the ODB that holds the state and the lease.
type Store interface {
	odb.Marks
	odb.Leases
}

// Cluster is how the nodes are seen and told from here. Nodes are named by id.
type Cluster interface {
	Topology(ctx context.Context) nodeapi.Topology
	// Look asks a node how it is. One that does not answer has no Started; an error
	// means that it is no member any more.
	Look(ctx context.Context, id string) (nodeapi.Node, error)
	// Refresh reads the list of members from the ODB.
	Refresh(ctx context.Context) error
	// SetRotation gives a node another rotation and has all nodes hear of it.
	SetRotation(ctx context.Context, id string, to odb.Rotation) error
	// RestartProcess has another node restart, unless the process that began at
	// started has ended. A [*peer.Refusal] says why it does not.
	RestartProcess(ctx context.Context, id string, started time.Time) error
}

// Config is what rolling restarts need of the node that they run on.
type Config struct {
	Node    string // its name
	Store   Store
	Cluster Cluster
	Active  func() bool  // it serves and is not about to stop: it may drive a restart
	Restart func() error // has it end gracefully, to be started again
	// Handover restarts a single node without downtime. It may be nil.
	Handover Handover
	// Work is the running work that such a handover waits for. It may be nil.
	Work *drain.Tracker
	// Drain is how long a stopping node waits for its work before it cancels it.
	Drain time.Duration
	// Ended is told of a restart that is over, by the node that drove it last.
	Ended func(restartapi.RollingRestart)
	Log   *slog.Logger
}

// Restarts begins, shows and ends rolling restarts, and carries them on: of all
// nodes on which it runs, the one that holds the lease drives. It may restart its own
// node in the middle; another one, or its next life, goes on.
type Restarts struct {
	cfg  Config
	wake chan struct{}
}

// New returns the rolling restarts of the cluster.
func New(cfg Config) *Restarts { return &Restarts{cfg: cfg, wake: make(chan struct{}, 1)} }

// Run looks for something to carry on until ctx ends.
func (r *Restarts) Run(ctx context.Context) error {
	tick := time.NewTicker(idleEvery)
	defer tick.Stop()
	for {
		if r.cfg.Active() {
			if err := r.carryOn(ctx); err != nil && ctx.Err() == nil && odb.KindOf(err) != odb.Conflict {
				r.cfg.Log.DebugContext(ctx, "cannot continue rolling restart", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-r.wake:
		}
	}
}

// lookNow has Run look now.
func (r *Restarts) lookNow() {
	select {
	case r.wake <- struct{}{}:
	default: // it is about to
	}
}

// carryOn drives a restart that is not over, when nobody else does.
func (r *Restarts) carryOn(ctx context.Context) error {
	now, _, err := load(ctx, r.cfg.Store)
	if err != nil || now.Over() {
		return err
	}
	lease, err := takeLease(ctx, r.cfg.Store, r.cfg.Node)
	if err != nil {
		return err
	}
	d := &driver{Restarts: r, heldLease: lease}
	defer d.release(ctx)
	var savedAt time.Time
	if d.now, savedAt, err = load(ctx, r.cfg.Store); err != nil || d.now.Over() {
		return err
	}
	if lease.forgotten(savedAt) {
		return d.forget(ctx, savedAt)
	}
	d.now.Driver = r.cfg.Node
	if err := d.save(ctx); err != nil {
		return err
	}
	return d.drive(ctx)
}
