package shared_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/node/internal/storage/kv/shared"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// generousLag exceeds the timeout of a follower's connection, so that a slow machine does not
// shrink the in-sync set.
const generousLag = 10 * time.Second

// node is a test node that can be stopped, started and partitioned.
type node struct {
	*shared.Shared
	*peertest.Node
	data     *embedded.Data
	file     string
	odb      *faultyODB
	peers    *peer.Nodes
	maxLag   time.Duration
	isolated atomic.Bool // its connections to and from other nodes deliver nothing
	removed  atomic.Bool // it is not a member of the cluster
	stop     func()
}

// faultyODB is a node's connection to the ODB, which tests can cut.
type faultyODB struct {
	shared.ODB
	cut    atomic.Bool
	oneWay atomic.Bool // while it is cut, records still reach the ODB
}

var errCut = odb.Errorf(odb.Unavailable, "ask", "", "the cable is cut")

func (c *faultyODB) ReadLease(ctx context.Context, name string) (odb.Lease, error) {
	if c.cut.Load() {
		return odb.Lease{}, errCut
	}
	return c.ODB.ReadLease(ctx, name)
}

func (c *faultyODB) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	if c.cut.Load() {
		return l, errCut
	}
	return c.ODB.RenewLease(ctx, l, ttl)
}

func (c *faultyODB) ReleaseLease(ctx context.Context, l odb.Lease) error {
	if c.cut.Load() {
		return errCut
	}
	return c.ODB.ReleaseLease(ctx, l)
}

func (c *faultyODB) SetMark(ctx context.Context, name, value string) error {
	if c.cut.Load() && c.oneWay.Load() {
		return errors.Join(errCut, c.ODB.SetMark(ctx, name, value))
	}
	if c.cut.Load() {
		return errCut
	}
	return c.ODB.SetMark(ctx, name, value)
}

// nodes starts nodes that share an ODB.
func nodes(t testing.TB, maxLag time.Duration, names ...string) []*node {
	t.Helper()
	all := stoppedNodes(t, maxLag, names...)
	for _, n := range all {
		n.start(t)
	}
	return all
}

func stoppedNodes(t testing.TB, maxLag time.Duration, names ...string) (all []*node) {
	t.Helper()
	dir := t.TempDir()
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb"), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for _, p := range peertest.New(t, names...) {
		all = append(all, &node{Node: p, file: filepath.Join(dir, p.Name+".log"), odb: &faultyODB{ODB: db}, maxLag: maxLag})
	}
	for _, n := range all {
		links := map[string]string{}
		for _, to := range all {
			links[to.ID] = link(t, n, to)
		}
		n.peers = peer.NewNodes(n.Nodes.Client, func() (views []member.View) {
			for i, v := range n.Nodes.Views() {
				v.Control = links[v.ID]
				if !all[i].removed.Load() {
					views = append(views, v)
				}
			}
			return views
		})
	}
	return all
}

// link returns an address that forwards to a node while neither end is isolated.
func link(t testing.TB, from, to *node) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(dst, src net.Conn) {
		defer dst.Close()
		buffer, dropped := make([]byte, 32<<10), false
		for {
			n, err := src.Read(buffer)
			isolated := from.isolated.Load() || to.isolated.Load()
			if err != nil || dropped && !isolated {
				return
			}
			if dropped = isolated; !dropped {
				_, _ = dst.Write(buffer[:n])
			}
		}
	}
	go func() {
		for in, err := listener.Accept(); err == nil; in, err = listener.Accept() {
			out, err := new(net.Dialer).DialContext(t.Context(), "tcp", to.Address)
			if err != nil {
				_ = in.Close()
				continue
			}
			go forward(in, out)
			go forward(out, in)
		}
	}()
	return listener.Addr().String()
}

// start runs the node with the data in its file.
func (n *node) start(t testing.TB) {
	t.Helper()
	log, begun := slog.New(slog.DiscardHandler), make(chan struct{})
	close(begun)
	data, err := embedded.Open(embedded.Config{File: n.file, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	s := shared.New(shared.Config{Node: n.Name, Data: data, Leases: n.odb, Nodes: n.peers, Trust: n.Trust, MembersKnown: begun, Log: log})
	s.SetMaxLag(n.maxLag)
	n.Shared, n.data = s, data
	n.ServeRedis(s.Service())
	n.Off.Store(false)
	ctx, end := context.WithCancel(context.WithoutCancel(t.Context()))
	writing, endWriting := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { _ = data.Run(writing) })
	running.Go(func() {
		defer endWriting()
		if err := s.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	n.stop = sync.OnceFunc(func() {
		s.Leave(ctx)
		end()
		running.Wait()
		n.Off.Store(true)
	})
	t.Cleanup(n.stop)
}

// halt stops nodes without a handover or any change of the ODB, as a power cut does, except that
// their files are complete.
func halt(all ...*node) {
	for _, n := range all {
		n.odb.cut.Store(true)
	}
	var stopping sync.WaitGroup
	for _, n := range all {
		stopping.Go(n.stop)
	}
	stopping.Wait()
	for _, n := range all {
		n.odb.cut.Store(false)
	}
}

// holder waits until one of the nodes serves the others, and exactly these nodes are in sync.
func holder(t testing.TB, all ...*node) (who *node, followers []*node) {
	t.Helper()
	testkit.Eventually(t, "one node has the data, and the others are in sync", func() bool {
		i := slices.IndexFunc(all, func(n *node) bool { return n.IsPrimary() })
		if i < 0 {
			return false
		}
		who = all[i]
		recorded := who.Recorded(t.Context())
		for _, n := range all {
			if at, h := n.State(); at != who.Name || h.Err != nil || !slices.Contains(recorded, n.ID) {
				return false
			}
		}
		return len(recorded) == len(all) && len(who.data.Followers(who.data.Position().Number)) == len(all)-1
	})
	return who, slices.DeleteFunc(slices.Clone(all), func(n *node) bool { return n == who })
}

// do repeats an idempotent command until it is confirmed, and returns its reply.
func do(t testing.TB, s *shared.Shared, command ...string) (reply any) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		replies, err := s.Do(t.Context(), command)
		if err == nil {
			reply = replies[0]
		} else if !errors.Is(err, remote.ErrUnavailable) && !errors.Is(err, remote.ErrUnknown) {
			t.Fatal(err)
		}
		return err
	})
	return reply
}

func (n *node) expect(t *testing.T, key string, want any) {
	t.Helper()
	if got := do(t, n.Shared, "GET", key); got != want {
		t.Errorf("%s reads %s = %v, want %v", n.Name, key, got, want)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, path string, b []byte) {
	t.Helper()
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}
