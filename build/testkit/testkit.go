// Package testkit has what tests of many packages need: tiers, seeds, reserved ports, waiting
// for a condition, a concurrent text buffer, certificates, the go command, and inputs for Go's test cache.
package testkit

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"
)

// Patience is how long a fact is awaited: long enough for a busy machine, since a test that
// passes waits no longer than the fact takes.
const Patience = time.Minute

// Eventually waits until a fact holds and ends the test when it does not come.
func Eventually(tb testing.TB, fact string, holds func() bool) {
	tb.Helper()
	unmet := errors.New(fact)
	Succeeds(tb, func() error {
		if holds() {
			return nil
		}
		return unmet
	})
}

// The bounds of the pause between two checks.
const minPause, maxPause = 10 * time.Millisecond, 200 * time.Millisecond

// Succeeds polls check until it returns nil. After [Patience] it ends the test with the last error.
// In a long wait, it repeats an expensive check, such as a request to a node, less often,
// except in the bench tier, which measures the wait.
func Succeeds(tb testing.TB, check func() error) {
	tb.Helper()
	for began := time.Now(); ; {
		before := time.Now()
		err := check()
		if err == nil {
			return
		}
		cost, waited := time.Since(before), time.Since(began)
		if waited > Patience {
			tb.Fatalf("not within %s: %v", Patience, err)
		}
		pause := minPause
		if !In(Bench) {
			pause = max(pause, min(50*cost, waited/10, maxPause))
		}
		<-time.After(pause) // the polling interval
	}
}

// Buffer is text that any goroutine may write and read, such as a log. Its zero value is ready.
type Buffer struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write implements io.Writer.
func (b *Buffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

// String returns all that was written so far.
func (b *Buffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
