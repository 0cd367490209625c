package http

import (
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// TestBreakerTrials: an open breaker allows one trial per period, and a failed trial reopens it.
func TestBreakerTrials(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		const period = 10 * time.Second
		b := newBreaker(odb.BreakerRules{Failures: 2, OpenFor: odb.Duration(period)})
		attempt := func(result outcome, want string) {
			t.Helper()
			done, err := b.allow()
			if err != nil {
				t.Fatal(err)
			}
			done(result)
			if got := b.state(); got != want {
				t.Fatalf("the breaker is %s, want %s", got, want)
			}
		}
		waitForTrial := func() {
			t.Helper()
			time.Sleep(period - time.Second)
			if _, err := b.allow(); err == nil || b.retryAfter() != time.Second {
				t.Fatalf("1s before the trial: allow() = %v, retry after %s", err, b.retryAfter())
			}
			time.Sleep(2 * time.Second)
			if got := b.state(); got != "half_open" {
				t.Fatalf("the breaker is %s, want half_open", got)
			}
		}
		attempt(failed, "closed")
		attempt(failed, "open")
		waitForTrial()
		attempt(failed, "open")
		waitForTrial()
		attempt(succeeded, "closed")
	})
}
