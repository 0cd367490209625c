package amqp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"time"

	amqp091 "github.com/rabbitmq/amqp091-go"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/progress"
	"signalbox.internal/odb"
)

// closeTimeout limits the closing handshake.
const closeTimeout = 2 * time.Second

// session is one AMQP connection. It never reconnects.
type session struct {
	conn    *amqp091.Connection
	socket  *socket
	blocked atomic.Pointer[blockedError] // nil unless the broker blocks publishers
}

// blockedError reports a resource alarm of the broker.
type blockedError struct {
	reason string
	over   chan struct{} // closed when the alarm or the connection ends
}

// Error implements error.
func (e *blockedError) Error() string {
	return fmt.Sprintf("the broker is blocking publishers (%s); check its memory and disk alarms", e.reason)
}

// connect opens a connection. purpose appears in the broker's list of connections.
func (l *link) connect(ctx context.Context, purpose string, limits bodyLimits) (*session, error) {
	return connector.Login(ctx, l.host, func() (*session, error) { return l.login(ctx, purpose, limits) })
}

func (l *link) login(ctx context.Context, purpose string, limits bodyLimits) (*session, error) {
	var auth amqp091.Authentication = &amqp091.ExternalAuth{}
	if l.spec.AMQP.Auth != "external" {
		password, err := l.host.Secret("/password", l.spec.Password)
		if err != nil {
			return nil, connector.AtStep(connector.StepLogin, err)
		}
		auth = &amqp091.PlainAuth{Username: l.spec.Username, Password: password}
	}
	conn, err := connector.Dial(ctx, progress.Host(l.host), l.spec, connector.Address(l.spec, 5672, 5671))
	if err != nil {
		return nil, err
	}
	s := &session{socket: newSocket(conn, limits)}
	stop := context.AfterFunc(ctx, func() { s.socket.abort(errTimeout) })
	s.conn, err = amqp091.Open(s.socket, amqp091.Config{
		SASL: []amqp091.Authentication{auth}, Vhost: l.spec.AMQP.VHost, Locale: "en_US",
		Heartbeat: l.spec.AMQP.Heartbeat.Std(), FrameSize: frameSize,
		Properties: amqp091.Table{"product": "Signalbox", "connection_name": l.host.Node() + " " + l.host.Name() + " " + purpose},
	})
	if !stop() {
		return nil, connector.AtStep(connector.StepLogin, fmt.Errorf("%w; if it is running, check username and password, because RabbitMQ delays a rejection by 3s", errTimeout))
	}
	if err != nil {
		_ = s.socket.Close()
		return nil, l.handshakeError(err, *s.socket.cause.Load())
	}
	go s.watchAlarms(s.conn.NotifyBlocked(make(chan amqp091.Blocking, 1)))
	return s, nil
}

// handshakeError explains a failed handshake. cause is why the socket closed.
func (l *link) handshakeError(err, cause error) error {
	reply, _ := errors.AsType[*amqp091.Error](err)
	network, _ := errors.AsType[*net.OpError](cause)
	switch {
	case network != nil && network.Op == "remote error": // TLS 1.3 rejects client certificates after the handshake
		return connector.AtStep(connector.StepTLS, fmt.Errorf("%w; check tls.cert and tls.key", cause))
	case errors.Is(err, amqp091.ErrSASL):
		return connector.AtStep(connector.StepLogin, fmt.Errorf("the broker does not offer %s authentication; check amqp.auth", l.spec.AMQP.Auth))
	case errors.Is(err, amqp091.ErrCredentials):
		return connector.LoginRejected(errors.New("the broker rejected the credentials; check username and password, or the client certificate"))
	case errors.Is(err, amqp091.ErrVhost), reply != nil && reply.Code == amqp091.NotAllowed:
		return connector.AtStep(connector.StepPermission, fmt.Errorf("%w; check amqp.vhost and the user's permissions", readable(err)))
	case l.spec.TLS.Mode == odb.TLSNone:
		return connector.AtStep(connector.StepLogin, fmt.Errorf("%w; check that the port serves AMQP 0-9-1 without TLS", readable(err)))
	}
	return connector.AtStep(connector.StepLogin, fmt.Errorf("%w; check that the port serves AMQP 0-9-1, and whether it requires a client certificate", readable(err)))
}

func (s *session) watchAlarms(alarms <-chan amqp091.Blocking) {
	set := func(next *blockedError) {
		if previous := s.blocked.Swap(next); previous != nil {
			close(previous.over)
		}
	}
	defer set(nil)
	for alarm := range alarms {
		if alarm.Active {
			set(&blockedError{reason: connector.Redactor(nil).Clean(alarm.Reason), over: make(chan struct{})})
		} else {
			set(nil)
		}
	}
}

func (s *session) alive() bool { return s.socket.cause.Load() == nil && !s.conn.IsClosed() }

// await runs a blocking library call and stops waiting when ctx ends. The call itself then continues
// until the broker responds or the socket closes.
func (s *session) await(ctx context.Context, call func() error) error {
	done := make(chan error, 1)
	go func() { done <- call() }()
	select {
	case err := <-done:
		return s.explain(err)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// abandon closes a connection that has stopped responding. A blocked one stays open, because the
// broker announces the end of its alarm there.
func (s *session) abandon() {
	if s.blocked.Load() == nil {
		s.socket.abort(errTimeout)
	}
}

// close ends the connection within closeTimeout, after the broker has read what was sent.
func (s *session) close() {
	timer := time.AfterFunc(closeTimeout, func() { _ = s.socket.Close() })
	defer timer.Stop()
	_ = s.conn.Close()
	_ = s.socket.Close()
}

// explain replaces the library's report of a closed connection with the cause.
func (s *session) explain(err error) error {
	if reply, ok := errors.AsType[*amqp091.Error](err); err == nil || ok && reply.Server {
		return readable(err)
	}
	switch cause := s.socket.cause.Load(); {
	case cause == nil:
		return readable(err)
	case errors.Is(*cause, os.ErrDeadlineExceeded):
		return errors.New("the broker stopped sending heartbeats")
	case errors.Is(*cause, net.ErrClosed):
		return fmt.Errorf("the connection to the broker was closed: %w", readable(err))
	default:
		return fmt.Errorf("the connection to the broker was lost: %w", *cause)
	}
}

// replyError is a library error with a message for users.
type replyError struct {
	text  string
	cause error
}

// Error implements error.
func (e *replyError) Error() string { return e.text }

// Unwrap returns the library's error.
func (e *replyError) Unwrap() error { return e.cause }

func readable(err error) error {
	reply, ok := errors.AsType[*amqp091.Error](err)
	if !ok {
		return err
	}
	return &replyError{connector.Redactor(nil).Clean(strings.Replace(err.Error(), reply.Error(), reply.Reason, 1)), err}
}

// refused reports whether the broker rejected a request on a connection that still works.
func refused(err error) bool {
	return hasCode(err, amqp091.AccessRefused) || hasCode(err, amqp091.NotFound) ||
		hasCode(err, amqp091.ResourceLocked) || hasCode(err, amqp091.PreconditionFailed) || hasCode(err, amqp091.ContentTooLarge)
}

func hasCode(err error, code int) bool {
	reply, ok := errors.AsType[*amqp091.Error](err)
	return ok && reply.Server && reply.Code == code
}
