package adoption

import (
	"context"
	"fmt"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
)

// The values in [smallstate.PinnedSettings]. An entry has no effect while its definition lacks the former value.
const (
	undecided = "undecided"
	kept      = "kept"
)

const (
	listPage = 500
	leaseTTL = time.Minute
)

func keyOf(d odb.Definition, code string) string { return d.ID + "_" + code }

func (m *Manager) lock() smallstate.Lock {
	return smallstate.Lock{Lease: smallstate.AdoptionLease, Store: m.Store, TTL: leaseTTL, Retry: smallstate.RetryEvery(100 * time.Millisecond)}
}

// readList returns the state of each pin by its key.
func (m *Manager) readList(ctx context.Context) (map[string]string, error) {
	listed := map[string]string{}
	for after := ""; ; {
		page, err := smallstate.PinnedSettings.Page(ctx, m.Cursors, after, listPage)
		if err != nil {
			return nil, fmt.Errorf("read the pinned settings: %w", err)
		}
		if len(page) == 0 {
			return listed, nil
		}
		for _, entry := range page {
			listed[entry.Key] = string(entry.Value)
			after = entry.Key
		}
	}
}

// decidablePins is [Manager.readList], but nil until the migration is complete, because it would restore a pin
// that a user has removed.
func (m *Manager) decidablePins(ctx context.Context) (map[string]string, error) {
	if done, err := m.IsMigrated(ctx); !done || err != nil {
		return nil, err
	}
	return m.readList(ctx)
}

// list adds the keys that are not listed yet.
func (m *Manager) list(ctx context.Context, fence odb.Lease, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	listed, err := m.readList(ctx)
	if err != nil {
		return err
	}
	var entries []odb.CursorEntry
	for _, key := range keys {
		if listed[key] == "" {
			entries = append(entries, odb.CursorEntry{Key: key, Value: []byte(undecided)})
		}
	}
	return m.write(ctx, fence, entries)
}

func (m *Manager) write(ctx context.Context, fence odb.Lease, entries []odb.CursorEntry) error {
	for page := range slices.Chunk(entries, listPage) {
		if err := smallstate.PinnedSettings.Write(ctx, m.Cursors, fence, page...); err != nil {
			return fmt.Errorf("list the pinned settings: %w", err)
		}
	}
	return nil
}

// Keep records that a pin stays, which removes it from [Manager.Undecided].
func (m *Manager) Keep(ctx context.Context, s Setting) error {
	var entries []odb.CursorEntry
	for _, d := range append([]odb.Definition{s.Definition}, s.Further...) {
		entries = append(entries, odb.CursorEntry{Key: keyOf(d, s.Code), Value: []byte(kept)})
	}
	return smallstate.WithLock(ctx, m.lock(), func(fence odb.Lease) error { return m.write(ctx, fence, entries) })
}
