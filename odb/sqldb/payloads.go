package sqldb

import (
	"context"
	"crypto/sha256"
	"database/sql"

	"signalbox.internal/odb"
)

// Limits of a page of payloads. It is also one entry of a replication log.
const (
	payloadRows   = 500
	payloadBytes  = 1 << 20
	cursorPayload = 8 // entries per query, each of which may be large
)

// ReadPayloads implements [odb.Payloads].
func (db *DB) ReadPayloads(ctx context.Context, after odb.PayloadRef) (page []odb.Payload, err error) {
	err = db.lookDurable(ctx, "read stored messages", "", func(t *durableTx) error {
		for from := after; err == nil && len(page) == 0 && from.Kind <= odb.PayloadWorkflowEvent; from = (odb.PayloadRef{Kind: from.Kind + 1}) {
			switch from.Kind {
			case odb.PayloadDelayed, odb.PayloadQueued:
				page, err = t.messagePayloads(from)
			case odb.PayloadDeadLetterSummary, odb.PayloadDeadLetterBody:
				page, err = t.deadLetterPayloads(from)
			case odb.PayloadCursor:
				page, err = t.cursorPayloads(from)
			case odb.PayloadWorkflowRun, odb.PayloadWorkflowEvent:
				page, err = t.workflowPayloads(from)
				return err
			}
		}
		return err
	})
	return page, err
}

func (t *durableTx) messagePayloads(after odb.PayloadRef) (page []odb.Payload, err error) {
	states, err := t.queueStates()
	for _, s := range states {
		if err != nil || len(page) > 0 {
			break
		}
		if s.Queue < after.Name {
			continue
		}
		if s.Queue > after.Name {
			after = odb.PayloadRef{Kind: after.Kind, Name: s.Queue}
		}
		if after.Kind == odb.PayloadDelayed {
			page, err = t.delayedPayloads(after)
		} else {
			page, err = t.queuedPayloads(after)
		}
	}
	return page, err
}

func (t *durableTx) delayedPayloads(after odb.PayloadRef) ([]odb.Payload, error) {
	rows, err := t.delayed(delayedAfter, payloadBytes, after.Name, after.Due, after.Due, after.Seq, int64(payloadRows))
	if err != nil {
		return nil, err
	}
	page := make([]odb.Payload, len(rows))
	for i, d := range rows {
		page[i].Ref = odb.PayloadRef{Kind: after.Kind, Name: after.Name, Due: d.due, Seq: d.seq}
		if err := t.one(readDelayed, []any{after.Name, d.due, d.seq}, &page[i].Data); err != nil {
			return nil, err
		}
	}
	return page, nil
}

func (t *durableTx) queuedPayloads(after odb.PayloadRef) (page []odb.Payload, err error) {
	messages, err := t.readQueue(odb.QueueQuery{Queue: after.Name, After: after.Seq, Limit: payloadRows, MaxBytes: payloadBytes})
	for _, m := range messages {
		page = append(page, odb.Payload{Ref: odb.PayloadRef{Kind: after.Kind, Name: after.Name, Seq: m.Seq}, Data: m.Body})
	}
	return page, err
}

func (t *durableTx) deadLetterPayloads(after odb.PayloadRef) (page []odb.Payload, err error) {
	const limit = int64(payloadBytes / odb.MaxDeadLetterSummary)
	s, args := deadLettersAfter, []any{after.Name, limit}
	if after.Name == "" {
		s, args = firstDeadLetters, args[1:]
	}
	size := budget{left: payloadBytes}
	err = t.each(s, args, func(rows *sql.Rows) error {
		ref := odb.PayloadRef{Kind: after.Kind}
		var bytes int64
		err := rows.Scan(&ref.Name, &bytes)
		if size.admits(bytes) {
			page = append(page, odb.Payload{Ref: ref})
		}
		return err
	})
	for i := 0; err == nil && i < len(page); i++ {
		page[i].Data, err = t.deadLetterPayload(page[i].Ref)
	}
	return page, err
}

func (t *durableTx) deadLetterPayload(ref odb.PayloadRef) ([]byte, error) {
	letter, _, err := t.deadLetter(ref.Name)
	if ref.Kind == odb.PayloadDeadLetterSummary {
		return letter.Summary, err
	}
	return letter.Body, err
}

func (t *durableTx) cursorPayloads(after odb.PayloadRef) (page []odb.Payload, err error) {
	name := sql.NullString{String: after.Name, Valid: true}
	if after.Name == "" {
		err = t.one(firstCursor, nil, &name)
	}
	size := budget{left: payloadBytes}
	for key := after.Key; err == nil && name.Valid && len(page) < payloadRows; {
		var entries []odb.CursorEntry
		if entries, err = t.readCursor(name.String, key, cursorPayload); err == nil && len(entries) == 0 {
			key, err = "", t.one(nextCursor, []any{name.String}, &name)
		}
		for _, e := range entries {
			if !size.admits(int64(len(e.Value))) {
				return page, err
			}
			key = e.Key
			page = append(page, odb.Payload{Ref: odb.PayloadRef{Kind: after.Kind, Name: name.String, Key: key}, Data: e.Value})
		}
	}
	return page, err
}

// workflowPayloads returns bodies and events in one pass, run by run.
func (t *durableTx) workflowPayloads(after odb.PayloadRef) (page []odb.Payload, err error) {
	size, key := budget{left: payloadBytes}, orNone(after.Name)
	err = t.each(workflowEventsAfter, []any{key, key, after.Seq, int64(payloadRows)}, func(rows *sql.Rows) error {
		var name string
		var position, bytes int64
		err := rows.Scan(&name, &position, &bytes)
		if size.admits(bytes) {
			page = append(page, odb.Payload{Ref: workflowRef(name, position)})
		}
		return err
	})
	for i := 0; err == nil && i < len(page); i++ {
		err = t.one(readWorkflowEvent, []any{page[i].Ref.Name, page[i].Ref.Seq}, &page[i].Data)
	}
	return page, err
}

func workflowRef(key string, position int64) odb.PayloadRef {
	if position == bodyPosition {
		return odb.PayloadRef{Kind: odb.PayloadWorkflowRun, Name: key, Seq: position}
	}
	return odb.PayloadRef{Kind: odb.PayloadWorkflowEvent, Name: key, Seq: position}
}

// ReplacePayloads implements [odb.Payloads].
func (db *DB) ReplacePayloads(ctx context.Context, replacements []odb.PayloadReplacement) error {
	const op = "re-encrypt stored messages"
	var faults odb.Faults
	var queues, runs []string
	bytes := 0
	for _, r := range replacements {
		bytes += checkSize(&faults, "/data", r.Data, odb.MaxQueuedBody)
		if r.Ref.Kind <= odb.PayloadQueued {
			queues = append(queues, r.Ref.Name)
		} else if r.Ref.Kind >= odb.PayloadWorkflowRun {
			runs = append(runs, r.Ref.Name)
		}
	}
	if checkBatch(&faults, len(replacements), bytes); len(faults) > 0 || len(replacements) == 0 {
		return faults.Err(op, "")
	}
	return db.changeDurable(ctx, op, "", func(t *durableTx) error {
		if _, err := t.lockWorkflowRuns(runs); err != nil {
			return err
		}
		_, err := t.lockQueues(queues)
		for i := 0; err == nil && i < len(replacements); i++ {
			err = t.replacePayload(replacements[i])
		}
		return err
	})
}

// replacePayload does not compare a message, whose content never changes.
func (t *durableTx) replacePayload(r odb.PayloadReplacement) (err error) {
	ref, data, size := r.Ref, t.bytes(r.Data), int64(len(r.Data))
	var old []byte
	var found bool
	s, args := replaceDeadBody, []any{data, ref.Name}
	switch ref.Kind {
	case odb.PayloadDelayed:
		t.queue(replaceDelayed, data, ref.Name, ref.Due, ref.Seq, size)
	case odb.PayloadQueued:
		t.queue(replaceMessage, data, ref.Name, ref.Seq, size)
	case odb.PayloadDeadLetterSummary:
		s = replaceDeadSummary
		fallthrough
	case odb.PayloadDeadLetterBody:
		var skip any
		if found, err = t.has(lockDeadLetter, []any{ref.Name}, &skip, &skip); found {
			old, err = t.deadLetterPayload(ref)
		}
	case odb.PayloadCursor:
		s, args = replaceCursorEntry, append(args, ref.Key)
		found, err = t.has(lockCursorEntry, []any{ref.Name, ref.Key}, &old)
	case odb.PayloadWorkflowRun, odb.PayloadWorkflowEvent:
		s, args = updateWorkflowEvent, []any{size, data, ref.Name, ref.Seq}
		found, err = t.has(readWorkflowEvent, args[2:], &old)
	}
	if found && len(old) == len(r.Data) && sha256.Sum256(old) == r.Old {
		t.queue(s, args...)
	}
	return err
}
