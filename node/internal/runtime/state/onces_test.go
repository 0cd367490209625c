package state_test

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/sdk"
)

func TestOnce(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, "")
	var done atomic.Int64
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			r.do(func(c *sdk.Ctx) {
				v := good(sdk.Once(c, "pay/7", sdk.OnceOptions{Wait: time.Minute}, func() (int64, error) { return done.Add(1), nil }))(t)
				if v != 1 {
					t.Errorf("the answer is %d", v)
				}
			})
		})
	}
	wg.Wait()
	if n := done.Load(); n != 1 {
		t.Errorf("it was done %d times", n)
	}
}

func TestOnceThatFails(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, "")
	r.do(func(c *sdk.Ctx) {
		do := func(key string, o sdk.OnceOptions, fault error) (string, error) {
			return sdk.Once(c, key, o, func() (string, error) { return "done", fault })
		}
		if _, err := do("a", sdk.OnceOptions{}, errors.New("refused")); err == nil || err.Error() != "refused" {
			t.Errorf("the error is %v", err)
		}
		if v := good(do("a", sdk.OnceOptions{}, nil))(t); v != "done" {
			t.Errorf("after it failed: %q", v)
		}
		if _, err := do("b", sdk.OnceOptions{}, sdk.Errorf(504, "timeout", "no answer")); code(err) != "timeout" {
			t.Errorf("the error is %v", err)
		}
		if _, err := do("b", sdk.OnceOptions{Wait: testkit.Patience}, nil); code(err) != "once.lost" {
			t.Errorf("when nobody knows: %v", err)
		}
		if v := good(do("b", sdk.OnceOptions{Again: true}, nil))(t); v != "done" {
			t.Errorf("done again: %q", v)
		}
		long := strings.Repeat("x", 1<<20)
		for _, want := range []string{"", "once.no_answer"} {
			v, err := sdk.Once(c, "c", sdk.OnceOptions{}, func() (string, error) { return long, nil })
			if code(err) != want || want == "" && v != long {
				t.Errorf("a long answer: %.100v, want %q", err, want)
			}
		}
		_, err := sdk.Once(c, "d", sdk.OnceOptions{}, func() (string, error) { return do("d", sdk.OnceOptions{}, nil) })
		if code(err) != "once.own" {
			t.Errorf("work that waits for itself: %v", err)
		}
	})
	// A call that ends half-way leaves work of which nobody knows.
	_ = r.call(func(c *sdk.Ctx) error {
		_, err := sdk.Once(c, "e", sdk.OnceOptions{}, func() (string, error) { panic("oh") })
		return err
	})
	r.do(func(c *sdk.Ctx) {
		if _, err := sdk.Once(c, "e", sdk.OnceOptions{}, func() (string, error) { return "", nil }); code(err) != "once.lost" {
			t.Errorf("after a call that ended half-way: %v", err)
		}
	})
}
