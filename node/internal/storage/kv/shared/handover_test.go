package shared_test

import (
	"context"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
)

// When the holder stops, the other nodes' writes wait for its successor and are applied once.
func TestHandoverFailsNoCall(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	first, followers := holder(t, nodes(t, generousLag, "a", "b", "c")...)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var confirmed atomic.Int64
	var writers sync.WaitGroup
	for _, n := range followers {
		writers.Go(func() {
			for ctx.Err() == nil {
				if _, err := n.Do(t.Context(), []string{"INCRBY", "n", "1"}); err != nil {
					t.Errorf("%s: %v", n.Name, err)
					return
				}
				confirmed.Add(1)
			}
		})
	}
	progress := func() {
		before := confirmed.Load()
		testkit.Eventually(t, "writes are confirmed", func() bool { return confirmed.Load() > before+10 || t.Failed() })
	}
	progress()
	first.stop()
	progress()
	stop()
	writers.Wait()
	followers[0].expect(t, "n", strconv.FormatInt(confirmed.Load(), 10))
}
