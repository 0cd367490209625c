package lb

import (
	"errors"
	"sync"
	"sync/atomic"

	"signalbox.internal/lb/upstream"
)

// errLost ends a request that a node has which does not answer any more.
var errLost = errors.New("the node stopped responding")

// flights are the requests that another node has.
type flights struct {
	mu  sync.Mutex
	all []*flight
}

// flight is one of them.
type flight struct {
	line  upstream.Line
	moves bool        // another node may do it instead, while none of its answer has come
	paid  atomic.Bool // the budget is spent for that
	at    int         // in all
}

func (f *flights) add(one *flight) {
	f.mu.Lock()
	defer f.mu.Unlock()
	one.at = len(f.all)
	f.all = append(f.all, one)
}

func (f *flights) remove(one *flight) {
	f.mu.Lock()
	defer f.mu.Unlock()
	last := len(f.all) - 1
	f.all[one.at] = f.all[last]
	f.all[one.at].at = one.at
	f.all[last] = nil
	f.all = f.all[:last]
}

// stays has a request wait for the rest of its answer, which has begun.
func (f *flights) stays(one *flight) {
	f.mu.Lock()
	defer f.mu.Unlock()
	one.moves = false
}

// move ends the requests that may go to another node, as far as the budget goes. The others
// go on waiting.
func (f *flights) move(by *budget) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, one := range f.all {
		if one.moves && !one.paid.Load() && by.spend() {
			one.paid.Store(true)
			one.line.Cut(errLost)
		}
	}
}

// lose ends all requests of a node that is lost.
func (f *flights) lose() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, one := range f.all {
		one.line.Cut(errLost)
	}
}
