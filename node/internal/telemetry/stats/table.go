package stats

import (
	"iter"
	"maps"
	"sync"
	"sync/atomic"
)

// table finds the series of a name. Each request looks several times and names are few, so a
// map in force is never changed but replaced, and whoever looks waits for nobody. Most look
// for what was just found: that is in a place of its own.
type table struct {
	mu    sync.Mutex // of whoever adds a series
	named atomic.Pointer[map[Key]*series]
	found [256]atomic.Pointer[series]
}

// placeOf spreads names over the places.
func placeOf(scope Scope, name string) uint8 {
	n := len(name)
	if n == 0 || scope == "" {
		return 0
	}
	return uint8(n) + 31*name[n-1] + 7*name[n/2] + 3*name[0] + scope[0] //nolint:gosec // any number will do
}

// find returns nil for what was never used.
func (t *table) find(scope Scope, name string) *series {
	place := &t.found[placeOf(scope, name)]
	if s := place.Load(); s != nil && s.key.Name == name && s.key.Scope == scope {
		return s
	}
	named := t.named.Load()
	if named == nil {
		return nil
	}
	s := (*named)[Key{scope, name}]
	if s != nil {
		place.Store(s)
	}
	return s
}

// of adds what was never used.
func (t *table) of(scope Scope, name string) *series {
	if s := t.find(scope, name); s != nil {
		return s
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if s := t.find(scope, name); s != nil {
		return s
	}
	next := map[Key]*series{}
	if named := t.named.Load(); named != nil {
		next = maps.Clone(*named)
	}
	s := newSeries(Key{scope, name})
	next[s.key] = s
	t.named.Store(&next)
	return s
}

// all are those in force now.
func (t *table) all() iter.Seq2[Key, *series] {
	return func(yield func(Key, *series) bool) {
		if named := t.named.Load(); named != nil {
			maps.All(*named)(yield)
		}
	}
}
