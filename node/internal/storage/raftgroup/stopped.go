package raftgroup

import (
	"context"
	"log/slog"
	"path/filepath"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// OpenStopped opens the ODB of a DSN that the node of a folder keeps, while no node runs on
// it; see [replica.OpenAlone].
func OpenStopped(ctx context.Context, dir, dsn string, log *slog.Logger) (*replica.Store, error) {
	at, err := odb.ParseDSN(dsn)
	if err != nil {
		return nil, err
	}
	identity, err := cluster.OpenIdentity(filepath.Join(dir, datadir.Keys))
	if err != nil {
		return nil, err
	}
	return replica.OpenAlone(ctx, replica.Config{ID: identity.ID(), Folder: Folder(dir, at.Group), Log: log})
}
