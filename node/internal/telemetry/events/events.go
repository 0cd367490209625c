// Package events keeps a node's newest events for the admin API's long polls.
package events

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/odb"
)

// The types of events.
const (
	Revision = "revision" // the ODB has a new revision
	Deploy   = "deploy"   // packages were deployed
	Problems = "problems" // the list of problems changed
	Node     = "node"     // something happened to a node

	Promotion = "promotion" // a promotion without a revision was recorded
)

const (
	maxEvents  = 1000             // kept for those who come back
	pollFor    = 25 * time.Second // how long a poll waits
	maxPollers = 500
)

// Feed keeps the newest events and wakes those who wait for the next. It is
// only a hint to look again: an event may be missing after a restart, and then
// the cursor says so.
type Feed struct {
	now    func() time.Time
	epoch  string // of this run; a cursor of another run is no good
	mu     sync.Mutex
	ring   []statusapi.Event // the newest is the last
	next   int64             // number of the next event
	newest int64             // newest revision published
	wake   chan struct{}     // closed at the next event
	closed bool
	poll   int // who waits
}

// New returns an empty list of events; nil now means time.Now.
func New(now func() time.Time) *Feed {
	if now == nil {
		now = time.Now
	}
	id := odb.NewID()
	return &Feed{now: now, epoch: id[len(id)-8:], next: 1, wake: make(chan struct{})}
}

// Publish adds an event. A revision that was published already is left out, so
// that both the API and the reconciler may tell of it.
func (e *Feed) Publish(ev statusapi.Event) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if ev.Type == Revision {
		if ev.Revision <= e.newest {
			return
		}
		e.newest = ev.Revision
	}
	if ev.At.IsZero() {
		ev.At = e.now().UTC()
	}
	if len(e.ring) == maxEvents {
		e.ring = append(e.ring[:0:0], e.ring[1:]...)
	}
	e.ring = append(e.ring, ev)
	e.next++
	if !e.closed {
		close(e.wake)
		e.wake = make(chan struct{})
	}
}

// Close ends all waits, now and later.
func (e *Feed) Close() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.closed {
		e.closed = true
		close(e.wake)
	}
}

// After returns what happened after a cursor, and waits for something until ctx
// ends. An empty cursor gives the present one at once.
func (e *Feed) After(ctx context.Context, cursor string) statusapi.Events {
	for {
		got, wake := e.since(cursor)
		if wake == nil {
			return got
		}
		select {
		case <-wake:
			if e.isClosed() {
				return got
			}
		case <-ctx.Done():
			return got
		}
	}
}

func (e *Feed) isClosed() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.closed
}

// since returns what there is; wake is nil when that is an answer already.
func (e *Feed) since(cursor string) (got statusapi.Events, wake chan struct{}) {
	e.mu.Lock()
	defer e.mu.Unlock()
	got = statusapi.Events{Events: []statusapi.Event{}, Cursor: e.epoch + "-" + strconv.FormatInt(e.next, 10)}
	if cursor == "" {
		return got, nil
	}
	epoch, number, _ := strings.Cut(cursor, "-")
	from, err := strconv.ParseInt(number, 10, 64)
	oldest := e.next - int64(len(e.ring))
	if err != nil || epoch != e.epoch || from < oldest || from > e.next {
		got.Reset = true
		return got, nil
	}
	got.Events = append(got.Events, e.ring[from-oldest:]...)
	if len(got.Events) > 0 || e.closed {
		return got, nil
	}
	return got, e.wake
}

// enter counts a poller in; false when too many wait.
func (e *Feed) enter() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.poll >= maxPollers {
		return false
	}
	e.poll++
	return true
}

func (e *Feed) leave() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.poll--
}

// Poll waits for the events after a cursor, for a limited time. It rejects too many waiting callers.
func (e *Feed) Poll(ctx context.Context, cursor string) (statusapi.Events, error) {
	if !e.enter() {
		return statusapi.Events{}, &api.Problem{
			Status:     http.StatusServiceUnavailable,
			Code:       api.CodeUnavailable,
			Detail:     fmt.Sprintf("too many clients are waiting for events (limit %d)", maxPollers),
			RetryAfter: 5 * time.Second,
		}
	}
	defer e.leave()
	ctx, cancel := context.WithTimeout(ctx, pollFor)
	defer cancel()
	return e.After(ctx, cursor), nil
}
