package sqldb

import (
	"context"

	"signalbox.internal/odb"
)

var _ odb.Journals = (*DB)(nil)

const opJournaled = "apply change set"

// ApplyJournaled implements [odb.Journals].
func (db *DB) ApplyJournaled(ctx context.Context, set odb.ChangeSet, w odb.JournalWrite) (rev odb.Revision, err error) {
	for i := range w.Insert { // the total grows with the change set, so the limit of a batch does not apply
		if err := CheckCursor(w.Cursor, w.Insert[i:i+1]); err != nil {
			return rev, err
		}
	}
	if len(set.Changes) == 0 {
		err = db.changeDurable(ctx, opJournaled, "", func(t *durableTx) error {
			if err := t.one(dumpMoment, nil, &rev.Revision, new(int64)); err != nil {
				return err
			}
			return t.appendToCursor(w, rev.Revision)
		})
		return rev, err
	}
	changes, err := check(set)
	if err != nil {
		return rev, db.dialect.typed(ctx, opJournaled, "", err)
	}
	err = db.revise(db.opening(ctx, bumpRevision), opJournaled, "", func(t *tx) error {
		if rev, err = newApplier(t, len(changes) > 1).apply(set, changes); err != nil {
			return err
		}
		return t.durable(func(t *durableTx) error { return t.appendToCursor(w, rev.Revision-1) })
	})
	if err != nil {
		return odb.Revision{}, err
	}
	return rev, nil
}

// appendToCursor executes a journal write. revision is the newest one before this transaction.
func (t *durableTx) appendToCursor(w odb.JournalWrite, revision int64) error {
	newer, err := t.readCursor(w.Cursor, w.Last, 1)
	if err != nil {
		return err
	}
	if revision != w.Revision || len(newer) > 0 {
		return odb.Errorf(odb.Conflict, opJournaled, "", "another change was committed at the same time; nothing was changed; try again")
	}
	for _, key := range w.Delete {
		t.queue(deleteCursorEntry, w.Cursor, key)
	}
	for _, e := range w.Insert {
		t.queue(insertCursorEntry, w.Cursor, e.Key, t.now, t.bytes(e.Value))
	}
	return t.flush()
}
