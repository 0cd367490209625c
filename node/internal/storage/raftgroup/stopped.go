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

// OpenStopped opens the replicated ODB of the stopped node in dir. It returns a Conflict unless that
// node is the only member of the Raft group.
func OpenStopped(ctx context.Context, dir, dsn string, log *slog.Logger) (*replica.Store, error) {
	parsed, err := odb.ParseDSN(dsn)
	if err != nil {
		return nil, err
	}
	identity, err := cluster.OpenIdentity(filepath.Join(dir, datadir.Keys))
	if err != nil {
		return nil, err
	}
	return replica.OpenAlone(ctx, replica.Config{ID: identity.ID(), Folder: ReplicaDir(dir, parsed.Group), Log: log})
}
