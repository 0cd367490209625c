package consumer_test

import (
	"strconv"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func wantGaps(t *testing.T, r *rig, want ...string) {
	t.Helper()
	var got []string
	for _, gap := range r.Observe()[0].SourceGaps {
		got = append(got, gap.Reason)
	}
	wantList(t, "gaps", got, want...)
}

func TestGapOutlivesItsNodeAndAnOutage(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b := newStore("a", "b"), &broker{}
		finder := run(t, "a", s, b, slow(0), "")
		pass(time.Second)
		finder.link.cut.Store(true)
		for range 2 {
			b.subscriptions()[0].ReportGap("the session is gone")
		}
		finder.apply(map[string]string{"channel/orders": brokerChannel(`,"attempts":2`)})
		pass(time.Minute)
		finder.wantProblem("the session is gone")
		finder.link.cut.Store(false)
		pass(5 * time.Second)
		finder.stop()

		other := run(t, "b", s, b, slow(0), "")
		writes := s.written()
		pass(23 * time.Hour)
		wantGaps(t, other, "the session is gone")
		pass(2 * time.Hour)
		wantGaps(t, other)
		if n := s.written() - writes; n > 0 {
			t.Errorf("a node that found no gap made %d writes", n)
		}
	})
}

func TestSharedCursorLosesNoUpdate(t *testing.T) {
	testkit.Bubble(t, func(t *testing.T) {
		s, b := newStore("a", "b"), &broker{}
		run(t, "a", s, b, slow(0), "")
		run(t, "b", s, b, slow(0), "")
		pass(time.Second)
		nodes := b.subscriptions()
		check(t, nodes[0].Shared.Update(t.Context(), "couna", func([]byte) ([]byte, error) { return []byte("a neighbor"), nil }))
		var updates sync.WaitGroup
		for i := range 10 {
			updates.Go(func() {
				err := nodes[i%2].Shared.Update(t.Context(), "count", func(stored []byte) ([]byte, error) {
					n, _ := strconv.Atoi(string(stored))
					<-time.After(time.Second) // the others try meanwhile
					return []byte(strconv.Itoa(n + 1)), nil
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		updates.Wait()
		if got, err := nodes[0].Shared.Get(t.Context(), "count"); string(got) != "10" || err != nil {
			t.Errorf("the count is %s, %v; want 10", got, err)
		}
	})
}
