// Package websocket connects to WebSocket servers: services send messages and requests, and
// channels receive what a server sends. Channels that accept connections are in traffic/channel.
package websocket

import (
	"context"
	"fmt"
	"sync"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/odb"
)

// Connector opens outgoing connections of type websocket.
type Connector struct{}

// Type implements [connector.Connector].
func (Connector) Type() string { return "websocket" }

// Transport implements [connector.Connector].
func (Connector) Transport() string { return "websocket" }

// Operations implements [connector.Connector].
func (Connector) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		sendOp:    connector.Do(sendOp, effect.Writes, "Sends a message and returns when the server has read it.", send),
		requestOp: connector.Do(requestOp, effect.Writes, "Sends a message and returns the server's response.", request),
	}
}

type link struct {
	name string
	spec *odb.OutgoingSpec
	host connector.Host

	// Sends and requests use separate connections, so that a server's reaction to a send is
	// never mistaken for a response.
	senders, requesters *pool

	mu      sync.Mutex
	inboxes map[string]*inbox     // by channel ID
	drops   map[string]dropStreak // likewise
}

// Open implements [connector.Connector].
func (Connector) Open(spec *odb.OutgoingSpec, h connector.Host) (connector.Link, error) {
	if _, err := h.TLS(spec.TLS); err != nil {
		return nil, err
	}
	if _, err := h.Present(); err != nil {
		return nil, err
	}
	l := &link{name: h.Name(), spec: spec, host: h, inboxes: map[string]*inbox{}, drops: map[string]dropStreak{}}
	l.senders, l.requesters = newPool(l, 1), newPool(l, spec.WebSocket.MaxOpen)
	return l, nil
}

// Ping opens a new connection and exchanges a ping on it.
func (l *link) Ping(ctx context.Context) error {
	conn, err := l.dial(ctx)
	if err == nil {
		s := newSocket(conn, int64(l.spec.WebSocket.MaxMessage)) //nolint:contextcheck // it reads until the connection is closed
		defer s.close()
		if err = s.confirm(ctx); err != nil {
			err = fmt.Errorf("ping the server: %w", err)
		}
	}
	if err != nil {
		return l.unavailable(false, err)
	}
	return nil
}

// Close implements [connector.Link].
func (l *link) Close() error {
	l.senders.close()
	l.requesters.close()
	l.mu.Lock()
	defer l.mu.Unlock()
	for id := range l.inboxes {
		l.dropInbox(id)
	}
	return nil
}
