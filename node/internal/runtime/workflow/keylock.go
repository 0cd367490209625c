package workflow

import "sync"

// keyLocks is a set of first-in, first-out locks. The zero value is ready to use.
type keyLocks struct {
	mu   sync.Mutex
	last map[string]chan struct{} // closed when the latest caller unlocks
}

func (l *keyLocks) lock(key string) (unlock func()) {
	own := make(chan struct{})
	l.mu.Lock()
	if l.last == nil {
		l.last = map[string]chan struct{}{}
	}
	previous := l.last[key]
	l.last[key] = own
	l.mu.Unlock()
	if previous != nil {
		<-previous
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if close(own); l.last[key] == own {
			delete(l.last, key)
		}
	}
}
