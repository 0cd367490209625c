package sql

import (
	"context"
	"errors"
	"sync"

	"signalbox.internal/node/service"
)

const (
	// minInspectedRows is how many rows a call must write to a table before reading the catalog pays off.
	minInspectedRows = 100
	// minCombinedRows is the size of the smallest batch that is worth a savepoint.
	minCombinedRows = 8
	// pauseAfterFailure is the number of batches that are written row by row after one has failed.
	pauseAfterFailure = 8
)

// targetTable describes the statement of an integration's table target. With it, sql.execMany
// combines the rows into few statements if that cannot change the result.
type targetTable struct {
	Schema  string   `json:"schema"`
	Name    string   `json:"name" required:"true"`
	Columns []string `json:"columns" required:"true" help:"The column of each parameter, in order."`
	Key     []string `json:"key" help:"The columns by which an upsert finds its row."`
}

// tableWrite is a statement of a table target with its rows.
type tableWrite struct {
	bound
	table  *targetTable
	params paramColumns
	rows   paramRows
}

// A combiner writes to one table with statements that have many rows. After an error, the caller
// must undo what it has written.
type combiner interface {
	// accepts reports whether combining the rows gives the same result as writing each one.
	accepts(w *tableWrite) bool
	write(ctx context.Context, on execer, w *tableWrite, parts writeParts) (affected int64, err error)
	ranges(parts writeParts) rangeWriter
}

// errNotCombinable means that the values of a batch must be written row by row.
var errNotCombinable = errors.New("the rows cannot be combined")

// tableState is what a call knows about a table that it writes to.
type tableState struct {
	rows      int // that it has tried to write
	inspected bool
	combiner  combiner // nil if the table is written row by row
	pause     int      // batches until rows are combined again
	density   rejectionDensity
}

type tableKey struct {
	call         *service.Call
	schema, name string
}

// tableStates holds a [tableState] for each table of the running calls.
type tableStates struct{ byKey sync.Map }

func (t *tableStates) load(key tableKey) tableState {
	value, known := t.byKey.LoadOrStore(key, tableState{})
	if !known {
		key.call.AtEnd(func() { t.byKey.Delete(key) })
	}
	state, _ := value.(tableState)
	return state
}

// store replaces a state, unless its call has ended.
func (t *tableStates) store(key tableKey, old, state tableState) {
	t.byKey.CompareAndSwap(key, old, state)
}

// writeTable combines the rows if it can. Otherwise, and if that fails, it writes them row by row,
// so that an error names its row.
func (s *link) writeTable(ctx context.Context, on execer, call *service.Call, w *tableWrite) (affected int64, err error) {
	key := tableKey{call, w.table.Schema, w.table.Name}
	old := s.tables.load(key)
	state := old
	defer func() { s.tables.store(key, old, state) }()
	affected, done, err := s.tryCombined(ctx, on, &state, w)
	if done || err != nil {
		return affected, err
	}
	if affected, err = s.runRows(ctx, on, w.bound, w.params, w.rows); err != nil {
		state.pause = pauseAfterFailure
	}
	return affected, err
}

// tryCombined writes all rows or none. After an error, the transaction cannot continue.
func (s *link) tryCombined(ctx context.Context, on execer, state *tableState, w *tableWrite) (affected int64, done bool, err error) {
	state.rows += w.rows.count
	if state.pause > 0 && w.isWorthCombining(state) {
		state.pause--
		return 0, false, nil
	}
	c, parts, err := s.combinerOf(ctx, on, state, w)
	if c == nil {
		return 0, false, err
	}
	done, err = s.attempt(ctx, on, func() (err error) {
		affected, err = c.write(ctx, on, w, parts)
		return err
	})
	if !done {
		state.pause = pauseAfterFailure
	}
	return affected, done, err
}

func (w *tableWrite) isWorthCombining(state *tableState) bool {
	return state.rows >= minInspectedRows && w.rows.count >= minCombinedRows
}

// combinerOf returns nil if the rows must be written one by one. After an error, the transaction cannot continue.
func (s *link) combinerOf(ctx context.Context, on execer, state *tableState, w *tableWrite) (c combiner, parts writeParts, err error) {
	isDescribed := w.rows.width > 0 && w.rows.width == len(w.table.Columns)
	if s.dialect.inspect == nil || !isDescribed || !w.isWorthCombining(state) {
		return nil, parts, nil
	}
	if !state.inspected {
		state.inspected = true
		_, err = s.attempt(ctx, on, func() (err error) {
			state.combiner, err = s.dialect.inspect(ctx, s, on, w.table)
			return err
		})
	}
	parts, ok := splitWrite(w.source, s.dialect.lexis)
	if err != nil || !ok || state.combiner == nil || !state.combiner.accepts(w) {
		return nil, parts, err
	}
	return state.combiner, parts, nil
}

// attempt runs work in a savepoint, and undoes it if it fails. It returns only the errors that
// writing row by row would not avoid, such as a deadlock or a lost connection.
func (s *link) attempt(ctx context.Context, on execer, work func() error) (succeeded bool, err error) {
	const savepoint = "SAVEPOINT signalbox_combined"
	if _, err := on.ExecContext(ctx, savepoint); err != nil {
		return false, err
	}
	failure := work()
	if failure != nil {
		if f, _ := s.dialect.fault(failure); f.transient || f.lost || ended(ctx) {
			return false, failure
		}
		if _, err := on.ExecContext(ctx, "ROLLBACK TO "+savepoint); err != nil {
			return false, failure
		}
	}
	_, err = on.ExecContext(ctx, "RELEASE "+savepoint)
	return failure == nil, err
}

// writeParts is a statement, divided around the part that has the parameters of a row.
type writeParts struct {
	head string    // before VALUES or WHERE; that of an UPDATE has parameters
	row  parsedSQL // the values without their parentheses, or the condition
	tail string
}

// rowText returns the row's part with other placeholders.
func (p writeParts) rowText(mark placeholder, once bool) string {
	return shapeOf(p.row, mark, once).text
}

// splitWrite divides INSERT … VALUES (…) …, UPDATE … WHERE … or DELETE … WHERE …, as a table target writes them.
func splitWrite(text string, lex lexis) (parts writeParts, ok bool) {
	withRow := func(row string) (writeParts, bool) {
		var err error
		parts.row, err = parseSQL(row, lex)
		return parts, err == nil
	}
	rowStart := 0
	for s := (scanner{text: text, lex: lex}); s.pos < len(text); {
		start := s.pos
		if s.step() != nil {
			break
		}
		switch token := text[start:s.pos]; {
		case s.depth == 0 && token == "WHERE" && (s.out.keyword == "DELETE" || s.out.keyword == "UPDATE"):
			parts.head = text[:start]
			return withRow(text[s.pos:])
		case s.depth == 0 && token == "VALUES" && s.out.keyword == "INSERT":
			parts.head = text[:start]
		case s.depth == 1 && token == "(" && parts.head != "":
			rowStart = s.pos
		case s.depth == 0 && token == ")" && rowStart > 0:
			parts.tail = text[s.pos:]
			return withRow(text[rowStart:start])
		}
	}
	return parts, false
}

// scanFirst reads the first row of a catalog query, and reports whether it has one.
func scanFirst(ctx context.Context, on execer, query string, args []any, into ...any) (bool, error) {
	rows, err := on.QueryContext(ctx, query, args...)
	if err != nil {
		return false, err
	}
	defer rows.Close()
	if !rows.Next() {
		return false, rows.Err()
	}
	return true, rows.Scan(into...)
}
