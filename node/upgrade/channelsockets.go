package upgrade

import (
	"context"
	"errors"
	"net"
	"syscall"
	"time"
)

// channelPort names the sockets of channels that listen on a port of their own.
const channelPort = "channel"

// channelGrace is how long the sockets of channels stay open after the node has started to
// serve, because channels start later.
const channelGrace = 10 * time.Second

// ListenChannel opens the port of a channel, or takes it over from the previous process. If the
// listener is closed during an upgrade, the socket stays open and clients wait in its backlog.
func (p *Process) ListenChannel(ctx context.Context, address string) (net.Listener, error) {
	var config net.ListenConfig
	if p == nil {
		return config.Listen(ctx, "tcp", address)
	}
	of := socket{channelPort, address}
	l := inherited(p, of, net.FileListener)
	if l == nil {
		var err error
		if l, err = config.Listen(ctx, "tcp", address); err != nil {
			return nil, err
		}
	}
	p.sockets.use(of, l)
	return &channelListener{l, &p.sockets, of}, nil
}

type channelListener struct {
	net.Listener
	sockets *sockets
	of      socket
}

// SetDeadline interrupts Accept without closing the socket.
func (l *channelListener) SetDeadline(t time.Time) error {
	if tcp, ok := l.Listener.(*net.TCPListener); ok {
		return tcp.SetDeadline(t)
	}
	return errors.ErrUnsupported
}

// Close implements [net.Listener].
func (l *channelListener) Close() error {
	return errors.Join(l.sockets.release(l.of), l.Listener.Close())
}

// release forgets a socket that is about to be closed, or holds it if an upgrade has started.
func (s *sockets) release(of socket) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.open[of]
	delete(s.open, of)
	if c == nil || !s.upgrading {
		return nil
	}
	return s.holdAll(map[socket]syscall.Conn{of: c})
}

// setUpgrading records whether an upgrade is in progress.
func (s *sockets) setUpgrading(upgrading bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.upgrading = upgrading
}

// dropUnused closes the held sockets that the serving node has not taken: those of channels
// after channelGrace, and the others now.
func (s *sockets) dropUnused() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for of, f := range s.held {
		if of.Name != channelPort {
			_ = f.Close() // it was not used
			delete(s.held, of)
			continue
		}
		time.AfterFunc(channelGrace, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.held[of] == f && !s.upgrading {
				_ = f.Close()
				delete(s.held, of)
			}
		})
	}
}
