package shared_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/kv/embedded"
	"signalbox.internal/node/kv/remote"
	"signalbox.internal/node/kv/shared"
	"signalbox.internal/node/peer/peertest"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// node is one whose part of Redis can be stopped and started.
type node struct {
	*shared.Shared
	*peertest.Node
	data *embedded.Data
	stop func()
	gone bool // the others do not know that it was stopped
}

// cable is the way of all nodes to the ODB, which can be cut.
type cable struct {
	shared.ODB
	cut atomic.Bool
}

func (c *cable) broken() error {
	if c.cut.Load() {
		return odb.Errorf(odb.Unavailable, "ask", "", "the cable is cut")
	}
	return nil
}

func (c *cable) ReadLease(ctx context.Context, name string) (l odb.Lease, err error) {
	if err = c.broken(); err == nil {
		l, err = c.ODB.ReadLease(ctx, name)
	}
	return l, err
}

func (c *cable) RenewLease(ctx context.Context, l odb.Lease, ttl time.Duration) (odb.Lease, error) {
	if err := c.broken(); err != nil {
		return l, err
	}
	return c.ODB.RenewLease(ctx, l, ttl)
}

// nodes starts the part of Redis of some nodes that share an ODB.
func nodes(t testing.TB, names ...string) []*node {
	t.Helper()
	all, _ := nodesOn(t, names...)
	return all
}

func nodesOn(t testing.TB, names ...string) ([]*node, *cable) {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	begun, way := make(chan struct{}), &cable{ODB: db}
	close(begun)
	var all []*node
	for _, p := range peertest.New(t, names...) {
		data, err := embedded.Open(embedded.Config{Log: log})
		if err != nil {
			t.Fatal(err)
		}
		n := &node{Node: p, data: data, Shared: shared.New(shared.Config{Node: p.Name, Data: data, Leases: way, Nodes: p.Nodes, Trust: p.Trust, Begun: begun, Log: log})}
		p.ServeRedis(n.Service())
		ctx, end := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() {
			if err := n.Run(ctx); err != nil {
				t.Error(err)
			}
		})
		n.stop = sync.OnceFunc(func() {
			n.Leave(ctx)
			end()
			running.Wait()
			n.Off.Store(!n.gone)
		})
		t.Cleanup(n.stop)
		all = append(all, n)
	}
	return all, way
}

// holder waits until one has the data and the others have a copy of all.
func holder(t testing.TB, all []*node) (who *node) {
	t.Helper()
	testkit.Eventually(t, "one node has the data, the others copies", func() bool {
		i := slices.IndexFunc(all, func(n *node) bool { return n.Holds() })
		if i < 0 {
			return false
		}
		who = all[i]
		for _, n := range all {
			if at, h := n.State(); at != who.Name || h.Err != nil {
				return false
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		return who.data.HandOver(ctx) == len(all)-1
	})
	return who
}

func (n *node) get(t *testing.T, key string) any {
	t.Helper()
	replies, err := n.Do(t.Context(), []string{"GET", key})
	if err != nil {
		t.Errorf("%s cannot read %s: %v", n.Name, key, err)
		return nil
	}
	return replies[0]
}

// A node that stops while all write hands over what was written: each write that was
// answered is there, and each that ended with ErrAway is not.
func TestHandOver(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := nodes(t, "n1", "n2", "n3")
	first := holder(t, all)
	others := slices.DeleteFunc(slices.Clone(all), func(n *node) bool { return n == first })
	var writers sync.WaitGroup
	var acknowledged atomic.Int64
	done := make(chan struct{})
	stop := sync.OnceFunc(func() { close(done); writers.Wait() })
	defer stop()
	wrote := make([]map[int]error, len(others))
	for i, n := range others {
		wrote[i] = map[int]error{}
		writers.Go(func() {
			for j := 0; ; j++ {
				_, err := n.Do(t.Context(), []string{"SET", fmt.Sprint(i, ":", j), strconv.Itoa(j)})
				wrote[i][j] = err
				if err == nil {
					acknowledged.Add(1)
				}
				select {
				case <-done:
					return
				case <-time.After(time.Millisecond):
				}
			}
		})
	}
	writesContinue := func() {
		t.Helper()
		before := acknowledged.Load()
		testkit.Eventually(t, "ten more writes are acknowledged", func() bool { return acknowledged.Load() >= before+10 })
	}
	writesContinue()
	began := time.Now()
	first.stop()
	second := holder(t, others)
	took := time.Since(began)
	writesContinue()
	stop()
	for i := range wrote {
		for j, err := range wrote[i] {
			value := others[1-i].get(t, fmt.Sprint(i, ":", j))
			switch {
			case err == nil && value != strconv.Itoa(j):
				t.Errorf("%d of writer %d was written and is %v", j, i, value)
			case errors.Is(err, remote.ErrAway) && value != nil:
				t.Errorf("%d of writer %d was surely not written and is %v", j, i, value)
			}
		}
	}
	t.Logf("%s to %s in %s; %d writes", first.Name, second.Name, took, acknowledged.Load())
	testkit.Within(t, "the handover", took, 5*time.Second)
}

func TestKeysAndScriptsFromAnotherNode(t *testing.T) {
	t.Parallel()
	all := nodes(t, "n1", "n2")
	first := holder(t, all)
	other := all[0]
	if other == first {
		other = all[1]
	}
	replies, err := other.Do(t.Context(), []string{"SET", "a", "1"}, []string{"GET", "a"}, []string{"LLEN", "a"}, []string{"GET", "b"}, []string{"HMGET", "h", "f"}, []string{"EVAL", "return {KEYS[1], ARGV[1], 3}", "1", "a", "x"})
	want := fmt.Sprint([]any{"OK", "1", embedded.Error("WRONGTYPE Operation against a key holding the wrong kind of value"), nil, []any{nil}, []any{"a", "x", 3}})
	if err != nil || fmt.Sprint(replies) != want {
		t.Errorf("got %v, %v", replies, err)
	}
	for _, n := range all {
		if keys, next, err := n.Keys(t.Context(), "", "", 1); err != nil || len(keys) != 1 || next != "a" {
			t.Errorf("%s: keys %v, next %q, %v", n.Name, keys, next, err)
		}
	}
}

// While the ODB is away the node that has the data goes on, until one of the others does not
// follow any more: that one might reach the ODB.
func TestODBAway(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all, way := nodesOn(t, "n1", "n2", "n3")
	first := holder(t, all)
	others := slices.DeleteFunc(slices.Clone(all), func(n *node) bool { return n == first })
	way.cut.Store(true)
	began := time.Now()
	for i := 0; time.Since(began) < 6*time.Second; i++ { // the lease lasts for 4 s
		if _, err := others[i%2].Do(t.Context(), []string{"SET", "k", strconv.Itoa(i)}); err != nil {
			t.Fatalf("%s after the ODB went away: %v", time.Since(began), err)
		}
		<-time.After(5 * time.Millisecond)
	}
	others[0].gone = true
	others[0].stop()
	testkit.Eventually(t, "the node gives the data up", func() bool { return !first.Holds() })
	way.cut.Store(false)
	holder(t, []*node{first, others[1]})
	others[1].get(t, "k")
}
