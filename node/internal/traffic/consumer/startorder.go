package consumer

import "sync"

// startSignal reports whether a batch's first attempt has reached its service. With file.parallel, the next
// batch waits for it. Otherwise, an interruption could leave a finished batch behind one that never started,
// where it gets no checkpoint and repeats.
type startSignal struct {
	once    sync.Once
	decided chan struct{}
	started bool
}

func newStartSignal() *startSignal { return &startSignal{decided: make(chan struct{})} }

// report records the first report and ignores later ones. It does nothing for nil.
func (s *startSignal) report(started bool) {
	if s == nil {
		return
	}
	s.once.Do(func() {
		s.started = started
		close(s.decided)
	})
}

// await blocks until the first report, and returns it.
func (s *startSignal) await() bool {
	<-s.decided
	return s.started
}
