package smallstate

import (
	"context"

	"signalbox.internal/odb"
)

// CursorReader is the part of [odb.Cursors] that reads.
type CursorReader interface {
	ReadCursor(ctx context.Context, name, after string, limit int) ([]odb.CursorEntry, error)
}

// Cursor is a declared set of entries. The store that its methods receive must encrypt the values.
type Cursor struct{ name string }

// For returns the cursor whose name has suffix instead of the * in its declaration.
func (c Cursor) For(suffix string) Cursor { return Cursor{withSuffix(c.name, suffix)} }

// Name returns the stored name.
func (c Cursor) Name() string { return c.name }

// Page returns at most limit entries whose keys follow after.
func (c Cursor) Page(ctx context.Context, store CursorReader, after string, limit int) ([]odb.CursorEntry, error) {
	return store.ReadCursor(ctx, c.name, after, limit)
}

// Get returns the value of an entry, or nil if there is none. key must not be empty.
func (c Cursor) Get(ctx context.Context, store CursorReader, key string) ([]byte, error) {
	for after := key[:len(key)-1]; ; { // a read starts after a key
		page, err := c.Page(ctx, store, after, 1)
		if err != nil || len(page) == 0 || page[0].Key > key {
			return nil, err
		}
		if page[0].Key == key {
			return page[0].Value, nil
		}
		after = page[0].Key
	}
}

// Write stores entries atomically, and deletes those without a value. The error is Conflict unless
// fence is the latest term of its lease.
func (c Cursor) Write(ctx context.Context, store odb.Cursors, fence odb.Lease, entries ...odb.CursorEntry) error {
	return store.WriteCursor(ctx, c.name, fence, entries)
}

// Delete removes all entries.
func (c Cursor) Delete(ctx context.Context, store odb.Cursors) error {
	return store.DeleteCursor(ctx, c.name)
}

// Suffixes returns the arguments of [Cursor.For] whose cursors have entries.
func (c Cursor) Suffixes(ctx context.Context, store odb.Cursors) (suffixes []string, err error) {
	names, err := store.CursorNames(ctx)
	for _, name := range names {
		if suffix, ok := (Declaration{Name: c.name}).Match(name); ok {
			suffixes = append(suffixes, suffix)
		}
	}
	return suffixes, err
}
