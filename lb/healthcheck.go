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

// Health check defaults, which [Limits] can override. A node that goes silent stops receiving
// requests within one interval, plus 10% jitter, plus one timeout.
const (
	DefaultCheckEvery   = 400 * time.Millisecond
	DefaultCheckTimeout = 500 * time.Millisecond
)

// abortAfterDown is how long a node may be down before all requests in flight to it are aborted,
// including those that cannot be retried elsewhere.
const abortAfterDown = 10 * time.Second

// Run checks the health of the other nodes and performs periodic maintenance until ctx is done.
func (b *Balancer) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()
	cancels := map[*Backend]context.CancelFunc{}
	for {
		current := map[*Backend]bool{}
		for _, be := range b.remoteBackends() {
			current[be] = true
			if cancels[be] == nil {
				checkCtx, stop := context.WithCancel(ctx)
				cancels[be] = stop
				wg.Go(func() { b.healthCheckLoop(checkCtx, be) })
			}
		}
		for be, stop := range cancels {
			if !current[be] {
				stop()
				delete(cancels, be)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-b.changed:
		case <-ticker.C:
			b.maintain()
		}
	}
}

// maintain runs once a second. It refills the retry budget, ejects slow nodes, and updates panic mode
// ([Balancer.updatePanicMode]), the limit from [localFirstLimit] and the sticky cookies. Requests in flight to
// nodes that are down are retried elsewhere or aborted.
func (b *Balancer) maintain() {
	now := b.clock()
	b.cores.Store(localFirstLimit())
	b.budget.refill()
	b.ejectSlow(now)
	b.updatePanicMode()
	for _, be := range b.allBackends() {
		b.signCookies(be)
	}
	for _, be := range b.remoteBackends() {
		switch down := be.downFor(now); {
		case down > abortAfterDown:
			be.flights.abortAll()
		case down > 0:
			be.flights.failOver(&b.budget) // the budget has been refilled
		}
	}
}

// healthCheckLoop checks the health of a node periodically, and sooner after a failure.
func (b *Balancer) healthCheckLoop(ctx context.Context, be *Backend) {
	for {
		conclusive := b.checkHealth(ctx, be)
		wait := cmp.Or(b.limits().CheckEvery, DefaultCheckEvery)
		wait += time.Duration((rand.Float64() - 0.5) * float64(wait) / 5)
		if !conclusive || be.isSuspect() {
			wait /= 4
		}
		select {
		case <-ctx.Done():
			return
		case <-be.wake:
		case <-time.After(wait):
		}
	}
}

// checkHealth runs one health check, records the result and reports whether it was conclusive. A
// timeout is inconclusive if the node has just responded to a request, which shows that the node is
// only busy. A node that cluster membership lists as down is not checked.
func (b *Balancer) checkHealth(ctx context.Context, be *Backend) (conclusive bool) {
	if be.isDownInMembership() {
		return true
	}
	start := b.clock()
	s, err := b.fetchStatus(ctx, be)
	now := b.clock()
	took := time.Duration(now - start)
	lastResponse := be.heard.Load()
	switch {
	case ctx.Err() != nil:
		return true
	case err == nil:
		if be.recordPassedCheck(now, took, s) {
			b.log.Info("node is healthy again", "node", be.Name())
		}
		return true
	case errors.Is(err, errCheckTimeout) && lastResponse > 0 && now-lastResponse < int64(took)/2:
		return false
	}
	if be.recordFailedCheck(now, took, err) {
		if be.isUpInMembership() { // otherwise it is expected to stop
			b.log.Warn("node is down", "node", be.Name(), "error", err)
		}
		be.flights.failOver(&b.budget)
	}
	return true
}

// errCheckTimeout means that a node did not respond to a health check in time.
var errCheckTimeout = errors.New("no response to the health check")

// fetchStatus sends a health check request to a node and decodes the response.
func (b *Balancer) fetchStatus(ctx context.Context, be *Backend) (Status, error) {
	limit := cmp.Or(b.limits().CheckTimeout, DefaultCheckTimeout)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, healthCheckPath, nil)
	if err != nil {
		return Status{}, err
	}
	r.Host = "node"
	var w healthCheckResponse
	res := be.pool.Forward(&w, r, upstream.Options{})
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return Status{}, fmt.Errorf("%w within %s", errCheckTimeout, limit)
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

// healthCheckResponse is an http.ResponseWriter that buffers a health check response.
type healthCheckResponse struct {
	header http.Header
	body   []byte
}

// Header implements http.ResponseWriter.
func (r *healthCheckResponse) Header() http.Header {
	if r.header == nil {
		r.header = http.Header{}
	}
	return r.header
}

// WriteHeader implements http.ResponseWriter.
func (r *healthCheckResponse) WriteHeader(int) {}

// Write implements http.ResponseWriter.
func (r *healthCheckResponse) Write(p []byte) (int, error) {
	if len(r.body)+len(p) > 4<<10 {
		return 0, errors.New("the health check response is too long")
	}
	r.body = append(r.body, p...)
	return len(p), nil
}
