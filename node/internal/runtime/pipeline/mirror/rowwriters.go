package mirror

import (
	"maps"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
)

// RowWriters keeps the shared rows of a mirrored table correct if it cannot be rewritten. The node notes which record
// writes each row. Until a complete input has been mirrored, the other records of that row pass the step changed again.
type RowWriters struct {
	run        *pipeline.Run
	tables     []*table
	comparison *changed.Comparison
	resume     func([]*pipeline.Item) error
	// sharing has the items of the current batch that write a row which another record has written.
	sharing map[*pipeline.Item]bool
}

// NewRowWriters returns nil if no table needs it. resume passes items that the step changed has skipped through the
// later steps.
func NewRowWriters(run *pipeline.Run, in *pipeline.Integration, comparison *changed.Comparison, resume func([]*pipeline.Item) error) *RowWriters {
	if comparison == nil || comparison.PrecedesGroup || !run.Remembers {
		return nil
	}
	tables := filter(tablesOf(run, in), func(t *table) bool { return !t.rewritable })
	if len(tables) == 0 {
		return nil
	}
	return &RowWriters{run: run, tables: tables, comparison: comparison, resume: resume, sharing: map[*pipeline.Item]bool{}}
}

// Note precedes the delivery of a batch of an input that removes no rows.
func (w *RowWriters) Note(items []*pipeline.Item) error {
	_, err := w.findShared(items, nil)
	return err
}

// Repair is like [RowWriters.Note] for a complete input. It also maps the unchanged items whose rows another record has
// written.
func (w *RowWriters) Repair(items []*pipeline.Item) error {
	clear(w.sharing)
	// An item that passes can write further rows.
	for writing := items; len(writing) > 0; {
		unchanged := filter(items, isUnchanged)
		shared, err := w.findShared(writing, unchanged)
		if err != nil {
			return err
		}
		maps.Copy(w.sharing, shared)
		if writing = filter(unchanged, func(item *pipeline.Item) bool { return shared[item] }); len(writing) == 0 {
			break
		}
		for _, item := range writing {
			w.comparison.PassAgain(item)
		}
		if err := w.resume(writing); err != nil {
			return err
		}
	}
	return nil
}

// Reopen makes the shared rows of the batch due, although an earlier attempt has written them. The last record must apply.
func (w *RowWriters) Reopen() {
	for item := range w.sharing {
		makeDue(item, w.tables)
	}
}

func (w *RowWriters) findShared(writing, unchanged []*pipeline.Item) (map[*pipeline.Item]bool, error) {
	var uses rowUses
	for _, t := range w.tables {
		uses.add(t, filter(writing, func(item *pipeline.Item) bool { return len(item.ResultsOf(t.index)) > 0 }))
	}
	written := len(uses.keys)
	for _, t := range w.tables {
		uses.add(t, unchanged)
	}
	if len(uses.keys) == 0 {
		return nil, nil
	}
	digested, err := changed.Digest(w.run, "", 1, uses.keys)
	if err != nil {
		return nil, err
	}
	indexes, err := w.run.Store.NoteRows(digested.Digests, written)
	shared := map[*pipeline.Item]bool{}
	for _, i := range indexes {
		shared[uses.items[i]] = true
	}
	return shared, err
}

// rowUses are the rows that items have.
type rowUses struct {
	keys  [][]any // each has the key of a row, and that of its item at the step changed
	items []*pipeline.Item
}

func (u *rowUses) add(t *table, items []*pipeline.Item) {
	for _, item := range items {
		keys, _ := t.keysAtChanged(item)
		for _, key := range keys {
			u.keys = append(u.keys, []any{t.ID + " " + Folded(key), textOf(item.ChangedKey)})
			u.items = append(u.items, item)
		}
	}
}
