package workflow

import (
	"maps"
	"sync"
	"time"
)

const (
	// maxLine is how many steps of one service wait for admission in a node's memory. Each retains its wake-up,
	// so more could fill the read-ahead window and stop other workflows.
	maxLine = 128
	// Further runs are postponed by at least minPostponement. They return postponementGap apart, which bounds
	// the load that a backlog of any size causes during a hold.
	minPostponement = time.Second
	postponementGap = 5 * time.Millisecond

	// postponedTimer marks the wake-up of a postponed run. It is never the token of a run's timer.
	postponedTimer = "postponed"
)

// lines limits the steps that wait for admission. The zero value is ready for concurrent use.
type lines struct {
	mu        sync.Mutex
	waiting   map[string]int       // by service
	last      map[string]time.Time // by service: when its last postponed run returns
	postponed map[string]time.Time // by run: when it returns
}

// join reports whether a step of the service got a place, which it must leave.
func (l *lines) join(service string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.waiting == nil {
		l.waiting, l.last, l.postponed = map[string]int{}, map[string]time.Time{}, map[string]time.Time{}
	}
	if l.waiting[service] == maxLine {
		return false
	}
	l.waiting[service]++
	return true
}

func (l *lines) leave(service string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting[service]--
}

// postpone returns the delay for a run that could not join. needed is false if the run already has a postponed
// wake-up, because signals and the search for overdue runs would otherwise multiply them.
func (l *lines) postpone(service, key string) (delay time.Duration, needed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if l.postponed[key].After(now) {
		return 0, false
	}
	delay = max(l.last[service].Sub(now)+postponementGap, minPostponement)
	l.last[service], l.postponed[key] = now.Add(delay), now.Add(delay)
	return delay, true
}

// forget records that a run has no postponed wake-up.
func (l *lines) forget(key string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.postponed, key)
}

// prune forgets the runs that have returned on another node.
func (l *lines) prune() {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(l.postponed, func(_ string, returns time.Time) bool { return returns.Before(now) })
}
