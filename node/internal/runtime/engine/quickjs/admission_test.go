package quickjs

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"

	"signalbox.internal/build/testkit"
)

const mib = 1 << 20

// callers starts calls in a synctest bubble, with a budget of 128 MiB.
type callers struct {
	admission
	t        *testing.T
	siblings int
	ticketMu sync.Mutex
	running  map[*lane][]*ticket
}

func inBubble(t *testing.T, test func(c *callers)) {
	testkit.Bubble(t, func(t *testing.T) {
		test(&callers{admission: admission{budget: 128 * mib}, t: t, running: map[*lane][]*ticket{}})
	})
}

// start starts n calls, which wait for a host operation once admitted, and returns how many of the lane run.
func (c *callers) start(l *lane, n int, size int64) int {
	for range n {
		go func() {
			if k, err := c.enter(c.t.Context(), l, &c.siblings, size); err == nil {
				c.pause(k, size)
				c.ticketMu.Lock()
				defer c.ticketMu.Unlock()
				c.running[l] = append(c.running[l], k)
			}
		}()
	}
	synctest.Wait()
	return len(c.running[l])
}

func (c *callers) finish(l *lane, n int) {
	for range n {
		c.ticketMu.Lock()
		k := c.running[l][0]
		c.running[l] = c.running[l][1:]
		c.ticketMu.Unlock()
		c.resume(k)
		c.leave(k)
		synctest.Wait()
	}
}

func (c *callers) want(what string, got, want int) {
	c.t.Helper()
	if got != want {
		c.t.Errorf("%s: %d calls run, want %d", what, got, want)
	}
}

func TestSlowServicesLeaveCapacity(t *testing.T) {
	inBubble(t, func(c *callers) {
		c.want("first slow service", c.start(&lane{}, 200, mib), 112)
		for _, want := range []int{4, 4, 1, 1} {
			c.want("another slow service", c.start(&lane{}, 200, mib), want)
		}
		c.want("idle service", c.start(&lane{}, 1, 5*mib), 1)
	})
}

func TestLargeCallIsNotStarved(t *testing.T) {
	inBubble(t, func(c *callers) {
		var busy, large lane
		c.start(&busy, 500, mib)
		c.want("large call", c.start(&large, 1, 32*mib), 0)
		c.want("small call behind it", c.start(&lane{}, 1, mib), 1)
		c.finish(&busy, 33)
		c.want("large call", len(c.running[&large]), 1)
	})
}

func TestFreeSlotGoesToLeastBusyService(t *testing.T) {
	inBubble(t, func(c *callers) {
		var busy, other lane
		c.maxPackage = 4
		c.want("busy service", c.start(&busy, 50, mib), 4)
		c.want("other service", c.start(&other, 1, mib), 0)
		c.finish(&busy, 1)
		c.want("other service", len(c.running[&other]), 1)
	})
}

func TestMeasuredMemoryCounts(t *testing.T) {
	inBubble(t, func(c *callers) {
		var l lane
		c.start(&l, 1, mib)
		nested := c.join(c.running[&l][0].tree, mib)
		c.pause(nested, 100*mib)
		c.want("beside a call tree of 101 MiB", c.start(&l, 20, mib), 12)
		c.resume(nested)
		c.leave(nested)
		c.finish(&l, 1)
		c.want("while calls are expected to need 26 MiB", c.start(&l, 20, mib), 23)
	})
}

func TestComputingCallsAreLimited(t *testing.T) {
	a, l, siblings := &admission{budget: 1 << 40}, &lane{}, 0
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	var last *ticket
	for range maxComputing {
		last, _ = a.enter(ended, l, &siblings, mib)
	}
	if _, err := a.enter(ended, l, &siblings, mib); err == nil {
		t.Fatalf("more than %d calls run script", maxComputing)
	}
	a.pause(last, mib)
	if _, err := a.enter(ended, l, &siblings, mib); err != nil {
		t.Errorf("no call starts while one waits: %v", err)
	}
}

// Whatever calls do, and wherever they are canceled, all of them end and nothing stays charged.
func TestAdmissionBalances(t *testing.T) {
	r := testkit.Rand(t)
	a, lanes, siblings := &admission{budget: 32 * mib, maxNode: 20}, make([]lane, 4), 0
	var wg sync.WaitGroup
	for range 2000 {
		l, size, growth, canceled := &lanes[r.IntN(len(lanes))], mib<<r.IntN(7), r.Int64N(4*mib), r.IntN(4) == 0
		ctx, cancel := context.WithTimeout(t.Context(), testkit.Patience)
		wg.Go(func() {
			defer cancel()
			k, err := a.enter(ctx, l, &siblings, int64(size))
			if err != nil {
				if !canceled {
					t.Error(err)
				}
				return
			}
			a.pause(k, growth)
			nested := a.join(k.tree, growth)
			wg.Go(func() { a.leave(nested) })
			a.resume(k)
			a.leave(k)
		})
		if canceled {
			cancel()
		}
	}
	wg.Wait()
	if a.used != 0 || a.calls != 0 || siblings != 0 || len(a.waiting) != 0 {
		t.Errorf("left over: %d bytes, %d calls, %d of the package, %d queues", a.used, a.calls, siblings, len(a.waiting))
	}
	for i := range lanes {
		if l := &lanes[i]; l.held != 0 || l.computing != 0 {
			t.Errorf("left over in a lane: %d bytes, %d computing", l.held, l.computing)
		}
	}
}
