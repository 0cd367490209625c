//go:build unix

package kv_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/storage/kv"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// firstHolds is an ODB in which only n1 can take a lease.
type firstHolds struct{ odb.Store }

func (s firstHolds) TakeLease(ctx context.Context, name, holder string, ttl time.Duration) (odb.Lease, error) {
	if !strings.HasPrefix(holder, "n1 ") {
		return odb.Lease{}, odb.Errorf(odb.Unavailable, "take lease", name, "it is reserved for n1")
	}
	return s.Store.TakeLease(ctx, name, holder, ttl)
}

// configs returns the nodes of a cluster with their settings.
func configs(t *testing.T, names ...string) (peers []*peertest.Node, all []kv.Config) {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	log := slog.New(slog.DiscardHandler)
	db, err := sqldb.Open(t.Context(), sqldb.Config{DSN: "sqlite:" + filepath.Join(t.TempDir(), "odb"), Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	begun := make(chan struct{})
	close(begun)
	peers = peertest.New(t, names...)
	for _, n := range peers {
		all = append(all, kv.Config{Node: n.Name, Cluster: "test", Leases: firstHolds{db}, Nodes: n.Nodes, Trust: n.Trust, MembersKnown: begun, Log: log})
	}
	return peers, all
}

func serve(t *testing.T, n *peertest.Node, cfg kv.Config) *kv.Store {
	t.Helper()
	s, err := kv.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	n.ServeRedis(s.Service())
	return s
}

// nodes starts the stores of a cluster and waits until each can write.
func nodes(t *testing.T, names ...string) (holder *kv.Store, followers []*kv.Store) {
	t.Helper()
	peers, cfgs := configs(t, names...)
	var all []*kv.Store
	for i, n := range peers {
		all = append(all, serve(t, n, cfgs[i]))
	}
	for _, s := range all {
		run(t, s)
		testkit.Succeeds(t, func() error { return set(t.Context(), s, "ready", "1") })
	}
	return all[0], all[1:]
}

func seed(t *testing.T, s *kv.Store, prefix string, count int) {
	t.Helper()
	commands := make([]kv.Command, count)
	for i := range commands {
		commands[i] = kv.Command{Name: "SET", Key: prefix + strconv.Itoa(i), Args: []any{i}}
	}
	testkit.Succeeds(t, func() error {
		_, err := s.Do(t.Context(), commands...)
		return err
	})
}

// list returns the distinct keys with a prefix, from a cursor on.
func list(t *testing.T, s *kv.Store, prefix, after string) []string {
	t.Helper()
	var all []string
	for {
		var keys []string
		var next string
		testkit.Succeeds(t, func() (err error) {
			keys, next, err = s.Keys(t.Context(), prefix, after, 100)
			return err
		})
		all, after = append(all, keys...), next
		if next == "" {
			slices.Sort(all)
			return slices.Compact(all)
		}
	}
}

// traffic increments one counter from several goroutines and records the outcomes.
type traffic struct {
	confirmed atomic.Int64
	stop      func()
	mu        sync.Mutex
	values    []int64
	unknown   int64
	errs      []error
}

func increment(t *testing.T, key string, stores ...*kv.Store) *traffic {
	t.Helper()
	var writers sync.WaitGroup
	var done atomic.Bool
	tr := &traffic{stop: func() { done.Store(true); writers.Wait() }}
	t.Cleanup(tr.stop)
	for _, s := range stores {
		writers.Go(func() {
			for !done.Load() {
				replies, err := s.Do(t.Context(), kv.Command{Name: "INCR", Key: key})
				tr.note(replies, err)
				if err != nil {
					<-time.After(time.Millisecond) // before the retry
				}
			}
		})
	}
	return tr
}

func (tr *traffic) note(replies []any, err error) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if err == nil {
		value, _ := replies[0].(int64)
		tr.values = append(tr.values, value)
		tr.confirmed.Add(1)
		return
	}
	tr.errs = append(tr.errs, err)
	if errors.Is(err, kv.ErrUnknown) {
		tr.unknown++
	}
}

func (tr *traffic) continues(t *testing.T) {
	t.Helper()
	before := tr.confirmed.Load()
	testkit.Eventually(t, "more increments are confirmed", func() bool { return tr.confirmed.Load() >= before+30 })
}

// check stops the traffic and fails if a confirmed increment was lost or applied twice.
func (tr *traffic) check(t *testing.T) {
	t.Helper()
	tr.stop()
	slices.Sort(tr.values)
	count := int64(len(tr.values))
	if repeated := count - int64(len(slices.Compact(slices.Clone(tr.values)))); repeated > 0 || tr.values[0] < 1 || tr.values[count-1] > count+tr.unknown {
		t.Errorf("%d confirmed and %d unknown increments returned %d to %d, %d of them repeated", count, tr.unknown, tr.values[0], tr.values[count-1], repeated)
	}
}

// Nodes apply the definition one by one, the holder first or last, while all of them write.
func TestSwitchUnderTraffic(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for _, holderAt := range []int{0, 2} {
		t.Run(fmt.Sprint("holder at ", holderAt), func(t *testing.T) {
			testkit.NoRerun(t)
			t.Parallel()
			server := testservers.Redis(t)
			holder, followers := nodes(t, "n1", "n2", "n3")
			all := slices.Insert(followers, holderAt, holder)
			const keys = 500
			seed(t, holder, "k", keys)
			tr := increment(t, "z", all...) // the last key that the background move reaches
			for _, s := range all {
				tr.continues(t)
				apply(t, s, address(server))
				if got := len(list(t, s, "k", "")); got != keys {
					t.Errorf("%d of %d keys are listed", got, keys)
				}
			}
			testkit.Eventually(t, "the server has every key", func() bool { return server.Say("DBSIZE") == fmt.Sprintf(":%d\r\n", keys+2) })
			tr.continues(t)
			tr.check(t)
			if got, _ := strconv.ParseInt(server.Say("GET test:z"), 10, 64); got < tr.confirmed.Load() {
				t.Errorf("the server has %d after %d increments", got, tr.confirmed.Load())
			}
		})
	}
}

// A key that the server rejects stays in the embedded Redis, is reported, and blocks no other.
func TestSwitchToServerThatRejectsKeys(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	server := testservers.Redis(t)
	server.Say("ACL SETUSER default -rpush")
	s := store(t, "test", nil)
	ops := operationsOf(s)
	ops.want(t, "kv.push", `{"key":"a","values":[1,2]}`, "2")
	seed(t, s, "kv:k", 150)
	_, after, err := s.Keys(t.Context(), "kv:k", "", 10)
	if err != nil {
		t.Fatal(err)
	}
	apply(t, s, address(server))
	wantProblem(t, s, "rejects keys of the embedded Redis")
	ops.want(t, "kv.increment", `{"key":"k149"}`, "150")
	if got := ops.outcome(t.Context(), "kv.length", `{"key":"a"}`); got == "0" {
		t.Error("the list appears empty")
	}
	if got := len(list(t, s, "kv:k", after)); got < 140 {
		t.Errorf("a listing from before the switch continues with %d keys", got)
	}
	var backup strings.Builder
	if err := s.Export(t.Context(), &backup); err != nil || !s.Exportable() || !strings.Contains(backup.String(), "kv:a") {
		t.Errorf("a backup omits the key that has not moved: %v", err)
	}
	server.Say("ACL SETUSER default +rpush")
	ops.want(t, "kv.range", `{"key":"a"}`, "[1,2]")
	testkit.Eventually(t, "the problem is gone", func() bool { return len(s.Problems()) == 0 && !s.Exportable() })
}

// A server that is in use works on a node that finds no holder, as when the ODB is unavailable.
func TestServerNeedsNoHolder(t *testing.T) {
	t.Parallel()
	server := testservers.Redis(t)
	s := openWith(t, func(cfg *kv.Config) { cfg.MembersKnown = nil })
	apply(t, s, address(server))
	run(t, s)
	testkit.Succeeds(t, func() error { return set(t.Context(), s, "a", "1") })
	if got := server.Say("GET test:a"); got != "1" {
		t.Errorf("the server has %q", got)
	}
}
