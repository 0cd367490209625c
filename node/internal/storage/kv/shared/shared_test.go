package shared_test

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/embedded"
	"signalbox.internal/node/internal/storage/kv/remote"
)

// A holder that stops under load hands over its data: every confirmed write is present, and every
// write that failed with ErrUnavailable is absent.
func TestHandOver(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	first, others := holder(t, nodes(t, generousLag, "n1", "n2", "n3")...)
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
	second, _ := holder(t, others...)
	took := time.Since(began)
	writesContinue()
	stop()
	for i := range wrote {
		for j, err := range wrote[i] {
			value := do(t, others[1-i].Shared, "GET", fmt.Sprint(i, ":", j))
			switch {
			case err == nil && value != strconv.Itoa(j):
				t.Errorf("%d of writer %d was written and is %v", j, i, value)
			case errors.Is(err, remote.ErrUnavailable) && value != nil:
				t.Errorf("%d of writer %d was surely not written and is %v", j, i, value)
			}
		}
	}
	t.Logf("%s to %s in %s; %d writes", first.Name, second.Name, took, acknowledged.Load())
	testkit.Within(t, "the handover", took, 5*time.Second)
}

func TestKeysAndScriptsFromAnotherNode(t *testing.T) {
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2")
	_, others := holder(t, all...)
	var replies []any
	testkit.Succeeds(t, func() (err error) {
		replies, err = others[0].Do(t.Context(), []string{"SET", "a", "1"}, []string{"GET", "a"}, []string{"LLEN", "a"}, []string{"GET", "b"}, []string{"HMGET", "h", "f"}, []string{"EVAL", "return {KEYS[1], ARGV[1], 3}", "1", "a", "x"})
		return err
	})
	want := fmt.Sprint([]any{"OK", "1", embedded.Error("WRONGTYPE Operation against a key holding the wrong kind of value"), nil, []any{nil}, []any{"a", "x", 3}})
	if fmt.Sprint(replies) != want {
		t.Errorf("got %v", replies)
	}
	for _, n := range all {
		testkit.Succeeds(t, func() error {
			keys, next, err := n.Keys(t.Context(), "", "", 1)
			if err == nil && (len(keys) != 1 || next != "a") {
				t.Errorf("%s: keys %v, next %q", n.Name, keys, next)
			}
			return err
		})
	}
}

// While the ODB is unavailable the holder continues without its lease, until a member of the
// in-sync set stops: the set cannot shrink then.
func TestODBOutage(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2", "n3")
	cut := func(on bool) {
		for _, n := range all {
			n.odb.cut.Store(on)
		}
	}
	var first *node
	var others []*node
	testkit.Succeeds(t, func() error { // a stall of seconds rightly ends the attempt
		cut(false)
		first, others = holder(t, all...)
		cut(true)
		testkit.Eventually(t, "the lease expires", func() bool {
			l, err := first.odb.ODB.ReadLease(t.Context(), "redis")
			return err == nil && l.Left == 0
		})
		_, err := others[0].Do(t.Context(), []string{"SET", "k", "1"})
		return err
	})
	others[0].stop()
	testkit.Eventually(t, "the node gives the data up", func() bool { return !first.IsPrimary() })
	cut(false)
	holder(t, first, others[1])
	others[1].expect(t, "k", "1")
}
