package embedded

import "sync"

// tail gets what is written, for a file or for another node.
type tail struct {
	most int // bytes that may wait

	mu      sync.Mutex
	waiting []byte
	lost    bool          // more would have waited: what it gets is not all any more
	more    chan struct{} // holds one when something waits
}

// newTail returns one for which at most so many bytes wait.
func newTail(most int) *tail { return &tail{most: most, more: make(chan struct{}, 1)} }

func (t *tail) add(frame []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lost {
		return
	}
	if len(t.waiting)+len(frame) > max(t.most, 2*len(frame)) {
		t.lost, t.waiting = true, nil
	} else {
		t.waiting = append(t.waiting, frame...)
	}
	t.poke()
}

// poke says that something waits.
func (t *tail) poke() { notify(t.more) }

// notify signals a channel of capacity 1 without blocking.
func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// take returns what waits, and whether it is all.
func (t *tail) take() (frames []byte, all bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	frames, t.waiting = t.waiting, nil
	return frames, !t.lost
}
