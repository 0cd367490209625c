// Package smtp is the connector for sending mail: outgoing definitions of type smtp, and the
// operation mail.send. Each message uses its own connection.
package smtp

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
)

// maxSessions is how many messages one node sends at a time. Exchange Online permits no more.
const maxSessions = 3

// rememberFor exceeds the longest pause between two attempts of a waiting message.
const rememberFor = 6 * time.Minute

// Connector opens SMTP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "smtp" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		sendOp: connector.Do(sendOp, effect.Writes, "Sends a mail, and returns when the server has accepted it.", send),
	}
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	port := 25
	if spec.TLS.Mode == odb.TLSStart {
		port = 587
	}
	l := &link{spec: spec, host: h, address: connector.Address(spec, port, 465), sessions: make(chan struct{}, maxSessions)}
	if spec.TLS.Mode != odb.TLSNone {
		if _, err := connector.TLSConfig(h, spec, l.address); err != nil {
			return nil, err
		}
	}
	return l, nil
}

type link struct {
	spec     *odb.OutgoingSpec
	host     connector.Host
	address  string
	sessions chan struct{}
	refused  atomic.Pointer[accountRefusal] // unless a later mail was accepted
}

// accountRefusal is a reply about the account.
type accountRefusal struct {
	*refusal
	at time.Time
}

// remember retains a reply for Ping, which cannot see a quota or a rejected sender.
func (l *link) remember(r *refusal) {
	if r.cause != base.CauseMailSessions {
		l.refused.Store(&accountRefusal{r, time.Now()})
	}
}

// Ping implements [connector.Link]. It logs in and sends nothing. While mails use all sessions, it opens no further one.
func (l *link) Ping(ctx context.Context) error {
	select {
	case l.sessions <- struct{}{}:
		defer func() { <-l.sessions }()
	default:
		return l.recentRefusal()
	}
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	s, err := l.connect(ctx)
	if limit, ok := errors.AsType[*refusal](err); ok {
		return limit.seen(l.host.Name()).Err
	}
	if err != nil {
		return err
	}
	s.quit()
	return l.recentRefusal()
}

func (l *link) recentRefusal() error {
	last := l.refused.Load()
	if last == nil || time.Since(last.at) > rememberFor {
		return nil
	}
	e := last.seen(l.host.Name()).Err
	e.Message += " (the reply to the last mail; a health check sends none)"
	return e
}

// Close implements [connector.Link].
func (*link) Close() error { return nil }
