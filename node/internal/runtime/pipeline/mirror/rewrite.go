package mirror

import (
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
)

// rewrite writes the rows of all records in their order, as an input without the step changed would. Other targets get
// nothing.
func (m *Mirror) rewrite(tables []*table, comparison *changed.Comparison) error {
	if comparison == nil || !m.anyOmitted {
		return nil
	}
	for _, t := range filter(tables, func(t *table) bool { return t.rewritable }) {
		isDue := func(write rowWrite) bool { return write.row != nil && !t.unwritten[write.id] }
		for batch, err := range t.writes.batches() {
			if err != nil {
				return err
			}
			rejected, err := t.rewriteRows(m.run, filter(batch, isDue))
			if err != nil {
				return err
			}
			// The next run passes a forgotten record, and reports why the table rejects it.
			if err := comparison.Forget(rejected); err != nil {
				return err
			}
		}
	}
	return nil
}

// rewriteRows writes the rows in their order, and returns the owners of those that the table rejects.
func (t *table) rewriteRows(run *pipeline.Run, writes []rowWrite) ([][]any, error) {
	if len(writes) == 0 {
		return nil, nil
	}
	rows := make([]any, len(writes))
	for i := range writes {
		rows[i] = writes[i].row
	}
	err := run.Atomically(t.writer.Connection, func(tx pipeline.Executor) error { return t.writer.Write(run, tx, rows) })
	if !reject.Is(err) && !t.isRejection(run, err) {
		return nil, err
	}
	if len(writes) == 1 {
		return [][]any{writes[0].owner}, nil
	}
	first, err := t.rewriteRows(run, writes[:len(writes)/2])
	if err != nil {
		return nil, err
	}
	second, err := t.rewriteRows(run, writes[len(writes)/2:])
	return append(first, second...), err
}
