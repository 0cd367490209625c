package setup

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"golang.org/x/time/rate"

	"signalbox.internal/cluster"
	"signalbox.internal/cluster/discovery"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/config"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/platform/onetime"
	"signalbox.internal/node/ports"
	"signalbox.internal/node/wire/hostapi"
	"signalbox.internal/odb/atomicfile"
)

// ErrStopped is returned by [Server.Run] when the directory is being set up by other means,
// such as init on the host.
var ErrStopped = errors.New("setup mode was stopped, because the data directory is being set up on the host")

// Config describes the host to set up.
type Config struct {
	Dir     string                      // data directory
	Env     func(string) (string, bool) // environment of the process; may be nil
	Flags   map[string]string           // settings given as flags, by key
	Version string
	// HashPassword validates and hashes the first administrator's password.
	HashPassword func(string) (string, error)
	// RootCommand grants the service the capabilities that its settings require. It is empty
	// if the process is not the packaged service.
	RootCommand string
	// NeedsRoot reports whether settings require RootCommand.
	NeedsRoot     func([]config.Origin) bool
	DiscoveryPort int // 0 means the default
	Log           *slog.Logger
}

// Server is a host in setup mode.
type Server struct {
	cfg      Config
	log      *slog.Logger
	settings config.Config // before the setup
	origins  []config.Origin
	lock     *flock.Flock
	listener net.Listener
	state    state
	issue    func() (tls.Certificate, error)
	python   func() string
	throttle throttle

	busy     sync.Mutex // held during a setup or an upload, and permanently after Run
	progress atomic.Pointer[hostapi.SetupProgress]
	done     chan struct{} // closed when the directory contains a node
}

// Open locks the data directory for setup mode and binds the control port. The code and the
// temporary CA of an earlier start remain valid. The caller must call Close.
func Open(ctx context.Context, cfg Config) (*Server, error) {
	settings, origins, err := config.Load(cfg.Dir, cfg.Env, cfg.Flags)
	if err != nil {
		return nil, err
	}
	cfg.Dir, cfg.Log = settings.Dir, cmp.Or(cfg.Log, slog.Default())
	s := &Server{
		cfg: cfg, log: cfg.Log.With("component", "setup"), settings: settings, origins: origins, done: make(chan struct{}),
		lock:     flock.New(filepath.Join(cfg.Dir, lockFile), flock.SetPermissions(0o600)),
		throttle: throttle{clients: map[netip.Prefix]*rate.Limiter{}},
		python:   sync.OnceValue(func() string { return findPython(ctx) }),
	}
	if err := s.open(ctx); err != nil {
		s.Close()
		return nil, fmt.Errorf("start setup mode in %s: %w", cfg.Dir, err)
	}
	return s, nil
}

func (s *Server) open(ctx context.Context) error {
	if err := atomicfile.MkdirPrivate(s.cfg.Dir, filepath.Join(s.cfg.Dir, stateDir)); err != nil {
		return err
	}
	wait, cancel := context.WithTimeout(ctx, 5*pollInterval) // Link and Stop hold the lock briefly
	defer cancel()
	if _, err := s.lock.TryLockContext(wait, pollInterval); errors.Is(err, context.DeadlineExceeded) {
		return errors.New("another process is already waiting for setup; to print its link, run signalbox setup --link")
	} else if err != nil {
		return err
	}
	if err := datadir.Remove(s.cfg.Dir, stopFile); err != nil {
		return err
	}
	listeners, err := ports.Listen(ctx, ports.Port{Name: "control", Address: s.settings.Control})
	if err != nil {
		return err
	}
	s.listener = listeners[0]
	return s.openCredentials()
}

// openCredentials loads or generates the temporary CA and the code.
func (s *Server) openCredentials() error {
	dir := filepath.Join(s.cfg.Dir, stateDir)
	ca, err := cluster.OpenAuthority(dir, "setup")
	if err != nil {
		return err
	}
	key, err := cluster.OpenIdentity(dir)
	if err != nil {
		return err
	}
	var issuing sync.Mutex
	s.issue = func() (tls.Certificate, error) { // renews it, because a host may wait for months
		issuing.Lock()
		defer issuing.Unlock()
		return ca.NodeCertificate(key, s.settings.Name, nil)
	}
	s.state, err = readState(s.cfg.Dir)
	if err != nil || s.state.Code == "" || s.state.CA != ca.Fingerprint() {
		s.state = state{Code: onetime.New(), CA: ca.Fingerprint()}
	}
	s.state.Listen, s.state.Advertise = s.listener.Addr().String(), s.settings.Advertise
	return s.state.write(s.cfg.Dir)
}

// Link returns the link with which the host can be set up.
func (s *Server) Link() client.SetupLink { return s.state.link() }

// ControlAddress returns the control address for a node with these settings. Port 0 selects
// the port of setup mode, which is where the client looks for the node.
func (s *Server) ControlAddress(settings config.Config) string {
	host, port, err := net.SplitHostPort(settings.Control)
	if err != nil || port != "0" {
		return settings.Control
	}
	return net.JoinHostPort(host, portOf(s.state.Listen))
}

// Close releases the control port and the lock. It may be called more than once.
func (s *Server) Close() {
	if s.listener != nil {
		_ = s.listener.Close() // usually closed by Run
	}
	_ = s.lock.Unlock() // the operating system releases it at exit
}

// Run serves the setup API. It returns nil when the directory contains a node and the control
// port is free, [ErrStopped], or the error of ctx. A running setup is canceled and awaited.
func (s *Server) Run(ctx context.Context) error {
	work, cancel := context.WithCancel(ctx)
	var workers sync.WaitGroup
	srv := s.httpServer(work)
	failed := make(chan error, 1)
	workers.Go(func() { failed <- ports.Serve(srv, s.listener) })
	workers.Go(func() { s.announce(work) })
	why := s.await(ctx, failed)
	cancel()
	err := ports.Shutdown(5*time.Second, srv) //nolint:contextcheck // the last response is sent after ctx has ended
	workers.Wait()
	s.busy.Lock() // waits for a canceled setup to return
	if why != nil {
		return why
	}
	if err != nil {
		s.log.WarnContext(ctx, "cannot close the setup API cleanly", "error", err)
	}
	return RemoveState(s.cfg.Dir)
}

func (s *Server) await(ctx context.Context, failed <-chan error) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		select {
		case <-s.done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case err := <-failed:
			return err
		case <-tick.C:
			if s.mustStop() {
				return ErrStopped
			}
		}
	}
}

// mustStop reports whether a command asked the process to stop, or a node was copied into the directory.
func (s *Server) mustStop() bool {
	if _, err := os.Lstat(filepath.Join(s.cfg.Dir, stopFile)); err == nil {
		return true
	}
	if !config.Exists(s.cfg.Dir) || !s.busy.TryLock() {
		return false
	}
	defer s.busy.Unlock()
	return !s.isDone()
}

func (s *Server) isDone() bool {
	select {
	case <-s.done:
		return true
	default:
		return false
	}
}

func (s *Server) httpServer(ctx context.Context) *http.Server {
	return &http.Server{
		Handler: s.handler(), ReadHeaderTimeout: s.settings.ReadHeaderTimeout, MaxHeaderBytes: int(s.settings.MaxHeader), IdleTimeout: time.Minute,
		BaseContext: func(net.Listener) context.Context { return ctx },
		ErrorLog:    slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
		// Pings cancel the setup of a client that has vanished, so that it can be repeated.
		HTTP2: &http.HTTP2Config{SendPingTimeout: 15 * time.Second, PingTimeout: 15 * time.Second},
		TLSConfig: &tls.Config{
			MinVersion: tls.VersionTLS13, NextProtos: []string{"h2", "http/1.1"},
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
				cert, err := s.issue()
				return &cert, err
			},
		},
	}
}

// announce makes the host discoverable on the local network. The announcement has no code.
func (s *Server) announce(ctx context.Context) {
	if !s.settings.Announce || isLoopback(s.state.Listen) {
		return
	}
	station, err := discovery.New(ctx, discovery.Config{
		Port: s.cfg.DiscoveryPort, Log: s.cfg.Log, Found: func(discovery.Beacon) {},
		Beacon: func() discovery.Beacon {
			return discovery.Beacon{Setup: true, Node: s.settings.Name, CA: s.state.CA, Control: addresses(s.state.Listen, s.state.Advertise)}
		},
	})
	if err == nil {
		err = station.Run(ctx)
	}
	if err != nil && ctx.Err() == nil {
		s.log.WarnContext(ctx, "cannot announce the host on the local network; use the link instead", "error", err)
	}
}
