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
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/kv/embedded"
	"signalbox.internal/node/kv/remote"
	"signalbox.internal/node/kv/shared"
	"signalbox.internal/node/peer/peertest"
	"signalbox.internal/odb/sqldb"
)

// memberOf names the folder and the node of a process that is one.
const memberOf = "SIGNALBOX_TEST_MEMBER"

// TestMember is no test: it is a node in a process of its own, until it is killed.
func TestMember(t *testing.T) {
	dir, name, is := strings.Cut(os.Getenv(memberOf), " ")
	if !is {
		return
	}
	s, data := join(t, dir, name, 3)
	go func() { _ = data.Run(t.Context()) }() // writes the file, in which the parent sees what was replicated
	if err := s.Run(t.Context()); err != nil {
		t.Error(err)
	}
}

// join opens a node of a folder, which begins when so many are open.
func join(t *testing.T, dir, name string, all int) (*shared.Shared, *embedded.Data) {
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
		tick := time.NewTicker(10 * time.Millisecond) // other processes do not tell
		defer tick.Stop()
		for len(n.Nodes.Views()) < all && t.Context().Err() == nil {
			<-tick.C
		}
	}()
	s := shared.New(shared.Config{Node: name, Data: data, Leases: db, Nodes: n.Nodes, Trust: n.Trust, Begun: begun, Log: log})
	n.ServeRedis(s.Service())
	return s, data
}

// The process of the node that has the data is killed while another one writes. What was
// replicated survives, and only the last writes can be lost: less than a second of them, as the
// bench tier checks.
func TestKilledHolder(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := t.TempDir()
	s, data := join(t, dir, "n3", 3)
	processes := map[string]*exec.Cmd{}
	for _, name := range []string{"n1", "n2"} {
		p := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestMember$")
		p.Env = append(os.Environ(), memberOf+"="+dir+" "+name)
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
	const replicated = "replicated-before-the-kill"
	var holder string
	testkit.Eventually(t, "another process has the data, and both others a replica", func() bool {
		if s.Holds() {
			s.Leave(t.Context())
		}
		var h remote.Health
		holder, h = s.State()
		if processes[holder] == nil || h.Err != nil {
			return false
		}
		if _, err := s.Do(t.Context(), []string{"SET", replicated, "1"}); err != nil {
			return false
		}
		follower := map[string]string{"n1": "n2", "n2": "n1"}[holder]
		file, err := os.ReadFile(filepath.Join(dir, follower+".log"))
		return err == nil && strings.Contains(string(file), replicated) && data.Do("GET", replicated) == "1"
	})
	answered, killed := writeUntilKilled(t, s, processes[holder])
	testkit.Eventually(t, "another node has the data", func() bool {
		_, err := s.Do(t.Context(), []string{"SET", "after", "1"})
		return err == nil
	})
	took := time.Since(killed)
	if replies, err := s.Do(t.Context(), []string{"GET", replicated}); err != nil || replies[0] != "1" {
		t.Errorf("after the failover a replicated key is %v, %v", replies, err)
	}
	lost := 0
	for i, at := range answered {
		replies, err := s.Do(t.Context(), []string{"GET", strconv.Itoa(i)})
		if err != nil {
			t.Fatal(err)
		}
		switch {
		case replies[0] == nil && lost == 0:
			testkit.Within(t, "the window of lost writes", killed.Sub(at), time.Second)
			lost++
		case replies[0] == nil:
			lost++
		case lost > 0:
			t.Fatalf("write %d of %d survived, but %d earlier writes are lost", i, len(answered), lost)
		}
	}
	t.Logf("writes went on after %s; of %d that were answered %d are lost", took, len(answered), lost)
}

// writeUntilKilled writes for half a second and kills the process that has the data while it
// still writes. It returns when each write was acknowledged, and when the kill was sent.
func writeUntilKilled(t *testing.T, s *shared.Shared, holder *exec.Cmd) (answered []time.Time, killed time.Time) {
	t.Helper()
	dead := make(chan time.Time, 1)
	time.AfterFunc(500*time.Millisecond, func() {
		at := time.Now()
		_ = holder.Process.Kill()
		_ = holder.Wait()
		dead <- at
	})
	for i := 0; ; i++ {
		if _, err := s.Do(t.Context(), []string{"SET", strconv.Itoa(i), "1"}); err != nil {
			if !errors.Is(err, remote.ErrUnknown) && !errors.Is(err, remote.ErrAway) {
				t.Error(err)
			}
			return answered, <-dead
		}
		answered = append(answered, time.Now())
	}
}
