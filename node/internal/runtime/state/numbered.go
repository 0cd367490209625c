package state

import "sync"

// numbered are things that calls of this node have in hand, by the numbers that the code of
// services knows them by. Any number of goroutines may use it; its zero value is empty.
type numbered[T any] struct {
	mu   sync.Mutex
	last int64
	all  map[int64]*T
}

// add takes one in and returns its number.
func (n *numbered[T]) add(one *T) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.all == nil {
		n.all = map[int64]*T{}
	}
	n.last++
	n.all[n.last] = one
	return n.last
}

// get returns one; nil when there is none of the number.
func (n *numbered[T]) get(id int64) *T {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.all[id]
}

// take returns one and forgets it; nil when there is none of the number.
func (n *numbered[T]) take(id int64) *T {
	n.mu.Lock()
	defer n.mu.Unlock()
	one := n.all[id]
	delete(n.all, id)
	return one
}

// has reports whether there is one of which is says so.
func (n *numbered[T]) has(is func(*T) bool) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, one := range n.all {
		if is(one) {
			return true
		}
	}
	return false
}
