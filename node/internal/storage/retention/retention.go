package retention

import (
	"context"
	"errors"
	"log/slog"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
	"signalbox.internal/scheduler"
)

// Config configures the built-in job that deletes expired records ([Job]).
type Config struct {
	Store          odb.Store
	OldestRevision func(ctx context.Context) int64 // returns the oldest revision that any node is running
	// Prune removes expired deduplication IDs and workflow runs, and the cursors of deleted channels. It may be nil.
	Prune func(ctx context.Context) (int, error)
	// PruneOutcomes removes the results that resolved messages retained. It may be nil.
	PruneOutcomes func(ctx context.Context) error
	Log           *slog.Logger
	// Audit writes an entry to the audit log.
	Audit func(action, outcome, subject, detail string)
}

// Job returns a built-in job that runs every hour and deletes the records that are past their retention period.
func Job(cfg Config) scheduler.Own {
	return scheduler.Own{
		Name: "retention", Does: "Deletes data that is past its retention period: old log entries, old job and workflow runs, and unused code.",
		Rule: timetable.Rule{Interval: "1h"}, Do: cfg.run,
	}
}

// run deletes the expired records once, and returns a description of what it removed.
func (c Config) run(ctx context.Context) (string, error) {
	periods, err := odb.ReadRetention(ctx, c.Store)
	if err != nil {
		return "", err
	}
	var pruneErr error
	if c.Prune != nil { // first, so that its disk space is reclaimed too
		_, pruneErr = c.Prune(ctx)
	}
	if c.PruneOutcomes != nil {
		pruneErr = errors.Join(pruneErr, c.PruneOutcomes(ctx))
	}
	done, err := c.Store.Free(ctx, periods, c.OldestRevision(ctx))
	err = errors.Join(err, pruneErr)
	what := done.Removed()
	switch {
	case err != nil && ctx.Err() == nil && odb.KindOf(err) != odb.Unavailable:
		c.Log.WarnContext(ctx, "cannot remove expired records", "error", err)
		c.Audit("freeStorage", odb.AuditFailed, "", err.Error())
	case err == nil && what != "":
		c.Log.InfoContext(ctx, "removed expired records", "removed", what)
		c.Audit("freeStorage", odb.AuditDone, "", what)
	}
	return what, err
}
