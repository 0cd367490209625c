package memory

import (
	"context"
	"errors"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

const (
	leaseTTL  = 10 * time.Second
	maxWait   = 15 * time.Second // outlasts the lease of a node that has failed
	pollEvery = 20 * time.Millisecond
)

// ErrBusy means that a run has not released the memory in time.
var ErrBusy = errors.New("a run of this integration is using the remembered keys; try again when it has finished")

// writer has the exclusive right to change a journal, on all nodes.
type writer struct {
	owner   owner
	fence   odb.Lease
	release func()
}

// lock waits for the other writers of a journal. The caller must release the result.
func (s *Store) lock(ctx context.Context, j *journal, o owner) (*writer, error) {
	waiting, cancel := context.WithTimeoutCause(ctx, maxWait, ErrBusy)
	defer cancel()
	select {
	case j.turn <- struct{}{}:
	case <-waiting.Done():
		return nil, context.Cause(waiting)
	}
	lock := smallstate.Lock{
		Lease: smallstate.MemoryLease.For(o.Service), Store: s.cfg.Leases, TTL: leaseTTL, Node: s.cfg.Node,
		Retry: smallstate.RetryEvery(pollEvery), TakeTimeout: storeTimeout, ReleaseTimeout: storeTimeout,
	}
	fence, err := lock.Acquire(waiting)
	if err != nil {
		<-j.turn
		if odb.KindOf(err) == odb.Conflict {
			err = ErrBusy
		}
		return nil, err
	}
	holding, stop := context.WithCancel(context.WithoutCancel(ctx))
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		for backoff.Sleep(holding, leaseTTL/4) {
			_, _ = s.cfg.Leases.RenewLease(holding, fence, leaseTTL) // if another node has taken it, the next write fails
		}
	}()
	return &writer{owner: o, fence: fence, release: func() {
		stop()
		<-stopped
		_ = lock.Release(ctx, fence) // otherwise it expires
		<-j.turn
	}}, nil
}
