package consumer_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
)

// withDeadFile runs a test on a node where a.csv has failed; c is a call that resends it.
func withDeadFile(t *testing.T, test func(t *testing.T, n *node, c *service.Call)) {
	t.Helper()
	testkit.Bubble(t, func(t *testing.T) {
		i := &importer{do: func(*service.Call) error { return errors.New("broken") }}
		n := start(t, "a", t.TempDir(), i, `,"attempts":1,"file":{"settle":"0s"}`)
		write(t, filepath.Join(n.folder, "a.csv"), "no\n1\n")
		time.Sleep(time.Minute)
		wantFiles(t, n.folder, "failed/a.csv", "failed/a.csv.error.json")
		i.mu.Lock()
		id := i.messages[0].ID
		i.mu.Unlock()
		test(t, n, &service.Call{CID: "resend", Message: &service.Message{ID: id, Source: "orders"}})
	})
}

func TestResendSettlesFile(t *testing.T) {
	testkit.NoRerun(t)
	withDeadFile(t, func(t *testing.T, n *node, c *service.Call) {
		result := errors.New("still broken")
		run := func(context.Context, error) ([]byte, error) { return nil, result }
		if err := n.Resend(t.Context(), c, nil, run); err != nil || string(c.Input) != `[{"no":"1"}]` || c.Message.Meta["file"] == nil || c.Service != "orders.import" {
			t.Errorf("resend: %v with the call %+v", err, c)
		}
		wantFiles(t, n.folder, "failed/a.csv", "failed/a.csv.error.json")
		result = nil
		if err := n.Resend(t.Context(), c, nil, run); err != nil || len(n.Problems()) > 0 {
			t.Errorf("resend: %v, problems %v", err, n.Problems())
		}
		wantFiles(t, n.folder, "done/DAY/a.csv")
		if err := n.Resend(t.Context(), c, nil, run); !errors.Is(err, connector.ErrNotDead) {
			t.Errorf("resend of a settled file: %v", err)
		}
	})
}

// A stopping node neither closes the source under a resend nor returns its file to the inbox.
func TestStopDuringResend(t *testing.T) {
	testkit.NoRerun(t)
	withDeadFile(t, func(t *testing.T, n *node, c *service.Call) {
		go func() {
			_ = n.Resend(t.Context(), c, nil, func(ctx context.Context, _ error) ([]byte, error) { // the folder shows the result
				<-ctx.Done()
				return nil, ctx.Err()
			})
		}()
		wantFiles(t, filepath.Join(n.folder, "work"), "a/orders/a.csv")
		n.stop()
		wantFiles(t, n.folder, "failed/a.csv", "failed/a.csv.error.json")
	})
}

// Another node can discard the file, so one that no longer reads the folder must not report it.
func TestClosedSourceReportsNoFailedFile(t *testing.T) {
	withDeadFile(t, func(t *testing.T, n *node, _ *service.Call) {
		for _, want := range []int{0, 1} {
			n.takes.Store(want > 0)
			<-time.After(time.Minute) // fake time: the source closes or opens
			if got := n.Observe()[0].Dead; got != want || len(n.Problems()) != want {
				t.Errorf("got %d failed files and the problems %v, want %d", got, n.Problems(), want)
			}
		}
	})
}

func TestDiscardSettlesFile(t *testing.T) {
	withDeadFile(t, func(t *testing.T, n *node, c *service.Call) {
		n.takes.Store(false)
		if _, err := n.Discard(t.Context(), "orders", c.Message.ID); err == nil || !strings.Contains(err.Error(), "paused") {
			t.Errorf("discard on a drained node: %v", err)
		}
		<-time.After(time.Minute) // fake time: the source closes
		n.takes.Store(true)       // the source opens a moment later
		for _, want := range []bool{true, false} {
			if found, err := n.Discard(t.Context(), "orders", c.Message.ID); found != want || err != nil || len(n.Problems()) > 0 {
				t.Errorf("discard: %v, %v, problems %v, want %v", found, err, n.Problems(), want)
			}
		}
		wantFiles(t, n.folder, "discarded/DAY/a.csv", "discarded/DAY/a.csv.error.json")
	})
}
