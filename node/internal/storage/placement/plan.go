package placement

import (
	"context"
	"log/slog"

	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
	"signalbox.internal/odb/sqldb"
)

// Plan lists the migrations that this release must apply before it can use the ODB of the node in dir.
// The node may be running.
func Plan(ctx context.Context, dir, rawDSN string, log *slog.Logger) ([]string, error) {
	if dsn, err := odb.ParseDSN(rawDSN); err == nil && dsn.Kind == odb.Replicated {
		_, steps, err := replica.Plan(ctx, raftgroup.ReplicaDir(dir, dsn.Group))
		return append([]string{}, steps...), err
	}
	_, steps, err := sqldb.Plan(ctx, asItIs(rawDSN, log))
	return append([]string{}, steps...), err
}
