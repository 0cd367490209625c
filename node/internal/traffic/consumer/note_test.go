package consumer_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/node/trace"
)

// noted has what was noted of each attempt.
type noted struct {
	mu  sync.Mutex
	all []string

	newest   time.Time // the latest start of a failed attempt
	retrying bool      // whether that attempt will be retried
}

// Take implements [trace.Sink].
func (n *noted) Take(e *trace.Exchange) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if e.Fault.Code != "" && !e.At.Before(n.newest) {
		n.newest, n.retrying = e.At, e.Retrying
	}
	file, _, _ := strings.Cut(e.Source, "/")
	n.all = append(n.all, fmt.Sprintf("%s, attempt %d: %d %s", file, e.Attempt, e.Status, e.Fault.Code))
}

func (n *noted) want(t *testing.T, all ...string) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	if slices.Sort(n.all); !slices.Equal(n.all, all) {
		t.Errorf("noted is %q, not %q", n.all, all)
	}
}
