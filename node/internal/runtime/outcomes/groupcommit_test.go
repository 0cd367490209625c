package outcomes

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// Two callers claim each key while a transaction is open, so the conflicts are in one group with valid changes.
func TestGroupedChangesHaveTheirOwnResults(t *testing.T) {
	const keys = 50
	db := openODB(t)
	var transactions atomic.Int64
	g := &groupCommit{turn: make(chan struct{}, 1), store: func(ctx context.Context, changes ...odb.OnceChange) error {
		transactions.Add(1)
		return db.ChangeOnces(ctx, changes)
	}}
	claimAll := func(holders ...string) (winners *sync.Map) {
		winners = &sync.Map{}
		var all sync.WaitGroup
		g.turn <- struct{}{}
		for i := range keys * len(holders) {
			claim := odb.Once{Key: fmt.Sprint(len(holders), "/", i/len(holders)), Holder: holders[i%len(holders)], State: odb.OnceDone, Left: Forever}
			all.Go(func() {
				err := g.commit(t.Context(), odb.OnceChange{To: claim, Holders: []string{claim.Holder}})
				if err == nil {
					winners.Store(claim.Key+claim.Holder, true)
				} else if odb.KindOf(err) != odb.Conflict {
					t.Error(err)
				}
			})
		}
		testkit.Eventually(t, "all changes wait", func() bool {
			g.mu.Lock()
			defer g.mu.Unlock()
			return len(g.waiting) == keys*len(holders)
		})
		<-g.turn
		all.Wait()
		return winners
	}

	claimAll("a")
	if n := transactions.Load(); n != 1 {
		t.Errorf("%d changes took %d transactions; want 1", keys, n)
	}

	winners := claimAll("a", "b")
	stored, err := db.ListOnces(t.Context(), odb.OnceQuery{After: "2", Limit: 1000})
	if err != nil || len(stored) != keys {
		t.Fatalf("stored %d records, %v; want %d", len(stored), err, keys)
	}
	for _, o := range stored {
		if _, won := winners.LoadAndDelete(o.Key + o.Holder); !won {
			t.Errorf("%s holds %s, but got an error", o.Holder, o.Key)
		}
	}
	for claim := range winners.Range {
		t.Errorf("the claim %s succeeded, but is not stored", claim)
	}
}
