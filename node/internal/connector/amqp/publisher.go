package amqp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"

	amqp091 "github.com/rabbitmq/amqp091-go"
)

const (
	// maxPublishers is how many AMQP channels stay open for publishing while they are unused.
	maxPublishers = 64
	// directReplyTo is RabbitMQ's pseudo-queue for replies, which needs no declaration.
	directReplyTo = "amq.rabbitmq.reply-to"
)

// route selects a publisher. Each exchange has its own, because the broker closes the whole AMQP
// channel after a message to a missing or forbidden exchange.
type route struct {
	exchange string
	requests bool // the publisher also consumes replies
}

// publishers is the publishing connection with its AMQP channels.
type publishers struct {
	*session
	opening turn

	mu   sync.Mutex
	open map[route]*publisher
}

func newPublishers(s *session) *publishers {
	return &publishers{session: s, opening: newTurn(), open: map[route]*publisher{}}
}

// acquire returns the publisher of a route. The caller passes it to release.
func (ps *publishers) acquire(ctx context.Context, r route) (*publisher, error) {
	for {
		if p := ps.find(r); p != nil {
			return p, nil
		}
		if err := ps.opening.acquire(ctx); err != nil {
			return nil, err
		}
		if err := ps.await(ctx, func() error { defer ps.opening.release(); return ps.add(r) }); err != nil {
			return nil, err
		}
	}
}

func (ps *publishers) find(r route) *publisher {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p := ps.open[r]
	if p == nil || p.ch.IsClosed() {
		return nil
	}
	p.users++
	return p
}

func (ps *publishers) release(p *publisher) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p.users--
}

// add opens the publisher of a route unless it exists, and evicts unused ones above the limit.
func (ps *publishers) add(r route) error {
	if p := ps.find(r); p != nil {
		ps.release(p)
		return nil
	}
	p, err := newPublisher(ps.session, r)
	if err != nil {
		return err
	}
	var evicted []*publisher
	ps.mu.Lock()
	for other, old := range ps.open {
		if old.ch.IsClosed() || old.users == 0 && len(ps.open) >= maxPublishers {
			delete(ps.open, other)
			evicted = append(evicted, old)
		}
	}
	ps.open[r] = p
	ps.mu.Unlock()
	for _, old := range evicted {
		_ = old.ch.Close()
	}
	return nil
}

// publisher is an AMQP channel in confirm mode. Callers take turns to write, and wait for their
// confirmations concurrently.
type publisher struct {
	session *session
	ch      *amqp091.Channel
	users   int // guarded by publishers.mu
	writing turn
	barrier chan struct{} // a send succeeds once all earlier returns are recorded
	closed  chan struct{}
	cause   error // valid after closed

	mu      sync.Mutex
	pending map[*envelope]struct{}
	replies map[string]chan amqp091.Delivery // by correlation ID
}

// envelope is one message on its way to the broker.
type envelope struct {
	route
	key       string
	mandatory bool
	amqp091.Publishing

	sent     bool // the broker may have received it
	returned bool // guarded by publisher.mu
}

var (
	errUnroutable = errors.New("no queue is bound to receive it; check the routing key and the bindings, or set mandatory to false")
	errNack       = errors.New("the broker did not accept it; a queue may be full or unavailable")
)

func newPublisher(s *session, r route) (*publisher, error) {
	ch, err := s.conn.Channel()
	if err != nil {
		return nil, err
	}
	var replies <-chan amqp091.Delivery
	if err = ch.Confirm(false); err == nil && r.requests {
		replies, err = ch.Consume(directReplyTo, "replies", true, false, false, false, nil)
	}
	if err != nil {
		_ = ch.Close()
		return nil, err
	}
	p := &publisher{
		session: s, ch: ch, writing: newTurn(), barrier: make(chan struct{}), closed: make(chan struct{}),
		pending: map[*envelope]struct{}{}, replies: map[string]chan amqp091.Delivery{},
	}
	// Returns are unbuffered, so that each is received before the confirmation that follows it.
	go p.listen(ch.NotifyReturn(make(chan amqp091.Return)), replies, ch.NotifyClose(make(chan *amqp091.Error, 1)))
	return p, nil
}

func (p *publisher) listen(returns <-chan amqp091.Return, replies <-chan amqp091.Delivery, closes <-chan *amqp091.Error) {
	defer close(p.closed)
	for {
		select {
		case <-p.barrier:
		case r, ok := <-returns:
			if !ok {
				p.cause = closeCause(p.session, closes)
				return
			}
			p.markReturned(&r)
		case d, ok := <-replies:
			if !ok {
				replies = nil
				continue
			}
			p.mu.Lock()
			select {
			case p.replies[d.CorrelationId] <- d:
			default: // late or duplicate
			}
			p.mu.Unlock()
		}
	}
}

// closeCause waits until an AMQP channel is closed and returns the reason.
func closeCause(s *session, closes <-chan *amqp091.Error) error {
	if err := <-closes; err != nil {
		return s.explain(err)
	}
	return s.explain(amqp091.ErrClosed)
}

// markReturned fails every pending message that the return could refer to, since it has no
// sequence number.
func (p *publisher) markReturned(r *amqp091.Return) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for e := range p.pending {
		if e.MessageId == r.MessageId && e.key == r.RoutingKey && bytes.Equal(e.Body, r.Body) {
			e.returned = true
		}
	}
}

// send publishes a message and waits for its confirmation.
func (p *publisher) send(ctx context.Context, e *envelope) error {
	if err := p.writing.acquire(ctx); err != nil {
		return err
	}
	if e.mandatory {
		p.mu.Lock()
		p.pending[e] = struct{}{}
		p.mu.Unlock()
		defer func() {
			p.mu.Lock()
			defer p.mu.Unlock()
			delete(p.pending, e)
		}()
	}
	e.sent = true
	var acked bool
	err := p.session.await(ctx, func() error {
		confirmation, err := p.ch.PublishWithDeferredConfirm(e.exchange, e.key, e.mandatory, false, e.Publishing)
		p.writing.release()
		if err == nil {
			acked, _ = confirmation.WaitContext(ctx) //nolint:errcheck // the caller checks ctx
		}
		return err
	})
	switch {
	case err == nil && acked:
		return p.checkRouted(e)
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case p.ch.IsClosed():
		select {
		case <-p.closed:
			return p.cause
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	case err != nil:
		return err
	}
	return e.failed(errNack)
}

func (p *publisher) checkRouted(e *envelope) error {
	if !e.mandatory {
		return nil
	}
	select {
	case p.barrier <- struct{}{}:
	case <-p.closed:
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.returned {
		return e.failed(errUnroutable)
	}
	return nil
}

func (e *envelope) failed(cause error) error {
	return fmt.Errorf("publish a message to exchange %q with routing key %q: %w", e.exchange, e.key, cause)
}

// expect registers a request. The caller calls forget when it stops waiting.
func (p *publisher) expect(correlationID string) (reply <-chan amqp091.Delivery, forget func()) {
	c := make(chan amqp091.Delivery, 1)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.replies[correlationID] = c
	return c, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.replies, correlationID)
	}
}
