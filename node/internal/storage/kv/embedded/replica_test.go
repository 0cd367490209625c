package embedded_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
)

// following has follower replicate leader as node n2, until the returned function is called.
func following(t *testing.T, leader, follower *embedded.Data) (stop func()) {
	t.Helper()
	here, there := net.Pipe()
	var replicating sync.WaitGroup
	replicating.Go(func() { _ = leader.Replicate(t.Context(), embedded.Replica{Node: "n2", Conn: here}) })
	replicating.Go(func() { _ = follower.Follow(there, there, func(bool) {}) })
	return func() {
		here.Close()
		replicating.Wait()
	}
}

// afterCrash opens what a process would find if it were killed now.
func afterCrash(t *testing.T, path string, at *clock) *embedded.Data {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	d, _ := openBytes(t, b, at)
	return d
}

func openBytes(t *testing.T, b []byte, at *clock) (d *embedded.Data, path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "redis.log")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	d, _ = openAt(t, embedded.Config{File: path}, at)
	return d, path
}

// A follower acknowledges only once its copy is on disk, and later writes follow within a second.
func TestFollowerPersists(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "redis.log")
		leader, at := open(t, embedded.Config{})
		follower, _ := openAt(t, embedded.Config{File: path}, at)
		expect(t, leader, "SET k 0", "OK")
		defer following(t, leader, follower)()
		leader.SetRequiredNodes([]string{"n2"})
		waiting, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if leader.WaitConfirmed(waiting, leader.Position().Number) {
			t.Fatal("a copy that is only in memory was acknowledged")
		}
		defer running(t, follower)()
		leader.WaitConfirmed(t.Context(), leader.Position().Number)
		expect(t, afterCrash(t, path, at), "GET k", "0")
		for i := range int64(3) {
			expect(t, leader, "INCR k", i+1)
			<-time.After(time.Second)
			expect(t, afterCrash(t, path, at), "GET k", fmt.Sprint(i+1))
		}
	})
}

// A follower that stops right after a full copy has that copy on disk, not its previous data.
func TestStopAfterCopy(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "redis.log")
		leader, at := open(t, embedded.Config{})
		follower, _ := openAt(t, embedded.Config{File: path}, at)
		expect(t, follower, "SET old 1", "OK")
		running(t, follower)()
		follower, _ = openAt(t, embedded.Config{File: path}, at)
		expect(t, leader, "SET new 1", "OK")
		stop := following(t, leader, follower)
		synctest.Wait()
		stop()
		stopped, cancel := context.WithCancel(t.Context())
		cancel()
		if err := follower.Run(stopped); err != nil {
			t.Fatal(err)
		}
		expect(t, afterCrash(t, path, at), "GET new", "1", "GET old", nil)
	})
}

// An acknowledged number covers the writes to all shards up to it.
func TestConfirmedWritesAreOnTheFollower(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		leader, at := open(t, embedded.Config{})
		follower, _ := openAt(t, embedded.Config{}, at)
		leader.SetRequiredNodes([]string{"n2"})
		defer following(t, leader, follower)()
		var writers sync.WaitGroup
		for w := range 8 {
			writers.Go(func() {
				for i := range 50 {
					key := fmt.Sprint(w, ":", i)
					leader.Do("SET", key, "1")
					leader.WaitConfirmed(t.Context(), leader.Position().Number)
					expect(t, follower, "GET "+key, "1")
				}
			})
		}
		writers.Wait()
	})
}

// smallLog returns a log with key a in its snapshot, which ends at the offset, and b and c after it.
func smallLog(t *testing.T) (log []byte, offset int, at *clock) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "redis.log")
	for _, keys := range []string{"a", "b c"} {
		var d *embedded.Data
		d, at = open(t, embedded.Config{File: path})
		d.BecomePrimary(3)
		for key := range strings.FieldsSeq(keys) {
			expect(t, d, "SET "+key+" 1", "OK")
		}
		running(t, d)()
		var err error
		offset = len(log)
		if log, err = os.ReadFile(path); err != nil {
			t.Fatal(err)
		}
	}
	return log, offset, at
}

func TestDamagedLogIsPreserved(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	log, snapshot, at := smallLog(t)
	log[snapshot+10] ^= 1
	d, path := openBytes(t, log, at)
	expect(t, d, "GET a", "1", "GET c", nil, "SET d 1", "OK")
	running(t, d)()
	d, _ = openAt(t, embedded.Config{File: path}, at)
	expect(t, d, "GET a", "1", "GET d", "1")
	copies, err := filepath.Glob(path + ".damaged-*")
	if err != nil || len(copies) != 1 {
		t.Fatalf("preserved: %v, %v", copies, err)
	}
	if got, err := os.ReadFile(copies[0]); err != nil || !bytes.Equal(got, log) {
		t.Errorf("the preserved log differs: %v", err)
	}
	if err := d.DamageError(); err == nil || !strings.Contains(err.Error(), copies[0]) {
		t.Errorf("after a restart the problem is %v", err)
	}
	if err := os.Remove(copies[0]); err != nil || d.DamageError() != nil {
		t.Errorf("after deleting the copy: %v, %v", err, d.DamageError())
	}
}
