package backoff

import (
	"context"
	"math"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

func TestDelays(t *testing.T) {
	for name, c := range map[string]struct {
		policy Policy
		want   []time.Duration // the last one repeats
	}{
		"doubles":         {Policy{5, 60}, []time.Duration{5, 10, 20, 40, 60}},
		"odd limit":       {Policy{1, 5}, []time.Duration{1, 2, 4, 5}},
		"first above max": {Policy{9, 4}, []time.Duration{4}},
		"no delay":        {Policy{0, 4}, []time.Duration{0}},
		"no overflow":     {Policy{1 << 61, math.MaxInt64}, []time.Duration{1 << 61, 1 << 62, math.MaxInt64}},
	} {
		var next time.Duration
		for n := range 200 {
			next = c.policy.Next(next)
			if delay, want := c.policy.Delay(n), c.want[min(n, len(c.want)-1)]; delay != want || next != want {
				t.Fatalf("%s, retry %d: Delay = %d and Next = %d, want %d", name, n, delay, next, want)
			}
		}
		if got := c.policy.Delay(-1); got != c.want[0] {
			t.Errorf("%s: Delay(-1) = %d, want %d", name, got, c.want[0])
		}
	}
}

func TestSleep(t *testing.T) {
	for name, c := range map[string]struct {
		sleep, cancel, wake, took time.Duration
		want                      bool
	}{
		"elapses":            {sleep: 1, cancel: 9, wake: 9, took: 1, want: true},
		"canceled":           {sleep: 9, cancel: 2, wake: 9, took: 2},
		"woken":              {sleep: 9, cancel: 9, wake: 3, took: 3, want: true},
		"no delay":           {cancel: 9, wake: 9, want: true},
		"no delay, canceled": {wake: 9},
	} {
		testkit.Bubble(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.cancel)
			defer cancel()
			wake, stop := context.WithTimeout(t.Context(), c.wake)
			defer stop()
			start := time.Now()
			if got := SleepOr(ctx, c.sleep, wake.Done()); got != c.want || time.Since(start) != c.took {
				t.Errorf("%s: got %t after %s, want %t after %s", name, got, time.Since(start), c.want, c.took)
			}
		})
	}
}
