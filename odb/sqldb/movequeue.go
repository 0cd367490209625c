package sqldb

import (
	"context"
	"math"

	"signalbox.internal/odb"
)

var _ odb.QueueMover = (*DB)(nil)

// moveBytes bounds the bodies that one transaction copies, so that a move fits into the disk's reserve.
const moveBytes = 1 << 20

// MoveQueue implements [odb.QueueMover].
func (db *DB) MoveQueue(ctx context.Context, from, to string, limit int) (n int, err error) {
	const op = "move messages"
	var faults odb.Faults
	checkName(&faults, "/from", from, maxQueueName)
	if checkName(&faults, "/to", to, maxQueueName); from == to {
		faults.Add("/to", "must differ from the source")
	}
	if len(faults) > 0 || limit <= 0 {
		return 0, faults.Err(op, from)
	}
	err = db.changeDurable(ctx, op, from, func(t *durableTx) error {
		queues, err := t.lockQueues([]string{from, to})
		n = 0
		if err != nil || queues[from].messages+queues[from].delayed == 0 {
			return err
		}
		m := mover{durableTx: t, from: from, to: to, source: queues[from], target: queues[to]}
		n, err = m.move(min(limit, maxStepRows))
		return err
	})
	if err != nil {
		return 0, err
	}
	return n, nil
}

// mover moves messages between two locked queues.
type mover struct {
	*durableTx
	from, to       string
	source, target *queueRow
}

func (m mover) move(limit int) (n int, err error) {
	if !m.target.exists {
		m.queue(insertQueue, m.to)
	}
	if m.source.messages > 0 {
		n, err = m.moveDue(limit)
	} else {
		n, err = m.moveDelayed(limit)
	}
	if err != nil {
		return 0, err
	}
	topic, err := m.topicOf(m.from)
	q := m.target
	m.queue(growQueue, nullable(topic), q.last, q.messages, q.delayed, q.bytes, q.published, m.to)
	return n, err
}

func (m mover) moveDue(limit int) (int, error) {
	messages, err := m.readQueue(odb.QueueQuery{Queue: m.from, After: m.source.first - 1, Limit: limit, MaxBytes: moveBytes})
	if err != nil || len(messages) == 0 {
		return 0, err
	}
	m.removeMessages(m.from, m.source, [][2]int64{{m.source.first, messages[len(messages)-1].Seq}})
	for _, message := range messages {
		q, size := m.target, int64(len(message.Body))
		q.last, q.messages, q.published, q.bytes = q.last+1, q.messages+1, q.published+1, q.bytes+size
		m.queue(insertMessage, m.to, q.last, m.now, int64(0), size, m.bytes(message.Body))
	}
	return len(messages), nil
}

func (m mover) moveDelayed(limit int) (int, error) {
	rows, err := m.delayed(dueMessages, moveBytes, m.from, int64(math.MaxInt64), int64(limit))
	if err != nil {
		return 0, err
	}
	from, to := m.source, m.target
	for _, d := range rows {
		var body []byte
		if err := m.one(readDelayed, []any{m.from, d.due, d.seq}, &body); err != nil {
			return 0, err
		}
		from.delayed, from.bytes = from.delayed-1, from.bytes-d.bytes
		to.delayed, to.published, to.bytes = to.delayed+1, to.published+1, to.bytes+d.bytes
		m.queue(deleteDelayed, m.from, d.due, d.seq)
		m.queue(insertDelayed, m.to, d.due, to.published, d.bytes, m.bytes(body))
	}
	m.queue(countQueue, from.last, from.messages, from.delayed, from.bytes, m.from)
	return len(rows), nil
}

// topicOf returns the topic of a queue's latest message.
func (t *durableTx) topicOf(queue string) (string, error) {
	states, err := t.queueStates()
	for _, s := range states {
		if s.Queue == queue {
			return s.Topic, err
		}
	}
	return "", err
}
