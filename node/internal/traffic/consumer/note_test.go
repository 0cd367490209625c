package consumer_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/node/trace"
)

// noted has what was noted of each attempt.
type noted struct {
	mu  sync.Mutex
	all []string
}

// Take implements [trace.Sink].
func (n *noted) Take(e *trace.Exchange) {
	n.mu.Lock()
	defer n.mu.Unlock()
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
