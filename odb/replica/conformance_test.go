package replica

import (
	"slices"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
	"signalbox.internal/odb/odbtest"
	"signalbox.internal/odb/sqldb"
)

// TestConformance runs the store conformance suite. A test's first store is a follower and its
// second the leader. Finally, all replicas must have the same rows. Outside the chaos tier, the
// tests that make one call at a time run on two members instead of three.
func TestConformance(t *testing.T) {
	testkit.Sequential(t)
	threes := onGroups(groupOfThree)
	if !testkit.In(testkit.Chaos) {
		pairs := onGroups(groupOfTwo)
		pairs.Select = func(test string) bool { return !odbtest.IsConcurrent(test) }
		odbtest.Run(t, pairs)
		threes.Concurrent = true
	}
	odbtest.Run(t, threes)
}

// TestContention repeats for the race detector one concurrent test of the conformance suite for each
// path through a member: commands, linearizable reads, leases, fenced writes and publications.
func TestContention(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	cfg := onGroups(groupOfThree)
	cfg.Select = func(test string) bool {
		return slices.Contains([]string{
			"audit/many at once", "many/snapshots do not move", "leases/contenders and zombies", "runs/leaders at once", "queues/concurrent publishers",
		}, test)
	}
	odbtest.Run(t, cfg)
}

func groupOfThree(t testing.TB) []*testNode { return newGroup(t, steady) }

func groupOfTwo(t testing.TB) []*testNode {
	one, two := newTestNode(t, "one", steady), newTestNode(t, "two", steady)
	must(t, one.Begin(t.Context(), one.address))
	must(t, one.Add(t.Context(), "two", two.address))
	return []*testNode{one, two}
}

// onGroups configures the conformance suite to start a group for each test.
func onGroups(start func(testing.TB) []*testNode) odbtest.Config {
	var groups sync.Map // nodes by a test's store
	return odbtest.Config{
		Random:        30,
		DerivedExpiry: true,
		Open: func(t testing.TB) odb.Store {
			all := start(t)
			leader := leaderOf(t, all)
			all[0], all[leader] = all[leader], all[0]
			groups.Store(all[1].Store, all)
			return all[1].Store
		},
		Again: func(_ testing.TB, s odb.Store) odb.Store { return groupOf(&groups, s)[0].Store },
		Check: func(t testing.TB, s odb.Store) {
			all := groupOf(&groups, s)
			requireSameRows(t, all)
			if v := all[0].compareAll(t); len(v.Differences) > 0 {
				t.Errorf("the comparison raises a false alarm: %+v", v)
			}
		},
	}
}

func groupOf(groups *sync.Map, s odb.Store) []*testNode {
	all, _ := groups.Load(s)
	return all.([]*testNode) // stored by Open above
}

// requireSameRows checks that all replicas hold the same rows.
func requireSameRows(t testing.TB, all []*testNode) {
	t.Helper()
	var first []sqldb.TableSum
	for _, b := range all {
		sums, err := linearizableRead(t.Context(), b.Store, "sum up", "", func(db *sqldb.DB) ([]sqldb.TableSum, error) { return db.Checksums(t.Context()) })
		if err != nil {
			t.Fatal(err)
		}
		if first == nil {
			first = sums
		}
		if !slices.Equal(first, sums) {
			t.Fatalf("%s holds\n%v\nand %s\n%v", all[0].cfg.ID, first, b.cfg.ID, sums)
		}
	}
}
