package shared_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/storage/kv/remote"
)

// awaitProblem waits until a node reports that it cannot take over without another one.
func (n *node) awaitProblem(t *testing.T, missing *node) {
	t.Helper()
	testkit.Eventually(t, n.Name+" reports that "+missing.Name+" is missing", func() bool {
		if n.IsPrimary() {
			t.Fatalf("%s took over without the latest data", n.Name)
		}
		problems := n.Problems()
		return len(problems) == 1 && strings.Contains(problems[0].Reason, missing.Name) && strings.Contains(problems[0].Reason, "nodes remove")
	})
}

// A follower that became the holder has both its replicated and its own writes on disk.
func TestCleanRestarts(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2", "n3")
	first, others := holder(t, all...)
	do(t, first.Shared, "SET", "b", "1")
	first.stop()
	holder(t, others...)
	first.start(t)
	do(t, first.Shared, "SET", "c", "1")
	for _, n := range all {
		n.stop()
	}
	for _, n := range all {
		n.start(t)
	}
	first.expect(t, "b", "1")
	first.expect(t, "c", "1")
}

// Without the follower's acknowledgement a write is unknown and cannot be read. Statistics do not wait.
func TestUnacknowledgedWrite(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	first, others := holder(t, nodes(t, generousLag, "n1", "n2")...)
	first.odb.cut.Store(true) // or the follower would be removed when its connection times out
	others[0].isolated.Store(true)
	try := func(command ...string) error {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		_, err := first.Local(ctx, command)
		return err
	}
	written, read, statistics := try("SET", "k", "1"), try("GET", "k"), try("SET", "stats:k", "1")
	if written == nil || !errors.Is(read, remote.ErrUnavailable) {
		t.Errorf("the write returned %v, the read %v", written, read)
	}
	// The commands were executed unless the machine stalled until the lease expired.
	if first.data.Do("GET", "stats:k") != nil && (statistics != nil || !errors.Is(written, remote.ErrUnknown)) {
		t.Errorf("the write returned %v, that of statistics %v", written, statistics)
	}
	first.odb.cut.Store(false)
	others[0].isolated.Store(false)
	do(t, others[0].Shared, "SET", "k", "2")
}

// A partitioned holder confirms nothing, and its unconfirmed writes are discarded when it returns.
func TestIsolatedHolder(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2", "n3")
	first, others := holder(t, all...)
	do(t, first.Shared, "SET", "k", "confirmed")
	first.odb.cut.Store(true)
	first.isolated.Store(true)
	testkit.Eventually(t, "the partitioned holder gives up", func() bool {
		if _, err := first.Do(t.Context(), []string{"SET", "k", "unconfirmed"}); err == nil {
			t.Fatal("the partitioned holder confirmed a write")
		}
		return !first.IsPrimary()
	})
	others[0].expect(t, "k", "confirmed")
	first.odb.cut.Store(false)
	first.isolated.Store(false)
	holder(t, all...)
	if got := first.data.Do("GET", "k"); got != "confirmed" {
		t.Errorf("the former holder's replica has %v", got)
	}
}

// A holder that receives no packets sees all followers lag. It must not record that, although its requests still arrive.
func TestHolderThatOnlySends(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	first, others := holder(t, nodes(t, 2*time.Second, "n1", "n2", "n3")...)
	do(t, first.Shared, "SET", "k", "confirmed")
	first.odb.oneWay.Store(true)
	first.odb.cut.Store(true)
	first.isolated.Store(true)
	if _, err := first.Do(t.Context(), []string{"SET", "k", "unconfirmed"}); err == nil {
		t.Fatal("the partitioned holder confirmed a write")
	}
	others[0].expect(t, "k", "confirmed")
}

// The holder continues without a follower that lags, and adds it again when it has caught up.
func TestLaggingFollower(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := nodes(t, time.Second, "n1", "n2")
	first, others := holder(t, all...)
	others[0].odb.cut.Store(true)
	others[0].isolated.Store(true)
	do(t, first.Shared, "SET", "k", "1")
	if got := first.Recorded(t.Context()); !slices.Equal(got, []string{first.ID}) {
		t.Errorf("a write was confirmed while the in-sync set is %v", got)
	}
	others[0].odb.cut.Store(false)
	others[0].isolated.Store(false)
	holder(t, all...)
	if got := others[0].data.Do("GET", "k"); got != "1" {
		t.Errorf("the follower is in sync and has %v", got)
	}
}

// A node that is not in sync waits for one that is, or for its removal from the cluster.
func TestStaleNodeWaits(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	for name, want := range map[string]string{"returns": "new", "is removed": "old"} {
		t.Run("the holder "+name, func(t *testing.T) {
			t.Parallel()
			first, stale := holder(t, nodes(t, generousLag, "n1", "n2", "n3")...)
			do(t, first.Shared, "SET", "k", "old")
			halt(stale...)
			do(t, first.Shared, "SET", "k", "new")
			first.stop()
			for _, n := range stale {
				n.start(t)
			}
			for _, n := range stale {
				n.awaitProblem(t, first)
			}
			if name == "returns" {
				first.start(t)
			} else {
				first.removed.Store(true)
			}
			stale[0].expect(t, "k", want)
			testkit.Eventually(t, "the problem is cleared", func() bool { return len(stale[0].Problems()) == 0 })
		})
	}
}

// After a power cut the followers take over without the holder, whose file is then replaced.
func TestFollowersStartFirst(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2", "n3")
	first, others := holder(t, all...)
	do(t, first.Shared, "SET", "a", "1")
	halt(all...)
	for _, n := range others {
		n.start(t)
	}
	do(t, others[0].Shared, "SET", "b", "1")
	first.start(t)
	holder(t, all...)
	halt(all...)
	first.start(t)
	first.expect(t, "a", "1")
	first.expect(t, "b", "1")
}

// A member of the set whose log is damaged or lost does not overwrite the intact replica.
func TestDamagedMemberWaits(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	all := nodes(t, generousLag, "n1", "n2")
	first, others := holder(t, all...)
	do(t, first.Shared, "SET", "k", "1")
	halt(all...)
	log := readFile(t, first.file)
	log[len(log)/2] ^= 0xff
	writeFile(t, first.file, log)
	first.start(t)
	first.awaitProblem(t, others[0])
	others[0].start(t)
	first.expect(t, "k", "1")
	if first.data.DamageError() == nil {
		t.Error("the damage is not reported")
	}
}

// The node that stops last is the only member of the set. Without its log, it does not overwrite
// the other replicas.
func TestOnlyMemberLosesLog(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	first, others := holder(t, nodes(t, generousLag, "n1", "n2")...)
	do(t, first.Shared, "SET", "k", "1")
	testkit.Eventually(t, "the follower has the key", func() bool { return others[0].data.Do("GET", "k") == "1" })
	others[0].stop()
	holder(t, first)
	first.stop()
	if err := os.Remove(first.file); err != nil {
		t.Fatal(err)
	}
	first.start(t)
	first.awaitProblem(t, others[0])
	others[0].start(t)
	first.expect(t, "k", "1")
}
