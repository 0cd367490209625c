package autobackup

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/node/internal/connector/file"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const (
	leaseTTL    = 20 * time.Second // outlasts an election of the replicated ODB
	leaseWait   = 5 * time.Second  // for another run to finish
	headStart   = 30 * time.Second // of the node that wrote the last backup
	pollEvery   = time.Minute      // for changes of state by other nodes
	retryStart  = 5 * time.Second  // after a run could not start
	stopPoll    = 50 * time.Millisecond
	readTimeout = 10 * time.Second
)

// PartDatabases is the part of a backup that has the SQLite databases of services. A test restore does not store it.
const PartDatabases = "databases"

// ErrNoSpace means that a test restore was skipped to protect the disk's reserve.
var ErrNoSpace = errors.New("too little disk space")

// Archiver creates and checks the content of backups.
type Archiver interface {
	// Write streams a backup to w without recording it. Its error wraps that of w.
	Write(ctx context.Context, passphrase, by string, w io.Writer) (backup.Summary, error)
	// Verify reads a backup to its end and returns the service code that it lacks.
	Verify(ctx context.Context, passphrase string, r io.Reader) ([]odb.Package, error)
	// Record makes a verified backup the cluster's last one.
	Record(ctx context.Context, sum backup.Summary, bytes int64) error
	// TestRestore restores a backup whose parts have unpacked bytes, checks the result and removes
	// it. It returns [ErrNoSpace] if that would use the disk's reserve.
	TestRestore(ctx context.Context, passphrase string, r io.Reader, unpacked int64) error
	// CleanUp removes what an interrupted backup or test restore has left.
	CleanUp() error
}

// Store is the part of the ODB that the manager uses.
type Store interface {
	odb.Marks
	odb.Leases
}

// Config configures a [Manager]. All fields are required.
type Config struct {
	Node     string // the name of this node
	Cluster  string // the cluster's ID, in hexadecimal digits
	Dir      string // the data directory
	Store    Store
	Archiver Archiver
	Files    func(connection string) (system file.System, release func(), err error)
	Secrets  interface {
		Open(kind, name, pointer string, secret odb.Secret) (string, error)
	}
	Active func() bool // false while the node starts or stops
	// CheckSource returns an error if this node's copy of the ODB must not be backed up. Other nodes then
	// perform the runs that are due.
	CheckSource func() error
	Audit       func(action, outcome, subject, detail string)
	Now         func() time.Time
	Log         *slog.Logger
}

// Manager runs backup schedules. Every node has one, and a lease lets one of them work at a time.
// It is safe for concurrent use.
type Manager struct {
	*prometheus.CounterVec

	cfg      Config
	log      *slog.Logger
	snap     atomic.Pointer[odb.Snapshot]
	changed  chan struct{}
	requests chan request
	memory   sync.Mutex

	freeMemory func() // tests replace it
}

// request asks for a run of the schedule with an ID.
type request struct {
	id      string
	by      string      // the account; empty for a run that is due
	started func(error) // called at least once; the first call counts
}

// New returns a manager that does nothing until it runs.
func New(cfg Config) *Manager {
	return &Manager{
		cfg: cfg, log: cfg.Log.With("component", "backups"), changed: make(chan struct{}, 1), requests: make(chan request), freeMemory: debug.FreeOSMemory,
		CounterVec: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "signalbox_backup_operations_total",
			Help: "Operations of backup schedules on this node (backup, test_restore or retention), by outcome: done, failed or skipped.",
		}, []string{"schedule", "operation", "outcome"}),
	}
}

// Apply implements reconcile.Manager. A run in progress finishes with its previous definition.
func (m *Manager) Apply(_ context.Context, snap *odb.Snapshot) []odb.Problem {
	m.snap.Store(snap)
	m.wake()
	return nil
}

func (m *Manager) wake() {
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// Exclusive returns the lock that is held during a run. Whatever else derives the key of a backup
// on this node holds it too, so that the memory for that is needed only once.
func (m *Manager) Exclusive() *sync.Mutex { return &m.memory }

func (m *Manager) definitions() []odb.Named[*odb.BackupSpec] {
	if snap := m.snap.Load(); snap != nil {
		return odb.Each[*odb.BackupSpec](snap)
	}
	return nil
}

// Run performs due and requested runs, one at a time, until ctx is canceled.
func (m *Manager) Run(ctx context.Context) error {
	if err := m.cfg.Archiver.CleanUp(); err != nil {
		m.log.WarnContext(ctx, "cannot remove the files of an interrupted backup or test restore", "error", err)
	}
	for ctx.Err() == nil {
		timer := time.NewTimer(m.runDue(ctx))
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-m.changed:
		case r := <-m.requests:
			m.underLease(ctx, r)
		}
		timer.Stop()
	}
	return nil
}

// runDue performs the run that has been due the longest, and returns when to look again.
func (m *Manager) runDue(ctx context.Context) time.Duration {
	reading, cancel := context.WithTimeout(ctx, readTimeout)
	all, err := load(reading, m.cfg.Store, m.definitions()...)
	cancel()
	if err != nil { // the health model reports an unavailable ODB
		m.log.DebugContext(ctx, "cannot read the state of backup schedules", "error", err)
		return retryStart
	}
	now := m.cfg.Now()
	first, id := now.Add(pollEvery), ""
	for _, s := range all {
		due := instant.Earliest(s.nextBackup(now), s.nextTest(now))
		if !due.IsZero() && s.Last != nil && s.Last.Node != m.cfg.Node { // a folder may be local to that node
			due = due.Add(headStart)
		}
		if !due.IsZero() && due.Before(first) && m.checkResumed(&s) == nil {
			first, id = due, s.ID
		}
	}
	if first.After(now) {
		return first.Sub(now)
	}
	if m.cfg.Active() && m.cfg.CheckSource() == nil && m.underLease(ctx, request{id: id, started: func(error) {}}) {
		return 0
	}
	return retryStart
}

// underLease acquires the lease, handles a request and releases the lease. It reports whether a run
// took place and its result was stored.
func (m *Manager) underLease(ctx context.Context, r request) (done bool) {
	defer r.started(errBusy)
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	giveUp := time.AfterFunc(leaseWait, cancel)
	defer giveUp.Stop()
	_ = lease.New(lease.Config{ // Run returns no error
		Store: m.cfg.Store, Name: smallstate.BackupLease.Name(), Holder: m.cfg.Node, TTL: leaseTTL, Log: m.cfg.Log,
		Work: func(ctx context.Context, held *lease.Held) {
			defer cancel()
			if giveUp.Stop() && m.memory.TryLock() {
				defer m.memory.Unlock()
				watching.Go(func() { m.cancelOnStop(ctx, cancel) })
				done = m.handle(ctx, held, r)
			}
		},
	}).Run(ctx)
	return done
}

// cancelOnStop cancels a run as soon as the node starts to stop, while it can still write to the ODB.
func (m *Manager) cancelOnStop(ctx context.Context, cancel func()) {
	defer cancel()
	tick := time.NewTicker(stopPoll)
	defer tick.Stop()
	for ctx.Err() == nil && m.cfg.Active() {
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

// checkResumed returns a Conflict while the cluster's pause holds a schedule or its connection.
func (m *Manager) checkResumed(s *schedule) error {
	snap := m.snap.Load()
	if err := cmp.Or(snap.CheckResumed(kind, s.Name), snap.CheckResumed("outgoing", s.S.Connection)); err != nil {
		return odb.Errorf(odb.Conflict, "start backup", s.Name, "%w", err)
	}
	return nil
}

// handle reads the state again, because another node may have performed the run meanwhile.
func (m *Manager) handle(ctx context.Context, held *lease.Held, r request) bool {
	s, err := m.find(ctx, func(def odb.Definition) bool { return def.ID == r.id }, r.id)
	if err == nil && s.paused {
		err = errPaused(s.Name)
	} else if err == nil {
		err = cmp.Or(m.checkResumed(s), m.cfg.CheckSource())
	}
	if err != nil {
		r.started(err)
		return false
	}
	now := m.cfg.Now()
	isDue := func(t time.Time) bool { return !t.IsZero() && !t.After(now) }
	work := run{schedule: s, m: m, held: held, by: r.by, started: r.started}
	switch {
	case r.by != "":
		return work.perform(ctx, false)
	case isDue(s.nextBackup(now)):
		work.by = "schedule " + s.Name
		return work.perform(ctx, false)
	case isDue(s.nextTest(now)):
		return work.perform(ctx, true)
	}
	return false
}

// The values of the metric's label operation.
const (
	operationBackup    = "backup"
	operationTest      = "test_restore"
	operationRetention = "retention"
)

// report counts, logs and audits the result of an operation.
func (m *Manager) report(ctx context.Context, name, operation string, err error) {
	outcome, audited, detail := "done", odb.AuditDone, operation
	if err != nil {
		outcome, audited, detail = "failed", odb.AuditFailed, operation+": "+describe(err)
		m.log.WarnContext(ctx, "operation of a backup schedule failed", "schedule", name, "operation", operation, "error", describe(err))
	}
	if errors.Is(err, ErrNoSpace) {
		outcome = "skipped"
	}
	m.WithLabelValues(name, operation, outcome).Inc()
	m.cfg.Audit("scheduledBackup", audited, kind+"/"+name, detail)
}
