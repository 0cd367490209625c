package rejoin

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/pause"
	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/scheduler"
)

const (
	acceptPath = "/odb/accept"
	opAccept   = "accept ODB"
)

// acceptance is the result of [Manager.Accept] on one node.
type acceptance struct {
	Changed      bool     `json:"changed"`
	LostAccounts []string `json:"lost_accounts,omitempty"`
}

// Handle serves the other nodes.
func (m *Manager) Handle(mux *http.ServeMux) {
	mux.HandleFunc("POST "+acceptPath, peer.Take(func(ctx context.Context, revision int64) (acceptance, error) {
		if b := m.behind(); b != nil && (b.Missing != "" || b.At < revision) {
			return acceptance{}, errors.New("it seems to use a different database")
		}
		return m.acceptLocally(ctx)
	}))
}

// Accept makes all running nodes use an ODB that is behind them, and acknowledges their merges. It returns the
// active revision and the accounts that the ODB lacks. The error is Conflict if no node had anything to accept.
func (m *Manager) Accept(ctx context.Context) (revision int64, lost []string, err error) {
	revision = m.Reconciler.Snapshot().Revision()
	if b := m.behind(); b != nil {
		revision = b.At
		m.holdOlder(ctx, b)
	}
	changed := false
	for _, r := range peer.AskAll(ctx, m.Nodes, acceptPath, revision, m.acceptLocally) {
		if r.Err != nil && r.Node.Local {
			return 0, nil, r.Err
		}
		if r.Err != nil { // its finding remains
			m.Log.WarnContext(ctx, "a node has not accepted the ODB", "name", r.Node.Name, "error", r.Err)
		}
		changed, lost = changed || r.Answer.Changed, append(lost, r.Answer.LostAccounts...)
	}
	if !changed {
		return 0, nil, odb.Errorf(odb.Conflict, opAccept, "", "it is not behind this node; there is nothing to accept")
	}
	slices.Sort(lost)
	return m.Reconciler.Snapshot().Revision(), slices.Compact(lost), nil
}

// holdOlder makes the backlogs and sources of an older ODB wait for a decision, before any node uses it. A failure does
// not prevent the acceptance, which may be the only way to continue.
func (m *Manager) holdOlder(ctx context.Context, b *odb.Behind) {
	if b.Missing != "" || m.isUsedByOthers(b) {
		return
	}
	var failure error
	err := m.Store.Use("hold backlogs", func(s odb.Store) {
		if db, ok := s.(pause.Database); ok {
			failure = m.Hold(ctx, db)
		}
	})
	if err = errors.Join(err, failure); err != nil {
		m.Log.ErrorContext(ctx, "the older ODB is accepted, but its backlogs and sources may repeat work", "error", err)
	}
}

// isUsedByOthers reports whether another node runs on the ODB that is behind this one.
func (m *Manager) isUsedByOthers(b *odb.Behind) bool {
	return slices.ContainsFunc(m.Nodes.Views(), func(v member.View) bool {
		return !v.Local && v.State == cluster.Up && v.Meta.ODB && v.Meta.Revision <= b.At
	})
}

func (m *Manager) acceptLocally(ctx context.Context) (out acceptance, err error) {
	defer m.readReports()
	for _, path := range m.superseded() {
		if report, readErr := hostfs.ReadFile(path + reportSuffix); readErr == nil && len(report) > 0 {
			out.Changed, err = true, errors.Join(err, atomicfile.Write(path+reportSuffix, nil))
		}
	}
	if err != nil || m.behind() == nil {
		return out, err
	}
	before := m.Cache.Access()
	if err := m.Store.Accept(ctx, scheduler.LeaseName); err != nil {
		return out, err
	}
	if err := m.Reconciler.AwaitHealthy(ctx); err != nil {
		return out, odb.Errorf(odb.Unavailable, opAccept, "", "the ODB was accepted, but its configuration is not active yet: %w", err)
	}
	return acceptance{true, m.Cache.RecordLostAccounts(ctx, m.Store, before)}, nil
}

func (m *Manager) behind() *odb.Behind {
	_, why := m.Store.Health()
	b, _ := errors.AsType[*odb.Behind](why)
	return b
}

// ReloadAccess refreshes the cached accounts and tokens after another node has changed them.
func (m *Manager) ReloadAccess(ctx context.Context) {
	m.followAccess(ctx)
	m.Cache.AccessChanged(ctx)
}

// followAccess reads accounts and tokens from an ODB that is behind this node, if another node uses it and can
// therefore revoke them. Otherwise the cached ones are the newest.
func (m *Manager) followAccess(ctx context.Context) {
	b := m.behind()
	if b == nil || !m.isUsedByOthers(b) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, retryInterval)
	defer cancel()
	_ = m.Store.Use("read accounts", func(s odb.Store) { m.Cache.ReadAccessFrom(ctx, s) }) // the link reports outages
}
