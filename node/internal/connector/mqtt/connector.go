// Package mqtt is the connector for MQTT 3.1.1 and 5: the operation mqtt.publish, and the source
// of channels with the transport mqtt. DESIGN.md explains the design.
package mqtt

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
)

// Connector opens MQTT connections.
type Connector struct {
	dropped *prometheus.CounterVec
}

// New returns the connector, and registers its metrics unless r is nil.
func New(r prometheus.Registerer) Connector {
	return Connector{promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "signalbox_channel_mqtt_dropped_total",
		Help: "MQTT messages that were dropped without being processed, by reason: buffer_full, disconnected (both only QoS 0) or filter_removed.",
	}, []string{"channel", "reason"})}
}

// Type implements [connector.Connector].
func (Connector) Type() string { return "mqtt" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "mqtt" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		publishOp: connector.Do(publishOp, effect.Writes, "Publishes a message. With QoS 1 or 2, it returns when the broker has confirmed it.", publish),
	}
}

// Open implements [connector.Connector].
func (c Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	l := &link{spec: spec, host: h, dropped: c.dropped, address: connector.Address(spec, 1883, 8883), turn: make(chan struct{}, 1)}
	if spec.TLS.Mode == odb.TLSRequired {
		if _, err := connector.TLSConfig(h, spec, l.address); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// link has one connection for publishing and pings. Each channel opens its own.
type link struct {
	spec    *odb.OutgoingSpec
	host    connector.Host
	address string
	dropped *prometheus.CounterVec

	turn      chan struct{} // held while publisher is read or replaced
	publisher *session
	calls     sync.WaitGroup // publications and updates of cursors, which can outlive their callers

	newSessions sync.Map // IDs of the channels with a new session that has not been compared with their record
	logins      sync.Map // IDs of the channels whose last login is incomplete, which the ODB may not have recorded
}

// Ping implements [connector.Link].
func (l *link) Ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	s, err := l.publishing(ctx)
	if err != nil {
		return err
	}
	if s.transferring() { // a ping would wait behind the message, which has its own timeout
		return nil
	}
	if err = s.wire.ping(ctx); err != nil && !errors.Is(ctx.Err(), context.Canceled) {
		s.wire.fail(err)
	}
	return connector.AtStep(connector.StepTCP, err)
}

// Close implements [connector.Link].
func (l *link) Close() error {
	if l.publisher != nil {
		l.publisher.close(context.Background())
	}
	l.calls.Wait()
	return nil
}

// publishing returns the shared connection, and replaces it if it is broken.
func (l *link) publishing(ctx context.Context) (*session, error) {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return nil, connector.AtStep(connector.StepTCP, errors.New("the broker did not accept a connection in time"))
	}
	if l.publisher != nil {
		if l.publisher.wire.err() == nil {
			return l.publisher, nil
		}
		l.publisher.close(ctx)
		l.publisher = nil
	}
	w, err := l.dial(ctx, 0)
	if err != nil {
		return nil, err
	}
	l.publisher, err = l.login(ctx, w, options{clientID: l.publisherID(), window: 1, receive: func(*message) {}})
	return l.publisher, err
}

// publisherID returns the client ID of a new shared connection.
func (l *link) publisherID() string {
	prefix := l.spec.MQTT.ClientID
	switch l.spec.MQTT.ClientIDSuffix {
	case "none":
		return prefix
	case "node":
		return prefix + "-" + l.host.Node()
	}
	// With the default prefix, the ID has 22 bytes; brokers need not accept more than 23.
	return prefix + "-" + strings.ToLower(rand.Text()[:12])
}

// dial opens a connection on which payloads of up to limit bytes are received.
func (l *link) dial(ctx context.Context, limit int) (*wire, error) {
	conn, err := connector.Dial(ctx, progress.Host(l.host), l.spec, l.address)
	if err != nil {
		return nil, err
	}
	return newWire(conn, l.spec.MQTT.Version == 5, limit), nil
}

// login starts a session on w. It closes w if it fails.
func (l *link) login(ctx context.Context, w *wire, o options) (*session, error) {
	s, err := connector.Login(ctx, l.host, func() (*session, error) { return l.authenticate(ctx, w, o) })
	if connector.IsLoginDelayed(err) {
		w.fail(err)
	}
	return s, err
}

func (l *link) authenticate(ctx context.Context, w *wire, o options) (*session, error) {
	defer w.bind(ctx)()
	var err error
	if !l.spec.Password.IsZero() {
		if o.password, err = l.host.Secret("/password", l.spec.Password); err != nil {
			w.fail(err)
			return nil, connector.AtStep(connector.StepLogin, err)
		}
	}
	o.username, o.keepAlive, o.timeout = l.spec.Username, l.spec.MQTT.KeepAlive.Std(), l.spec.Timeout.Std()
	connect := connect3
	if w.v5 {
		connect = connect5
	}
	s := &session{wire: w}
	if s.client, s.resumed, err = connect(ctx, w, o); err == nil {
		go w.keepAlive(s.keepAlive(o.keepAlive))
		return s, nil
	}
	w.fail(err)
	if r, refused := errors.AsType[*rejection](err); refused {
		err = errors.New(connector.Hide(o.password).Clean(err.Error()))
		if r.code == badCredentials || r.code == notAuthorized || r.code == banned {
			return nil, connector.LoginRejected(err)
		}
		return nil, connector.AtStep(connector.StepLogin, err)
	}
	err = w.err()
	if ctx.Err() != nil {
		err = errSilent
	}
	if strings.Contains(err.Error(), "tls: ") { // TLS 1.3 reports a rejected client certificate after the handshake
		return nil, connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check tls.cert and tls.key", err))
	}
	return nil, connector.AtStep(connector.StepLogin, fmt.Errorf("%w; check the port, the tls settings and mqtt.version", err))
}
