package state

import (
	"container/list"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/odb"
)

// local holds the items of a cache in the memory of this node.
type local struct {
	spec    odb.CacheSpec
	evicted *atomic.Int64
	now     func() time.Time

	mu    sync.Mutex
	byKey map[string]*list.Element
	used  *list.List // of *item, the one that was used last in front
	bytes int64
}

type item struct {
	key   string
	value []byte
	until time.Time // zero: for ever
}

func (i *item) size() int64 { return int64(len(i.key) + len(i.value)) }

func newLocal(spec odb.CacheSpec, evicted *atomic.Int64) *local {
	return &local{spec: spec, evicted: evicted, now: time.Now, byKey: map[string]*list.Element{}, used: list.New()}
}

func (l *local) get(_ context.Context, key string) (found, error) { return l.find(key, true), nil }

func (l *local) peek(_ context.Context, key string) (found, error) { return l.find(key, false), nil }

func (l *local) find(key string, markUsed bool) found {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.byKey[key]
	if e == nil {
		return found{}
	}
	i, _ := e.Value.(*item)
	if !i.until.IsZero() && !l.now().Before(i.until) {
		l.take(e)
		return found{}
	}
	if markUsed {
		l.used.MoveToFront(e)
	}
	return found{Found: true, Value: i.value}
}

func (l *local) set(_ context.Context, key string, value []byte, ttl time.Duration) error {
	i := &item{key: key, value: value}
	if ttl > 0 {
		i.until = l.now().Add(ttl)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.byKey[key]; e != nil {
		l.take(e)
	}
	l.byKey[key] = l.used.PushFront(i)
	l.bytes += i.size()
	for l.used.Len() > l.spec.Items || l.bytes > int64(l.spec.Size) {
		l.take(l.used.Back())
		l.evicted.Add(1)
	}
	return nil
}

// take removes an item; the caller holds the lock.
func (l *local) take(e *list.Element) {
	i, _ := l.used.Remove(e).(*item)
	delete(l.byKey, i.key)
	l.bytes -= i.size()
}

func (l *local) remove(_ context.Context, key string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if e := l.byKey[key]; e != nil {
		l.take(e)
	}
	return nil
}

func (l *local) clear(context.Context) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.byKey)
	l.used.Init()
	l.bytes = 0
	return nil
}

// size is how many items there are, and their bytes.
func (l *local) size() (items, bytes int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return int64(l.used.Len()), l.bytes
}
