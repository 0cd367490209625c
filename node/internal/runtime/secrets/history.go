package secrets

import (
	"context"
	"slices"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb/backoff"
)

const (
	maxHistory      = 200
	maxHistoryBytes = 512 << 10

	preloadTimeout = time.Second
	syncTimeout    = 10 * time.Second
	retryDelay     = 2 * time.Second
)

// history lists values of secrets, oldest first. Stored messages can contain a value long after it
// was replaced, and the change log cannot supply it once the encryption keys have been rotated.
type history []string

var historyRecord = smallstate.Record[history]{Cursor: smallstate.SecretHistory, Key: "values"}

// with returns h with values as its newest entries, within the limits.
func (h history) with(values ...string) history {
	var out history
	size := 0
	for _, value := range slices.Backward(slices.Concat(h, values)) {
		if value == "" || slices.Contains(out, value) {
			continue
		}
		if size += len(quote(value)); size > maxHistoryBytes || len(out) == maxHistory {
			break
		}
		out = append(out, value)
	}
	slices.Reverse(out)
	return out
}

// Run stores new values in the ODB's history until ctx ends.
func (m *Manager) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-m.changed:
		}
		if err := m.sync(ctx); err != nil && backoff.Sleep(ctx, retryDelay) {
			m.cfg.Log.DebugContext(ctx, "cannot synchronize the history of masked values", "error", err)
			m.requestSync()
		}
	}
}

func (m *Manager) requestSync() {
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// preload masks the earlier values before the node serves. If the ODB is unavailable, Run retries.
func (m *Manager) preload(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, preloadTimeout)
	defer cancel()
	if _, err := m.load(ctx); err != nil {
		m.requestSync()
	}
}

// load reads the stored history and masks its values.
func (m *Manager) load(ctx context.Context) (history, error) {
	stored, err := historyRecord.Load(ctx, m.cfg.Cursors)
	m.maskStored(stored)
	return stored, err
}

func (m *Manager) maskStored(stored history) {
	if stored == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mask(stored.with(m.seen...))
}

// sync loads the history, and adds the unsaved values unless another node already has.
func (m *Manager) sync(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, syncTimeout)
	defer cancel()
	m.mu.Lock()
	unsaved := slices.Clone(m.unsaved)
	m.mu.Unlock()
	stored, err := m.load(ctx)
	if err == nil && slices.ContainsFunc(unsaved, func(value string) bool { return !slices.Contains(stored, value) }) {
		err = m.save(ctx, unsaved)
	}
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unsaved = m.unsaved[len(unsaved):]
	return nil
}

func (m *Manager) save(ctx context.Context, values []string) error {
	lock := smallstate.Lock{Lease: smallstate.SecretHistoryLease, Store: m.cfg.Leases, TTL: syncTimeout}
	return historyRecord.Update(ctx, m.cfg.Cursors, lock, func(stored history) history {
		m.maskStored(stored)
		return stored.with(values...)
	})
}
