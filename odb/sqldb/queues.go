package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"signalbox.internal/odb"
)

// queueRow holds the counters of a queue. Every writer of its messages locks this row first,
// so sequence numbers commit in order.
type queueRow struct {
	exists                                           bool
	first, last, messages, delayed, bytes, published int64
}

// lockQueues locks queues in the order of their names, which prevents deadlocks. The result has
// an entry for every name.
func (t *durableTx) lockQueues(names []string) (map[string]*queueRow, error) {
	queues := map[string]*queueRow{}
	for _, name := range names {
		if queues[name] == nil {
			queues[name] = &queueRow{}
		}
	}
	return queues, batched(lockQueues, slices.Sorted(maps.Keys(queues)), bindID, func(s statement, args []any) error {
		return t.each(s, args, func(rows *sql.Rows) error {
			var name string
			q := &queueRow{exists: true}
			err := rows.Scan(&name, &q.first, &q.last, &q.messages, &q.delayed, &q.bytes, &q.published)
			queues[name] = q
			return err
		})
	})
}

// ReadQueue implements [odb.Queues].
func (db *DB) ReadQueue(ctx context.Context, q odb.QueueQuery) (messages []odb.Queued, err error) {
	if !validName(q.Queue, maxQueueName) {
		return nil, nil
	}
	err = db.lookDurable(ctx, "read queue", q.Queue, func(t *durableTx) error {
		messages, err = t.readQueue(q)
		return err
	})
	if db.dialect.damage.tolerates(err) {
		messages, err = db.readAroundDamage(ctx, q)
	}
	return messages, db.dialect.typed(ctx, "read queue", q.Queue, err)
}

func (t *durableTx) readQueue(q odb.QueueQuery) ([]odb.Queued, error) {
	last, n, err := t.nextMessages(q)
	if err != nil || n == 0 {
		return nil, err
	}
	messages := make([]odb.Queued, 0, n)
	err = t.each(readMessages, []any{q.Queue, q.After + 1, last}, func(rows *sql.Rows) error {
		var m odb.Queued
		var at int64
		err := rows.Scan(&m.Seq, &at, &m.Attempts, &m.Body)
		m.At = instant(at)
		messages = append(messages, m)
		return err
	})
	return messages, err
}

// nextMessages returns the last sequence number and the number of the messages that a query
// selects, without reading their bodies.
func (t *durableTx) nextMessages(q odb.QueueQuery) (last int64, n int, err error) {
	size := budget{left: q.MaxBytes}
	if q.MaxBytes <= 0 {
		size.left = maxStepBytes
	}
	err = t.each(messageSizes, []any{q.Queue, q.After, pageSize(q.Limit, odb.MaxBatch)}, func(rows *sql.Rows) error {
		var seq, bytes int64
		err := rows.Scan(&seq, &bytes)
		if size.admits(bytes) {
			last, n = seq, n+1
		}
		return err
	})
	return last, n, err
}

// pageSize returns the number of rows to read for a caller's limit, of which 0 means 100.
func pageSize(limit, most int) int64 {
	if limit <= 0 {
		return 100
	}
	return int64(min(limit, most))
}

// budget admits a prefix of values up to a total size, and the first one regardless.
type budget struct {
	left int64
	used bool
}

func (b *budget) admits(size int64) bool {
	first := !b.used
	b.left, b.used = b.left-size, true
	return first || b.left >= 0
}

// SettleQueued implements [odb.Queues]. On a full disk it splits the batch, retaining its order.
func (db *DB) SettleQueued(ctx context.Context, settlements []odb.Settlement) error {
	err := db.settle(ctx, settlements)
	if db.dialect.damage.tolerates(err) {
		err = db.settle(withTombstones(ctx), settlements)
	}
	if half := len(settlements) / 2; half > 0 && db.tooLargeForDisk(ctx, err) {
		if err := db.SettleQueued(ctx, settlements[:half]); err != nil {
			return err
		}
		return db.SettleQueued(ctx, settlements[half:])
	}
	if err == nil {
		db.restoreReserve(ctx)
	}
	return err
}

func (db *DB) settle(ctx context.Context, settlements []odb.Settlement) error {
	const op = "settle messages"
	var faults odb.Faults
	if checkBatch(&faults, len(settlements), 0); len(faults) > 0 || len(settlements) == 0 {
		return faults.Err(op, "")
	}
	var names []string
	done := map[string][]int64{}
	for _, s := range settlements {
		if !validName(s.Queue, maxQueueName) {
			continue
		}
		names = append(names, s.Queue)
		if s.Attempts <= 0 {
			done[s.Queue] = append(done[s.Queue], s.Seq)
		}
	}
	return db.changeDurable(ctx, op, "", func(t *durableTx) error {
		if usesTombstones(ctx) { // attempts are not recorded, because the row could grow
			return db.markSettled(t, done)
		}
		queues, err := t.lockQueues(names)
		if err != nil {
			return err
		}
		for _, s := range settlements {
			if q := queues[s.Queue]; s.Attempts > 0 && q != nil && q.exists {
				t.queue(countAttempts, int64(s.Attempts), s.Queue, s.Seq)
			}
		}
		var atMost int64
		for _, name := range slices.Sorted(maps.Keys(done)) {
			if q := queues[name]; q.exists {
				atMost += q.bytes
				t.removeMessages(name, q, ranges(done[name]))
			}
		}
		return t.flushRemovals(replayOf(ctx) != nil || db.cannotErase(atMost))
	})
}

// flushRemovals can skip overwriting the pages of deleted messages with zeros, which needs as much
// disk space as the messages and writes each to flash memory twice more. Their bodies are encrypted.
func (t *durableTx) flushRemovals(skipErasing bool) error {
	if !skipErasing {
		return t.flush()
	}
	_, err := t.sql.ExecContext(t.ctx, `PRAGMA secure_delete = fast`)
	if err == nil {
		err = t.flush()
	}
	_, restored := t.sql.ExecContext(t.ctx, `PRAGMA secure_delete = on`)
	return errors.Join(err, restored)
}

// ranges sorts numbers and returns the first and last of each consecutive run.
func ranges(numbers []int64) (all [][2]int64) {
	slices.Sort(numbers)
	for _, n := range numbers {
		if last := len(all) - 1; last >= 0 && n-1 <= all[last][1] {
			all[last][1] = n
		} else {
			all = append(all, [2]int64{n, n})
		}
	}
	return all
}

// removeMessages deletes ranges of messages from a locked queue.
func (t *durableTx) removeMessages(name string, q *queueRow, ranges [][2]int64) {
	for _, r := range ranges {
		t.queue(shrinkQueue, name, r[0], r[1], name, r[0], r[1], name)
		t.queue(deleteMessages, name, r[0], r[1])
	}
	t.queue(advanceQueue, name, q.first, name)
}

// changeQueue runs work on a locked queue, if it exists, and returns its count.
func (db *DB) changeQueue(ctx context.Context, op, name string, limit int, work func(*durableTx, *queueRow) (int, error)) (n int, err error) {
	if limit <= 0 || !validName(name, maxQueueName) {
		return 0, nil
	}
	err = db.changeDurable(ctx, op, name, func(t *durableTx) error {
		queues, err := t.lockQueues([]string{name})
		n = 0
		if err == nil && queues[name].exists {
			n, err = work(t, queues[name])
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	return n, nil
}

// delayedRow identifies a delayed message within its queue.
type delayedRow struct{ due, seq, bytes int64 }

// delayed returns the rows of a query about delayed messages, up to a total size.
func (t *durableTx) delayed(s statement, maxBytes int64, args ...any) (all []delayedRow, err error) {
	size := budget{left: maxBytes}
	err = t.each(s, args, func(rows *sql.Rows) error {
		var d delayedRow
		err := rows.Scan(&d.due, &d.seq, &d.bytes)
		if size.admits(d.bytes) {
			all = append(all, d)
		}
		return err
	})
	return all, err
}

// ReleaseDelayed implements [odb.Queues].
func (db *DB) ReleaseDelayed(ctx context.Context, queue string, limit int) (int, error) {
	n, err := db.releaseDue(ctx, queue, limit)
	if db.dialect.damage.tolerates(err) {
		return db.releaseDue(withTombstones(ctx), queue, limit)
	}
	return n, err
}

func (db *DB) releaseDue(ctx context.Context, queue string, limit int) (int, error) {
	return db.changeQueue(ctx, "release delayed messages", queue, limit, func(t *durableTx, q *queueRow) (int, error) {
		if usesTombstones(ctx) {
			return db.releaseAroundDamage(t, queue, q, limit)
		}
		due, err := t.delayed(dueMessages, maxStepBytes, queue, t.now, pageSize(limit, maxStepRows))
		if err != nil || len(due) == 0 {
			return 0, err
		}
		for _, d := range due {
			q.last, q.messages, q.delayed = q.last+1, q.messages+1, q.delayed-1
			t.queue(releaseDelayed, q.last, queue, d.due, d.seq)
			t.queue(deleteDelayed, queue, d.due, d.seq)
		}
		t.queue(countQueue, q.last, q.messages, q.delayed, q.bytes, queue)
		return len(due), nil
	})
}

// PurgeQueue implements [odb.Queues].
func (db *DB) PurgeQueue(ctx context.Context, queue string, limit int) (int, error) {
	n, err := db.purge(ctx, queue, min(limit, maxStepRows))
	if limit > 1 && db.tooLargeForDisk(ctx, err) {
		return db.PurgeQueue(ctx, queue, limit/2)
	}
	if n > 0 {
		db.restoreReserve(ctx)
	}
	return n, err
}

func (db *DB) purge(ctx context.Context, queue string, limit int) (int, error) {
	return db.changeQueue(ctx, "purge queue", queue, limit, func(t *durableTx, q *queueRow) (int, error) {
		last, n, err := t.nextMessages(odb.QueueQuery{Queue: queue, After: q.first - 1, Limit: limit})
		if err != nil {
			return 0, err
		}
		var delayed []delayedRow
		if int64(n) == q.messages && n < limit {
			if delayed, err = t.delayed(dueMessages, maxStepBytes, queue, int64(math.MaxInt64), int64(limit-n)); err != nil {
				return 0, err
			}
		}
		for _, d := range delayed {
			q.delayed, q.bytes = q.delayed-1, q.bytes-d.bytes
			t.queue(deleteDelayed, queue, d.due, d.seq)
		}
		if len(delayed) > 0 {
			t.queue(countQueue, q.last, q.messages, q.delayed, q.bytes, queue)
		}
		if n > 0 {
			t.removeMessages(queue, q, [][2]int64{{q.first, last}})
		}
		return n + len(delayed), t.flushRemovals(db.cannotErase(q.bytes))
	})
}

// QueueStates implements [odb.Queues].
func (db *DB) QueueStates(ctx context.Context) (states []odb.QueueState, err error) {
	err = db.lookDurable(ctx, "read queue states", "", func(t *durableTx) error {
		if states, err = t.queueStates(); err != nil {
			return err
		}
		for i, s := range states {
			if s.Delayed == 0 {
				continue
			}
			var due sql.NullInt64
			if err := t.one(nextDue, []any{s.Queue}, &due); err != nil {
				return err
			}
			states[i].NextDue = time.Duration(due.Int64-t.now) * time.Microsecond
		}
		return nil
	})
	if db.dialect.damage.tolerates(err) {
		states, err = db.statesAroundDamage(ctx)
	}
	db.dialect.damage.count(states)
	return states, err
}

// queueStates describes all queues, without NextDue.
func (t *durableTx) queueStates() ([]odb.QueueState, error) { return t.queueStatesBy(allQueues) }

func (t *durableTx) queueStatesBy(query statement) (states []odb.QueueState, err error) {
	err = t.each(query, nil, func(rows *sql.Rows) error {
		var s odb.QueueState
		var topic sql.NullString
		var oldest sql.NullInt64
		err := rows.Scan(&s.Queue, &topic, &s.LastSeq, &s.Messages, &s.Delayed, &s.Bytes, &s.Published, &oldest)
		s.Topic = topic.String
		if oldest.Valid {
			s.Oldest = time.Duration(max(0, t.now-oldest.Int64)) * time.Microsecond
		}
		states = append(states, s)
		return err
	})
	return states, err
}
