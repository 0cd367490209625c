package amqp

import (
	"context"
	"fmt"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb/backoff"
)

const (
	// heartbeatsUntilDropped is how many heartbeat timeouts a broker needs at most to drop a silent consumer.
	heartbeatsUntilDropped = 3
	predecessorPoll        = 250 * time.Millisecond
)

// awaitPredecessor waits while the queue of an ordered channel has another consumer. That can be a frozen node, whose
// unacknowledged messages return to the queue only when the broker drops it. A consumer that stays for longer belongs to
// another application, and is not waited for again.
func (s *source) awaitPredecessor(ctx context.Context, channel connector.Subscription) error {
	if !channel.Exclusive || !channel.NeedsOrder() || s.stream != nil {
		return nil
	}
	for {
		queue, err := s.inspectQueue(ctx)
		if err != nil {
			return err
		}
		if queue.Consumers == 0 {
			s.link.otherConsumers.Delete(channel.ID)
			return nil
		}
		first, _ := s.link.otherConsumers.LoadOrStore(channel.ID, time.Now())
		if since, _ := first.(time.Time); time.Since(since) > heartbeatsUntilDropped*s.link.spec.AMQP.Heartbeat.Std() {
			return nil
		}
		if !backoff.Sleep(ctx, predecessorPoll) {
			return fmt.Errorf("queue %q still has another consumer, whose messages must not be overtaken", s.spec.AMQP.Queue)
		}
	}
}
