package state_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
)

func TestLock(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	var last int64
	r.do(func(c *sdk.Ctx) {
		l := good(c.Lock("stock/7", 0))(t)
		if last = l.Fence; last < 1 || !good(l.Held())(t) {
			t.Errorf("the lock is %+v", l)
		}
		if err := r.call(func(c *sdk.Ctx) error { _, err := c.Lock("stock/7", 10*time.Millisecond); return err }); code(err) != "lock.held" {
			t.Errorf("while it is held: %v", err)
		}
		if _, err := c.Lock("stock/7", 0); code(err) != "lock.own" {
			t.Errorf("by the call itself: %v", err)
		}
		if !good(l.Release())(t) || good(l.Release())(t) || good(l.Held())(t) {
			t.Error("it is not released, or twice")
		}
		good(c.Lock("stock/7", 0))(t)
	}) // its end gives it back
	if err := r.call(func(c *sdk.Ctx) error { good(c.Lock("stock/7", 0))(t); panic("oh") }); code(err) != "internal" {
		t.Error(err)
	}
	r.do(func(c *sdk.Ctx) {
		if l := good(c.Lock("stock/7", 0))(t); l.Fence != last+3 {
			t.Errorf("the fourth holder has the number %d after %d", l.Fence, last)
		}
		for _, name := range []string{"", " x", string(make([]byte, 91))} {
			if _, err := c.Lock(name, 0); code(err) != "invalid_arguments" {
				t.Errorf("a lock called %q: %v", name, err)
			}
		}
	})
}

func TestLockByMany(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, "")
	var inside atomic.Int64
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			r.do(func(c *sdk.Ctx) {
				good(c.Lock("one", time.Minute))(t)
				if n := inside.Add(1); n != 1 {
					t.Errorf("%d calls hold the lock", n)
				}
				inside.Add(-1)
			})
		})
	}
	wg.Wait()
}
