package amqp

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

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

	reportGap func(reason string)
	topology  topology  // guarded by inspecting once the source runs
	rebound   time.Time // guarded by inspecting

	ch         *amqp091.Channel
	deliveries <-chan amqp091.Delivery
	revoked    chan struct{} // closed when the consumer has ended
	cause      error         // valid after revoked
	ending     sync.Once

	limit  deliveryLimit
	stream *stream // nil unless amqp.queue_type is stream
	resume *resumePoint

	inspecting turn
	control    *amqp091.Channel // for declarations, whose failure closes it; guarded by inspecting
}

// SingleConsumer implements [connector.Singleton]. Every consumer of a stream gets all its messages.
func (*link) SingleConsumer(channel *odb.ChannelSpec) bool { return channel.AMQP.QueueType == "stream" }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	ctx, cancel := l.bound(ctx)
	defer cancel()
	var position *stream
	if l.SingleConsumer(channel.S) {
		var err error
		if position, err = loadStream(ctx, channel); err != nil {
			return nil, err
		}
	}
	known := l.loadTopology(ctx, channel)
	maxBody := int64(channel.S.MaxBody)
	conn, err := l.connect(ctx, "channel "+channel.Name, bodyLimits{max: broker.StoreLimit(maxBody), large: broker.ReadLimit(maxBody)})
	if err != nil {
		return nil, err
	}
	s := &source{
		session: conn, link: l, spec: channel.S, history: l.historyOf(channel.S.AMQP.Queue), reportGap: channel.ReportGap, topology: known,
		revoked: make(chan struct{}), inspecting: newTurn(), stream: position, resume: l.resumePointOf(channel.ID, channel.S.AMQP.Queue),
	}
	if err := s.open(ctx, channel); err != nil {
		s.close()
		if hasCode(err, amqp091.NotFound) {
			return nil, fmt.Errorf("%w; create it, or let the channel declare it with amqp.declare or amqp.exchange_type", err)
		}
		return nil, err
	}
	s.storeTopology(ctx, channel.Shared)
	if s.stream != nil {
		saving, stop := context.WithCancel(context.WithoutCancel(ctx))
		s.stream.stopSaving = stop
		s.stream.saver.Go(func() { s.savePeriodically(saving) })
	}
	return s, nil
}

func (s *source) open(ctx context.Context, channel connector.Subscription) error {
	if err := s.await(ctx, s.declare); err != nil {
		return err
	}
	if err := s.awaitPredecessor(ctx, channel); err != nil {
		return err
	}
	return s.await(ctx, func() error { return s.start(channel.Name) })
}

func (s *source) start(name string) (err error) {
	if s.ch, err = s.conn.Channel(); err != nil {
		return err
	}
	go s.watch(s.ch.NotifyCancel(make(chan string, 1)), s.ch.NotifyClose(make(chan *amqp091.Error, 1)))
	if err := s.ch.Qos(s.Prefetch(), 0, false); err != nil {
		return err
	}
	s.limit.count = s.findDeliveryLimit()
	args, err := s.consumerArguments()
	if err != nil {
		return fmt.Errorf("check whether queue %q is a stream: %w", s.spec.AMQP.Queue, err)
	}
	if s.deliveries, err = s.ch.Consume(s.spec.AMQP.Queue, fmt.Sprintf("signalbox.%.200s", name), false, false, false, false, args); err != nil {
		return fmt.Errorf("consume queue %q: %w", s.spec.AMQP.Queue, err)
	}
	return nil
}

func (s *source) watch(cancels <-chan string, closes <-chan *amqp091.Error) {
	if _, canceled := <-cancels; canceled { // it carries no reason
		s.end(fmt.Errorf("the broker canceled the consumer of queue %q: either a message was unacknowledged for longer than "+
			"the broker's consumer timeout, or the queue was deleted or is unavailable", s.spec.AMQP.Queue))
		return
	}
	cause := closeCause(s.session, closes)
	if hasCode(cause, amqp091.PreconditionFailed) && strings.Contains(cause.Error(), "timed out") {
		s.history.noteTimeout()
	}
	s.end(cause)
}

// end revokes all deliveries. The first cause is what Next and Probe report.
func (s *source) end(cause error) {
	s.ending.Do(func() {
		s.cause = cause
		close(s.revoked)
	})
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
	for {
		select {
		case m, ok := <-s.deliveries:
			if !ok {
				<-s.revoked
				return nil, s.cause
			}
			f := fingerprintOf(&m)
			if fresh, err := s.track(&m, f); err != nil {
				s.end(err)
				return nil, err
			} else if fresh {
				return s.deliveryOf(&m, f), nil
			}
		case <-s.revoked:
			return nil, s.cause
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// Probe implements [connector.Prober]. It also restores the queue's bindings.
func (s *source) Probe(ctx context.Context) error {
	if _, err := s.measure(ctx); err != nil {
		return err
	}
	return s.rebind(ctx)
}

// Backlog implements [connector.Measurer]. The broker does not count unacknowledged messages.
func (s *source) Backlog(ctx context.Context) (connector.Backlog, error) {
	if s.stream != nil {
		return connector.Backlog{}, errors.New("the broker reports only a stream's length, which includes processed messages")
	}
	return s.measure(ctx)
}

func (s *source) measure(ctx context.Context) (connector.Backlog, error) {
	queue, err := s.inspectQueue(ctx)
	return connector.Backlog{Messages: int64(queue.Messages)}, err
}

func (s *source) inspectQueue(ctx context.Context) (amqp091.Queue, error) {
	select {
	case <-s.revoked:
		return amqp091.Queue{}, s.cause
	default:
	}
	var queue amqp091.Queue
	err := s.query(ctx, func(ch *amqp091.Channel) (err error) {
		queue, err = ch.QueueDeclarePassive(s.spec.AMQP.Queue, true, false, false, false, nil)
		return err
	})
	if err != nil {
		return amqp091.Queue{}, fmt.Errorf("check queue %q: %w", s.spec.AMQP.Queue, err)
	}
	return queue, nil
}

// query uses the control channel of a running source.
func (s *source) query(ctx context.Context, do func(*amqp091.Channel) error) error {
	if err := s.inspecting.acquire(ctx); err != nil {
		return err
	}
	return s.await(ctx, func() error {
		defer s.inspecting.release()
		return s.onControl(do)
	})
}

// Inspect implements [connector.Inspector].
func (s *source) Inspect(ctx context.Context) (all []connector.Stuck) {
	for _, reason := range []string{s.limit.problem(), s.streamProblem(ctx)} {
		if reason != "" {
			all = append(all, connector.Stuck{Reason: reason})
		}
	}
	return all
}

// Close implements [connector.Source].
func (s *source) Close() error {
	s.end(errors.New("the source is closed"))
	if s.stream != nil {
		s.stream.stopSaving()
		defer s.stream.saver.Wait()
	}
	s.close()
	return nil
}
