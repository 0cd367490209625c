package replica

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb/sqldb/volume"
)

// What lets a busy machine keep its leader, and its calls wait for the next one.
const (
	testPace     = 400 * time.Millisecond
	testPatience = testkit.Patience
)

// steadyPace is for tests that assume no unplanned election. At testPace a leader steps down
// when the process stalls for 200 ms.
const steadyPace = 20 * time.Second

// box is a member of a test's group, which can be closed and opened again.
type box struct {
	*Store
	cfg     Config
	address string
	thin    func(net.Listener) net.Listener // what its links are like; nil: good
}

func dial(ctx context.Context, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// folder returns one in memory, where the system has much room there: hundreds of replicas
// need not wait for a disk.
func folder(t testing.TB) string {
	t.Helper()
	const memory, room = "/dev/shm", 2 << 30
	if v, err := volume.Of(memory); err != nil || v.Free < room {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp(memory, "signalbox-test")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// newBox opens a replica that belongs to no group.
func newBox(t testing.TB, id string, options ...func(*Config)) *box {
	t.Helper()
	b := &box{address: testkit.Address(t), cfg: Config{ID: id, Folder: filepath.Join(folder(t), id), Dial: dial, Pace: testPace, patience: testPatience, Log: testLog(t)}}
	for _, option := range options {
		option(&b.cfg)
	}
	b.open(t)
	return b
}

// steady selects steadyPace. The leader then changes only by a handover or [box.takeLead].
func steady(c *Config) { c.Pace = steadyPace }

// takeLead makes the replica the leader. Its log must be up to date.
func (b *box) takeLead(t testing.TB) {
	t.Helper()
	if b.life.raft.State() != raft.Leader {
		must(t, b.life.hasten())
	}
	leaderOf(t, []*box{b})
}

// listen binds the replica's address. It retries because a child process that another test is
// starting holds a copy of the previous listener until it calls exec.
func (b *box) listen(t testing.TB) {
	t.Helper()
	testkit.Succeeds(t, func() (err error) {
		b.cfg.Listener, err = new(net.ListenConfig).Listen(t.Context(), "tcp", b.address)
		return err
	})
}

// present returns the life of a store, which may end at any time.
func (s *Store) present() (*life, error) {
	l, err := s.enter()
	if err == nil {
		l.leave()
	}
	return l, err
}

func testLog(t testing.TB) *slog.Logger {
	if os.Getenv("REPLICA_LOG") == "" {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (b *box) open(t testing.TB) {
	t.Helper()
	b.listen(t)
	if b.thin != nil {
		b.cfg.Listener = b.thin(b.cfg.Listener)
	}
	var err error
	if b.Store, err = Open(t.Context(), b.cfg); err != nil {
		t.Fatal(err)
	}
	s := b.Store
	testkit.Eventually(t, b.cfg.ID+" to take part, or a reason why not", func() bool {
		_, err := s.present()
		return !errors.Is(err, errRenewed)
	})
	t.Cleanup(func() { _ = s.Close() }) // it may have been closed
}

// newGroup opens a group of three, in which all vote from the start.
func newGroup(t testing.TB, options ...func(*Config)) []*box {
	t.Helper()
	var all []*box
	var c raft.Configuration
	for i := range 3 {
		b := newBox(t, fmt.Sprint("box", i), options...)
		all = append(all, b)
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(b.cfg.ID), Address: raft.ServerAddress(b.address)})
	}
	for _, b := range all {
		if err := b.life.raft.BootstrapCluster(c).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // another was faster
			t.Fatal(err)
		}
	}
	must(t, all[0].life.hasten()) // else all wait to hear of a leader first
	leaderOf(t, all)
	return all
}

// leaderOf waits until one of the boxes leads.
func leaderOf(t testing.TB, all []*box) int {
	t.Helper()
	leader := -1
	testkit.Eventually(t, "a leader", func() bool {
		for i, b := range all {
			l, err := b.enter()
			if err != nil {
				continue
			}
			if l.raft.State() == raft.Leader {
				leader = i
			}
			l.leave()
		}
		return leader >= 0
	})
	return leader
}
