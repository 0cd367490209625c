package workflow

import "sync"

// keyLocks is a set of first-in, first-out locks. The zero value is ready to use.
type keyLocks struct {
	mu   sync.Mutex
	last map[string]*keyLock // of the latest caller
}

type keyLock struct{ unlocked, wanted chan struct{} }

func (l *keyLocks) lock(key string) (unlock func()) {
	unlock, _ = l.lockWatched(key)
	return unlock
}

// lockWatched is like lock. wanted is closed as soon as another caller waits for the key.
func (l *keyLocks) lockWatched(key string) (unlock func(), wanted <-chan struct{}) {
	own := &keyLock{make(chan struct{}), make(chan struct{})}
	l.mu.Lock()
	if l.last == nil {
		l.last = map[string]*keyLock{}
	}
	previous := l.last[key]
	l.last[key] = own
	l.mu.Unlock()
	if previous != nil {
		close(previous.wanted)
		<-previous.unlocked
	}
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if close(own.unlocked); l.last[key] == own {
			delete(l.last, key)
		}
	}, own.wanted
}
