// Package drain decides which running work a node must finish before it stops or hands over to
// another process. It cancels nothing.
package drain

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/backoff"
)

const (
	// MaxItems limits the items of a node's report.
	MaxItems = 20
	// pollEvery is how often [Hold.Await] checks the remaining work.
	pollEvery = 50 * time.Millisecond
)

// Tracker reports a node's running work. The zero value is ready for concurrent use.
type Tracker struct {
	Work  service.Work
	holds atomic.Int64
}

// Report returns all running work. The caller must determine accepting before the call. requests is the
// load balancer's count, which includes those that are not in a service at the moment.
func (t *Tracker) Report(accepting bool, requests int64) *base.RunningWork {
	items := t.Work.Items(func(task *service.Task, _ time.Time) bool { return !accepting || task.Kind != base.WorkSource })
	for _, item := range items {
		if item.Kind == base.WorkRequest {
			requests -= item.Count
		}
	}
	if requests > 0 {
		items = append(items, base.WorkItem{Kind: base.WorkRequest, Count: requests})
	}
	return summarize(items)
}

// summarize omits open sources while anything else runs, because they are only waiting for it.
func summarize(items []base.WorkItem) *base.RunningWork {
	isSource := func(item base.WorkItem) bool { return item.Kind == base.WorkSource }
	if others := slices.DeleteFunc(slices.Clone(items), isSource); len(others) > 0 {
		items = others
	}
	w := &base.RunningWork{Items: items[:min(len(items), MaxItems)]}
	for _, item := range items {
		w.Count += item.Count
	}
	return w
}

// Held reports whether a [Hold] is active. The node must then start only [service.Task.Live] work.
func (t *Tracker) Held() bool { return t.holds.Load() > 0 }

// Hold stops the node from starting background work before a handover. Unlike a drained node, it
// continues to serve requests, because no other node may be there to serve them.
type Hold struct {
	tracker *Tracker
	since   time.Time
	release func()
}

// Hold starts a hold. The caller must release it.
func (t *Tracker) Hold() *Hold {
	t.holds.Add(1)
	return &Hold{tracker: t, since: time.Now(), release: sync.OnceFunc(func() { t.holds.Add(-1) })}
}

// Release ends the hold. It is idempotent, and does nothing for nil.
func (h *Hold) Release() {
	if h != nil {
		h.release()
	}
}

// Age returns the time since the hold started.
func (h *Hold) Age() time.Duration { return time.Since(h.since) }

// Remaining returns the work that the handover must wait for. It omits live work that started during the
// hold, or a busy node would never be ready.
func (h *Hold) Remaining() *base.RunningWork {
	return summarize(h.tracker.Work.Items(func(task *service.Task, since time.Time) bool {
		return !task.Live || task.Kind != base.WorkSource && since.Before(h.since)
	}))
}

// Await waits until no work remains. After the timeout, its error names the work, without details.
func (h *Hold) Await(ctx context.Context, timeout time.Duration) error {
	for {
		work := h.Remaining()
		switch {
		case work.Count == 0:
			return nil
		case h.Age() > timeout:
			return fmt.Errorf("the node still had running work after %s: %s", timeout, work.Summary(MaxItems).Describe())
		case !backoff.Sleep(ctx, pollEvery):
			return fmt.Errorf("the node stopped while it was waiting for running work: %w", ctx.Err())
		}
	}
}
