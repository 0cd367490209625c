package outgoing

import (
	"context"

	"signalbox.internal/node/internal/connector"
)

// Retain implements [connector.Host]. It keeps the connection open for the session with this id until release
// is called, and calls abort if the manager closes first.
func (h *host) Retain(id string, abort func(cause error)) (release func()) {
	m := h.m
	h.conn.hold()
	m.mu.Lock()
	m.sessions[id] = h.conn
	m.mu.Unlock()
	stop := context.AfterFunc(m.ctx, func() { abort(errClosing) })
	return func() {
		stop()
		m.mu.Lock()
		delete(m.sessions, id)
		m.mu.Unlock()
		h.conn.release()
	}
}

// acquireFor returns the connection that args names, which must have one of the given types. An
// operation that continues a session gets the connection on which the session was opened. The caller
// must release the connection.
func (m *Manager) acquireFor(args connector.Arguments, types []string) (*connection, error) {
	if in, ok := args.(connector.Continued); ok && in.Session() != "" {
		if c := m.acquireSessionConnection(args.Target(), in.Session()); c != nil {
			return c, nil
		}
	}
	return m.acquire(args.Target(), types)
}

// acquireSessionConnection returns the connection on which the session with this id was opened, or nil if the
// named connection has no such session or the manager is closed. The caller must release the connection.
func (m *Manager) acquireSessionConnection(name, id string) *connection {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := m.sessions[id]
	if m.closed || c == nil || c.name != name {
		return nil
	}
	c.hold()
	return c
}
