package readings

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/odb"
)

func start(t *testing.T) *Queue {
	t.Helper()
	channel := connector.Subscription{Named: odb.Named[*odb.ChannelSpec]{S: &odb.ChannelSpec{MaxBody: 100}}}
	return Start(t.Context(), channel, slog.New(slog.DiscardHandler), func(ctx context.Context, _ *Queue) { <-ctx.Done() })
}

func TestFullQueueReportsItsLoss(t *testing.T) {
	t.Parallel()
	q := start(t)
	for range maxMessages + 2 {
		q.Add([]byte("1"))
	}
	if got := q.Inspect(t.Context()); len(got) != 1 || !strings.HasPrefix(got[0].Reason, "2 readings were dropped") {
		t.Errorf("got %v, want 2 dropped readings", got)
	}
	d, _ := q.Next(t.Context())
	if d.Settle(t.Context(), connector.Done, nil); !q.Add([]byte("1")) {
		t.Error("a settled message has not freed its capacity")
	}
	if err := q.Close(); err == nil {
		t.Error("Close has not reported the unsettled readings")
	}
}

func TestStalledDrainFailsTheRest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := start(t)
		q.Add([]byte("1"))
		q.Add([]byte("2"))
		drained := make(chan struct{})
		go func() { q.Drain(t.Context(), nil); close(drained) }()
		d, _ := q.Next(t.Context())
		<-d.Revoked
		d.Settle(t.Context(), connector.Returned, nil)
		for _, want := range []string{"1", "2"} {
			if d, _ = q.Next(t.Context()); string(d.Body) != want || d.Fault == nil || d.Fault.Code != connector.CodeChannelStopped {
				t.Errorf("got %+v, want %s as a dead letter", d, want)
			}
			d.Settle(t.Context(), connector.Dead, nil)
		}
		<-drained
		if err := q.Close(); err != nil {
			t.Error(err)
		}
	})
}
