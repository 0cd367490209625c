package outcomes

import (
	"context"
	"maps"
	"slices"
	"sync"

	"signalbox.internal/odb"
)

// ResultWatch collects the keys of ctx.once whose results a root call has stored or used.
type ResultWatch struct {
	mu   sync.Mutex
	keys []string
}

type resultWatchKey struct{}

// WatchResults returns a context for a root call, and a watch that is complete when the call has returned.
func WatchResults(ctx context.Context) (context.Context, *ResultWatch) {
	w := &ResultWatch{}
	return context.WithValue(ctx, resultWatchKey{}, w), w
}

// Keys returns the keys.
func (w *ResultWatch) Keys() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.keys
}

// reportResults passes the keys of a call that has ended to its watch, if it has one.
func (t *Tracker) reportResults(ctx context.Context) {
	if w, ok := ctx.Value(resultWatchKey{}).(*ResultWatch); ok {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.keys = append(w.keys, slices.Sorted(maps.Keys(t.results))...)
	}
}

// HasResult reports whether ctx.once would return a stored result for a key instead of running its function.
func (s *Store) HasResult(ctx context.Context, key string) (bool, error) {
	o, err := s.read(ctx, key)
	return o.State == odb.OnceDone && o.Left > 0, err
}

// UnknownByCall returns the key of an unknown outcome for each correlation ID whose call has left or met one,
// and for each WORKFLOW/ID whose step has failed on one.
func (s *Store) UnknownByCall(ctx context.Context) (map[string]string, error) {
	all, err := s.lost(ctx)
	keys := map[string]string{}
	for _, o := range all {
		keys[s.describe(o).CID] = o.Key
		for _, m := range detailsOf(o).Messages {
			keys[m.CID], keys[m.Run] = o.Key, o.Key
		}
	}
	delete(keys, "")
	return keys, err
}
