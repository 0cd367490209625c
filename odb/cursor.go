package odb

import "context"

// Cursors stores the positions of sources. A cursor is a named set of entries: one for a
// position in a table, or one for each file that a read-only source has processed.
type Cursors interface {
	// ReadCursor returns at most limit entries whose keys follow after, in the store's key order.
	ReadCursor(ctx context.Context, name, after string, limit int) ([]CursorEntry, error)
	// WriteCursor stores entries, all or none; one without a value is deleted. The error is
	// Conflict if fence is not the current term of its lease, so a former holder cannot move
	// the cursor back.
	WriteCursor(ctx context.Context, name string, fence Lease, entries []CursorEntry) error
	// CursorNames lists the cursors that have entries.
	CursorNames(ctx context.Context) ([]string, error)
	// DeleteCursor removes all entries of a cursor.
	DeleteCursor(ctx context.Context, name string) error
}

// CursorEntry is one value of a cursor.
type CursorEntry struct {
	Key   string // 1 to 64 lowercase ASCII letters, digits and underscores
	Value []byte // opaque to the store; at most [MaxCursorValue] bytes
}

// MaxCursorValue is the size limit of [CursorEntry.Value], in bytes.
const MaxCursorValue = 1 << 20
