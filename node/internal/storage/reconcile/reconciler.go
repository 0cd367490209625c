package reconcile

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

// loadTimeout is how long the ODB may take to tell all definitions.
const loadTimeout = time.Minute

// lookEvery is how often the ODB is asked for its revision; hints come sooner.
const lookEvery = time.Second

// Manager is a part of the node that follows the configuration. Apply is
// level-triggered and idempotent; what cannot be put into force is reported and
// does not stop the rest.
type Manager interface {
	Apply(ctx context.Context, snap *odb.Snapshot) []odb.Problem
}

// ODB is where configurations come from.
type ODB interface {
	// Look asks for the newest revision. What it finds holds for all parts of the node.
	Look(ctx context.Context) (int64, error)
	// Read returns all definitions.
	Read(ctx context.Context) (*odb.Snapshot, error)
	// Level is an error when the node has served a newer revision.
	Level(revision int64) error
	// Know notes a revision that the node has in force.
	Know(revision int64)
	// Heard notes a revision that another node tells of.
	Heard(revision int64)
	// Health returns since when the ODB is up, or away and why.
	Health() (since time.Time, why error)
}

// Config says what follows which ODB. What is nil is not called.
type Config struct {
	ODB      ODB
	Managers []Manager // in the order in which they get a configuration
	Log      *slog.Logger
	// Prepare is called once, when the ODB is there and before its configuration
	// is loaded; again after an error.
	Prepare func(ctx context.Context) error
	// OnRead is told of each configuration that is in force and was read from the ODB
	// whole.
	OnRead func(snap *odb.Snapshot)
	// Prime is told of each configuration that was read and is about to be put into
	// force, and may make a little time for that.
	Prime func(ctx context.Context, snap *odb.Snapshot)
	// Pause reads the cluster's pause, which every snapshot then carries.
	Pause func(ctx context.Context) (*odb.Pause, error)
	// Controls does the same for the controls of channels.
	Controls func(ctx context.Context) (map[string]odb.ChannelControl, error)
	// Migrated reports whether the stored definitions follow the current defaults. Until they do,
	// the managers get each configuration through BeforeMigration.
	Migrated        func(ctx context.Context) (bool, error)
	BeforeMigration func(snap *odb.Snapshot) *odb.Snapshot
	// OnAdvance is told of each new state.
	OnAdvance func(revision int64, problems []odb.Problem, problemsChanged bool)
}

// Reconciler makes the managers follow the ODB: it polls the revision, loads the
// next snapshot and hands it to each of them in order.
type Reconciler struct {
	cfg Config
	log *slog.Logger
	// Only Step and what it calls touch these.
	prepared  bool
	pauseRead bool
	read      bool          // the configuration in force was read from the ODB whole
	reset     atomic.Bool   // see Reset
	returning atomic.Bool   // the current Step has started while the ODB was unavailable
	kick      chan struct{} // a hint: look now

	mu       sync.Mutex
	snap     *odb.Snapshot
	problems []odb.Problem
	advanced chan struct{} // closed and replaced with each new snapshot, and with each look that failed
	lastErr  error         // of the last look at the ODB; nil while it is up
	failing  time.Time     // since when there is one
	round    time.Time     // when the last round of Run began
}

// New returns a reconciler with an empty configuration; no manager has seen it.
func New(cfg Config) (*Reconciler, error) {
	empty, err := odb.NewSnapshot(0, nil)
	if err != nil {
		return nil, err
	}
	return &Reconciler{
		cfg: cfg, log: cfg.Log.With("component", "reconciler"),
		kick: make(chan struct{}, 1), snap: empty, advanced: make(chan struct{}), round: time.Now(),
	}, nil
}

// Run follows the ODB until ctx ends. While the ODB is away the node keeps its
// last good configuration.
func (r *Reconciler) Run(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	for {
		r.mu.Lock()
		r.round = time.Now()
		r.mu.Unlock()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		case <-r.kick:
		}
		_ = r.Step(ctx) // it is logged and kept
	}
}

// LastRound returns when the last round of Run began.
func (r *Reconciler) LastRound() time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.round
}

// Step brings the node to the newest revision.
func (r *Reconciler) Step(ctx context.Context) error {
	_, away := r.cfg.ODB.Health()
	r.returning.Store(away != nil)
	defer r.returning.Store(false)
	err := r.advance(ctx)
	if err != nil && ctx.Err() != nil {
		return err // it says nothing of the ODB
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil && r.lastErr == nil {
		r.failing = time.Now()
		if _, away := r.cfg.ODB.Health(); away == nil {
			r.log.WarnContext(ctx, "cannot read configuration; keeping the last good one", "error", err)
		}
	}
	if r.lastErr = err; err != nil {
		r.wake() // who waits for a revision need not wait for an ODB that is away
	}
	return err
}

// wake lets those who wait look again. r.mu is held.
func (r *Reconciler) wake() {
	close(r.advanced)
	r.advanced = make(chan struct{})
}

// Health returns since when the ODB is up, or down with the reason.
func (r *Reconciler) Health() (since time.Time, err error) {
	if since, why := r.cfg.ODB.Health(); why != nil {
		return since, why
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lastErr != nil {
		return r.failing, r.lastErr
	}
	since, _ = r.cfg.ODB.Health()
	return since, nil
}

// Reset makes the ODB's configuration replace the active one, even if its revision is the same or lower.
func (r *Reconciler) Reset() {
	r.reset.Store(true)
	r.Hint()
}

func (r *Reconciler) advance(ctx context.Context) error {
	if r.reset.Swap(false) {
		r.read = false
		r.cfg.ODB.Know(0)
	}
	rev, err := r.cfg.ODB.Look(ctx)
	if err == nil && !r.prepared && r.cfg.Prepare != nil {
		err = r.cfg.Prepare(ctx)
		r.prepared = err == nil
		if err == nil || unwritable(err) { // a full disk keeps nothing from being read
			rev, err = r.cfg.ODB.Look(ctx)
		}
	}
	if err != nil {
		return errors.Join(err, r.retry(ctx))
	}
	return r.follow(ctx, rev)
}

// follow activates a revision with the stored pause and controls, unless all three are active.
func (r *Reconciler) follow(ctx context.Context, rev int64) error {
	controls, err := r.readControls(ctx)
	if err != nil {
		return err
	}
	pause, err := r.readPause(ctx)
	if err != nil {
		return err
	}
	migrated, err := r.isMigrated(ctx)
	if err != nil {
		return err
	}
	if current := r.Snapshot(); r.read && rev == current.Revision() && rev != 0 && migrated != current.IsUnmigrated() {
		if pause != current.Pause() || !maps.Equal(controls, current.ChannelControls()) {
			return r.activate(ctx, current.WithPause(pause).WithChannelControls(controls), nil)
		}
		if r.retryDue() {
			return r.force(ctx, current, nil)
		}
		return nil
	}
	snap, err := r.load(ctx)
	problems, err := unreadable(snap, err)
	if err == nil {
		err = r.cfg.ODB.Level(snap.Revision())
	}
	if err != nil {
		return err
	}
	if !migrated {
		snap = r.cfg.BeforeMigration(snap)
	}
	if r.cfg.Prime != nil {
		r.cfg.Prime(ctx, snap)
	}
	return r.activate(ctx, snap.WithPause(pause).WithChannelControls(controls), problems)
}

// isMigrated asks the ODB until a migrated configuration is active. It must precede reading the configuration.
func (r *Reconciler) isMigrated(ctx context.Context) (bool, error) {
	if r.cfg.Migrated == nil || r.read && !r.Snapshot().IsUnmigrated() {
		return true, nil
	}
	ctx, cancel := context.WithTimeout(ctx, pauseTimeout)
	defer cancel()
	return r.cfg.Migrated(ctx)
}

// activate applies a configuration that was read from the ODB.
func (r *Reconciler) activate(ctx context.Context, snap *odb.Snapshot, problems []odb.Problem) error {
	if err := r.force(ctx, snap, problems); err != nil {
		return err
	}
	r.cfg.ODB.Know(snap.Revision())
	if r.read = len(problems) == 0; r.read && r.cfg.OnRead != nil {
		r.cfg.OnRead(snap)
	}
	return nil
}

func unwritable(err error) bool {
	_, ok := errors.AsType[*odb.Unwritable](err)
	return ok
}

// retry tries again what is not in force, though the ODB is away: another node may
// have come that has a package, or a connection's far side.
func (r *Reconciler) retry(ctx context.Context) error {
	current := r.Snapshot()
	if current.Revision() == 0 || !r.retryDue() {
		return nil
	}
	unread := slices.DeleteFunc(slices.Clone(r.Problems()), func(p odb.Problem) bool { return p.Kind != "" })
	return r.force(ctx, current, unread)
}

// Serve puts a configuration into force that was kept from an earlier life of the
// node, until the ODB's can be had.
func (r *Reconciler) Serve(ctx context.Context, snap *odb.Snapshot, err error) error {
	problems, err := unreadable(snap, err)
	if err != nil {
		return err
	}
	return r.force(ctx, snap, problems)
}

// force hands a configuration to the managers.
func (r *Reconciler) force(ctx context.Context, snap *odb.Snapshot, problems []odb.Problem) error {
	for _, m := range r.cfg.Managers {
		problems = append(problems, m.Apply(ctx, snap)...)
	}
	if ctx.Err() != nil {
		return ctx.Err() // cut short: what was reported is not what is so
	}
	r.publish(ctx, snap, problems)
	return nil
}

// load reads all definitions: not for ever, lest a server that stops answering in
// the middle keeps the node from everything else.
func (r *Reconciler) load(ctx context.Context) (*odb.Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	return r.cfg.ODB.Read(ctx)
}

// unreadable makes problems of the definitions that this program cannot read,
// written by a newer one perhaps: the others are put into force all the same.
func unreadable(snap *odb.Snapshot, err error) ([]odb.Problem, error) {
	e, ok := errors.AsType[*odb.Error](err)
	if snap == nil || !ok || e.Kind != odb.Invalid {
		return nil, err
	}
	var problems []odb.Problem
	for _, f := range e.Faults {
		problems = append(problems, odb.Problem{Reason: f.Message})
	}
	return problems, nil
}

// retryDue reports whether a definition waits for being tried again.
func (r *Reconciler) retryDue() bool { return len(r.Problems()) > 0 }

func (r *Reconciler) publish(ctx context.Context, snap *odb.Snapshot, problems []odb.Problem) {
	r.mu.Lock()
	changed := !slices.Equal(problems, r.problems)
	if r.cfg.OnAdvance != nil && (changed || snap.Revision() != r.snap.Revision()) {
		defer r.cfg.OnAdvance(snap.Revision(), problems, changed) // after the lock is free
	}
	defer r.mu.Unlock()
	if snap.Revision() != r.snap.Revision() {
		r.log.InfoContext(ctx, "configuration applied", "revision", snap.Revision(), "definitions", snap.Len(), "problems", len(problems))
	}
	if changed {
		for _, p := range problems {
			r.log.WarnContext(ctx, "cannot apply definition", "kind", p.Kind, "name", p.Name, "reason", p.Reason)
		}
	}
	r.snap, r.problems = snap, problems
	r.wake()
}

// Snapshot returns the configuration in force.
func (r *Reconciler) Snapshot() *odb.Snapshot {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.snap
}

// Problems returns what could not be put into force.
func (r *Reconciler) Problems() []odb.Problem {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.problems
}

// Hint says that the ODB may have something new.
func (r *Reconciler) Hint() {
	select {
	case r.kick <- struct{}{}:
	default: // a hint waits already
	}
}

// Heard is told of a revision that somebody says the ODB is at.
func (r *Reconciler) Heard(revision int64) {
	r.mu.Lock()
	newer := revision > r.snap.Revision()
	r.mu.Unlock()
	if newer {
		r.cfg.ODB.Heard(revision)
		r.Hint()
	}
}

// Changed hints at a new revision and returns when it is in force, or when the ODB
// is away and it cannot be known.
func (r *Reconciler) Changed(ctx context.Context, revision int64) error {
	for looked := false; ; looked = true {
		r.mu.Lock()
		snap, advanced, lastErr := r.snap, r.advanced, r.lastErr
		r.mu.Unlock()
		switch {
		case snap.Revision() >= revision:
			return nil
		case looked && odb.KindOf(lastErr) == odb.Unavailable:
			return fmt.Errorf("wait for revision %d, now at %d: %w", revision, snap.Revision(), lastErr)
		case !looked:
			r.Hint()
		}
		select {
		case <-advanced:
		case <-ctx.Done():
			return fmt.Errorf("wait for revision %d, now at %d: %w (last error: %v)", revision, snap.Revision(), ctx.Err(), lastErr) //nolint:errorlint // the second is for reading only
		}
	}
}
