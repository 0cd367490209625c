package recovery

import (
	"archive/tar"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/replica"
)

// databasesPath is the route at which a node sends the databases of its data_folder to the node that writes a backup.
const databasesPath = "/backup/databases"

var errUnavailable = errors.New("it is unavailable")

// databaseSources are the data folders of all nodes.
type databaseSources struct {
	gate  level.Gate
	nodes *peer.Nodes // nil if this node is stopped
}

// stoppedSources judges this node, too, by the level that it has announced, because an earlier release may run it.
func stoppedSources(store odb.Store) databaseSources {
	return databaseSources{gate: level.Gate{
		Store: store, OnTrial: true,
		Witnesses: func() ([]replica.Witness, error) { return nil, nil },
	}}
}

// HandleBackups registers the route that the backups of other nodes call.
func HandleBackups(mux *http.ServeMux, settings config.Config) {
	mux.HandleFunc("GET "+databasesPath, func(w http.ResponseWriter, r *http.Request) {
		archive := &databaseArchive{out: tar.NewWriter(w)}
		if err := (dataFolder{settings}).export(r.Context(), archive, r.FormValue("backup")); err != nil {
			// This fails only within an entry, where the reader notices the truncation.
			_ = archive.omit(fmt.Sprintf("node %s cannot send all its databases: %v", settings.Name, err))
		}
		_ = archive.out.Close() // the other node went away
	})
}

// mayIncludeDatabases is false until the upgrade is complete, because the previous release rejects the part.
func (j backupJob) mayIncludeDatabases(ctx context.Context) (bool, error) {
	err := j.databases.gate.RequireUpgraded(ctx, "the backup")
	if odb.KindOf(err) == odb.Invalid {
		return false, nil
	}
	return err == nil, err
}

// usesSQLite reports whether a connection names a database in data_folder. Without one, a folder that a backup
// cannot reach is not worth reporting.
func (j backupJob) usesSQLite(ctx context.Context) bool {
	snap, _ := j.store.Load(ctx) //nolint:errcheck // an unreadable configuration may have such a connection
	return snap == nil || slices.ContainsFunc(odb.Each[*odb.OutgoingSpec](snap), func(d odb.Named[*odb.OutgoingSpec]) bool {
		return d.S.Type == "sql" && d.S.Driver == "sqlite"
	})
}

// writeDatabases writes the part "databases", starting with this node's.
func (j backupJob) writeDatabases(ctx context.Context, w io.Writer) (omissions, error) {
	archive, backupID := &databaseArchive{out: tar.NewWriter(w)}, rand.Text()
	if err := (dataFolder{j.cfg}).export(ctx, archive, backupID); err != nil {
		return nil, err
	}
	members, err := j.store.ListMembers(ctx)
	if err != nil {
		return nil, err
	}
	for _, m := range members {
		if !m.Removed.IsZero() || m.Name == j.cfg.Name {
			continue
		}
		unreachable, err := j.databases.fetch(ctx, archive, m, backupID)
		if unreachable != nil && j.usesSQLite(ctx) {
			err = archive.omit(fmt.Sprintf("the databases of node %s are missing: %v", m.Name, unreachable))
		}
		if err != nil {
			return nil, fmt.Errorf("read the SQLite databases of node %s: %w", m.Name, err)
		}
	}
	return archive.omitted, archive.out.Close()
}

// fetch adds the databases of another node. If it is unreachable, the archive is unchanged. After err, it is unusable.
func (s databaseSources) fetch(ctx context.Context, to *databaseArchive, m odb.Member, backupID string) (unreachable, err error) {
	if s.nodes == nil {
		return errors.New("a stopped node can back up only its own data_folder"), nil
	}
	view, _ := s.nodes.View(m.ID)
	if view.State != cluster.Up {
		return errUnavailable, nil
	}
	ctx, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	watcher.Go(func() { s.watch(ctx, m.ID, cancel) })
	body, unreachable := s.nodes.Open(ctx, peer.TargetOf(view), databasesPath+"?backup="+backupID)
	if unreachable != nil {
		return unreachable, nil
	}
	defer body.Close()
	return nil, to.merge(body)
}

// watch ends the transfer from a node that has frozen or is partitioned. A timeout could not tell that from
// the copying of a large database.
func (s databaseSources) watch(ctx context.Context, id string, cancel context.CancelCauseFunc) {
	for backoff.Sleep(ctx, time.Second) {
		if view, _ := s.nodes.View(id); view.State != cluster.Up {
			cancel(errUnavailable)
		}
	}
}
