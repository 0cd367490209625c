package modbus

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/pool"
	"signalbox.internal/odb"
)

const (
	defaultPort = 502
	// pingGrace is how long a response shows that a line works, in addition to one response timeout.
	pingGrace = 10 * time.Second
)

// link is the connection to one device, gateway or serial line, which services, channels and pings share.
type link struct {
	*connectionSettings
	host                     connector.Host
	address                  string
	ping                     span
	timeout, responseTimeout time.Duration
	pollers                  atomic.Int64
	started                  [256]atomic.Bool // by unit: a channel has started since its last request

	bus   *bus // with Modbus TCP
	conns *pool.Pool[*conn]

	lines        *lines // with RTU
	portSettings string // links with equal ones can use the same open port
}

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	s := connector.SettingsOf[connectionSettings](spec.Settings)
	ping, err := parseRegister(s.PingRegister)
	if err != nil {
		return nil, fmt.Errorf("modbus.ping_register: %w", err)
	}
	l := &link{connectionSettings: s, host: h, address: connector.Address(spec, defaultPort, defaultPort), ping: ping.span, timeout: spec.Timeout.Std()}
	if s.Framing == framingRTU {
		l.responseTimeout = cmp.Or(s.ResponseTimeout.Std(), min(rtuResponseTimeout, l.timeout))
		l.lines, l.portSettings = cmp.Or(c.lines, new(lines)), fmt.Sprint(s.Serial.Baud, s.Serial.Parity, s.Serial.StopBits, spec.Allow)
		return l, nil
	}
	l.responseTimeout, l.bus = cmp.Or(s.ResponseTimeout.Std(), l.timeout), newBus(s.MaxOpen)
	l.conns = pool.New(h.Name(), s.MaxOpen, l.timeout, func(ctx context.Context) (*conn, error) {
		socket, err := connector.DialTCP(ctx, h, l.address)
		if err != nil {
			return nil, err
		}
		return &conn{socket: socket, in: bufio.NewReaderSize(socket, headerSize+maxPDU)}, nil
	})
	return l, nil
}

// sender sends a transaction whose turn it is.
type sender func(context.Context, *transaction) ([]byte, error)

// route returns the link's bus. That of a serial port can change, because its name can be a symbolic link.
func (l *link) route() (*bus, sender, error) {
	if l.Framing != framingRTU {
		return l.bus, l.sendTCP, nil
	}
	name := l.address
	if l.UsesLocalDevice() {
		var err error
		if name, err = resolveDevice(l.Serial.Device); err != nil {
			return nil, nil, connector.Unavailable(l.host.Name(), false, l.deviceError(err))
		}
	}
	ln := l.lines.get(name)
	return ln.bus, func(ctx context.Context, t *transaction) ([]byte, error) { return ln.send(ctx, l, t) }, nil
}

// Ping implements [connector.Link]. It succeeds if any unit responds.
func (l *link) Ping(ctx context.Context) error {
	b, _, err := l.route()
	if err != nil {
		return err
	}
	unit, _ := b.units.responder(l, noUnit)
	t := newRead(unit, l.ping)
	t.ping = true
	if _, err = l.read(ctx, t); unitResponded(err) {
		return nil
	}
	if !t.sent {
		unit = noUnit
	}
	_, at := b.units.responder(l, unit)
	if (unitFailed(err) || ctx.Err() != nil) && time.Since(at) < l.responseTimeout+pingGrace {
		return nil
	}
	return err
}

// PingUnit implements [connector.UnitPinger]. A repeated check follows the unit's backoff, as a poll does.
func (l *link) PingUnit(ctx context.Context, unit int, repeated bool) (time.Time, error) {
	b, _, err := l.route()
	if err != nil {
		return time.Time{}, err
	}
	t := newRead(unit, l.ping)
	t.poll = repeated
	if _, err = l.read(ctx, t); unitResponded(err) {
		err = nil
	}
	return b.units.health(t.request.unit).responded, err
}

// SkipsHealthChecks is true for an RTU converter that any node can use, except on a node that polls
// it. Concurrent requests from other nodes would collide on the line.
func (l *link) SkipsHealthChecks() bool {
	return l.Framing == framingRTU && l.Serial.Node == "" && l.pollers.Load() == 0
}

// Close implements [connector.Link].
func (l *link) Close() error {
	if l.Framing == framingRTU {
		l.lines.release(l)
	} else {
		l.conns.Prune(0)
	}
	return nil
}

// read retries once if a connection that was used before breaks, because many devices close idle
// connections within seconds.
func (l *link) read(ctx context.Context, t *transaction) ([]byte, error) {
	data, err := l.exchange(ctx, t)
	if _, lost := errors.AsType[lostError](err); lost && t.reused {
		return l.exchange(ctx, t)
	}
	return data, err
}
