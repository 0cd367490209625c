package sqldb

import (
	"context"
	"database/sql"
	"math"

	"signalbox.internal/odb"
)

// CheckDeadLetter returns an Invalid error for a dead letter that no store accepts.
func CheckDeadLetter(letter odb.DeadLetter) error {
	var faults odb.Faults
	checkName(&faults, "/id", letter.ID, maxQueueName)
	checkName(&faults, "/channel", letter.Channel, maxQueueName)
	checkSize(&faults, "/summary", letter.Summary, odb.MaxDeadLetterSummary)
	checkSize(&faults, "/body", letter.Body, odb.MaxQueuedBody)
	return faults.Err("store dead letter", "")
}

// CheckDeadLetters is [CheckDeadLetter] for the arguments of [odb.DeadLetters.PutDeadLetters].
func CheckDeadLetters(letters []odb.DeadLetter) error {
	var faults odb.Faults
	seen, bytes := make(map[string]bool, len(letters)), 0
	for _, letter := range letters {
		if err := CheckDeadLetter(letter); err != nil {
			return err
		}
		if seen[letter.ID] || letter.Channel != letters[0].Channel {
			faults.Add("/id", "%q is repeated, or belongs to another channel than the first", letter.ID)
		}
		seen[letter.ID] = true
		bytes += max(0, len(letter.Body)-odb.EncryptionOverhead)
	}
	checkBatch(&faults, len(letters), bytes)
	return faults.Err("store dead letter", "")
}

// PutDeadLetter implements [odb.DeadLetters].
func (db *DB) PutDeadLetter(ctx context.Context, letter odb.DeadLetter, limit odb.QueueLimit) error {
	return db.PutDeadLetters(ctx, []odb.DeadLetter{letter}, limit)
}

// PutDeadLetters implements [odb.DeadLetters] with one transaction. Writers lock dead letters before their channel's count.
func (db *DB) PutDeadLetters(ctx context.Context, all []odb.DeadLetter, limit odb.QueueLimit) error {
	const op = "store dead letter"
	if err := CheckDeadLetters(all); err != nil || len(all) == 0 {
		return err
	}
	first := all[0]
	return db.changeDurable(ctx, op, first.ID, func(t *durableTx) error {
		var added, addedBytes, allBytes int64
		for _, letter := range all {
			replaced, err := t.removeDeadLetter(letter.ID)
			if err != nil {
				return err
			}
			size := int64(len(letter.Body))
			allBytes += size
			if !replaced {
				added, addedBytes = added+1, addedBytes+size
			}
		}
		var letters, bytes int64
		counted, err := t.has(lockDeadCount, []any{first.Channel}, &letters, &bytes)
		if err != nil {
			return err
		}
		if added > 0 && exceeds(limit, letters+added, bytes+addedBytes) {
			return odb.Errorf(odb.Conflict, op, first.ID,
				"the channel has reached its limit with %d dead letters of %d bytes; resend or discard some", letters, bytes)
		}
		if !counted {
			t.queue(insertDeadCount, first.Channel)
		}
		for _, letter := range all {
			t.queue(insertDeadLetter, letter.ID, letter.Channel, micros(letter.At), int64(len(letter.Body)), t.bytes(letter.Summary), t.bytes(letter.Body))
		}
		t.queue(updateDeadCount, int64(len(all)), allBytes, first.Channel)
		return nil
	})
}

func (t *durableTx) removeDeadLetter(id string) (bool, error) {
	var channel string
	var size int64
	found, err := t.has(lockDeadLetter, []any{id}, &channel, &size)
	if found {
		t.queue(deleteDeadLetter, id)
		t.queue(updateDeadCount, int64(-1), -size, channel)
	}
	return found, err
}

// DeleteDeadLetter implements [odb.DeadLetters].
func (db *DB) DeleteDeadLetter(ctx context.Context, id string) (found bool, err error) {
	if !validName(id, maxQueueName) {
		return false, nil
	}
	err = db.changeDurable(ctx, "delete dead letter", id, func(t *durableTx) error {
		if found, err = t.removeDeadLetter(id); err != nil {
			return err
		}
		return t.flushRemovals(db.cannotErase(odb.MaxQueuedBody))
	})
	if found && err == nil {
		db.restoreReserve(ctx)
	}
	return found && err == nil, err
}

// DeadLetter implements [odb.DeadLetters].
func (db *DB) DeadLetter(ctx context.Context, id string) (letter odb.DeadLetter, err error) {
	const op = "read dead letter"
	found := false
	if validName(id, maxQueueName) {
		err = db.lookDurable(ctx, op, id, func(t *durableTx) error {
			letter, found, err = t.deadLetter(id)
			return err
		})
	}
	if err == nil && !found {
		return odb.DeadLetter{}, odb.Errorf(odb.NotFound, op, id, "no such dead letter")
	}
	return letter, err
}

func (t *durableTx) deadLetter(id string) (odb.DeadLetter, bool, error) {
	l := odb.DeadLetter{ID: id}
	var at int64
	found, err := t.has(readDeadLetter, []any{id}, &l.Channel, &at, &l.Summary, &l.Body)
	l.At = moment(at)
	return l, found, err
}

// ListDeadLetters implements [odb.DeadLetters].
func (db *DB) ListDeadLetters(ctx context.Context, q odb.DeadLetterQuery) (letters []odb.DeadLetter, err error) {
	if q.Channel != "" && !validName(q.Channel, maxQueueName) {
		return nil, nil
	}
	s, args := deadLetterQuery(q)
	err = db.lookDurable(ctx, "list dead letters", q.Channel, func(t *durableTx) error {
		return t.each(s, args, func(rows *sql.Rows) error {
			var l odb.DeadLetter
			var at int64
			err := rows.Scan(&l.ID, &l.Channel, &at, &l.Summary)
			l.At = moment(at)
			letters = append(letters, l)
			return err
		})
	})
	return letters, err
}

func deadLetterQuery(q odb.DeadLetterQuery) (statement, []any) {
	since, at, id := micros(q.Since), micros(q.BeforeAt), " " // sorts before every ID
	if validName(q.BeforeID, maxQueueName) {
		id = q.BeforeID
	}
	all, ofChannel, args := allDeadLettersOldest, deadLettersOfOldest, []any{max(since, at), at, id}
	if !q.Oldest {
		if q.BeforeAt.IsZero() {
			at = math.MaxInt64
		}
		all, ofChannel, args = allDeadLetters, deadLettersOf, []any{since, at, at, id}
	}
	args = append(args, pageSize(q.Limit, maxStepRows))
	if q.Channel == "" {
		return all, args
	}
	return ofChannel, append([]any{q.Channel}, args...)
}

// CountDeadLetters implements [odb.DeadLetters].
func (db *DB) CountDeadLetters(ctx context.Context) (map[string]int64, error) {
	counts := map[string]int64{}
	return counts, db.look(ctx, "count dead letters", "", func(t *tx) error {
		return t.each(allDeadCounts, nil, func(rows *sql.Rows) error {
			var channel string
			var n int64
			err := rows.Scan(&channel, &n)
			counts[channel] = n
			return err
		})
	})
}
