package ledger

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb/lease"
)

const (
	turnTTL  = 10 * time.Second
	turnPoll = 20 * time.Millisecond

	// turnSlice is how long a node of a cluster admits attempts. It then leaves the lease to the others for turnYield.
	turnSlice = 500 * time.Millisecond
	turnYield = 2 * turnPoll

	// An idle node retains the lease for this long, so that consecutive messages share its writes.
	linger      = 20 * time.Millisecond
	lingerAlone = 30 * time.Second
)

// turnQueue has this node's attempts of an integration that overwrites by key, and holds the integration's lease for them.
type turnQueue struct {
	ledger      *Ledger
	integration string

	mu      sync.Mutex
	turns   []*turn       // in the order of arrival
	changed chan struct{} // closed and replaced after each change
	keeper  *lease.Keeper // nil while nothing needs the lease
	stop    func()        // ends the keeper
	stopped chan struct{} // closed when the latest keeper has released the lease
	service string        // of the latest turn
	serving bool
	highest int64 // the latest age that this node has given
	yielded time.Time
	failure error // why the last tenure could not admit an attempt
}

func (l *Ledger) queueOf(integration string) *turnQueue {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.queues[integration] == nil {
		l.queues[integration] = &turnQueue{ledger: l, integration: integration, changed: make(chan struct{})}
	}
	return l.queues[integration]
}

// update calls change with the lock, wakes the waiting attempts, and stops a keeper that nothing needs.
func (q *turnQueue) update(change func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	change()
	close(q.changed)
	q.changed = make(chan struct{})
	if !q.serving && len(q.turns) == 0 && q.keeper != nil {
		q.stop()
		q.keeper = nil
	}
}

// add appends a turn, and makes sure that a keeper competes for the lease.
func (q *turnQueue) add(t *turn, service string) {
	q.update(func() {
		q.turns, q.service, t.known = append(q.turns, t), service, q.highest
		if q.keeper == nil {
			q.startKeeper()
		}
	})
}

func (q *turnQueue) startKeeper() {
	cfg := q.ledger.cfg
	keeper := lease.New(lease.Config{
		Store: cfg.Leases, Name: smallstate.TurnLease.For(digest(q.integration)).Name(), Holder: cfg.Node, TTL: turnTTL,
		Alone: cfg.Alone, Succeeds: true, Wants: q.wantsLease, Work: q.serve, Log: slog.New(slog.DiscardHandler),
	})
	ctx, stop := context.WithCancel(context.Background())
	previous, stopped := q.stopped, make(chan struct{})
	q.keeper, q.stop, q.stopped = keeper, stop, stopped
	go func() {
		defer close(stopped)
		if previous != nil {
			<-previous
		}
		_ = keeper.Run(ctx) // it has no error
	}()
}

func (q *turnQueue) wantsLease(time.Duration) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.waiting()) > 0 && time.Since(q.yielded) > turnYield
}

// waiting returns the turns that are not admitted. They are the last ones. The caller holds q.mu.
func (q *turnQueue) waiting() []*turn {
	if first := slices.IndexFunc(q.turns, func(t *turn) bool { return t.tenure == nil }); first >= 0 {
		return slices.Clone(q.turns[first:])
	}
	return nil
}

// serve is the work of the lease's holder.
func (q *turnQueue) serve(ctx context.Context, held *lease.Held) {
	var service string
	var isFirst bool
	q.update(func() { q.serving, service, isFirst = true, q.service, q.highest == 0 })
	started := time.Now()
	t, err := q.ledger.openTenure(ctx, q.integration, held)
	if err == nil && isFirst {
		err = t.watchAfterRestore(ctx, service)
	}
	if err == nil {
		err = q.admit(ctx, t)
		t.close(ctx)
	}
	q.update(func() {
		q.serving, q.failure = false, err
		if time.Since(started) >= turnSlice {
			q.yielded = time.Now()
		}
	})
}

// admit gives the waiting attempts their ages. It returns once the admitted ones have ended, and no more may follow.
func (q *turnQueue) admit(ctx context.Context, t *tenure) (failure error) {
	for started := time.Now(); ctx.Err() == nil; {
		isOpen := failure == nil && (q.ledger.cfg.Alone() || time.Since(started) < turnSlice)
		q.mu.Lock()
		changed, waiting := q.changed, q.waiting()
		isBusy := len(q.turns) > len(waiting)
		q.mu.Unlock()
		switch {
		case isOpen && len(waiting) > 0:
			failure = q.giveAges(ctx, t, waiting)
		case isBusy:
			select {
			case <-changed:
			case <-ctx.Done():
			}
		case !isOpen || !q.lingers(ctx, changed):
			return failure
		}
	}
	return failure
}

func (q *turnQueue) giveAges(ctx context.Context, t *tenure, waiting []*turn) error {
	first, err := t.nextAges(ctx, len(waiting))
	if err != nil {
		return err
	}
	q.update(func() {
		for i, one := range waiting {
			one.tenure, one.age = t, first+int64(i)
			q.highest = one.age
		}
	})
	return nil
}

// lingers reports whether an attempt arrives before an idle node must release the lease.
func (q *turnQueue) lingers(ctx context.Context, changed <-chan struct{}) bool {
	alone := q.ledger.cfg.Alone
	for idle := time.Now(); ; {
		pause := linger
		if alone() {
			pause = time.Second // another node may join
		}
		select {
		case <-changed:
			return true
		case <-q.ledger.stopping:
			return false
		case <-ctx.Done():
			return false
		case <-time.After(pause):
		}
		if !alone() || time.Since(idle) >= lingerAlone {
			return false
		}
	}
}

// releaseTurns makes the idle queues release their leases, and briefly waits for that.
func (l *Ledger) releaseTurns() {
	ctx, cancel := context.WithTimeout(context.Background(), flushEvery)
	defer cancel()
	close(l.stopping)
	l.mu.Lock()
	queues := slices.Collect(maps.Values(l.queues))
	l.mu.Unlock()
	for _, q := range queues {
		q.mu.Lock()
		stopped := q.stopped
		q.mu.Unlock()
		select {
		case <-stopped:
		case <-ctx.Done():
		}
	}
}
