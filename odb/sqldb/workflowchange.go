package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

var _ odb.Workflows = (*DB)(nil)

const opChangeWorkflows = "change workflow runs"

// workflowRow is what a writer needs to know about a stored run. Its zero value stands for none.
type workflowRow struct {
	version, events, due int64
	queue                sql.NullString
	seq                  int64
}

// lockWorkflowRuns locks runs in the order of their keys. Every writer of a run or its events does so
// first, and before it locks any queue, which prevents deadlocks.
func (t *durableTx) lockWorkflowRuns(keys []string) (map[string]workflowRow, error) {
	found := make(map[string]workflowRow, len(keys))
	return found, batched(lockWorkflowRuns, slices.Compact(slices.Sorted(slices.Values(keys))), bindID, func(s statement, args []any) error {
		return t.each(s, args, func(rows *sql.Rows) error {
			var key string
			var r workflowRow
			err := rows.Scan(&key, &r.version, &r.events, &r.due, &r.queue, &r.seq)
			found[key] = r
			return err
		})
	})
}

// ChangeWorkflowRuns implements [odb.Workflows]. A finished run has no due time.
func (db *DB) ChangeWorkflowRuns(ctx context.Context, changes []odb.WorkflowChange) (applied []bool, err error) {
	if err := CheckWorkflowChanges(changes); err != nil || len(changes) == 0 {
		return nil, err
	}
	for range changes { // each conflict is a run that another writer has created, and that the next attempt finds
		err = db.changeDurable(ctx, opChangeWorkflows, "", func(t *durableTx) error {
			applied, err = t.changeWorkflowRuns(changes)
			return err
		})
		if db.dialect.classOf(errors.Unwrap(err)) != classUnique {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	return applied, nil
}

func (t *durableTx) changeWorkflowRuns(changes []odb.WorkflowChange) ([]bool, error) {
	keys := make([]string, len(changes))
	for i := range changes {
		keys[i] = changes[i].Run.Key
	}
	stored, err := t.lockWorkflowRuns(keys)
	if err != nil {
		return nil, err
	}
	applied := make([]bool, len(changes))
	var queues []string
	for i, c := range changes {
		if applied[i] = stored[c.Run.Key].version == c.Run.Version-1; applied[i] && c.Wake != nil {
			for _, q := range c.Wake.Queues {
				queues = append(queues, q.Queue)
			}
		}
	}
	if !slices.Contains(applied, true) {
		return applied, nil
	}
	w := workflowWriter{durableTx: t, wakes: enqueuer{durableTx: t, grown: map[string]string{}}}
	if w.wakes.queues, err = t.lockQueues(queues); err != nil {
		return nil, err
	}
	for i, c := range changes {
		if applied[i] {
			w.add(c, stored[c.Run.Key])
		}
	}
	return applied, w.write()
}

// workflowWriter writes the accepted changes of a batch.
type workflowWriter struct {
	*durableTx
	wakes   enqueuer
	created []keyedRow
	events  [][]any // small ones, which are inserted together
	others  []write // in order, after the new runs and before those events
}

type keyedRow struct {
	key  string
	args []any
}

func (w *workflowWriter) add(c odb.WorkflowChange, old workflowRow) {
	r, timer := c.Run, w.schedule(c, old)
	status := []any{string(r.State), nullable(r.Step), nullable(r.Reason), nullable(r.Hash), r.Version, int64(c.FirstEvent + len(c.Events))}
	times := []any{w.now, timer.due, nullable(timer.queue.String), timer.seq}
	if old.version == 0 {
		w.created = append(w.created, keyedRow{r.Key, slices.Concat([]any{r.Key, r.ID, r.Workflow}, status, []any{w.now}, times)})
		w.addEvent(r.Key, bodyPosition, r.Body)
	} else {
		w.addOther(updateWorkflowRun, slices.Concat(status, times, []any{r.Key})...)
		w.addOther(updateWorkflowEvent, int64(len(r.Body)), w.bytes(r.Body), r.Key, bodyPosition)
	}
	if int64(c.FirstEvent) < old.events {
		w.addOther(deleteWorkflowEvents, r.Key, int64(c.FirstEvent))
	}
	for i, event := range c.Events {
		w.addEvent(r.Key, int64(c.FirstEvent+i), event)
	}
}

// schedule enqueues a change's message, and returns the run's due time with the message that it belongs to.
func (w *workflowWriter) schedule(c odb.WorkflowChange, old workflowRow) workflowRow {
	timer := workflowRow{seq: 1} // without a queue, it moves with every time step
	if c.Wake != nil && len(c.Wake.Queues) > 0 {
		w.wakes.add(*c.Wake, storedIDs{})
		timer.queue.String = c.Wake.Queues[0].Queue
		timer.seq = w.wakes.queues[timer.queue.String].published
	}
	switch {
	case c.Run.State.Finished():
	case c.DueIn != nil:
		timer.due = w.now + c.DueIn.Microseconds()
		return timer
	case c.KeepDue:
		return old
	}
	return workflowRow{}
}

func (w *workflowWriter) addEvent(key string, position int64, body []byte) {
	row := []any{key, position, int64(len(body)), w.bytes(body)}
	if len(body) < largeBody {
		w.events = append(w.events, row)
	} else {
		w.addOther(insertWorkflowEvent, row...)
	}
}

func (w *workflowWriter) addOther(s statement, args ...any) {
	w.others = append(w.others, write{s: s, args: args, what: "write"})
}

// write inserts new runs first and in the order of their keys, because an insert waits for another
// transaction that writes the same key.
func (w *workflowWriter) write() error {
	w.require(workflowSchema)
	slices.SortFunc(w.created, func(a, b keyedRow) int { return strings.Compare(a.key, b.key) })
	rows := make([][]any, len(w.created))
	for i, row := range w.created {
		rows[i] = row.args
	}
	w.insertAll(insertWorkflowRun, insertWorkflowRun16, rows)
	w.writes = append(w.writes, w.others...)
	w.insertAll(insertWorkflowEvent, insertWorkflowEvent16, w.events)
	return w.wakes.write()
}
