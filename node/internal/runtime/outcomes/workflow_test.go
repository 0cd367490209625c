package outcomes

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/odb"
)

type fixedRun struct {
	Runs
	state string
	err   error
}

func (f fixedRun) Show(_ context.Context, workflow, id string, _ content.Permission) (api.WorkflowRunDetail, error) {
	if workflow != "w" || id != "a/1" {
		f.err = odb.Errorf(odb.NotFound, "", "", "no run")
	}
	return api.WorkflowRunDetail{WorkflowRun: api.WorkflowRun{State: f.state}}, f.err
}

func TestResultIsRetainedWhileItsRunIsOpen(t *testing.T) {
	l, c, ctx := newLedger(openODB(t), t.TempDir()), delivery(), t.Context()
	c.Channel, c.Message.Meta = "workflow", map[string]any{"workflow": map[string]any{"name": "w", "id": "a/1"}}
	for run, want := range map[fixedRun]bool{
		{state: "parked"}: true, {err: context.DeadlineExceeded}: true, {state: "done"}: false, {err: odb.Errorf(odb.NotFound, "", "", "pruned")}: false,
	} {
		l.cfg.Now = time.Now
		tracker := l.Track(c).(*Tracker)
		tracker.Used("k", []byte("1"))
		tracker.End(ctx, true)
		l.cfg.Now = func() time.Time { return time.Now().AddDate(1, 0, 0) }
		if err := l.Prune(ctx, fixedLog{}, run); err != nil {
			t.Fatal(err)
		}
		if _, found, err := l.Track(c).(*Tracker).Retained(ctx, "k"); err != nil || found != want {
			t.Errorf("%+v: retained %t, %v; want %t", run, found, err, want)
		}
	}
}
