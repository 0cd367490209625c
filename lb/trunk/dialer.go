package trunk

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
)

// Dialer opens streams to one peer. The streams share one multiplexed connection ([Trunk]), which is
// dialed on demand and closed when its last stream closes. A Dialer is safe for concurrent use.
type Dialer struct {
	// Connect dials the peer, which must call [Serve] on the connection. Required.
	Connect func(context.Context) (net.Conn, error)

	mu      sync.Mutex
	current *Trunk
	dialing *dialAttempt // nil unless a dial is in progress
}

// dialAttempt is a dial that concurrent callers share.
type dialAttempt struct {
	done chan struct{}
	err  error // valid once done is closed
}

// Dial returns a connection to the peer.
func (d *Dialer) Dial(ctx context.Context) (net.Conn, error) {
	for {
		s, attempt, mustDial := d.openStreamOrJoinDial()
		switch {
		case s != nil:
			return s, nil
		case mustDial:
			return d.connect(ctx, attempt)
		}
		select {
		case <-attempt.done:
			if attempt.err != nil && !errors.Is(attempt.err, context.Canceled) { // if only the dialing caller was canceled, try again
				return nil, attempt.err
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for a connection: %w", ctx.Err())
		}
	}
}

// openStreamOrJoinDial opens a stream on the current multiplexed connection. If there is no usable one,
// it returns the dial attempt to wait for instead. If mustDial is true, the attempt is new and the
// caller performs it.
func (d *Dialer) openStreamOrJoinDial() (s net.Conn, attempt *dialAttempt, mustDial bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.current != nil {
		if s := d.current.open(); s != nil {
			return s, nil, false
		}
		d.current = nil
	}
	if d.dialing != nil {
		return nil, d.dialing, false
	}
	d.dialing = &dialAttempt{done: make(chan struct{})}
	return nil, d.dialing, true
}

// connect performs attempt: it dials the peer, starts multiplexing and returns the first stream.
func (d *Dialer) connect(ctx context.Context, attempt *dialAttempt) (net.Conn, error) {
	nc, err := d.Connect(ctx)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dialing = nil
	attempt.err = err
	defer close(attempt.done)
	if err != nil {
		return nil, err
	}
	d.current = newTrunk(nc, nil)
	s := d.current.open()
	go func(t *Trunk) { _ = t.run() }(d.current) // exits with the last stream
	return s, nil
}
