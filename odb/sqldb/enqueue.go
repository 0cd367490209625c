package sqldb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"maps"
	"slices"

	"signalbox.internal/odb"
)

// largeBody is the size from which a message is inserted by a statement of its own, so that no
// statement exceeds MySQL's max_allowed_packet.
const largeBody = 64 << 10

// Enqueue implements [odb.Queues].
func (db *DB) Enqueue(ctx context.Context, publications []odb.Publication) ([]odb.Enqueued, error) {
	if err := CheckPublications(publications); err != nil {
		return nil, err
	}
	outcomes := make([]odb.Enqueued, len(publications))
	ids := make([]storedIDs, len(publications))
	var names, wanted []string
	for i, p := range publications {
		for _, q := range p.Queues {
			names = append(names, q.Queue)
		}
		ids[i] = storedIDsOf(p)
		wanted = append(wanted, ids[i].all()...)
	}
	if len(names)+len(wanted) == 0 {
		return outcomes, nil
	}
	err := db.changeDurable(ctx, "publish messages", "", func(t *durableTx) (err error) {
		e := enqueuer{durableTx: t, grown: map[string]string{}, added: map[string]int64{}}
		if e.queues, err = t.lockQueues(names); err != nil {
			return err
		}
		if e.remembered, err = t.messageIDs(wanted); err != nil {
			return err
		}
		for i, p := range publications {
			outcomes[i] = e.add(p, ids[i])
		}
		return e.write()
	})
	if err != nil {
		return nil, err
	}
	return outcomes, nil
}

// CheckPublications returns an Invalid error for publications that no store accepts.
func CheckPublications(publications []odb.Publication) error {
	var faults odb.Faults
	bytes := 0
	for _, p := range publications {
		if p.Topic != "" && textFault(p.Topic, maxTopicName) != "" {
			faults.Add("/topic", "%.80q is invalid; must be at most %d characters", p.Topic, maxTopicName)
		}
		if len(p.ID) > odb.MaxMessageID {
			faults.Add("/id", "is too long: %d bytes, the limit is %d", len(p.ID), odb.MaxMessageID)
		}
		seen := make(map[string]bool, len(p.Queues))
		for _, q := range p.Queues {
			checkName(&faults, "/queue", q.Queue, maxQueueName)
			if seen[q.Queue] {
				faults.Add("/queue", "%.80q is listed twice", q.Queue)
			}
			seen[q.Queue] = true
		}
		bytes += checkSize(&faults, "/body", p.Body, odb.MaxQueuedBody)
		if len(faults) > 0 {
			break
		}
	}
	checkBatch(&faults, len(publications), bytes)
	return faults.Err("publish messages", "")
}

// messageID returns the stored form of a deduplication key, or "" if there is none. Hashing
// makes any bytes comparable on every database and keeps the key itself out of it.
func messageID(p odb.Publication) string {
	if p.ID == "" || p.Remember <= 0 {
		return ""
	}
	sum := sha256.Sum256([]byte(p.Topic + "\x00" + p.ID))
	return hex.EncodeToString(sum[:16])
}

// storedIDs are the rows by which a publication is remembered. They are written together and expire together.
type storedIDs struct {
	id        string // empty if the publication is not deduplicated
	hasDigest string // distinguishes an ID with another digest from one with none
	digest    string
}

func storedIDsOf(p odb.Publication) storedIDs {
	s := storedIDs{id: messageID(p)}
	if s.id != "" && p.Digest != "" {
		s.hasDigest, s.digest = HashDigest(s.id, p.Digest)
	}
	return s
}

func (s storedIDs) all() []string {
	return slices.DeleteFunc([]string{s.id, s.hasDigest, s.digest}, func(id string) bool { return id == "" })
}

// messageIDs returns the expiry times of those IDs that are stored.
func (t *durableTx) messageIDs(ids []string) (map[string]int64, error) {
	found := map[string]int64{}
	return found, batched(findMessageIDs, ids, bindID, func(s statement, args []any) error {
		return t.each(s, args, func(rows *sql.Rows) error {
			var id string
			var until int64
			err := rows.Scan(&id, &until)
			found[id] = until
			return err
		})
	})
}

// enqueuer decides the outcomes of a batch in memory and then writes it.
type enqueuer struct {
	*durableTx
	queues     map[string]*queueRow
	remembered map[string]int64 // stored IDs and their expiry times

	added                 map[string]int64  // new IDs and their expiry times
	grown                 map[string]string // queues with new messages, and their topics
	small, large, delayed [][]any           // new rows
}

func (e *enqueuer) remembers(id string) bool {
	_, added := e.added[id]
	return added || e.remembered[id] > e.now
}

func (e *enqueuer) add(p odb.Publication, ids storedIDs) odb.Enqueued {
	if e.remembers(ids.id) {
		conflict := e.remembers(ids.hasDigest) && !e.remembers(ids.digest)
		return odb.Enqueued{Duplicate: !conflict, Conflict: conflict}
	}
	size := int64(len(p.Body))
	for _, limit := range p.Queues {
		if q := e.queues[limit.Queue]; exceeds(limit, q.messages+q.delayed+1, q.bytes+size) {
			return odb.Enqueued{Full: limit.Queue}
		}
	}
	for _, id := range ids.all() {
		e.added[id] = e.now + p.Remember.Microseconds()
	}
	body := e.bytes(p.Body)
	for _, limit := range p.Queues {
		q := e.queues[limit.Queue]
		e.grown[limit.Queue] = p.Topic
		q.published++
		q.bytes += size
		if p.Delay > 0 {
			q.delayed++
			e.delayed = append(e.delayed, []any{limit.Queue, e.now + p.Delay.Microseconds(), q.published, size, body})
			continue
		}
		q.messages++
		q.last++
		row := []any{limit.Queue, q.last, e.now, int64(0), size, body}
		if size < largeBody {
			e.small = append(e.small, row)
		} else {
			e.large = append(e.large, row)
		}
	}
	return odb.Enqueued{}
}

// exceeds reports whether a queue would be over its capacity. A limit of 0 does not restrict.
func exceeds(limit odb.QueueLimit, messages, bytes int64) bool {
	return limit.MaxMessages > 0 && messages > limit.MaxMessages || limit.MaxBytes > 0 && bytes > limit.MaxBytes
}

// write inserts queues and IDs in sorted order. If another transaction inserts the same one
// first, the unique key fails this one, which is then retried.
func (e *enqueuer) write() error {
	if len(e.grown)+len(e.added) == 0 {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(e.grown)) {
		q := e.queues[name]
		if !q.exists {
			e.queue(insertQueue, name)
		}
		e.queue(growQueue, nullable(e.grown[name]), q.last, q.messages, q.delayed, q.bytes, q.published, name)
	}
	var ids [][]any
	for _, id := range slices.Sorted(maps.Keys(e.added)) {
		if _, expired := e.remembered[id]; expired {
			e.queue(deleteMessageID, id, e.now)
		}
		ids = append(ids, []any{id, e.added[id]})
	}
	e.insert(ids, insertMessageID16, insertMessageID4, insertMessageID)
	e.insert(e.small, insertMessage16, insertMessage4, insertMessage)
	for _, row := range e.large {
		e.queue(insertMessage, row...)
	}
	for _, row := range e.delayed {
		e.queue(insertDelayed, row...)
	}
	return nil
}

// insert is [durableTx.insertAll] with a third size of statement, because most batches have only a few dozen rows.
func (e *enqueuer) insert(rows [][]any, sixteen, four, one statement) {
	rows = e.insertGroups(sixteen, rowsAtOnce, rows)
	rows = e.insertGroups(four, few, rows)
	e.insertGroups(one, 1, rows)
}
