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

// Timeouts long enough for a busy host to retain its leader and to await the next one.
const (
	testPace     = 400 * time.Millisecond
	testPatience = testkit.Patience
)

// steadyPace is for tests that assume no unplanned election. At testPace a leader steps down
// when the process stalls for 200 ms.
const steadyPace = 20 * time.Second

// testNode is a member of a test's group. It can be closed and reopened.
type testNode struct {
	*Store
	cfg          Config
	address      string
	wrapListener func(net.Listener) net.Listener // simulates a bad link; may be nil
}

func dial(ctx context.Context, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// tempFolder returns a folder in memory if there is enough space, so that hundreds of replicas need
// not wait for a disk.
func tempFolder(t testing.TB) string {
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

// newTestNode opens a replica that belongs to no group.
func newTestNode(t testing.TB, id string, options ...func(*Config)) *testNode {
	t.Helper()
	b := &testNode{address: testkit.Address(t), cfg: Config{ID: id, Folder: filepath.Join(tempFolder(t), id), Dial: dial, Pace: testPace, leaderWait: testPatience, Log: testLog(t)}}
	for _, option := range options {
		option(&b.cfg)
	}
	b.open(t)
	return b
}

// steady selects steadyPace. The leader then changes only by a handover or [testNode.takeLead].
func steady(c *Config) { c.Pace = steadyPace }

// takeLead makes the replica the leader. Its log must be up to date.
func (b *testNode) takeLead(t testing.TB) {
	t.Helper()
	if b.inst.raft.State() != raft.Leader {
		must(t, b.inst.campaign())
	}
	leaderOf(t, []*testNode{b})
}

// listen binds the replica's address. It retries because a child process that another test is
// starting holds a copy of the previous listener until it calls exec.
func (b *testNode) listen(t testing.TB) {
	t.Helper()
	testkit.Succeeds(t, func() (err error) {
		b.cfg.Listener, err = new(net.ListenConfig).Listen(t.Context(), "tcp", b.address)
		return err
	})
}

// currentInstance returns the store's instance, which may stop at any time.
func (s *Store) currentInstance() (*instance, error) {
	inst, err := s.acquire()
	if err == nil {
		inst.release()
	}
	return inst, err
}

func testLog(t testing.TB) *slog.Logger {
	if os.Getenv("REPLICA_LOG") == "" {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug}))
}

func (b *testNode) open(t testing.TB) {
	t.Helper()
	b.listen(t)
	if b.wrapListener != nil {
		b.cfg.Listener = b.wrapListener(b.cfg.Listener)
	}
	var err error
	if b.Store, err = Open(t.Context(), b.cfg); err != nil {
		t.Fatal(err)
	}
	s := b.Store
	testkit.Eventually(t, b.cfg.ID+" to take part, or a reason why not", func() bool {
		_, err := s.currentInstance()
		return !errors.Is(err, errRestarting)
	})
	t.Cleanup(func() { _ = s.Close() }) // it may have been closed
}

// newGroup opens a group of three, in which all vote from the start.
func newGroup(t testing.TB, options ...func(*Config)) []*testNode {
	t.Helper()
	var all []*testNode
	var c raft.Configuration
	for i := range 3 {
		b := newTestNode(t, fmt.Sprint("box", i), options...)
		all = append(all, b)
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(b.cfg.ID), Address: raft.ServerAddress(b.address)})
	}
	for _, b := range all {
		if err := b.inst.raft.BootstrapCluster(c).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) { // another was faster
			t.Fatal(err)
		}
	}
	must(t, all[0].inst.campaign()) // skips the election timeout
	leaderOf(t, all)
	// If another member has won, raft leaves the first one a candidate until its election times out.
	testkit.Eventually(t, "the election to end", func() bool { return all[0].inst.raft.State() != raft.Candidate })
	return all
}

// leaderOf waits until one of the nodes is the leader.
func leaderOf(t testing.TB, all []*testNode) int {
	t.Helper()
	leader := -1
	testkit.Eventually(t, "a leader", func() bool {
		for i, b := range all {
			inst, err := b.acquire()
			if err != nil {
				continue
			}
			if inst.raft.State() == raft.Leader {
				leader = i
			}
			inst.release()
		}
		return leader >= 0
	})
	return leader
}
