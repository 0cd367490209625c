package ledger

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// slowCursors reports a timeout for the next writes, and applies those whose element of timeouts is true.
type slowCursors struct {
	*rig
	timeouts  []bool
	onTimeout func()
}

func (s *slowCursors) WriteCursor(ctx context.Context, name string, fence odb.Lease, entries []odb.CursorEntry) error {
	if len(s.timeouts) == 0 {
		return s.rig.WriteCursor(ctx, name, fence, entries)
	}
	if s.timeouts[0] {
		s.must(s.rig.WriteCursor(ctx, name, fence, entries))
	}
	s.timeouts = s.timeouts[1:]
	s.onTimeout()
	return context.DeadlineExceeded
}

func TestCommitIsRetriedAfterATimeout(t *testing.T) {
	r := newRig(t)
	r.ledger.cfg.Cursors = &slowCursors{rig: r, timeouts: []bool{false, true}, onTimeout: func() {}}
	r.must(r.attempt(r.message("1"), nil, nil, store.Commit{Marks: ids(0, 3)}).err)
	r.restart()
	if got := r.attempt(r.message("1"), nil, ids(0, 5)); got.marked != 3 {
		t.Errorf("got %+v; want 3 delivered records", got)
	}
}

// The file's first header is stored despite its timeout. The call is canceled during the timeout of its marks.
func TestCanceledCommitIsStoredBeforeTheNextAttempt(t *testing.T) {
	r := newRig(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	slow := &slowCursors{rig: r, timeouts: []bool{true, false}}
	slow.onTimeout = func() {
		r.now = r.now.Add(time.Second)
		if len(slow.timeouts) == 0 {
			cancel()
		}
	}
	r.ledger.cfg.Cursors = slow
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, err := r.ledger.Store(ctx, c).Begin(store.Start{Name: "stock"})
		r.must(err)
		return r.ledger.Store(ctx, c).Commit(store.Commit{Marks: ids(0, 3)})
	}
	c := r.file("a.csv/1", 1)
	c.Service = "stock.run"
	if _, err := r.invoker.Invoke(ctx, c); err == nil {
		t.Fatal("the commit was retried after the call was canceled")
	}
	if got := r.attempt(r.file("a.csv/1", 1), nil, ids(0, 5)); got.marked != 3 {
		t.Errorf("got %+v; want 3 delivered records", got)
	}
}
