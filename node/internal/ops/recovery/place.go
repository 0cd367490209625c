package recovery

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/hostfs"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// openStopped opens the ODB of a node that is stopped.
func openStopped(ctx context.Context, settings config.Config, log *slog.Logger) (stoppedStore, error) {
	if dsn, err := odb.ParseDSN(settings.ODB); err == nil && dsn.Kind == odb.Replicated {
		return raftgroup.OpenStopped(ctx, settings.Dir, settings.ODB, log)
	}
	return sqldb.Open(ctx, sqldb.Config{DSN: settings.ODB, Log: log})
}

// bringODB fills the place of the ODB, with the restored node as its only member.
func (r *restorer) bringODB(ctx context.Context) error {
	r.made.file(filepath.Join(r.settings.Dir, datadir.NodeKey))
	identity, err := cluster.OpenIdentity(filepath.Join(r.settings.Dir, datadir.Keys))
	if err != nil {
		return err
	}
	if r.begun.group {
		return r.beginGroup(ctx, identity)
	}
	store, err := sqldb.Open(ctx, sqldb.Config{DSN: r.settings.ODB, Log: r.log})
	if err != nil {
		return err
	}
	err = r.prepareODB(ctx, store, identity)
	return errors.Join(err, store.Close()) //nolint:contextcheck // closing has no context
}

// prepareODB loads the backup's ODB, and adapts it to the restored node.
func (r *restorer) prepareODB(ctx context.Context, store *sqldb.DB, identity *cluster.Identity) error {
	if err := r.fill(ctx, store); err != nil {
		return err
	}
	if err := r.pause(ctx, store); err != nil {
		return err
	}
	if err := r.detachGrants(ctx, store); err != nil {
		return err
	}
	if err := r.recordCopy(ctx, store); err != nil {
		return err
	}
	return r.standAlone(ctx, store, identity)
}

// beginGroup has the restored node keep the ODB itself; others that join get replicas.
func (r *restorer) beginGroup(ctx context.Context, identity *cluster.Identity) error {
	dsn, err := odb.ParseDSN(r.settings.ODB)
	if err != nil {
		return err
	}
	place := raftgroup.ReplicaDir(r.settings.Dir, dsn.Group)
	if r.begun.again { // what was interrupted has left it
		if err := hostfs.RemoveAll(place); err != nil {
			return err
		}
	}
	group, err := replica.Adopt(ctx, replica.Config{ID: identity.ID(), Folder: place, Log: r.log}, identity.ID())
	if err != nil {
		return err
	}
	err = r.prepareODB(ctx, group.ODB(), identity)
	if err == nil {
		r.made.group = place
		err = group.Settle(ctx)
	}
	return errors.Join(err, group.Close()) //nolint:contextcheck // closing has no context
}
