package replica

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// leaderWatch tracks the current leader as this member sees it, so that calls to a partitioned or
// hung leader are canceled when the leader changes.
type leaderWatch struct {
	mu     sync.Mutex
	ctx    context.Context // canceled when the leader changes
	cancel context.CancelFunc
	leader string    // empty if there is none
	since  time.Time // when leader last changed
}

// context returns a context that is canceled when the leader changes.
func (w *leaderWatch) context() context.Context {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ctx == nil {
		w.ctx, w.cancel = context.WithCancel(context.Background())
	}
	return w.ctx
}

// current returns the leader's ID and the time of the last change.
func (w *leaderWatch) current() (leader string, since time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.leader, w.since
}

// setLeader records a new leader, cancels the context of the previous leader and returns the
// previous leader's ID.
func (w *leaderWatch) setLeader(leader string) (previous string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	previous = w.leader
	w.leader, w.since = leader, time.Now()
	if w.ctx != nil {
		w.cancel()
		w.ctx = nil
	}
	return previous
}

// observe subscribes to raft's leader changes. After each change it calls onChange with the
// previous leader's ID.
func (w *leaderWatch) observe(node *raft.Raft, onChange func(previous string)) {
	w.mu.Lock()
	w.since = time.Now()
	w.mu.Unlock()
	node.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if x, changed := o.Data.(raft.LeaderObservation); changed {
			onChange(w.setLeader(string(x.LeaderID)))
		}
		return false
	}))
}
