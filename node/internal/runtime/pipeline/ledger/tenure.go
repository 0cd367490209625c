package ledger

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/lease"
)

const (
	ageReserve  = 10 * time.Second       // the range of ages that one write reserves
	leaseMargin = 500 * time.Millisecond // no write starts this close to the end of the lease
)

// ageState is what the holders of an integration's lease pass on. An age orders inputs: the higher one is the newer. It
// is the time in microseconds, unless that would not exceed all earlier ages.
type ageState struct {
	Highest int64 `json:"highest"`           // no input has a higher age
	Written int64 `json:"written,omitempty"` // the age of the newest input that has written records

	Unlogged unloggedBatch `json:"unlogged,omitzero"`

	// The other fields are set only during a tenure, so they show that its node has failed.
	Opened   int64 `json:"opened,omitempty"`   // its new inputs have a higher age
	Buffered int64 `json:"buffered,omitempty"` // older inputs cannot rely on the write log
}

// tenure is the time for which a node holds an integration's lease.
type tenure struct {
	ledger      *Ledger
	integration string
	held        *lease.Held
	inherited   int64 // earlier tenures have given no higher age

	mu         sync.Mutex
	stored     ageState
	last       int64 // the latest age that was given
	written    int64 // see [ageState]
	unresolved int64 // no input that may be attempted again has a higher age
	watched    bool
	renewed    time.Time // when it last stored the watch
	lacksWatch bool      // an input is unresolved, but the watch could not be stored
}

// openTenure does no write, unless the previous holder has failed. Its inputs may then be attempted again.
func (l *Ledger) openTenure(ctx context.Context, integration string, held *lease.Held) (*tenure, error) {
	var previous ageState
	if _, err := l.read(ctx, smallstate.IntegrationAges, digest(integration), &previous); err != nil {
		return nil, err
	}
	l.unloadWrites(integration)
	t := &tenure{
		ledger: l, integration: integration, held: held, inherited: previous.Highest, unresolved: previous.Highest,
		written: max(previous.Written, previous.Opened), // a failed holder may have written
		stored:  ageState{Unlogged: previous.Unlogged},
	}
	t.last = t.lateAge()
	if previous.Opened == 0 {
		return t, nil
	}
	err := l.storeWatch(ctx, integration, watchStart{gapLimit: previous.Opened, written: t.written, lost: previous.Buffered})
	return t, err
}

// lateAge is above the ages of earlier tenures, and below those that this one gives.
func (t *tenure) lateAge() int64 { return t.inherited + 1 }

// check fails once another node may have the lease. It reads the clock, because a process that was frozen
// continues before its timers fire.
func (t *tenure) check() error {
	if t.held.Valid().Err() == nil && time.Until(t.held.Until()) > leaseMargin {
		return nil
	}
	err := service.Errorf(http.StatusServiceUnavailable, service.CodeBusy,
		"the run has stopped, because this node was paused or lost the ODB, and another node may have processed newer input; it continues when the input is delivered again")
	err.Details = map[string]any{"sent": false}
	return err
}

// nextAges returns the first of n consecutive ages.
func (t *tenure) nextAges(ctx context.Context, n int) (first int64, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	first = max(t.last+1, t.ledger.cfg.Now().UnixMicro())
	last := first + int64(n) - 1
	if last > t.stored.Highest {
		// Pruning ends the watch, and a member with the previous release can start it.
		if t.watched, err = t.ledger.read(ctx, writesCursor(t.integration), watchID, &watch{}); err != nil {
			return 0, err
		}
		next := t.stored
		next.Highest = last + ageReserve.Microseconds()
		if next.Opened == 0 {
			next.Opened = first - 1
		}
		if err := t.store(ctx, next); err != nil {
			return 0, err
		}
	}
	t.last = last
	return first, nil
}

// prepareLog reports whether an attempt must log its keys. Those of a message are stored later, so a failure of the node
// can lose them.
func (t *tenure) prepareLog(ctx context.Context, age int64, isBulk bool) (watched bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.watched || isBulk || t.stored.Buffered >= min(age, t.unresolved+1) {
		return t.watched, nil
	}
	next := t.stored
	next.Buffered = age
	return true, t.store(ctx, next)
}

// noteWritten records that input of an age has written records.
func (t *tenure) noteWritten(age int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.written = max(t.written, age)
}

// watch makes later runs log their keys, because an input may be attempted again.
func (t *tenure) watch(ctx context.Context, age int64, start watchStart) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unresolved = max(t.unresolved, age)
	if t.watched && time.Since(t.renewed) < time.Minute { // pruning spares a recent watch
		return nil
	}
	start.written = t.written
	err := t.ledger.storeWatch(ctx, t.integration, start)
	t.watched, t.lacksWatch = true, err != nil
	if err == nil {
		t.renewed = time.Now()
	}
	return err
}

// close records that the tenure has ended in order. Otherwise the next holder treats it as failed.
func (t *tenure) close(ctx context.Context) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stored.Opened == 0 || t.lacksWatch {
		return
	}
	if err := errors.Join(t.check(), t.ledger.flushWritesOf(ctx, t.integration)); err == nil {
		_ = t.store(ctx, ageState{Highest: t.last, Written: t.written, Unlogged: t.stored.Unlogged})
	}
}

// store requires t.mu.
func (t *tenure) store(ctx context.Context, next ageState) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	entries := []odb.CursorEntry{entryOf(digest(t.integration), next)}
	if err := smallstate.IntegrationAges.Write(ctx, t.ledger.cfg.Cursors, t.held.Lease(), entries...); err != nil {
		return err
	}
	t.stored = next
	return nil
}
