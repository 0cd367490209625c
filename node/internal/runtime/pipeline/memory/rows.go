package memory

import (
	"context"
	"math"
	"slices"

	"signalbox.internal/node/internal/platform/digestmap"
)

const (
	// severalWriters stands for more than one key. The digest of a single writer is odd.
	severalWriters = 0
	// rowTag marks a stored entry as that of a row, in the place of an earlier digest. Earlier releases treat such an
	// entry as a key that no record has.
	rowTag = 2
)

// RowUse has the digests of a mirrored row's key, and of the key of a record that has this row.
type RowUse struct{ Row, Key uint64 }

// NoteRows stores the writers of rows, before they write. It returns the indexes, in written followed by unchanged, of
// the uses whose row another key has written since [Attempt.ForgetRows].
func (a *Attempt) NoteRows(ctx context.Context, written, unchanged []RowUse) (shared []int, err error) {
	isChanged := false
	err = a.change(ctx, func(t *table) {
		for _, use := range written {
			isChanged = a.noteWriter(t, use) || isChanged
		}
		for i, use := range slices.Concat(written, unchanged) {
			if writer := t.writers.Find(use.Row); writer != nil && *writer != use.writer() {
				shared = append(shared, i)
			}
		}
	}, func() bool { return isChanged })
	return shared, err
}

func (u RowUse) writer() uint64 { return u.Key | 1 }

// noteWriter reports whether the table has changed. It never replaces one key with another, because the later write
// can fail or be skipped.
func (a *Attempt) noteWriter(t *table, use RowUse) bool {
	writer, existed := t.writers.Add(use.Row)
	switch {
	case !existed:
		*writer = use.writer()
	case *writer == use.writer(), *writer == severalWriters:
		return false
	default:
		*writer = severalWriters
	}
	a.unsaved.putRow(use.Row, *writer)
	return true
}

// ForgetRows removes the writers of all rows, once the tables equal a complete input. [Attempt.Close] stores that.
func (a *Attempt) ForgetRows(ctx context.Context) error {
	return a.change(ctx, func(t *table) {
		for row := range t.writers.All() {
			a.unsaved.add(opForget, row)
		}
		t.writers = digestmap.Map[uint64]{}
	}, never)
}

// putRow uses the last day, so that no retention of an earlier release removes the entry.
func (o *operations) putRow(row, writer uint64) {
	o.put(row, entry{digest: writer, claimed: math.MaxUint16}, rowTag)
}
