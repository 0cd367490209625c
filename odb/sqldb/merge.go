package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"time"

	"signalbox.internal/odb"
)

// MessageID is a stored deduplication ID. Its field names are stored in replication logs.
type MessageID struct {
	Hash  string
	Until int64 // its expiry, in Unix microseconds
}

// HashMessageID returns the [MessageID.Hash] of an ID within a topic.
func HashMessageID(topic, id string) string {
	return messageID(odb.Publication{Topic: topic, ID: id, Remember: 1})
}

// HashDigest returns the hashes that are stored together with an ID's hash if its publication has a digest: one
// that is the same for every digest, and one for this digest. They start like the ID's hash, so that all three
// rows are on one page of the index.
func HashDigest(idHash, digest string) (hasDigest, thisDigest string) {
	const namespace = "\x00digest" // not a valid topic
	const shared = 8
	near := func(text string) string { return idHash[:shared] + HashMessageID(namespace, text)[shared:] }
	return near(idHash), near(idHash + digest)
}

// FindMessageIDs returns the expiry times of the hashes that are stored and have not expired.
func (db *DB) FindMessageIDs(ctx context.Context, hashes []string) (found map[string]int64, err error) {
	err = db.lookDurable(ctx, "read deduplication IDs", "", func(t *durableTx) error {
		found, err = t.messageIDs(hashes)
		maps.DeleteFunc(found, func(_ string, until int64) bool { return until <= t.now })
		return err
	})
	return found, err
}

// ImportMessageIDs stores the IDs that are absent or have expired.
func (db *DB) ImportMessageIDs(ctx context.Context, ids []MessageID) error {
	hashes := make([]string, len(ids))
	for i, id := range ids {
		hashes[i] = id.Hash
	}
	return db.changeDurable(ctx, "import deduplication IDs", "", func(t *durableTx) (err error) {
		e := enqueuer{durableTx: t, added: map[string]int64{}}
		if e.remembered, err = t.messageIDs(hashes); err != nil {
			return err
		}
		for _, id := range ids {
			if e.remembered[id.Hash] <= t.now {
				e.added[id.Hash] = id.Until
			}
		}
		return e.write()
	})
}

// ListMessageIDs returns the next page of the IDs that are valid at a time, ordered by hash.
func (r *Replica) ListMessageIDs(ctx context.Context, after string, at time.Time) ([]MessageID, error) {
	return queryReplica(ctx, r, func(rows *sql.Rows, id *MessageID) error { return rows.Scan(&id.Hash, &id.Until) },
		`SELECT hash, until_us FROM odb_message_id WHERE hash > ? AND +until_us > ? ORDER BY hash LIMIT ?`, after, at.UnixMicro(), maxStepRows)
}

// CursorsWrittenAfter returns the names of the cursors that have a newer entry.
func (r *Replica) CursorsWrittenAfter(ctx context.Context, at time.Time) ([]string, error) {
	return queryReplica(ctx, r, func(rows *sql.Rows, name *string) error { return rows.Scan(name) },
		`SELECT DISTINCT name FROM odb_cursor WHERE at_us > ?`, at.UnixMicro())
}

// LastReplayed returns the time of the latest operation.
func (r *Replica) LastReplayed(ctx context.Context) (time.Time, error) {
	var at int64
	err := r.read.db.QueryRowContext(ctx, `SELECT at_us FROM replay_position`).Scan(&at)
	return instant(at), r.dialect.typed(ctx, "read position", r.where, err)
}

func queryReplica[T any](ctx context.Context, r *Replica, scan func(*sql.Rows, *T) error, query string, args ...any) (all []T, err error) {
	const op = "read replica"
	rows, err := r.read.db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, r.dialect.typed(ctx, op, r.where, err)
	}
	defer rows.Close() //nolint:errcheck // Err reports it
	for err == nil && rows.Next() {
		var one T
		err = scan(rows, &one)
		all = append(all, one)
	}
	return all, r.dialect.typed(ctx, op, r.where, errors.Join(err, rows.Err()))
}
