package lb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/lb/upstream"
)

// How nodes are checked unless the limits say otherwise. A node that stops without a word
// gets nothing new after the sum of both at most, a tenth of the first added.
const (
	DefaultCheckEvery   = 400 * time.Millisecond
	DefaultCheckTimeout = 500 * time.Millisecond
)

// lostAfter is how long a node may be down until the requests end that only it can answer.
const lostAfter = 10 * time.Second

// Run checks the other nodes until ctx ends.
func (b *Balancer) Run(ctx context.Context) error {
	var all sync.WaitGroup
	defer all.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	every := time.NewTicker(time.Second)
	defer every.Stop()
	checked := map[*Backend]context.CancelFunc{}
	for {
		current := map[*Backend]bool{}
		for _, one := range b.others() {
			current[one] = true
			if checked[one] == nil {
				its, stop := context.WithCancel(ctx)
				checked[one] = stop
				all.Go(func() { b.watch(its, one) })
			}
		}
		for one, stop := range checked {
			if !current[one] {
				stop()
				delete(checked, one)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-b.changed:
		case <-every.C:
			b.lookAround()
		}
	}
}

// lookAround does what nobody else has an occasion for.
func (b *Balancer) lookAround() {
	now := b.clock()
	b.cores.Store(ownCores())
	b.budget.refill()
	b.ejectSlow(now)
	b.lookForPanic()
	for _, one := range b.all() {
		b.sign(one)
	}
	for _, one := range b.others() {
		switch down := one.downFor(now); {
		case down > lostAfter:
			one.flights.lose()
		case down > 0:
			one.flights.move(&b.budget) // which has grown
		}
	}
}

// watch checks a node now and then: sooner after a failure.
func (b *Balancer) watch(ctx context.Context, one *Backend) {
	for {
		sure := b.check(ctx, one)
		wait := cmp.Or(b.limits().CheckEvery, DefaultCheckEvery)
		wait += time.Duration((rand.Float64() - 0.5) * float64(wait) / 5)
		if !sure || one.wavers() {
			wait /= 4
		}
		select {
		case <-ctx.Done():
			return
		case <-one.wake:
		case <-time.After(wait):
		}
	}
}

// check asks a node how it is, and reports whether that is known now. A node that is too
// busy to say so in time, but has just answered a request, is not taken for a dead one. One
// that membership knows to be gone is not asked.
func (b *Balancer) check(ctx context.Context, one *Backend) (sure bool) {
	if one.isGone() {
		return true
	}
	began := b.clock()
	s, err := b.ask(ctx, one)
	now := b.clock()
	took := time.Duration(now - began)
	heard := one.heard.Load()
	switch {
	case ctx.Err() != nil:
		return true
	case err == nil:
		if one.passed(now, took, s) {
			b.log.Info("node is healthy again", "node", one.Name())
		}
		return true
	case errors.Is(err, errSlow) && heard > 0 && now-heard < int64(took)/2:
		return false
	}
	if one.missed(now, took, err) {
		if one.isInRotation() { // else it may well stop
			b.log.Warn("node is down", "node", one.Name(), "error", err)
		}
		one.flights.move(&b.budget)
	}
	return true
}

// errSlow says that a node lets a check wait.
var errSlow = errors.New("no response to the health check")

func (b *Balancer) ask(ctx context.Context, one *Backend) (Status, error) {
	limit := cmp.Or(b.limits().CheckTimeout, DefaultCheckTimeout)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, hopPath, nil)
	if err != nil {
		return Status{}, err
	}
	r.Host = "node"
	var w answer
	res := one.pool.Forward(&w, r, upstream.Options{})
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return Status{}, fmt.Errorf("%w within %s", errSlow, limit)
	case res.Err != nil:
		return Status{}, res.Err
	case res.Status != http.StatusOK:
		return Status{}, fmt.Errorf("the health check returned status %d", res.Status)
	}
	var s Status
	if err := json.Unmarshal(w.body, &s); err != nil {
		return Status{}, fmt.Errorf("read health check response: %w", err)
	}
	return s, nil
}

// answer takes a short answer.
type answer struct {
	header http.Header
	body   []byte
}

// Header implements http.ResponseWriter.
func (a *answer) Header() http.Header {
	if a.header == nil {
		a.header = http.Header{}
	}
	return a.header
}

// WriteHeader implements http.ResponseWriter.
func (a *answer) WriteHeader(int) {}

// Write implements http.ResponseWriter.
func (a *answer) Write(p []byte) (int, error) {
	if len(a.body)+len(p) > 4<<10 {
		return 0, errors.New("the health check response is too long")
	}
	a.body = append(a.body, p...)
	return len(p), nil
}
