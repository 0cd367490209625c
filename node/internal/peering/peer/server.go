package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"signalbox.internal/cluster"
)

// Server answers the connections of peers that arrive on the control port.
type Server struct {
	cfg   cluster.PeerConfig
	srv   *http.Server
	conns conns
}

// NewServer returns a server that has h answer the cluster's members.
func NewServer(cfg cluster.PeerConfig, h http.Handler, log *slog.Logger) *Server {
	s := &Server{cfg: cfg}
	s.srv = &http.Server{
		Handler: h, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute,
		ErrorLog: slog.NewLogLogger(log.With("component", "peer").Handler(), slog.LevelDebug),
	}
	return s
}

// Service answers members at the control port, in a protocol of its own.
type Service struct {
	Protocols []string        // ALPN names; the first that the caller speaks, too, is taken
	Serve     func(*tls.Conn) // answers one connection until it ends
	// Member says who belongs to the cluster where the server's own answer is not to be had
	// yet; nil: the server's counts.
	Member func(id string) bool
	// Anybody has who is no member answered, too; the id of the caller is proved all the same.
	Anybody bool
}

// Attach has a server of the control port hand connections of peers to s, and those of
// members that speak another protocol to its service. It must be called before that server
// serves; HTTP/1 and HTTP/2 go on as before. The shutdown of control closes the peers' connections, so stop the services first.
func (s *Server) Attach(control *http.Server, others ...Service) {
	control.Protocols = new(http.Protocols)
	control.Protocols.SetHTTP1(true)
	control.Protocols.SetHTTP2(true)
	control.TLSNextProto = map[string]func(*http.Server, *tls.Conn, http.Handler){}
	control.RegisterOnShutdown(s.conns.closeAll) // it would wait for a frozen peer to disconnect
	configs := map[string]*tls.Config{}
	for _, one := range append(others, Service{Protocols: []string{cluster.PeerProtocol}, Serve: s.serve}) {
		trust := s.cfg
		if one.Member != nil {
			trust.Member = one.Member
		}
		config := trust.ServerTLS(one.Protocols...)
		if one.Anybody {
			config.VerifyConnection, trust.Member = nil, func(string) bool { return true }
		}
		for _, name := range one.Protocols {
			configs[name] = config
			control.TLSNextProto[name] = func(_ *http.Server, conn *tls.Conn, _ http.Handler) {
				if !s.conns.add(conn, trust) {
					return
				}
				defer s.conns.remove(conn)
				one.Serve(conn)
			}
		}
	}
	control.TLSConfig.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		for _, name := range hello.SupportedProtos {
			if config := configs[name]; config != nil {
				return config, nil
			}
		}
		return nil, nil //nolint:nilnil // nil means the usual configuration
	}
}

// serve answers one connection until it ends.
func (s *Server) serve(conn *tls.Conn) {
	id, err := s.cfg.Check(conn.ConnectionState())
	if err != nil {
		_ = conn.Close()
		return
	}
	l := newOneListener(&peerConn{Conn: conn})
	if err := s.srv.Serve(l); !errors.Is(err, errServed) && !errors.Is(err, net.ErrClosed) && !errors.Is(err, http.ErrServerClosed) {
		s.srv.ErrorLog.Printf("serve peer %s: %v", id, err)
	}
	select {
	case <-l.next: // the server ends and never took it
		_ = l.conn.Close()
	default:
	}
	<-l.conn.done
}

// Expel ends the connections of those who are members no more: who was removed has proved
// itself before, and could go on asking.
func (s *Server) Expel() { s.conns.expel() }

// Shutdown ends all connections, those in use last.
func (s *Server) Shutdown(ctx context.Context) error {
	err := s.srv.Shutdown(ctx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = s.srv.Close()
	}
	return err
}

// peerConn is a connection that tells when it is closed.
type peerConn struct {
	net.Conn
	once sync.Once
	done chan struct{}
}

// Close implements net.Conn.
func (c *peerConn) Close() error {
	c.once.Do(func() { close(c.done) })
	return c.Conn.Close()
}

var errServed = errors.New("the one connection was served")

// oneListener is a listener of one connection.
type oneListener struct {
	conn   *peerConn
	once   sync.Once
	next   chan net.Conn
	closed chan struct{}
}

func newOneListener(c *peerConn) *oneListener {
	c.done = make(chan struct{})
	l := &oneListener{conn: c, next: make(chan net.Conn, 1), closed: make(chan struct{})}
	l.next <- c
	return l
}

// Accept implements net.Listener: the connection, and an error when it has ended.
func (l *oneListener) Accept() (net.Conn, error) {
	select {
	case c := <-l.next:
		return c, nil
	case <-l.conn.done:
		return nil, errServed
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener: Accept ends, the connection goes on.
func (l *oneListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements net.Listener.
func (l *oneListener) Addr() net.Addr { return l.conn.LocalAddr() }
