package amqp

import (
	"context"
	"fmt"
	"strings"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/broker"
	"signalbox.internal/odb"
)

// source consumes one queue on a connection of its own.
type source struct {
	*session
	link    *link
	spec    *odb.ChannelSpec
	history *history

	ch         *amqp091.Channel
	deliveries <-chan amqp091.Delivery
	revoked    chan struct{} // closed when the consumer has ended
	cause      error         // valid after revoked

	inspecting turn
	control    *amqp091.Channel // for declarations, whose failure closes it; guarded by inspecting
}

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	ctx, cancel := l.bound(ctx)
	defer cancel()
	maxBody := int64(channel.S.MaxBody)
	conn, err := l.connect(ctx, "channel "+channel.Name, bodyLimits{max: broker.StoreLimit(maxBody), large: broker.ReadLimit(maxBody)})
	if err != nil {
		return nil, err
	}
	s := &source{
		session: conn, link: l, spec: channel.S, history: l.historyOf(channel.S.AMQP.Queue),
		revoked: make(chan struct{}), inspecting: newTurn(),
	}
	if err := s.await(ctx, func() error { return s.start(channel.Name) }); err != nil {
		s.close()
		if hasCode(err, amqp091.NotFound) {
			return nil, fmt.Errorf("%w; create it, or let the channel declare it with amqp.declare or amqp.exchange_type", err)
		}
		return nil, err
	}
	return s, nil
}

func (s *source) start(name string) (err error) {
	if err := s.declare(); err != nil {
		return err
	}
	if s.ch, err = s.conn.Channel(); err != nil {
		return err
	}
	go s.watch(s.ch.NotifyCancel(make(chan string, 1)), s.ch.NotifyClose(make(chan *amqp091.Error, 1)))
	if err := s.ch.Qos(s.Prefetch(), 0, false); err != nil {
		return err
	}
	if s.deliveries, err = s.ch.Consume(s.spec.AMQP.Queue, fmt.Sprintf("signalbox.%.200s", name), false, false, false, false, nil); err != nil {
		return fmt.Errorf("consume queue %q: %w", s.spec.AMQP.Queue, err)
	}
	return nil
}

func (s *source) watch(cancels <-chan string, closes <-chan *amqp091.Error) {
	defer close(s.revoked)
	if _, canceled := <-cancels; canceled {
		s.cause = fmt.Errorf("the broker canceled the consumer of queue %q; the queue was deleted or is unavailable", s.spec.AMQP.Queue)
		return
	}
	s.cause = closeCause(s.session, closes)
	if hasCode(s.cause, amqp091.PreconditionFailed) && strings.Contains(s.cause.Error(), "timed out") {
		s.history.noteTimeout()
	}
}

// declare creates what the channel asks for and is missing. Existing objects keep their settings.
func (s *source) declare() error {
	a := &s.spec.AMQP
	if a.Declare {
		err := s.ensure(func(ch *amqp091.Channel) error {
			_, err := ch.QueueDeclarePassive(a.Queue, true, false, false, false, nil)
			return err
		}, func(ch *amqp091.Channel) error {
			_, err := ch.QueueDeclare(a.Queue, true, false, false, false, queueArguments(a.Arguments, a.QueueType))
			return err
		})
		if err != nil {
			return fmt.Errorf("declare queue %q: %w", a.Queue, err)
		}
	}
	if a.Exchange == "" {
		return nil
	}
	if a.ExchangeType != "existing" {
		err := s.ensure(func(ch *amqp091.Channel) error {
			return ch.ExchangeDeclarePassive(a.Exchange, a.ExchangeType, true, false, false, false, nil)
		}, func(ch *amqp091.Channel) error {
			return ch.ExchangeDeclare(a.Exchange, a.ExchangeType, true, false, false, false, nil)
		})
		if err != nil {
			return fmt.Errorf("declare exchange %q: %w", a.Exchange, err)
		}
	}
	keys := a.RoutingKeys
	if len(keys) == 0 {
		keys = []string{a.Queue}
	}
	for _, key := range keys {
		if err := s.onControl(func(ch *amqp091.Channel) error { return ch.QueueBind(a.Queue, key, a.Exchange, false, nil) }); err != nil {
			return fmt.Errorf("bind queue %q to exchange %q: %w", a.Queue, a.Exchange, err)
		}
	}
	return nil
}

func (s *source) ensure(check, create func(*amqp091.Channel) error) error {
	if err := s.onControl(check); !hasCode(err, amqp091.NotFound) {
		return err
	}
	return s.onControl(create)
}

func (s *source) onControl(do func(*amqp091.Channel) error) (err error) {
	if s.control == nil || s.control.IsClosed() {
		if s.control, err = s.conn.Channel(); err != nil {
			return err
		}
	}
	return do(s.control)
}

// Prefetch implements [connector.Prefetcher].
func (s *source) Prefetch() int { return max(s.spec.AMQP.Prefetch, s.spec.MaxInFlight) }

// Next implements [connector.Source].
func (s *source) Next(ctx context.Context) (*connector.Delivery, error) {
	select {
	case d, ok := <-s.deliveries:
		if ok {
			return s.deliveryOf(&d), nil
		}
		<-s.revoked
	case <-s.revoked:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return nil, s.cause
}

// Probe implements [connector.Prober].
func (s *source) Probe(ctx context.Context) error {
	_, err := s.Backlog(ctx)
	return err
}

// Backlog implements [connector.Measurer]. The broker does not count unacknowledged messages.
func (s *source) Backlog(ctx context.Context) (connector.Backlog, error) {
	select {
	case <-s.revoked:
		return connector.Backlog{}, s.cause
	default:
	}
	if err := s.inspecting.acquire(ctx); err != nil {
		return connector.Backlog{}, err
	}
	var queue amqp091.Queue
	err := s.await(ctx, func() error {
		defer s.inspecting.release()
		return s.onControl(func(ch *amqp091.Channel) (err error) {
			queue, err = ch.QueueDeclarePassive(s.spec.AMQP.Queue, true, false, false, false, nil)
			return err
		})
	})
	if err != nil {
		return connector.Backlog{}, fmt.Errorf("check queue %q: %w", s.spec.AMQP.Queue, err)
	}
	return connector.Backlog{Messages: int64(queue.Messages)}, nil
}

// Close implements [connector.Source].
func (s *source) Close() error {
	s.close()
	return nil
}
