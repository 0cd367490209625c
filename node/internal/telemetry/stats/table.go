package stats

import (
	"iter"
	"maps"
	"sync"
	"sync/atomic"
)

// table maps keys to series. Lookups are frequent and names are few, so the map is copy-on-write
// and reads take no lock. A direct-mapped cache serves repeated lookups.
type table struct {
	mu    sync.Mutex // serializes insertions
	byKey atomic.Pointer[map[Key]*series]
	cache [256]atomic.Pointer[series]
}

// cacheSlot is a cheap hash of a key.
func cacheSlot(scope Scope, name string) uint8 {
	n := len(name)
	if n == 0 || scope == "" {
		return 0
	}
	return uint8(n) + 31*name[n-1] + 7*name[n/2] + 3*name[0] + scope[0] // may overflow
}

// find returns the series for a name, or nil if there is none.
func (t *table) find(scope Scope, name string) *series {
	slot := &t.cache[cacheSlot(scope, name)]
	if s := slot.Load(); s != nil && s.key.Name == name && s.key.Scope == scope {
		return s
	}
	byKey := t.byKey.Load()
	if byKey == nil {
		return nil
	}
	s := (*byKey)[Key{scope, name}]
	if s != nil {
		slot.Store(s)
	}
	return s
}

// findOrCreate returns the series for a name, creating it if necessary.
func (t *table) findOrCreate(scope Scope, name string) *series {
	if s := t.find(scope, name); s != nil {
		return s
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.find(scope, name); s != nil {
		return s
	}
	next := map[Key]*series{}
	if byKey := t.byKey.Load(); byKey != nil {
		next = maps.Clone(*byKey)
	}
	s := newSeries(Key{scope, name})
	next[s.key] = s
	t.byKey.Store(&next)
	return s
}

// all iterates over a snapshot of the table.
func (t *table) all() iter.Seq2[Key, *series] {
	return func(yield func(Key, *series) bool) {
		if byKey := t.byKey.Load(); byKey != nil {
			maps.All(*byKey)(yield)
		}
	}
}
