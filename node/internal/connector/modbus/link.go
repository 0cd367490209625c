package modbus

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/node/internal/connector/readings"
	"signalbox.internal/odb"
)

const defaultPort = 502

// link is the connections to one device or gateway, which services, channels and pings share.
type link struct {
	*connectionSettings
	host  connector.Host
	conns *pool.Pool[*conn]
	ping  span
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	ping, err := parseRegister(s.PingRegister)
	if err != nil {
		return nil, fmt.Errorf("modbus.ping_register: %w", err)
	}
	connect := func(ctx context.Context) (*conn, error) {
		socket, err := connector.DialTCP(ctx, h, connector.Address(spec, defaultPort, defaultPort))
		if err != nil {
			return nil, err
		}
		return &conn{socket: socket, in: bufio.NewReaderSize(socket, headerSize+maxPDU)}, nil
	}
	return &link{s, h, pool.New(h.Name(), s.MaxOpen, spec.Timeout.Std(), connect), ping.span}, nil
}

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error {
	_, err := l.read(ctx, l.Unit, l.ping)
	if e, ok := errors.AsType[exception](err); ok && !e.fromGateway() {
		return nil
	}
	return err
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.conns.Prune(0)
	return nil
}

// read returns the data of a span. It retries once if a connection that was used before breaks,
// because many devices close idle connections within seconds.
func (l *link) read(ctx context.Context, unit int, s span) ([]byte, error) {
	r := readRequest(unit, s)
	data, stale, err := l.exchange(ctx, r, s, nil)
	if stale {
		data, _, err = l.exchange(ctx, r, s, nil)
	}
	return data, err
}

// exchange sends a request once. stale reports that the device closed a reused connection. The
// connection is closed unless its response is complete, so a late one never reaches another request.
// w is nil for a read.
func (l *link) exchange(ctx context.Context, r request, s span, w *readings.Write) (data []byte, stale bool, err error) {
	err = l.conns.Do(ctx, func(c *conn) (clean bool, err error) {
		if w != nil {
			if err := w.Begin(ctx); err != nil {
				return false, err
			}
		}
		reused := c.idle != nil
		data, err = c.exchange(r)
		e, rejected := errors.AsType[exception](err)
		if clean = err == nil || rejected; clean {
			c.watch()
		}
		if _, invalid := errors.AsType[malformed](err); rejected || invalid {
			seen := connector.Rejected(l.host.Name(), fmt.Errorf("%s of unit %d: %w", s, r.unit, err))
			if rejected {
				seen.Err.Details = map[string]any{"connection": l.host.Name(), "sent": true, "exception": int(e)}
			}
			return clean, seen
		}
		stale = reused && err != nil && !errors.Is(err, net.ErrClosed) // a timeout closes the socket
		return clean, err
	})
	return data, stale, err
}

// conn is one TCP connection.
type conn struct {
	socket      net.Conn
	in          *bufio.Reader
	transaction uint16
	idle        chan bool // receives the result of watch: whether the connection is still usable
}

func (c *conn) exchange(r request) ([]byte, error) {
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
