// Package smtp is the connector for sending mail: outgoing definitions of type smtp, and the
// operation mail.send. Each message uses its own connection.
package smtp

import (
	"context"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

// maxSessions is how many messages one node sends at a time. Exchange Online permits no more.
const maxSessions = 3

// Connector opens SMTP connections.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "smtp" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		sendOp: connector.Do(sendOp, "Sends a mail, and returns when the server has accepted it.", send),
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
}

// Ping implements [connector.Link]. It logs in and sends nothing.
func (l *link) Ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.spec.Timeout.Std())
	defer cancel()
	s, err := l.connect(ctx)
	if err == nil {
		s.quit()
	}
	return err
}

// Close implements [connector.Link].
func (*link) Close() error { return nil }
