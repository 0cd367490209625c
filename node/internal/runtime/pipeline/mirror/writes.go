package mirror

import (
	"iter"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// rowWrite is what a record means for one row of a mirrored table.
type rowWrite struct {
	key      any    // the key columns
	owner    []any  // the record's key at the step changed
	row      any    // all columns; nil if the record cannot be mapped
	id       string // of a record that has passed the step; empty for an unchanged one
	line     int    // of an unchanged record
	unrouted bool   // the record may belong to another target than this otherwise table
}

// writeFields is the number of values that a [rowWrite] has in a spool.
const writeFields = 6

// appendWrites appends one for each key. rows count only if there is one for each key.
func appendWrites(writes []rowWrite, item *pipeline.Item, keys, rows []any) []rowWrite {
	for i, key := range keys {
		write := rowWrite{key: key, owner: item.ChangedKey}
		if len(rows) == len(keys) {
			write.row = rows[i]
		}
		if item.Unchanged {
			write.line = item.Line
		} else {
			write.id = item.ID
		}
		writes = append(writes, write)
	}
	return writes
}

// rowWrites are the writes of an input, in its order.
type rowWrites struct{ spool *pipeline.Spool[[]any] }

func (w rowWrites) add(batch []rowWrite) error {
	if len(batch) == 0 {
		return nil
	}
	fields := make([]any, 0, writeFields*len(batch))
	for _, write := range batch {
		fields = append(fields, write.key, write.owner, write.row, write.id, value.Int(write.line), write.unrouted)
	}
	return w.spool.Add(fields)
}

// batches yields the writes without removing them.
func (w rowWrites) batches() iter.Seq2[[]rowWrite, error] {
	return func(yield func([]rowWrite, error) bool) {
		for fields, err := range w.spool.All() {
			batch := make([]rowWrite, 0, len(fields)/writeFields)
			for f := range slices.Chunk(fields, writeFields) {
				batch = append(batch, rowWrite{
					key: f[0], owner: value.AsList(f[1]), row: value.Or(f[2], nil),
					id: value.AsString(f[3]), line: value.AsInt(f[4]), unrouted: value.IsTruthy(f[5]),
				})
			}
			if !yield(batch, err) {
				return
			}
		}
	}
}

// each visits all writes, until that fails.
func (w rowWrites) each(visit func(rowWrite) error) error {
	for batch, err := range w.batches() {
		if err != nil {
			return err
		}
		for _, write := range batch {
			if err := visit(write); err != nil {
				return err
			}
		}
	}
	return nil
}
