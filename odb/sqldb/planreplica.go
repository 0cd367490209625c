package sqldb

import (
	"context"
	"errors"
	"net/url"
	"os"

	"signalbox.internal/odb"
)

// PlanReplica is [Plan] with [Config.AsItIs] for the file of a [Replica], which another process may
// have open. It opens the file read-only and sees what that process has saved to disk.
func PlanReplica(ctx context.Context, path string) (schema int, open []string, err error) {
	if _, err := os.Stat(path); err != nil {
		return 0, nil, odb.Errorf(odb.NotFound, planOp, path, "%w", err)
	}
	d := sqliteDialect()
	var j journalRows
	for attempt := 1; ; attempt++ {
		j, err = replicaJournal(ctx, d, path)
		// The owner does not share its locks, so its checkpoint can tear a read.
		if err == nil || attempt == maxAttempts || pause(ctx, attempt) != nil {
			break
		}
	}
	if err != nil {
		return 0, nil, d.typed(ctx, planOp, path, err)
	}
	open, err = j.plan(path, true)
	return j.schema, open, err
}

func replicaJournal(ctx context.Context, d *dialect, path string) (journalRows, error) {
	path, err := sqliteFile(path)
	if err != nil {
		return journalRows{}, err
	}
	db, err := sqlitePool(path, sqliteOptions{}, url.Values{"mode": {"ro"}, "_pragma": {"busy_timeout(10000)"}})
	if err != nil {
		return journalRows{}, err
	}
	j, err := readJournal(ctx, db, d)
	return j, errors.Join(err, db.Close())
}
