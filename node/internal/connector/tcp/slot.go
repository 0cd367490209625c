package tcp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/service"
)

const (
	// closeWait is how long a server gets to close its side after a connection's last message.
	closeWait = time.Second
	// applicationAckWait is how long a connection stays open after its only message, unless another one needs
	// the slot. Some servers drop a pending acknowledgement when the sending side is closed.
	applicationAckWait = 5 * time.Second
)

// slot is a place in the pool. Its connection is replaced for a message that must not share it.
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
func (s *slot) Reusable(time.Duration) bool { return !s.current.Load().isClosed() }

// Close implements [pool.Conn].
func (s *slot) Close() {
	s.closed.Store(true)
	s.current.Load().close()
}

// connectionFor returns the slot's connection, or a new one if the message cannot follow the earlier ones. The
// caller must call [outbound.watch] when it has finished.
func (l *link) connectionFor(ctx context.Context, s *slot, o exchangeOptions) (*outbound, error) {
	c := s.current.Load()
	ambiguous := c.accepted.has(o.controlID) || o.raw && !c.accepted.isEmpty() // a late acknowledgement could pass for the reply
	if c.messages == 0 || !o.unused && !ambiguous && c.claim() {
		return c, nil
	}
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	if c.oneWay { // only the server's close shows that it has read the message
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

type exchangeOptions struct {
	record *outcomeRecord // its outcome is unknown once the frame is written; it can be nil
	unused bool           // the connection must not have carried another frame
	raw    bool           // the next frame is the reply, whatever it contains

	controlID      string // of an HL7 message
	applicationAck bool   // the message requests a second acknowledgement after CA
}

// exchange sends a frame and calls read, unless that is nil, for the reply. The connection is closed
// unless read reports it as clean, so that a late reply never reaches a later call.
func (l *link) exchange(ctx context.Context, frame []byte, o exchangeOptions, read func(c *outbound) (clean bool, err error)) error {
	if pacer := connector.PacerOf(ctx); pacer != nil {
		if err := pacer.Wait(ctx); err != nil {
			return err
		}
	}
	o.unused = o.unused || read == nil // nothing would show that the server has dropped a connection
	start, limit := time.Now(), l.spec.Timeout.Std()
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, deadline.Sub(start))
	}
	return l.pool.Transfer(ctx, func(s *slot, timeout *progress.Timeout) (bool, error) {
		c, err := l.connectionFor(ctx, s, o)
		if err != nil {
			return false, connector.Unavailable(l.host.Name(), false, err)
		}
		defer c.watch()
		if read == nil {
			c.oneWay = true
			c.spend()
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
		}
		c.messages++
		return l.retain(ctx, c, o) && clean, nil
	})
}

// retain reports whether a connection stays in its slot after a successful exchange.
func (l *link) retain(ctx context.Context, c *outbound, o exchangeOptions) bool {
	single := l.ConnectionPerMessage || l.serverCloses.Load()
	switch {
	case single && o.applicationAck && !c.accepted.isEmpty():
		c.spend()
		time.AfterFunc(applicationAckWait, c.close)
	case single:
		c.finish(timeLeft(ctx, closeWait))
		return false
	case c.oneWay: // the next message waits for the server to close it
		c.closeWrite()
	}
	return true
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
	timedOut := errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrDeadlineExceeded)
	if c.messages == 1 && !timedOut {
		l.serverCloses.Store(true)
	}
	if c.messages > 0 {
		return fmt.Errorf("%w; if the server closes the connection after each message, set tcp.connection_per_message=true", err)
	}
	return err
}
