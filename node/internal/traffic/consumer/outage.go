package consumer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

const (
	// maxOutageCheckInterval is the longest time between two checks of whether an outage has ended.
	maxOutageCheckInterval = 5 * time.Second
	// outageRetryInterval is how often one waiting message is retried while the connection's health checks
	// still fail.
	outageRetryInterval = time.Minute
	pingTimeout         = 15 * time.Second
)

// outageKey identifies what is unavailable: an outgoing connection or, if connection is empty, the
// topics that channel publishes to.
type outageKey struct {
	connection, channel string
	unit                int
	isUnit              bool // only that unit of the connection is suspected
}

// outage represents a suspected failure of an outgoing connection, or of publishing to topics. Messages wait
// for it to end, and one goroutine checks for recovery on behalf of all of them.
type outage struct {
	key     outageKey
	waiters int // guarded by the lock of outageRegistry
	stop    context.CancelFunc
	cause   atomic.Pointer[string] // the error of the last ping

	loginRejected atomic.Bool // by the last ping

	confirmed  chan struct{} // closed once the dependency is known to be down
	retryOne   chan struct{} // lets one waiting message try again
	ended      chan struct{} // closed when the recovery checks have stopped
	falseAlarm bool          // a call succeeded while pings failed; set before ended is closed
}

// outageRegistry holds the outages that messages on this node are waiting for.
type outageRegistry struct {
	watchers sync.WaitGroup
	mu       sync.Mutex
	active   map[outageKey]*outage
}

// reason returns the status text for the outage. It uses the error of the last failed ping or, if no ping has
// failed, the error that the service call recorded in suspect.
func (o *outage) reason(suspect service.Outage) string {
	if cause := o.cause.Load(); cause != nil && o.key.isUnit {
		return fmt.Sprintf("unit %d of the outgoing connection %s is down (%s)", o.key.unit, o.key.connection, *cause)
	} else if cause != nil {
		return fmt.Sprintf("the outgoing connection %s is down (%s)", o.key.connection, *cause)
	}
	return suspect.Err.Message
}

// joinOutage registers a waiting message with the outage for key. If there is no such outage, it creates one
// and starts checking for recovery; created is true in that case.
func (m *Manager) joinOutage(ctx context.Context, key outageKey) (o *outage, created bool) {
	r := &m.outages
	r.mu.Lock()
	defer r.mu.Unlock()
	if o = r.active[key]; o != nil && o.waiters > 0 {
		o.waiters++
		return o, false
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	o = &outage{key: key, waiters: 1, stop: stop, confirmed: make(chan struct{}), retryOne: make(chan struct{}), ended: make(chan struct{})}
	if r.active == nil {
		r.active = map[outageKey]*outage{}
	}
	r.active[key] = o
	r.watchers.Go(func() {
		defer r.end(o)
		if key.connection == "" {
			o.watchTopics(ctx)
		} else {
			m.watchConnection(ctx, o)
		}
	})
	return o, true
}

// leave unregisters a waiting message, and stops the recovery checks when no message is left.
func (r *outageRegistry) leave(o *outage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if o.waiters--; o.waiters == 0 {
		o.stop()
	}
}

// end removes an outage and wakes the messages that wait for it.
func (r *outageRegistry) end(o *outage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.active[o.key] == o {
		delete(r.active, o.key)
	}
	close(o.ended)
}

// watchTopics periodically lets one waiting message retry, with backoff. Topics have no health check, so only
// a successful call shows that the outage is over.
func (o *outage) watchTopics(ctx context.Context) {
	close(o.confirmed)
	retry := backoff.Policy{First: minRetryWait, Max: 2 * maxOutageCheckInterval}
	for wait := retry.First; backoff.Sleep(ctx, wait); wait = retry.Next(wait) {
		signal(o.retryOne)
	}
}

// watchConnection pings a connection until it works.
func (m *Manager) watchConnection(ctx context.Context, o *outage) {
	var contact time.Time
	tried := time.Now()
	retry := backoff.Policy{First: minRetryWait, Max: maxOutageCheckInterval}
	for wait := retry.First; ; wait = retry.Next(wait) {
		health, err := callWithTimeout(ctx, m.log, pingTimeout, func(ctx context.Context) (outgoing.Health, error) {
			if o.key.isUnit {
				return m.cfg.Connections.CheckUnit(ctx, o.key.connection, o.key.unit, closed(o.confirmed))
			}
			return m.cfg.Connections.Check(ctx, o.key.connection)
		})
		if !isUnreachable(err) || ctx.Err() != nil {
			return
		}
		o.cause.Store(new(errorMessage(err)))
		o.loginRejected.Store(connector.IsLoginRejected(err))
		if !closed(o.confirmed) {
			contact = health.LastContact
			close(o.confirmed)
		}
		if health.LastContact.After(contact) {
			o.falseAlarm = true
			return
		}
		if time.Since(tried) >= outageRetryInterval {
			tried = time.Now()
			signal(o.retryOne)
		}
		if step, ok := errors.AsType[*connector.StepError](err); ok && step.Step == connector.StepLogin && !hasOwnDelay(err) {
			wait = maxRetryWait // the connection has no delay for this failure, such as one to obtain a token
		}
		if !backoff.Sleep(ctx, wait) {
			return
		}
	}
}

// hasOwnDelay reports whether repeating a failed login does not contact the remote system each time.
func hasOwnDelay(err error) bool {
	cause := connector.Classify(err)
	needsSignIn := cause.Is(base.CauseConsentMissing) || cause.Is(base.CauseConsentRevoked) || cause.Is(base.CauseConsentOutdated)
	return needsSignIn || cause.Is(base.CauseRefreshTokenCopied) || connector.IsLoginRejected(err)
}

// isUnreachable reports whether the error of a ping shows that a connection is down. An HTTP server that
// responds with 500 or 501 counts as up, because it may reject only the health request.
func isUnreachable(err error) bool {
	e := service.AsError(err)
	if e == nil || e.Code == service.CodeNoOut {
		return false
	}
	return e.Code != service.CodeOutgoing || e.Status >= http.StatusBadGateway && e.Status <= http.StatusGatewayTimeout
}
