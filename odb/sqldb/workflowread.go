package sqldb

import (
	"cmp"
	"context"
	"database/sql"
	"math"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// scanWorkflowRun reads [workflowColumns], and any further columns into more.
func scanWorkflowRun(rows *sql.Rows, more ...any) (r odb.WorkflowRun, err error) {
	var step, reason, hash sql.NullString
	var started, updated, due int64
	err = rows.Scan(append([]any{&r.Key, &r.ID, &r.Workflow, &r.State, &step, &reason, &hash, &r.Version, &started, &updated, &due}, more...)...)
	r.Step, r.Reason, r.Hash = step.String, reason.String, hash.String
	r.Started, r.Updated, r.Due = instant(started), instant(updated), moment(due)
	return r, err
}

// ReadWorkflowRun implements [odb.Workflows]. A body or event that a salvage has lost is nil.
func (db *DB) ReadWorkflowRun(ctx context.Context, key string) (h odb.WorkflowHistory, err error) {
	const op = "read workflow run"
	if validWorkflowKey(key) {
		err = db.readSlots.run(ctx, op, key, func() error {
			return db.dialect.typed(ctx, op, key, db.query(ctx, readWorkflowRun, []any{key}, func(rows *sql.Rows) error {
				h, err = scanWorkflowHistory(rows)
				return err
			}))
		})
	}
	if err == nil && h.Run.Key == "" {
		err = odb.Errorf(odb.NotFound, op, key, "no such run; finished runs are removed after the retention period (run_days)")
	}
	return h, err
}

// scanWorkflowHistory reads the rows of one run: one for its body and one per event, in any order.
func scanWorkflowHistory(rows *sql.Rows) (h odb.WorkflowHistory, err error) {
	var events, now int64
	var position sql.NullInt64
	var body []byte
	later := append(slices.Repeat([]any{new(any)}, 13), &position, &body)
	for err == nil && rows.Next() {
		body = nil // the SQLite driver would overwrite the previous row's bytes
		if h.Run.Key == "" {
			h.Run, err = scanWorkflowRun(rows, &events, &now, &position, &body)
			events = min(max(events, 0), maxWorkflowEvents)
			h.Events, h.Now = make([][]byte, events), instant(now)
		} else {
			err = rows.Scan(later...)
		}
		if at := position.Int64; at == bodyPosition {
			h.Run.Body = body
		} else if at >= 0 && at < events {
			h.Events[at] = body
		}
	}
	return h, err
}

// selectedStates returns the states in which a query can match. Each is queried separately, as one index range.
func (t *durableTx) selectedStates(q odb.WorkflowQuery) []odb.WorkflowState {
	unstorable := func(text string) bool { return textFault(text, odb.MaxWorkflowName) != "" }
	if slices.ContainsFunc([]string{q.Workflow, q.Step, q.Reason, q.Hash, q.Search, q.AfterKey}, unstorable) {
		return nil
	}
	states := workflowStates()
	if q.OverdueBy != 0 {
		states = []odb.WorkflowState{odb.WorkflowRunning, odb.WorkflowWaiting}
	}
	return slices.DeleteFunc(states, func(s odb.WorkflowState) bool { return len(q.States) > 0 && !slices.Contains(q.States, s) })
}

// containing returns the pattern for [workflowSearch].
func containing(text string) string {
	return "%" + strings.NewReplacer("!", "!!", "%", "!%", "_", "!_").Replace(text) + "%"
}

// ListWorkflowRuns implements [odb.Workflows]. The limit defaults to 100 and is at most [odb.MaxBatch].
func (db *DB) ListWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) (runs []odb.WorkflowRun, err error) {
	err = db.lookDurable(ctx, "list workflow runs", q.Workflow, func(t *durableTx) error {
		if runs, err = t.workflowPage(q); err != nil {
			return err
		}
		return t.readWorkflowBodies(runs)
	})
	return runs, err
}

func (t *durableTx) workflowPage(q odb.WorkflowQuery) (runs []odb.WorkflowRun, err error) {
	before, limit := cmp.Or(micros(q.AfterStarted), math.MaxInt64), pageSize(q.Limit, odb.MaxBatch)
	args := []any{nil, before, before, orNone(q.AfterKey)}
	s, filters := statusFilters(q)
	args = append(args, filters...)
	args = append(args, flag(q.OverdueBy == 0), t.now-q.OverdueBy.Microseconds()-1, containing(q.Search), limit)
	for _, state := range t.selectedStates(q) {
		args[0] = string(state)
		err := t.each(s, args, func(rows *sql.Rows) error {
			r, err := scanWorkflowRun(rows)
			runs = append(runs, r)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	slices.SortFunc(runs, func(a, b odb.WorkflowRun) int {
		return cmp.Or(b.Started.Compare(a.Started), strings.Compare(b.Key, a.Key))
	})
	return runs[:min(len(runs), int(limit))], nil
}

// statusFilters returns the statement for q and its arguments for the status. A query that names a whole status
// reads only the runs that have it. Any other scans the runs of a state, newest first, until its page is full.
func statusFilters(q odb.WorkflowQuery) (s statement, args []any) {
	filters := []string{q.Workflow, q.Step, q.Reason, q.Hash}
	if !slices.Contains(filters, "") {
		return listWorkflowGroup, []any{q.Workflow, q.Step, q.Reason, q.Hash}
	}
	for _, filter := range filters {
		args = append(args, flag(filter == ""), orNone(filter))
	}
	return listWorkflowRuns, args
}

func (t *durableTx) readWorkflowBodies(runs []odb.WorkflowRun) error {
	bodies := make(map[string][]byte, len(runs))
	err := batched(workflowBodies, runs, func(r odb.WorkflowRun) []any { return []any{r.Key} }, func(s statement, args []any) error {
		return t.each(s, args, func(rows *sql.Rows) error {
			var key string
			var body []byte
			err := rows.Scan(&key, &body)
			bodies[key] = body
			return err
		})
	})
	for i := range runs {
		runs[i].Body = bodies[runs[i].Key]
	}
	return err
}

// CountWorkflowRuns implements [odb.Workflows]. The counts are sorted by workflow, state, step, reason and hash.
func (db *DB) CountWorkflowRuns(ctx context.Context, q odb.WorkflowQuery) (counts []odb.WorkflowCount, err error) {
	err = db.lookDurable(ctx, "count workflow runs", q.Workflow, func(t *durableTx) error {
		counts = nil
		for _, state := range t.selectedStates(q) {
			found, err := t.countWorkflowRuns(q, state)
			if err != nil {
				return err
			}
			counts = append(counts, found...)
		}
		return nil
	})
	slices.SortFunc(counts, func(a, b odb.WorkflowCount) int {
		return cmp.Or(cmp.Compare(a.Workflow, b.Workflow), cmp.Compare(a.State, b.State), cmp.Compare(a.Step, b.Step),
			cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Hash, b.Hash))
	})
	return counts, err
}

func (t *durableTx) countWorkflowRuns(q odb.WorkflowQuery, state odb.WorkflowState) (counts []odb.WorkflowCount, err error) {
	s, args := countWorkflowRuns, []any{string(state)}
	if q.OverdueBy != 0 {
		s, args = countOverdueWorkflows, append(args, containing(q.Search), t.now-q.OverdueBy.Microseconds()-1)
	} else if q.Search != "" {
		s, args = countFoundWorkflows, append(args, containing(q.Search))
	}
	matches := func(filter, value string) bool { return filter == "" || filter == value }
	err = t.each(s, args, func(rows *sql.Rows) error {
		var c odb.WorkflowCount
		var hash, step, reason sql.NullString
		var oldest int64
		err := rows.Scan(&hash, &c.Workflow, &step, &reason, &c.Runs, &oldest)
		c.State, c.Hash, c.Step, c.Reason, c.Oldest = state, hash.String, step.String, reason.String, instant(oldest)
		if matches(q.Workflow, c.Workflow) && matches(q.Step, c.Step) && matches(q.Reason, c.Reason) && matches(q.Hash, c.Hash) {
			counts = append(counts, c)
		}
		return err
	})
	return counts, err
}
