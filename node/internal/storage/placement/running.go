package placement

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"signalbox.internal/node/internal/storage/link"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/sqldb"
)

// Running manages the ODB location of a running node. It switches the node's [link.Link] when the
// ODB moves, and implements the administrative operations on the ODB.
type Running struct {
	*Place
	Link *link.Link
}

// Follow switches the node's link to the database to which the ODB has moved, and saves that address for
// the next start.
func (r Running) Follow(ctx context.Context, m *odb.Moved) error {
	from := r.Link.Where()
	store, dsn, err := r.follow(ctx, m)
	if err != nil {
		return fmt.Errorf("follow the ODB to %s: %w", m.To, err)
	}
	if isGroup(dsn) { // calls wait meanwhile, and the old database remains readable
		r.awaitGroup(ctx, store)
	}
	if err := r.remember(from, dsn); err != nil {
		r.Log.WarnContext(ctx, "cannot save new ODB address; the node will look it up in the old database at its next start", "error", err)
	}
	r.Log.InfoContext(ctx, "ODB has moved", "to", m.To, "by", m.By)
	ctx, cancel := context.WithTimeout(ctx, link.MoveTimeout)
	defer cancel()
	if err := r.Link.Swap(ctx, dsn, store); err != nil {
		r.Log.WarnContext(ctx, "cannot close old database", "error", err)
	}
	return nil
}

// awaitGroup gives the Raft group time to start and to add this node.
func (r Running) awaitGroup(ctx context.Context, store odb.Store) {
	ctx, cancel := context.WithTimeout(ctx, link.MoveTimeout*4/5)
	defer cancel()
	for ctx.Err() == nil {
		if _, err := store.Revision(ctx); err == nil {
			return
		}
		backoff.Sleep(ctx, 100*time.Millisecond) // the call may fail immediately
	}
	r.Log.WarnContext(ctx, "node not yet admitted to the ODB Raft group; retrying")
}

// CheckODB implements databaseadmin.ODB.
func (r Running) CheckODB(ctx context.Context) (report odb.CheckReport, err error) {
	if !isGroup(r.Link.Where()) {
		return sqldb.Check(ctx, sqldb.Config{DSN: r.Link.Where(), Log: r.Log})
	}
	err = r.Link.Use("check ODB", func(s odb.Store) {
		if s, ok := s.(interface {
			Check(ctx context.Context) odb.CheckReport
		}); ok {
			report = s.Check(ctx)
		}
	})
	if r.Nodes == nil {
		return report, err
	}
	for i := range report.Findings { // findings name replicas by node ID
		for _, v := range r.Nodes.Views() {
			report.Findings[i].Message = strings.ReplaceAll(report.Findings[i].Message, v.ID, v.Name)
		}
	}
	return report, err
}

// CopyODB implements databaseadmin.ODB. It moves the ODB to targetDSN on behalf of the user actor, and
// waits up to [link.MoveTimeout] for this node to switch to that database.
func (r Running) CopyODB(ctx context.Context, targetDSN, actor string, progress func(placementapi.CopyStep)) (placementapi.CopiedODB, error) {
	if err := r.rejectUnreachableSQLite(ctx, targetDSN); err != nil {
		return placementapi.CopiedODB{}, err
	}
	c := copyRequest{from: r.Link.Where(), to: targetDSN, by: actor, progress: progress}
	var done placementapi.CopiedODB
	var err error
	if isGroup(c.from) {
		uerr := r.Link.Use("copy ODB", func(s odb.Store) {
			c.source, _ = s.(sqldb.Source)
			done, err = r.copy(ctx, &c)
		})
		if uerr != nil {
			err = uerr
		}
	} else {
		done, err = r.copy(ctx, &c)
	}
	if err != nil {
		return done, err
	}
	if r.Link.LookNow != nil {
		r.Link.LookNow()
	}
	wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), link.MoveTimeout)
	defer cancel()
	done.Followed = r.Link.Becomes(wait, c.to) == nil
	return done, nil
}

// rejectUnreachableSQLite returns an error if targetDSN is a SQLite file and the nodes run on several
// hosts, because only one host would have the file.
func (r Running) rejectUnreachableSQLite(ctx context.Context, targetDSN string) error {
	target, err := odb.ParseDSN(targetDSN)
	if err != nil || target.Kind != "sqlite" {
		return nil // copy reports an invalid DSN
	}
	all, err := r.Link.ListMembers(ctx)
	if err != nil {
		return err
	}
	hosts := map[string]bool{}
	for _, m := range all {
		if host, _, err := net.SplitHostPort(m.Control); err == nil && m.Removed.IsZero() {
			hosts[host] = true
		}
	}
	if len(hosts) > 1 {
		return odb.Errorf(odb.Invalid, "copy ODB", target.File,
			"the nodes run on %d hosts, and the other hosts cannot access a file on this one; specify a database server or %s", len(hosts), odb.Replicated)
	}
	return nil
}
