package rejoin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/atomicfile"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb" //nolint:depguard // a superseded replica is always a SQLite file
)

// merger is one attempt to merge a superseded ODB.
type merger struct {
	*Manager
	path     string
	old      *sqldb.Replica
	channels map[string]odb.Named[*odb.ChannelSpec] // of old, by ID
	forkedAt time.Time                              // both ODBs have everything that is older
	start    time.Time
	total    counts // excludes what other nodes have merged
}

// merge is idempotent, also across nodes that gave up the same data.
func (m *Manager) merge(ctx context.Context, path string) error {
	old, err := sqldb.OpenReplica(ctx, path, time.Now, m.Log)
	if err != nil {
		return err
	}
	defer old.Close() //nolint:errcheck,contextcheck // it is only read
	g := &merger{Manager: m, path: path, old: old, start: time.Now(), total: counts{}}
	if err := g.mergeTables(ctx); err != nil {
		return err
	}
	summary := fmt.Sprintf("%sRetained in %s", g.total, path)
	if err := m.audit(ctx, "node/"+m.Node, "", summary); err != nil {
		return err
	}
	m.Log.WarnContext(ctx, "merged the superseded ODB replica", "summary", summary)
	var report string
	if len(g.total) > 0 {
		report = reportPrefix + summary
	}
	return atomicfile.Write(path+reportSuffix, []byte(report))
}

// mergeTables starts with the most urgent parts, and continues if one fails.
func (m *merger) mergeTables(ctx context.Context) error {
	flushErr := m.Audit.Flush(ctx) // the spool may hold the last actions on the superseded ODB
	f, forkErr := findFork(ctx, m.old, m.Store, m.Node, replica.EpochOf(m.path))
	point, err := replica.ReadForkPoint(ctx, m.Store, m.path, "")
	if err := errors.Join(forkErr, err); err != nil {
		return err
	}
	m.forkedAt = point.At
	if point.At.IsZero() {
		m.forkedAt = f.at
	}
	err = m.mergeAccess(ctx, m.old, f)
	m.Announce(ctx)
	err = errors.Join(flushErr, err, m.mergeIDs(ctx), m.mergeOnces(ctx))
	snap, loadErr := m.old.Load(ctx)
	if snap == nil {
		return errors.Join(err, loadErr)
	}
	m.channels = channelsByID(snap)
	return errors.Join(err, m.mergeMessages(ctx), m.reportCursors(ctx), m.reportRuns(ctx), m.reportWorkflows(ctx))
}

func channelsByID(snap *odb.Snapshot) map[string]odb.Named[*odb.ChannelSpec] {
	all := map[string]odb.Named[*odb.ChannelSpec]{}
	for _, c := range odb.Each[*odb.ChannelSpec](snap) {
		all[c.ID] = c
	}
	return all
}

func (m *Manager) audit(ctx context.Context, subject, cid, detail string) error {
	_, err := m.Store.AppendAudit(ctx, []odb.AuditEntry{{
		Node: m.Node, Actor: "node " + m.Node, Source: "node", Action: "mergeReplica", Subject: subject, Outcome: odb.AuditDone, CID: cid, Detail: detail,
	}})
	return err
}
