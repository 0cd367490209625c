package upgrade

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"sync"
	"syscall"

	"signalbox.internal/node/ports"
)

// socket says what a listening socket is for.
type socket struct {
	Name    string `json:"name"`
	Address string `json:"address"` // as the node is set up, not as it turned out
}

// sockets are those that a node has open, and those that it has from the one before it.
type sockets struct {
	mu   sync.Mutex
	open map[socket]syscall.Conn
	held map[socket]*os.File // open though no node uses them

	upgrading bool // from the request until the upgrade has failed
}

// take returns the file of a socket that was held, which belongs to the caller; nil: none was.
func (s *sockets) take(of socket) *os.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.held[of]
	delete(s.held, of)
	return f
}

// use notes a socket that the node has opened, or has taken.
func (s *sockets) use(of socket, l any) {
	c, ok := l.(syscall.Conn)
	if !ok { // nil: the node does without
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.open == nil {
		s.open = map[socket]syscall.Conn{}
	}
	s.open[of] = c
}

// hold keeps the sockets of the node open when it closes them: all or none.
func (s *sockets) hold() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.holdAll(s.open); err != nil {
		return err
	}
	s.open = nil
	return nil
}

// holdAll adds duplicates of the sockets to those that are held: all or none. The caller holds mu.
func (s *sockets) holdAll(open map[socket]syscall.Conn) error {
	held := map[socket]*os.File{}
	for of, c := range open {
		f, err := keepOpen(c, of.Name)
		if err != nil {
			return errors.Join(fmt.Errorf("keep the %s port open: %w", of.Name, err), closeAll(held))
		}
		held[of] = f
	}
	maps.Copy(held, s.held) // of channels that are not listening now
	s.held = held
	return nil
}

// drop closes the sockets that nobody has taken.
func (s *sockets) drop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = closeAll(s.held) // they were not used
	s.held = nil
}

func closeAll(files map[socket]*os.File) error {
	var errs []error
	for _, f := range files {
		errs = append(errs, f.Close())
	}
	return errors.Join(errs...)
}

// Listen takes ports as [ports.Listen] does; those that the node before this one had are
// taken from it.
func (p *Process) Listen(ctx context.Context, wanted ...ports.Port) ([]net.Listener, error) {
	if p == nil {
		return ports.Listen(ctx, wanted...)
	}
	for i, w := range wanted {
		wanted[i].Open = inherited(p, socket{w.Name, w.Address}, net.FileListener)
	}
	taken, err := ports.Listen(ctx, wanted...)
	for i, l := range taken {
		p.sockets.use(socket{wanted[i].Name, wanted[i].Address}, l)
	}
	return taken, err
}

// ListenBoth returns the sockets of a port that is used by TCP and UDP, and how the node is
// set up for it: those of the node before this one, or what listen returns.
func (p *Process) ListenBoth(port, address string, listen func() (net.Listener, net.PacketConn, error)) (net.Listener, net.PacketConn, error) {
	if p == nil {
		return listen()
	}
	streams, packets := socket{port, address}, socket{port + " (UDP)", address}
	tcp, udp := inherited(p, streams, net.FileListener), inherited(p, packets, net.FilePacketConn)
	if tcp == nil {
		if udp != nil { // of no use without the other
			_ = udp.Close()
		}
		var err error
		if tcp, udp, err = listen(); err != nil {
			return nil, nil, err
		}
	}
	p.sockets.use(streams, tcp)
	p.sockets.use(packets, udp)
	return tcp, udp, nil
}

// inherited returns a socket that the node before had, as open makes it; nil: there is none.
func inherited[T any](p *Process, of socket, open func(*os.File) (T, error)) (s T) {
	f := p.sockets.take(of)
	if f == nil {
		return s
	}
	defer f.Close() //nolint:errcheck // what net makes of it is another descriptor
	s, err := open(f)
	if err != nil {
		p.log.Warn("cannot use listener inherited from previous binary", "port", of.Name, "error", err)
	}
	return s
}
