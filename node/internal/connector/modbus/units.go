package modbus

import (
	"fmt"
	"sync"
	"time"

	"signalbox.internal/odb/backoff"
)

const (
	noUnit = -1
	// maxBackoff is the longest time for which a unit's polls are skipped.
	maxBackoff = 5 * time.Minute
	// inUse is how long a unit counts as a user of the bus after its last request.
	inUse = 5 * time.Minute
	// minorFailure is the longest failure that a working unit can have once without a backoff.
	minorFailure = 2 * time.Second
)

// units is the health of the units on a bus.
type units struct {
	mu   sync.Mutex
	byID map[byte]*unitHealth
}

type unitHealth struct {
	requested, responded time.Time
	via                  *link // that got the last response

	failures int // consecutive
	cause    error
	since    time.Time
	retryAt  time.Time // zero unless the unit is backed off
}

// admit precedes each request. While other units work, it rejects the polls of a unit that is backed
// off. probe is true for the other polls of a failing unit.
func (us *units) admit(t *transaction) (probe bool, err error) {
	us.mu.Lock()
	defer us.mu.Unlock()
	id := t.request.unit
	if us.byID[id] == nil {
		us.byID[id] = new(unitHealth)
	}
	u := us.byID[id]
	if !t.ping {
		u.requested = time.Now()
	}
	if !t.poll || u.failures == 0 {
		return false, nil
	}
	working, _ := us.count()
	if working > 0 && u.requested.Before(u.retryAt) {
		return false, fmt.Errorf("unit %d has been down since %s and is polled less often: %w", id, u.since.UTC().Format(time.RFC3339), u.cause)
	}
	return working > 0, nil
}

// count counts the units that are in use. It requires the lock.
func (us *units) count() (working, failing int) {
	for _, u := range us.byID {
		switch {
		case time.Since(u.requested) > inUse:
		case u.failures == 0:
			working++
		default:
			failing++
		}
	}
	return working, failing
}

// record notes the result of an admitted request. The backoff is proportional to the time that the
// request took, and grows until all failing units together use a tenth of the bus.
func (us *units) record(via *link, id byte, took time.Duration, err error) {
	us.mu.Lock()
	defer us.mu.Unlock()
	u, now := us.byID[id], time.Now()
	working, failing := us.count()
	switch {
	case unitResponded(err):
		if working == 0 { // the whole bus was down, so the others are probably back too
			for _, other := range us.byID {
				other.retryAt = time.Time{}
			}
		}
		*u = unitHealth{requested: u.requested, responded: now, via: via}
	case unitFailed(err):
		if u.cause, u.failures = err, u.failures+1; u.failures == 1 {
			u.since = now
		}
		if u.failures > 1 || took > minorFailure {
			longest := time.Duration(int64(took) * 10 * int64(max(failing, 3)))
			u.retryAt = now.Add(backoff.Policy{First: 4 * took, Max: min(longest, maxBackoff)}.Delay(u.failures - 1))
		}
	}
}

// responder returns a working unit other than except, preferably the link's own, and when the link
// last had a response from any of them. If there is none, it returns the link's unit and no time.
func (us *units) responder(l *link, except int) (unit int, at time.Time) {
	us.mu.Lock()
	defer us.mu.Unlock()
	ownWorks := false
	for id, u := range us.byID {
		if u.via != l || u.failures > 0 || int(id) == except {
			continue
		}
		ownWorks = ownWorks || int(id) == l.Unit
		if u.responded.After(at) {
			unit, at = int(id), u.responded
		}
	}
	if ownWorks || at.IsZero() {
		unit = l.Unit
	}
	return unit, at
}

func (us *units) health(id byte) (h unitHealth) {
	us.mu.Lock()
	defer us.mu.Unlock()
	if u := us.byID[id]; u != nil {
		h = *u
	}
	return h
}
