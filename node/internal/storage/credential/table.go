package credential

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica/comparison"
)

const pageSize = 500

// Table stores JSON records in a cursor, under the hashes of their keys. Writes require the lease of [Exclusive].
type Table[T any] struct {
	cursors odb.Cursors
	cursor  smallstate.Cursor
}

func (t Table[T]) recordOf(key string) smallstate.Record[T] {
	return smallstate.Record[T]{Cursor: t.cursor, Key: security.HashToken(key)}
}

// Get returns the record of a key, or the zero value if there is none.
func (t Table[T]) Get(ctx context.Context, key string) (T, error) {
	value, err := t.recordOf(key).Load(comparison.ForCredentials(ctx), t.cursors)
	if smallstate.IsDamaged(err) {
		return value, t.damaged(err)
	}
	return value, err
}

// Update calls change with the result of [Table.Get] and stores the record.
func (t Table[T]) Update(ctx context.Context, lease odb.Lease, key string, change func(*T)) error {
	value, err := t.Get(ctx, key)
	if err != nil {
		return err
	}
	change(&value)
	return t.recordOf(key).Save(ctx, t.cursors, lease, value)
}

// All returns every record, in no particular order.
func (t Table[T]) All(ctx context.Context) (all []T, err error) {
	err = t.scan(ctx, func(_ string, value T) { all = append(all, value) })
	return all, err
}

func (t Table[T]) deleteIf(ctx context.Context, lease odb.Lease, obsolete func(T) bool) error {
	var deletions []odb.CursorEntry
	err := t.scan(ctx, func(hash string, value T) {
		if obsolete(value) {
			deletions = append(deletions, odb.CursorEntry{Key: hash})
		}
	})
	for page := range slices.Chunk(deletions, pageSize) {
		if err := t.cursor.Write(ctx, t.cursors, lease, page...); err != nil {
			return err
		}
	}
	return err
}

func (t Table[T]) scan(ctx context.Context, visit func(hash string, value T)) error {
	for after := ""; ; {
		entries, err := t.cursor.Page(comparison.ForCredentials(ctx), t.cursors, after, pageSize)
		if err != nil {
			return err
		}
		for _, e := range entries {
			var value T
			if err := json.Unmarshal(e.Value, &value); err != nil {
				return t.damaged(err)
			}
			visit(e.Key, value)
			after = e.Key
		}
		if len(entries) < pageSize {
			return nil
		}
	}
}

func (t Table[T]) damaged(err error) error { return fmt.Errorf("read %s: %w", t.cursor.Name(), err) }
