package credential

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/odb"
	"signalbox.internal/odb/replica/comparison"
)

const pageSize = 500

// Table stores JSON records in a cursor, under the hashes of their keys. Writes require the lease of [Exclusive].
type Table[T any] struct {
	cursors odb.Cursors
	name    string
}

// Get returns the record of a key, or the zero value if there is none.
func (t Table[T]) Get(ctx context.Context, key string) (record T, err error) {
	hash := security.HashToken(key)
	entries, err := t.cursors.ReadCursor(comparison.ForCredentials(ctx), t.name, hash[:len(hash)-1], 1)
	if err != nil || len(entries) == 0 || entries[0].Key != hash {
		return record, err
	}
	return t.decode(entries[0])
}

// Update calls change with the result of [Table.Get] and stores the record.
func (t Table[T]) Update(ctx context.Context, lease odb.Lease, key string, change func(*T)) error {
	record, err := t.Get(ctx, key)
	if err != nil {
		return err
	}
	change(&record)
	value, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("write %s: %w", t.name, err)
	}
	return t.cursors.WriteCursor(ctx, t.name, lease, []odb.CursorEntry{{Key: security.HashToken(key), Value: value}})
}

// All returns every record, in no particular order.
func (t Table[T]) All(ctx context.Context) (all []T, err error) {
	err = t.scan(ctx, func(_ string, record T) { all = append(all, record) })
	return all, err
}

func (t Table[T]) deleteIf(ctx context.Context, lease odb.Lease, obsolete func(T) bool) error {
	var deletions []odb.CursorEntry
	err := t.scan(ctx, func(hash string, record T) {
		if obsolete(record) {
			deletions = append(deletions, odb.CursorEntry{Key: hash})
		}
	})
	for page := range slices.Chunk(deletions, pageSize) {
		if err := t.cursors.WriteCursor(ctx, t.name, lease, page); err != nil {
			return err
		}
	}
	return err
}

func (t Table[T]) scan(ctx context.Context, visit func(hash string, record T)) error {
	for after := ""; ; {
		entries, err := t.cursors.ReadCursor(comparison.ForCredentials(ctx), t.name, after, pageSize)
		if err != nil {
			return err
		}
		for _, e := range entries {
			record, err := t.decode(e)
			if err != nil {
				return err
			}
			visit(e.Key, record)
			after = e.Key
		}
		if len(entries) < pageSize {
			return nil
		}
	}
}

func (t Table[T]) decode(e odb.CursorEntry) (record T, err error) {
	if err := json.Unmarshal(e.Value, &record); err != nil {
		return record, fmt.Errorf("read %s: %w", t.name, err)
	}
	return record, nil
}
