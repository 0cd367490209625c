// Package amqp connects to AMQP 0-9-1 brokers such as RabbitMQ. It provides the operations
// amqp.publish and amqp.call, and the source of channels with the transport amqp.
package amqp

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
)

// Connector opens outgoing connections of type amqp.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "amqp" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "amqp" }

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	if spec.TLS.Mode == odb.TLSRequired {
		if _, err := h.TLS(spec.TLS); err != nil {
			return nil, err
		}
	}
	return &link{spec: spec, host: h, dialing: newTurn()}, nil
}

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		"amqp.publish": connector.Do("amqp.publish", effect.Writes, "Publishes a message and waits for the broker's confirmation.", publish),
		"amqp.call":    connector.Do("amqp.call", effect.Writes, "Publishes a request and waits for its reply.", call),
	}
}

// link has one connection for publishing. Each source has its own, because a broker that is short
// of resources stops reading from connections that publish.
type link struct {
	spec *odb.OutgoingSpec
	host connector.Host

	dialing      turn
	current      atomic.Pointer[publishers]
	histories    sync.Map // *history by queue name
	resumePoints sync.Map // by channel ID and queue

	otherConsumers sync.Map // by channel ID: the time.Time since which its queue has had one
}

var errTimeout = errors.New("the broker did not respond within the connection's timeout")

// bound limits ctx to the connection's timeout.
func (l *link) bound(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, l.spec.Timeout.Std(), errTimeout)
}

// publishers returns the publishing connection, and opens it if necessary.
func (l *link) publishers(ctx context.Context) (*publishers, error) {
	if p := l.current.Load(); p != nil && p.alive() {
		return p, nil
	}
	if err := l.dialing.acquire(ctx); err != nil {
		return nil, err
	}
	defer l.dialing.release()
	if p := l.current.Load(); p != nil && p.alive() {
		return p, nil
	}
	s, err := l.connect(ctx, "publisher", bodyLimits{max: int64(l.spec.AMQP.MaxMessage)})
	if err != nil {
		return nil, err
	}
	p := newPublishers(s)
	l.current.Store(p)
	return p, nil
}

// Ping implements [connector.Link]. It also verifies that the default exchange exists.
func (l *link) Ping(ctx context.Context) error {
	ctx, cancel := l.bound(ctx)
	defer cancel()
	p, err := l.publishers(ctx)
	if err != nil {
		return err
	}
	if b := p.blocked.Load(); b != nil {
		return b
	}
	upload := progress.NewProbe(p.socket.Conn, 0)
	err = p.await(ctx, func() error {
		ch, err := p.conn.Channel()
		if err != nil {
			return err
		}
		if exchange := l.spec.AMQP.Exchange; exchange != "" {
			if err := ch.ExchangeDeclarePassive(exchange, "direct", true, false, false, false, nil); err != nil {
				return fmt.Errorf("check amqp.exchange: %w", err)
			}
		}
		return ch.Close()
	})
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		if upload.Moved() { // the check waits behind a large message
			return nil
		}
		p.abandon()
	}
	if refused(err) {
		return connector.AtStep(connector.StepPermission, err)
	}
	return err
}

// Close implements [connector.Link].
func (l *link) Close() error {
	if p := l.current.Load(); p != nil {
		p.close()
	}
	return nil
}

// turn is a mutex whose waiters can give up.
type turn chan struct{}

func newTurn() turn { return make(turn, 1) }

func (t turn) acquire(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		if ctx.Err() == nil {
			return nil
		}
		t.release()
	case <-ctx.Done():
	}
	return context.Cause(ctx)
}

func (t turn) release() { <-t }
