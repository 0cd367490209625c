package state

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/backoff"
)

// usualWait is how long somebody waits for a lock, or for another one's work.
const usualWait = 10 * time.Second

// locks are leases of the ODB in the hands of calls.
type locks struct {
	store Store
	node  string
	ttl   time.Duration
	log   *slog.Logger

	held numbered[lock]
}

// lock is one that a call holds.
type lock struct {
	name  string
	root  *service.Call // of the tree that holds it
	lease odb.Lease
	lost  atomic.Bool
	end   context.CancelFunc // of its renewal
	ended chan struct{}
}

type lockArgs struct {
	Name string `json:"name"`
	Wait string `json:"wait"`
}

type lockAnswer struct {
	ID    int64 `json:"id"`
	Fence int64 `json:"fence"`
}

// wait reads how long to wait: "" means as usual.
func waitFor(text string) (time.Duration, error) {
	if text == "" {
		return usualWait, nil
	}
	d, err := odb.ParseDuration(text)
	if err != nil {
		return 0, fault(http.StatusInternalServerError, service.CodeArguments, "wait: %v", err)
	}
	return d.Std(), nil
}

// take takes a lock for a call, whose end gives it back.
func (s *locks) take(ctx context.Context, c *service.Call, in lockArgs) (lockAnswer, error) {
	wait, err := waitFor(in.Wait)
	if err != nil {
		return lockAnswer{}, err
	}
	if in.Name == "" || strings.TrimSpace(in.Name) != in.Name || len(in.Name) > mostLockName {
		return lockAnswer{}, fault(http.StatusInternalServerError, service.CodeArguments, "the lock name is %.100q; expected a string of at most %d bytes without leading or trailing spaces", in.Name, mostLockName)
	}
	var lease odb.Lease
	holder := s.node + " " + odb.NewID()
	err = patiently(ctx, wait, func() (bool, error) {
		if s.holds(c.Root(), in.Name) {
			return false, fault(http.StatusInternalServerError, "lock.own", "the lock %s is already held by this call or a parent call", in.Name)
		}
		sent := time.Now()
		lease, err = smallstate.ServiceLease.For(in.Name).Take(ctx, s.store, holder, s.ttl)
		lease.Expires = sent.Add(s.ttl) // by this node's clock, from here on
		if err != nil && odb.KindOf(err) == odb.Conflict {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil {
		return lockAnswer{}, acquireFault(c, "lock", in.Name, err)
	}
	if lease.Holder != holder {
		by, _, _ := strings.Cut(lease.Holder, " ")
		return lockAnswer{}, fault(http.StatusServiceUnavailable, "lock.held", "the lock %s is held by a call on node %s; waited %s", in.Name, by, wait)
	}
	return s.hold(ctx, c, in.Name, lease), nil
}

// mostLockName leaves room for what is before it.
const mostLockName = 90

// patiently tries until it succeeds, fails or has waited long enough.
func patiently(ctx context.Context, wait time.Duration, try func() (bool, error)) error {
	deadline := time.Now().Add(wait)
	retry := backoff.Policy{First: 20 * time.Millisecond, Max: 500 * time.Millisecond}
	for pause := retry.First; ; pause = retry.Next(pause) {
		done, err := try()
		left := time.Until(deadline)
		if done || err != nil || left <= 0 {
			return err
		}
		if !backoff.Sleep(ctx, min(pause, left)) {
			return ctx.Err()
		}
	}
}

// holds reports whether a tree of calls holds a lock.
func (s *locks) holds(root *service.Call, name string) bool {
	return s.held.has(func(l *lock) bool { return l.root == root && l.name == name })
}

// hold renews a lock until the call ends or gives it back.
func (s *locks) hold(ctx context.Context, c *service.Call, name string, lease odb.Lease) lockAnswer {
	renewing, end := context.WithCancel(context.WithoutCancel(ctx))
	l := &lock{name: name, root: c.Root(), lease: lease, end: end, ended: make(chan struct{})}
	id := s.held.add(l)
	go func() {
		defer close(l.ended)
		renew(renewing, s.ttl, lease.Expires, func(ctx context.Context) error {
			_, err := s.store.RenewLease(ctx, lease, s.ttl)
			return err
		})
		l.lost.Store(renewing.Err() == nil)
	}()
	c.AtEnd(func() { s.release(ctx, id) })
	return lockAnswer{ID: id, Fence: lease.Term}
}

// renew tells the ODB four times in ttl that somebody goes on. It returns when ctx ends, or
// when the time is over up to which others believe it.
func renew(ctx context.Context, ttl time.Duration, until time.Time, tell func(context.Context) error) {
	tick := time.NewTicker(ttl / 4)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		sent := time.Now()
		asking, cancel := context.WithTimeout(ctx, ttl/4)
		err := tell(asking)
		cancel()
		switch {
		case err == nil:
			until = sent.Add(ttl)
		case odb.KindOf(err) == odb.Conflict, time.Now().After(until):
			return
		}
	}
}

// release gives a lock back and reports whether it was held up to now.
func (s *locks) release(ctx context.Context, id int64) bool {
	l := s.held.take(id)
	if l == nil {
		return false
	}
	l.end()
	<-l.ended
	if l.lost.Load() {
		return false
	}
	releasing, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseWithin)
	defer cancel()
	if err := s.store.ReleaseLease(releasing, l.lease); err != nil {
		s.log.DebugContext(ctx, "cannot release lock; it will expire", "lock", l.name, "error", err)
	}
	return true
}

// releaseWithin bounds what the end of a call waits for.
const releaseWithin = 2 * time.Second

// isHeld asks the ODB whether a lock is still held.
func (s *locks) isHeld(ctx context.Context, id int64) (bool, error) {
	l := s.held.get(id)
	if l == nil || l.lost.Load() {
		return false, nil
	}
	now, err := s.store.ReadLease(ctx, l.lease.Name)
	return now.Holder == l.lease.Holder && now.Left > 0, storeFault("check lock", l.name, err)
}

func (s *locks) lockOps() map[string]service.Operation {
	type args struct {
		ID int64 `json:"id"`
	}
	return map[string]service.Operation{
		"lock.take":    op("lock.take", s.take),
		"lock.release": op("lock.release", func(ctx context.Context, _ *service.Call, in args) (bool, error) { return s.release(ctx, in.ID), nil }),
		"lock.held":    op("lock.held", func(ctx context.Context, _ *service.Call, in args) (bool, error) { return s.isHeld(ctx, in.ID) }),
	}
}
