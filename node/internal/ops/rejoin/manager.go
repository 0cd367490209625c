package rejoin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/internal/storage/durable"
	"signalbox.internal/node/internal/storage/lastgood"
	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/node/internal/storage/reconcile"
	"signalbox.internal/node/internal/telemetry/audit"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
)

const (
	// reportSuffix names the file, next to a merged database, with its finding. An empty one needs no attention.
	reportSuffix  = ".report"
	checkInterval = time.Second
	retryInterval = 10 * time.Second
)

// Manager is one node's side. All exported fields are required. It is safe for concurrent use.
type Manager struct {
	Node       string
	Store      *link.Link
	Durable    *durable.Store
	Ring       *security.Keyring
	Encrypted  func(context.Context, odb.Once) (odb.Once, error) // encrypts a record with the cluster's current key
	Cache      *lastgood.Cache
	Audit      *audit.Writer
	Letters    *deadletter.Store
	Reconciler *reconcile.Reconciler
	Nodes      *peer.Nodes
	Replica    func() *replica.Store // may return nil
	Announce   func(context.Context) // has the other nodes reload accounts and tokens
	Log        *slog.Logger

	Hold func(context.Context, pause.Database) error // see [pause.Stopped.HoldReverted]

	failures sync.Map // by path: why the last merge failed
	problems atomic.Pointer[[]odb.Problem]
}

// Run merges superseded replicas until ctx is canceled.
func (m *Manager) Run(ctx context.Context) error {
	retryAt := map[string]time.Time{}
	for {
		m.followAccess(ctx)
		for _, path := range m.superseded() {
			if _, err := hostfs.ReadFile(path + reportSuffix); !errors.Is(err, fs.ErrNotExist) || time.Now().Before(retryAt[path]) {
				continue
			}
			if _, seen := retryAt[path]; !seen { // the rescue has already decided which configuration applies
				retryAt[path] = time.Time{}
				m.Reconciler.Reset()
			}
			if _, err := m.Reconciler.Health(); err != nil {
				continue
			}
			if err := m.merge(ctx, path); err != nil && ctx.Err() == nil {
				m.Log.WarnContext(ctx, "cannot merge the superseded ODB replica", "path", path, "error", err)
				m.failures.Store(path, err)
				if _, outage := errors.AsType[*odb.Away](err); !outage {
					retryAt[path] = time.Now().Add(retryInterval)
				}
			}
		}
		m.readReports()
		if !backoff.Sleep(ctx, checkInterval) {
			return nil
		}
	}
}

func (m *Manager) superseded() []string {
	if r := m.Replica(); r != nil {
		return r.Superseded()
	}
	return nil
}

func (m *Manager) readReports() {
	var all []odb.Problem
	for _, path := range m.superseded() {
		report, err := hostfs.ReadFile(path + reportSuffix)
		if failure, failed := m.failures.Load(path); err != nil && failed {
			report = fmt.Appendf(nil, "%s is not fully merged; retrying after: %v", path, failure)
		}
		if len(report) > 0 {
			all = append(all, odb.Problem{Code: healthapi.ConditionODB, Reason: string(report)})
		}
	}
	m.problems.Store(&all)
}

// Problems reports the merges that have failed or that no administrator has acknowledged.
func (m *Manager) Problems() []odb.Problem {
	if all := m.problems.Load(); all != nil {
		return *all
	}
	return nil
}
