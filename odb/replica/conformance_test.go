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

// TestConformance runs the store conformance suite on a group of three. A test's first store is a
// follower and its second the leader. Finally, all replicas must have the same rows.
func TestConformance(t *testing.T) {
	testkit.Sequential(t)
	odbtest.Run(t, groupsOfThree())
}

// TestContention repeats the concurrent part of the conformance suite for the race detector.
func TestContention(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	cfg := groupsOfThree()
	cfg.Concurrent = true
	odbtest.Run(t, cfg)
}

func groupsOfThree() odbtest.Config {
	var groups sync.Map // nodes by a test's store
	return odbtest.Config{
		Random: 30,
		Open: func(t testing.TB) odb.Store {
			all := newGroup(t, steady)
			leader := leaderOf(t, all)
			all[0], all[leader] = all[leader], all[0]
			groups.Store(all[1].Store, all)
			return all[1].Store
		},
		Again: func(_ testing.TB, s odb.Store) odb.Store { return groupOf(&groups, s)[0].Store },
		Check: func(t testing.TB, s odb.Store) { requireSameRows(t, groupOf(&groups, s)) },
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
