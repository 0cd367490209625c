package tcp

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/progress"
	"signalbox.internal/node/service"
)

// closeWait is how long a server gets to close its side after a connection's only message.
const closeWait = time.Second

// slot is a place in the pool. Its connection is replaced when calls with and without a reply
// alternate, so that a request cannot read a reply that the server has sent anyway.
type slot struct {
	current atomic.Pointer[outbound]
	closed  atomic.Bool
}

func (l *link) newSlot(ctx context.Context) (*slot, error) {
	c, err := l.connect(ctx)
	s := &slot{}
	s.current.Store(c)
	return s, err
}

// Reusable implements [pool.Conn].
func (s *slot) Reusable(time.Duration) bool { return s.current.Load().reusable() }

// Close implements [pool.Conn].
func (s *slot) Close() {
	s.closed.Store(true)
	s.current.Load().close()
}

// connectionFor returns the slot's connection, or a new one if that is of the other kind or an unused one is required.
func (l *link) connectionFor(ctx context.Context, s *slot, oneWay, unused bool) (*outbound, error) {
	c := s.current.Load()
	if !c.used || c.oneWay == oneWay && !unused {
		return c, nil
	}
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	if c.oneWay { // the server may still be reading
		c.finish(timeLeft(ctx, l.spec.Timeout.Std()) / 2)
	} else {
		c.finish(timeLeft(ctx, closeWait))
	}
	c, err := l.connect(ctx)
	if err != nil {
		return nil, err
	}
	if s.current.Store(c); s.closed.Load() {
		return nil, errors.New("the call ended while it was reconnecting")
	}
	return c, nil
}

// timeLeft shortens a wait so that the service has time to return before its deadline.
func timeLeft(ctx context.Context, wait time.Duration) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(wait, time.Until(deadline)/10*9)
	}
	return wait
}

// exchange sends a frame and calls read, unless that is nil, for the reply. The connection is closed
// unless read reports it as clean, so that a late reply never reaches a later call.
func (l *link) exchange(ctx context.Context, frame []byte, read func(c *outbound) (clean bool, err error)) error {
	return l.exchangeWith(ctx, frame, exchangeOptions{}, read)
}

type exchangeOptions struct {
	record *outcomeRecord // its outcome is unknown once the frame is written; it can be nil
	unused bool           // the connection must not have carried another frame
}

// exchangeWith is [link.exchange] with options.
func (l *link) exchangeWith(ctx context.Context, frame []byte, o exchangeOptions, read func(c *outbound) (clean bool, err error)) error {
	if pacer := connector.PacerOf(ctx); pacer != nil {
		if err := pacer.Wait(ctx); err != nil {
			return err
		}
	}
	start, limit := time.Now(), l.spec.Timeout.Std()
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, deadline.Sub(start))
	}
	return l.pool.Transfer(ctx, true, func(s *slot, timeout *progress.Timeout) (bool, error) {
		c, err := l.connectionFor(ctx, s, read == nil, o.unused)
		if err != nil {
			return false, connector.Unavailable(l.host.Name(), false, err)
		}
		if read == nil {
			c.discard()
		} else if err := l.replies.admit(start, time.Now(), limit); err != nil {
			busy := connector.Unavailable(l.host.Name(), false, err).Err
			busy.Details = map[string]any{"connection": l.host.Name(), "sent": false, "busy": true}
			return false, busy
		}
		if err := o.record.begin(ctx); err != nil {
			return false, err
		}
		timeout.Observe(progress.NewProbe(c.socket, int64(l.MaxReply)))
		sent := time.Now()
		_, err = c.socket.Write(frame)
		clean := err == nil
		if clean {
			o.record.set(service.WriteUnknown)
		}
		if clean && read != nil {
			clean, err = read(c)
			l.replies.record(sent, time.Now())
		}
		switch {
		case errors.Is(err, errUnframed) && !isReplyError(err) && ctx.Err() == nil: // the pool would report only a timeout
			return false, connector.Unavailable(l.host.Name(), true, fmt.Errorf("cannot read the reply: %w", errUnframed))
		case err != nil:
			return false, l.explain(c, err)
		case l.ConnectionPerMessage:
			c.finish(timeLeft(ctx, closeWait))
			return false, nil
		case clean && read != nil:
			c.watch()
		}
		c.used = true
		return clean, nil
	})
}

func isReplyError(err error) bool {
	_, ok := errors.AsType[*replyError](err)
	return ok
}

func (l *link) explain(c *outbound, err error) error {
	if _, ready := errors.AsType[*service.Error](err); ready {
		return err
	}
	if isReplyError(err) {
		return connector.Rejected(l.host.Name(), err)
	}
	if c.used {
		return fmt.Errorf("%w; if the server closes the connection after each message, set tcp.connection_per_message=true", err)
	}
	return err
}
