package smallstate

import (
	"context"
	"fmt"

	"signalbox.internal/odb"
)

// Record is a value that is stored as JSON in one entry of a cursor.
type Record[T any] struct {
	Cursor Cursor
	Key    string
	Title  string // if set, the errors of [Record.Load] start with "read TITLE: "
}

// Load returns the stored value, or the zero value if there is none.
func (r Record[T]) Load(ctx context.Context, store CursorReader) (value T, err error) {
	data, err := r.Cursor.Get(ctx, store, r.Key)
	if err == nil {
		err = decode(data, &value)
	}
	if err == nil {
		return value, nil
	}
	if r.Title != "" {
		err = fmt.Errorf("read %s: %w", r.Title, err)
	}
	var none T
	return none, err
}

// Save replaces the value. The caller holds the lease fence.
func (r Record[T]) Save(ctx context.Context, store odb.Cursors, fence odb.Lease, value T) error {
	data, err := encode(value, true)
	if err != nil {
		return err
	}
	return r.Cursor.Write(ctx, store, fence, odb.CursorEntry{Key: r.Key, Value: data})
}

// Update replaces the value with the result of change, while it holds lock.
func (r Record[T]) Update(ctx context.Context, store odb.Cursors, lock Lock, change func(T) T) error {
	return WithLock(ctx, lock, func(fence odb.Lease) error {
		value, err := r.Load(ctx, store)
		if err != nil {
			return err
		}
		return r.Save(ctx, store, fence, change(value))
	})
}
