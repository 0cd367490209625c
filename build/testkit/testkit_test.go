package testkit_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
)

// ended is a test that notes how it failed instead of ending.
type ended struct {
	testing.TB
	said string
}

func (*ended) Helper() {}

func (e *ended) Fatalf(format string, args ...any) {
	e.said = fmt.Sprintf(format, args...)
	panic(e)
}

func TestEventually(t *testing.T) {
	t.Parallel()
	testkit.Bubble(t, func(t *testing.T) {
		begun := time.Now()
		testkit.Eventually(t, "a second has passed", func() bool { return time.Since(begun) >= time.Second })
		if took := time.Since(begun); took > 2*time.Second {
			t.Errorf("the fact was seen after %s", took)
		}
		e := &ended{TB: t}
		func() {
			defer func() { _ = recover() }()
			testkit.Eventually(e, "the moon is cheese", func() bool { return false })
		}()
		if e.said != "not within 1m0s: the moon is cheese" {
			t.Errorf("a fact that never comes ends the test with %q", e.said)
		}
	})
}

func TestExpensiveChecksAreRepeatedLessOften(t *testing.T) {
	t.Setenv(testkit.TierVariable, string(testkit.Unit))
	testkit.Bubble(t, func(t *testing.T) {
		checks := func(cost time.Duration) (n int) {
			began := time.Now()
			testkit.Eventually(t, "ten seconds have passed", func() bool {
				n++
				<-time.After(cost) // the cost of the check
				return time.Since(began) >= 10*time.Second
			})
			return n
		}
		if cheap, expensive := checks(0), checks(5*time.Millisecond); cheap < 1000 || expensive > 100 {
			t.Errorf("%d cheap and %d expensive checks, want at least 1000 and at most 100", cheap, expensive)
		}
	})
}

func TestBuffer(t *testing.T) {
	t.Parallel()
	var b testkit.Buffer
	var all sync.WaitGroup
	for range 10 {
		all.Go(func() { _, _ = b.Write([]byte("x\n")) })
	}
	all.Wait()
	if got := b.String(); len(got) != 20 {
		t.Errorf("of ten lines there is %q", got)
	}
}
