package witness

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/cluster"
	"signalbox.internal/node/internal/ops/rolling"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/datadir"
	"signalbox.internal/node/internal/storage/level"
	"signalbox.internal/node/internal/storage/raftgroup"
	"signalbox.internal/odb"
)

// How often a witness looks at the list of nodes, and when it asks them whether it still
// takes part, having heard nothing of the group.
const (
	lookEvery = 10 * time.Second
	doubtful  = time.Minute
	handshake = 10 * time.Second
)

// Witness is a voter that is no node. It is used by [Witness.Run] once.
type Witness struct {
	dir      string
	log      *slog.Logger
	identity *cluster.Identity
	unlock   func() error
	listener net.Listener
	client   *peer.Client
	group    *raftgroup.Group
	store    odb.Store
	upgrades *rolling.Member
	clock    atomic.Pointer[clusterTime] // nil without contact to the leader

	mu   sync.Mutex
	s    settled
	cert *tls.Certificate
	pool *x509.CertPool
}

// Open opens the witness of a folder, which then listens. Run must follow.
func Open(ctx context.Context, dir string, program Program, log *slog.Logger) (*Witness, error) {
	w := &Witness{dir: dir, log: cmp.Or(log, slog.Default()).With("component", "witness")}
	var err error
	if err = w.prepare(ctx); err != nil {
		return nil, fmt.Errorf("open witness: %w", err)
	}
	if w.unlock, err = datadir.Lock(dir); err != nil {
		return nil, err
	}
	if err := w.open(ctx, program); err != nil {
		return nil, errors.Join(fmt.Errorf("open witness: %w", err), w.close())
	}
	return w, nil
}

func (w *Witness) open(ctx context.Context, program Program) (err error) {
	if w.listener, err = new(net.ListenConfig).Listen(ctx, "tcp", w.s.Listen); err != nil {
		return err
	}
	trust := w.trust(func(id string) bool { is, _ := w.knows(id); return is })
	w.client = peer.NewClient(trust)
	w.group = raftgroup.New(raftgroup.Config{
		ID: w.identity.ID(), Dir: w.dir, Profile: cluster.Profile(w.s.Cluster.Network), Trust: trust,
		Nodes: peer.NewNodes(w.client, w.views), IsMember: w.knows, Clock: w.now, Log: w.log, Witness: true,
	})
	if w.group.RecordedRemoval() != nil {
		return ErrRemoved
	}
	if w.store, err = w.group.Open(ctx, w.s.Cluster.Group); err != nil {
		return err
	}
	if w.group.CheckRemoval(ctx) != nil { // before it accepts requests for its vote
		return ErrRemoved
	}
	w.upgrades = w.newMember(program, trust)
	return nil
}

// prepare reads the settings and keys, and checks that this release may run beside the nodes. It changes nothing.
func (w *Witness) prepare(ctx context.Context) error {
	s, err := readSettled(w.dir)
	if err != nil {
		return err
	}
	if w.identity, err = cluster.OpenIdentity(filepath.Join(w.dir, datadir.Keys)); err != nil {
		return err
	}
	if err = w.use(s); err != nil {
		return err
	}
	return level.CheckWitness(ctx, w.trust(func(string) bool { return true }), s.Cluster.Group, s.Cluster.Nodes)
}

// Info is what people want to know of a witness that runs.
type Info struct {
	Name    string `json:"name"`
	Cluster string `json:"cluster"`
	Listen  string `json:"listen"`
	Address string `json:"address"`
}

// Info tells what the witness is.
func (w *Witness) Info() Info {
	w.mu.Lock()
	defer w.mu.Unlock()
	return Info{Name: w.s.Name, Cluster: w.s.Cluster.Cluster, Listen: w.listener.Addr().String(), Address: w.s.Address}
}

// Run takes part until ctx ends, or the witness was removed: then it returns [ErrRemoved].
func (w *Witness) Run(ctx context.Context) error {
	work, ctx := errgroup.WithContext(ctx)
	work.Go(func() error { return w.group.Run(ctx) })
	work.Go(func() error { return w.follow(ctx) })
	work.Go(func() error { return w.answer(ctx) })
	work.Go(func() error { return w.upgrades.Run(ctx) })
	work.Go(func() error {
		<-ctx.Done()
		leave, cancel := context.WithTimeout(context.WithoutCancel(ctx), handshake)
		defer cancel()
		w.group.Leave(leave)
		return w.listener.Close()
	})
	err := work.Wait()
	if errors.Is(err, member.ErrRemoved) {
		err = ErrRemoved
	}
	return errors.Join(err, w.close())
}

func (w *Witness) close() error {
	var err error
	if w.store != nil {
		err = w.store.Close()
	}
	if w.listener != nil {
		_ = w.listener.Close() // it may have been closed
	}
	if w.client != nil {
		w.client.Close()
	}
	return errors.Join(err, w.unlock())
}

// trust shows the certificate that the witness has now, and takes those of members.
func (w *Witness) trust(member func(id string) bool) cluster.PeerConfig {
	return cluster.PeerConfig{
		Certificate: func() *tls.Certificate { w.mu.Lock(); defer w.mu.Unlock(); return w.cert },
		Pool:        func() *x509.CertPool { w.mu.Lock(); defer w.mu.Unlock(); return w.pool },
		Member:      member,
		Now:         w.now,
	}
}

// answer accepts connections of the nodes' replicas, and removal queries.
func (w *Witness) answer(ctx context.Context) error {
	service := w.group.Service()
	conf := w.trust(service.Member).ServerTLS(service.Protocols...)
	removal := w.group.RemovalService() //nolint:contextcheck // the service has its own deadline for each connection
	anyMember := w.trust(func(string) bool { return true }).ServerTLS(removal.Protocols...)
	conf.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if len(hello.SupportedProtos) == 1 && slices.Contains(removal.Protocols, hello.SupportedProtos[0]) {
			return anyMember, nil
		}
		return conf, nil
	}
	var conns sync.WaitGroup
	defer conns.Wait()
	for {
		conn, err := w.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err != nil { // such as too many open files
			time.Sleep(10 * time.Millisecond)
			continue
		}
		conns.Go(func() {
			c := tls.Server(conn, conf)
			limited, cancel := context.WithTimeout(ctx, handshake)
			err := c.HandshakeContext(limited)
			cancel()
			if err != nil || c.ConnectionState().NegotiatedProtocol == "" {
				_ = conn.Close() // of a stranger
				return
			}
			if slices.Contains(removal.Protocols, c.ConnectionState().NegotiatedProtocol) {
				removal.Serve(c)
				return
			}
			service.Serve(c)
		})
	}
}

// follow keeps the list of nodes and the certificate as they should be.
func (w *Witness) follow(ctx context.Context) error {
	tick := time.NewTicker(lookEvery)
	defer tick.Stop()
	heard := time.Now()
	for {
		w.announce(ctx)
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if w.look(ctx) == nil {
			heard = time.Now()
		}
		if time.Since(heard) < doubtful && w.left() > cluster.RenewBefore() {
			continue
		}
		heard = time.Now()
		err := w.renew(ctx)
		if errors.Is(err, ErrRemoved) && w.look(ctx) != nil { // a host that a rescue left behind may reject a member
			return err
		}
		if err != nil && ctx.Err() == nil {
			w.log.WarnContext(ctx, "witness cannot reach the nodes; retrying", "error", err)
		}
	}
}

// announce records the witness's level: its replica decodes definitions as a node's does.
func (w *Witness) announce(ctx context.Context) {
	if w.upgrades.OnTrial() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	if err := level.Announce(ctx, w.store, w.identity.ID()); err != nil {
		w.log.DebugContext(ctx, "cannot record the release in the ODB", "error", err)
	}
}

// look reads the list of nodes.
func (w *Witness) look(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, lookEvery)
	defer cancel()
	all, err := w.store.ListMembers(ctx)
	if err != nil {
		w.clock.Store(nil) // the nodes may have corrected their time
		return err
	}
	w.syncClock(ctx)
	s := w.settled()
	if sameNodes(s.Cluster.Nodes, all) {
		return nil
	}
	s.Cluster.Nodes = all
	return errors.Join(w.use(s), s.keep(w.dir))
}

func (w *Witness) renew(ctx context.Context) error {
	s := w.settled()
	if err := s.renew(ctx, w.identity, w.now); err != nil {
		return err
	}
	return errors.Join(w.use(s), s.keep(w.dir))
}

func (w *Witness) settled() settled {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.s
}

// use makes something settled count from now on.
func (w *Witness) use(s settled) error {
	cert, err := w.identity.KeyPair(s.Cluster.Certificate)
	if err != nil {
		return err
	}
	pool := x509.NewCertPool()
	for _, c := range authorities(s.Cluster.Authorities) {
		pool.AddCert(c)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.s, w.cert, w.pool = s, &cert, pool
	return nil
}

// left is how long the certificate is still good for.
func (w *Witness) left() time.Duration {
	now := time.Now() // after a long outage, the nodes accept the witness only once it has renewed
	if w.clock.Load() != nil {
		now = w.now()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.cert.Leaf.NotAfter.Sub(now)
}

func (w *Witness) knows(id string) (is, known bool) {
	s := w.settled()
	return s.knows(id)
}

// views returns the nodes as far as their replicas have to be reached.
func (w *Witness) views() (all []member.View) {
	for _, m := range w.settled().Cluster.Nodes {
		all = append(all, member.View{Member: m, State: cluster.Unknown})
	}
	return all
}
