package placement

import (
	"context"
	"log/slog"

	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica"
)

// Plan lists what this program would change in the tables of the ODB of the node in dir,
// which may run.
func Plan(ctx context.Context, dir, text string, log *slog.Logger) ([]string, error) {
	if dsn, err := odb.ParseDSN(text); err == nil && dsn.Kind == odb.Replicated {
		_, steps, err := replica.Plan(ctx, raftgroup.Folder(dir, dsn.Group))
		return append([]string{}, steps...), err
	}
	m, err := Migrate(ctx, text, true, log)
	return m.Steps, err
}
