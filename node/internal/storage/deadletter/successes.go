package deadletter

import (
	"context"
	"maps"
	"sync"
	"time"

	"signalbox.internal/odb"
)

// saveInterval is how often a node stores its successes. [lossMarker] detects that a crash has lost some.
const saveInterval = 15 * time.Second

// maxSavedAtOnce limits the successes of one transaction.
const maxSavedAtOnce = 10_000

// timesByKey holds a time for each of at most [maxSuccesses] dead letter keys.
type timesByKey struct {
	mu    sync.Mutex
	times map[string]time.Time
}

func (t *timesByKey) add(key string, at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.times == nil {
		t.times = map[string]time.Time{}
	}
	if len(t.times) < maxSuccesses {
		t.times[key] = at
	}
}

func (t *timesByKey) get(key string) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.times[key]
}

func (t *timesByKey) all() map[string]time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return maps.Clone(t.times)
}

func (t *timesByKey) remove(keys ...string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, key := range keys {
		delete(t.times, key)
	}
}

// UnsavedSuccess returns when this node processed the message with a dead letter's key, if it has not stored
// that yet. Otherwise the time is zero.
func (s *Store) UnsavedSuccess(key string) time.Time { return s.unsaved.get(key) }

// SavedSuccess returns when a node processed the message with a dead letter's key, or zero. To miss no success,
// call it after asking each node for [Store.UnsavedSuccess].
func (s *Store) SavedSuccess(ctx context.Context, key string) (time.Time, error) {
	if s.delivered == nil {
		return time.Time{}, nil
	}
	return s.delivered.find(ctx, key)
}

// Leave resolves the dead letters of repeated messages and stores the successes. A stopping node calls it after
// its last message, while it can still reach the ODB.
func (s *Store) Leave(ctx context.Context) {
	s.saveSuccesses(ctx)
	s.removeRepeated(ctx)
	if len(s.unsaved.all()) == 0 {
		s.loss.close()
	}
}

// saveSuccesses moves this node's successes to the ODB. Those that it cannot store remain for the next call.
func (s *Store) saveSuccesses(ctx context.Context) {
	if s.delivered == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*countInterval) // outlasts the lease of a failed node
	defer cancel()
	unsaved := s.unsaved.all()
	var keys []string
	var encoded []byte
	for key, at := range unsaved {
		keys, encoded = append(keys, key), appendSuccess(encoded, key, at)
		delete(unsaved, key)
		if len(keys) < maxSavedAtOnce && len(unsaved) > 0 {
			continue
		}
		if s.delivered.append(ctx, encoded) != nil {
			return
		}
		s.unsaved.remove(keys...)
		keys, encoded = nil, nil
	}
}

// markDelivered records an earlier success in the dead letters that this node has stored, because they can
// outlast the log of successes. It waits until the other nodes have saved theirs.
func (s *Store) markDelivered(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, countInterval)
	defer cancel()
	for key, storedAt := range s.unmarked.all() {
		if s.cfg.Now().Sub(storedAt) < 2*saveInterval {
			continue
		}
		if err := s.markIfDelivered(ctx, key); err == nil || odb.KindOf(err) == odb.NotFound {
			s.unmarked.remove(key)
		} else if ctx.Err() != nil {
			return
		}
	}
}

func (s *Store) markIfDelivered(ctx context.Context, key string) error {
	at, err := s.SavedSuccess(ctx, key)
	if err != nil || at.IsZero() {
		return err
	}
	claim, err := s.Claim(ctx, key)
	if err != nil {
		return err
	}
	defer claim.Release(ctx)
	if claim.decryptErr != nil {
		return nil
	}
	claim.Delivered = at
	return claim.Save(ctx)
}
