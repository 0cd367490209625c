package ledger

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
)

// turn is the place of an attempt in its [turnQueue], whose lock guards it.
type turn struct {
	queue  *turnQueue
	tenure *tenure         // nil until the attempt is admitted; constant afterwards
	age    int64           // of its input, if that is new
	known  int64           // the highest age that this node had given when the attempt arrived
	keys   map[uint64]bool // all that it writes; nil while it may write any
}

func (t *turn) isAdmitted() bool { return t.tenure != nil }

// mayBeOvertaken reports whether another node may have admitted input that arrived after the turn.
func (t *turn) mayBeOvertaken() bool { return t != nil && t.tenure.inherited > t.known }

// isFree reports whether no earlier attempt can still write one of the turn's keys.
func (t *turn) isFree() bool {
	for _, earlier := range t.queue.turns[:slices.Index(t.queue.turns, t)] {
		if t.keys == nil || earlier.keys == nil {
			return false
		}
		for key := range t.keys {
			if earlier.keys[key] {
				return false
			}
		}
	}
	return true
}

// oldestAge returns the age before which the queue has no new input.
func (t *turn) oldestAge() int64 {
	t.queue.mu.Lock()
	defer t.queue.mu.Unlock()
	return t.queue.turns[0].age
}

// takeTurn waits until this node has the integration's lease for an attempt. From then on, the call starts no operation
// on another system unless that lease is valid.
func (l *Ledger) takeTurn(ctx context.Context, a *attempt) error {
	q := l.queueOf(a.integration)
	t := &turn{queue: q}
	q.add(t, a.Service) //nolint:contextcheck // the keeper serves later calls too
	a.call.AtEnd(func() {
		q.update(func() { q.turns = slices.DeleteFunc(q.turns, func(other *turn) bool { return other == t }) })
	})
	a.turn = t
	if err := l.await(ctx, a, t.isAdmitted); err != nil {
		return err
	}
	a.call.Guard(t.tenure.check)
	return nil
}

// awaitKeys waits for the earlier attempts that may write one of the keys, or for all if keys is nil.
func (l *Ledger) awaitKeys(ctx context.Context, a *attempt, keys map[uint64]bool) error {
	t := a.turn
	t.queue.update(func() { t.keys = keys })
	if err := l.await(ctx, a, t.isFree); err != nil {
		return err
	}
	watched, err := t.tenure.prepareLog(ctx, a.writeAge(), a.Bulk)
	if err != nil {
		return unavailable(err)
	}
	a.hasTurn, a.watched = true, watched
	return t.tenure.check()
}

// await blocks until a condition holds, which it tests with the lock of the attempt's queue.
func (l *Ledger) await(ctx context.Context, a *attempt, holds func() bool) error {
	q := a.turn.queue
	for started := time.Now(); ; {
		q.mu.Lock()
		isDone, changed, keeper, failure := holds(), q.changed, q.keeper, q.failure
		isAdmitted, isFirst := a.turn.isAdmitted(), q.turns[0] == a.turn
		q.mu.Unlock()
		if isDone {
			return nil
		}
		if l.cfg.ODBDown() {
			failure = errODBDown
		}
		failure = cmp.Or(failure, keeper.Seen().Err)
		if !isAdmitted && failure != nil && time.Since(started) > turnTTL {
			return unavailable(failure)
		}
		select {
		case <-changed:
			continue
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(turnPoll):
		}
		if isFirst {
			keeper.Hint()
		}
		if a.control.Gone() || a.control.NoteCheckpoint() {
			return service.Errorf(http.StatusServiceUnavailable, service.CodeCanceled, "the run has stopped while it waited for another run of the integration")
		}
	}
}

// awaitWrite implements [store.Progress.AwaitTurn].
func (l *Ledger) awaitWrite(ctx context.Context, a *attempt, tables []store.TableKeys) (watched bool, err error) {
	if a.turn == nil || a.hasTurn {
		return a.watched, nil
	}
	var keys map[uint64]bool
	if tables != nil {
		keys = map[uint64]bool{}
	}
	for _, table := range tables {
		for _, key := range table.Keys {
			keys[keyDigest(table.Table, key)] = true
		}
	}
	err = l.awaitKeys(ctx, a, keys)
	return a.watched, err
}
