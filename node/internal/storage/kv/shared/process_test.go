package shared_test

import (
	"errors"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
	"signalbox.internal/node/internal/storage/kv/shared"
	"signalbox.internal/odb/sqldb"
)

// memberEnv is the environment variable with a child process's directory and node name.
const memberEnv = "SIGNALBOX_TEST_MEMBER"

// TestMember is a helper process: it runs a node until it is killed.
func TestMember(t *testing.T) {
	dir, name, is := strings.Cut(os.Getenv(memberEnv), " ")
	if !is {
		return
	}
	if err := join(t, dir, name, 3).Run(t.Context()); err != nil {
		t.Error(err)
	}
}

// join opens a node in dir, which starts once all nodes are open.
func join(t *testing.T, dir, name string, all int) *shared.Shared {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(dir, "odb"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	data, err := embedded.Open(embedded.Config{File: filepath.Join(dir, name+".log"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	n, begun := peertest.Open(t, dir, name), make(chan struct{})
	go func() {
		defer close(begun)
		tick := time.NewTicker(10 * time.Millisecond) // other processes send no notification
		defer tick.Stop()
		for len(n.Nodes.Views()) < all && t.Context().Err() == nil {
			<-tick.C
		}
	}()
	s := shared.New(shared.Config{Node: name, Data: data, Leases: db, Nodes: n.Nodes, Trust: n.Trust, MembersKnown: begun, Log: log})
	s.SetMaxLag(generousLag)
	n.ServeRedis(s.Service())
	var writing sync.WaitGroup
	writing.Go(func() { _ = data.Run(t.Context()) })
	t.Cleanup(writing.Wait)
	return s
}

// The holder's process is killed during concurrent writes. No confirmed write is lost.
func TestKilledHolder(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := t.TempDir()
	s := join(t, dir, "n3", 3)
	processes := map[string]*exec.Cmd{}
	for _, name := range []string{"n1", "n2"} {
		p := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestMember$")
		p.Env = append(os.Environ(), memberEnv+"="+dir+" "+name)
		if err := p.Start(); err != nil {
			t.Fatal(err)
		}
		processes[name] = p
		t.Cleanup(func() { _ = p.Process.Kill(); _ = p.Wait() })
	}
	var running sync.WaitGroup
	running.Go(func() {
		if err := s.Run(t.Context()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(running.Wait)
	var holder string
	testkit.Eventually(t, "another process has the data, and all nodes are in sync", func() bool {
		if s.IsPrimary() {
			s.Leave(t.Context())
		}
		var h remote.Health
		holder, h = s.State()
		return processes[holder] != nil && h.Err == nil && len(s.Recorded(t.Context())) == 3
	})
	confirmed := writeUntilKilled(t, s, processes[holder])
	killed := time.Now()
	do(t, s, "SET", "after", "1")
	testkit.Within(t, "the failover", time.Since(killed), 6*time.Second)
	for _, key := range confirmed {
		if do(t, s, "GET", key) != "1" {
			t.Fatalf("write %s of %d confirmed ones is lost", key, len(confirmed))
		}
	}
}

// writeUntilKilled kills the holder after 500 confirmed writes, while more are in flight. It
// returns the keys of all confirmed writes.
func writeUntilKilled(t *testing.T, s *shared.Shared, holder *exec.Cmd) (confirmed []string) {
	t.Helper()
	var mu sync.Mutex
	var writers sync.WaitGroup
	var next, count atomic.Int64
	var dead atomic.Bool
	stop := func() { dead.Store(true); writers.Wait() }
	defer stop()
	for range 8 {
		writers.Go(func() {
			for !dead.Load() {
				key := strconv.FormatInt(next.Add(1), 10)
				replies, err := s.Do(t.Context(), []string{"SET", key, "1"})
				if err == nil && replies[0] == "OK" {
					mu.Lock()
					confirmed = append(confirmed, key)
					mu.Unlock()
					count.Add(1)
				} else if err != nil && !errors.Is(err, remote.ErrUnknown) && !errors.Is(err, remote.ErrUnavailable) {
					t.Error(err)
					return
				}
			}
		})
	}
	testkit.Eventually(t, "500 writes are confirmed", func() bool { return count.Load() >= 500 })
	_ = holder.Process.Kill()
	_ = holder.Wait()
	stop()
	return confirmed
}
