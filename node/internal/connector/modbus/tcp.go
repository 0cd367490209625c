package modbus

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os"
	"time"
)

// sendTCP runs a transaction with Modbus TCP. The connection is closed unless its response is
// complete, so a late one never reaches another request.
func (l *link) sendTCP(ctx context.Context, t *transaction) (data []byte, err error) {
	errPool := l.conns.Do(ctx, func(c *conn) (clean bool, broken error) {
		t.reused = c.idle != nil
		if err = t.begin(ctx); err != nil {
			return false, nil
		}
		data, err = c.exchange(t.request, l.responseTimeout)
		if responded(err) {
			c.watch()
			return true, nil
		}
		if _, invalid := errors.AsType[malformed](err); invalid {
			return false, nil
		}
		if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, net.ErrClosed) { // the pool closes it at the timeout
			err = silence(l.responseTimeout)
		} else {
			err = lostError{err}
		}
		return false, err
	})
	if err == nil {
		err = errPool
	}
	return data, err
}

// conn is one TCP connection.
type conn struct {
	socket      net.Conn
	in          *bufio.Reader
	transaction uint16
	idle        chan bool // receives the result of watch: whether the connection is still usable
}

func (c *conn) exchange(r request, timeout time.Duration) ([]byte, error) {
	_ = c.socket.SetDeadline(time.Now().Add(timeout)) // it fails only if the socket is closed
	defer func() { _ = c.socket.SetDeadline(time.Time{}) }()
	c.transaction++
	if _, err := c.socket.Write(r.frame(c.transaction)); err != nil {
		return nil, err
	}
	return r.response(c.in, c.transaction)
}

// watch closes an idle connection as soon as the device closes it or sends anything.
func (c *conn) watch() {
	if c.idle == nil {
		c.idle = make(chan bool, 1)
	}
	go func() {
		_, err := c.in.Peek(1)
		usable := errors.Is(err, os.ErrDeadlineExceeded)
		if !usable {
			c.Close()
		}
		c.idle <- usable
	}()
}

// Reusable implements [pool.Conn].
func (c *conn) Reusable(time.Duration) bool {
	_ = c.socket.SetReadDeadline(time.Unix(1, 0))
	return <-c.idle && c.socket.SetReadDeadline(time.Time{}) == nil
}

// Close implements [pool.Conn].
func (c *conn) Close() { _ = c.socket.Close() }
