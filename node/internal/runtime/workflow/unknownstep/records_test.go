package unknownstep

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/outcomes/outcomestest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

type fixedRun struct {
	Runs
	state string
	err   error
}

func (f fixedRun) Show(_ context.Context, workflow, id string, _ content.Permission) (workflowapi.WorkflowRunDetail, error) {
	if workflow != "w" || id != "a/1" {
		f.err = odb.Errorf(odb.NotFound, "", "", "no run")
	}
	return workflowapi.WorkflowRunDetail{WorkflowRun: workflowapi.WorkflowRun{State: f.state}}, f.err
}

// emptyLog has no failed messages.
type emptyLog struct{ outcomes.Messages }

func (emptyLog) FailedFiles(context.Context) func(string, string) bool {
	return func(string, string) bool { return false }
}

func (emptyLog) List(context.Context, messageapi.MessageQuery, content.Permission) (messageapi.Messages, error) {
	return messageapi.Messages{}, nil
}

func TestResultIsRetainedWhileItsRunIsOpen(t *testing.T) {
	cfg, now := outcomestest.Config(t), time.Now()
	cfg.Steps, cfg.Now = Steps{}, func() time.Time { return now }
	l, ctx := outcomes.New(cfg), t.Context()
	c := &service.Call{CID: odb.NewID(), Service: "s", Message: &service.Message{ID: "m", Source: "in"}}
	c.Channel, c.Message.Meta = "workflow", map[string]any{"workflow": map[string]any{"name": "w", "id": "a/1"}}
	for run, want := range map[fixedRun]bool{
		{state: "parked"}: true, {err: context.DeadlineExceeded}: true, {state: "done"}: false, {err: odb.Errorf(odb.NotFound, "", "", "pruned")}: false,
	} {
		now = time.Now()
		tracker := l.Track(c).(*outcomes.Tracker)
		tracker.Used("k", []byte("1"))
		tracker.End(ctx, true)
		now = now.AddDate(1, 0, 0)
		if err := l.Prune(ctx, emptyLog{}, IsOpen(run)); err != nil {
			t.Fatal(err)
		}
		if _, found, err := l.Track(c).(*outcomes.Tracker).Retained(ctx, "k"); err != nil || found != want {
			t.Errorf("%+v: retained %t, %v; want %t", run, found, err, want)
		}
	}
}
