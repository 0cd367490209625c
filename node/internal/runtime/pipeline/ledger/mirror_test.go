package ledger

import (
	"context"
	"testing"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
)

// mirrorStep is a call of integration.mirror, or a function that runs between two.
type mirrorStep func(context.Context, *service.Call) error

// mirrorCall stores its result in out, unless that is nil.
func mirrorCall(args string, out *string) mirrorStep {
	return func(ctx context.Context, c *service.Call) error {
		result, err := c.Host(ctx, "integration.mirror", []byte(args))
		if out != nil {
			*out = string(result)
		}
		return err
	}
}

// mirrorAttempt runs an integration with the step changed. It stops instead of waiting for another run.
func (r *rig) mirrorAttempt(c *service.Call, steps ...mirrorStep) error {
	r.handle = func(ctx context.Context, c *service.Call) error {
		_, err := c.Host(ctx, "integration.begin", []byte(`{"name":"stock","remembers":true,"overwrites":true}`))
		for _, step := range steps {
			if err == nil {
				err = step(ctx, c)
			}
		}
		return err
	}
	c.Service = "stock.run"
	r.ledger.mu.Lock()
	isSecond := len(r.ledger.running) > 0
	r.ledger.mu.Unlock()
	control := &resumable.Run{Stopping: func() bool { return isSecond }}
	_, err := r.invoker.Invoke(resumable.With(r.t.Context(), c, control), c)
	return err
}

func jobRun(id string) *service.Call { return &service.Call{Job: &service.Job{Run: id}} }

func TestPartialWriteOutlastsARacingRun(t *testing.T) {
	r := newRig(t)
	var stale string
	start := mirrorCall(`{"start":true}`, nil)
	complete := []mirrorStep{start, mirrorCall(`{"write":{"t":1}}`, &stale), mirrorCall(`{"removed":true}`, nil)}
	race := func(context.Context, *service.Call) error {
		_ = r.mirrorAttempt(jobRun("1"), complete...) // it may wait or run; the direct call writes after it
		return nil
	}
	r.must(r.mirrorAttempt(&service.Call{}, start, race))
	for _, c := range [][2]string{{"2", `["t"]`}, {"3", `[]`}} {
		if r.must(r.mirrorAttempt(jobRun(c[0]), complete...)); stale != c[1] {
			t.Errorf("run %s: got the stale tables %s; want %s", c[0], stale, c[1])
		}
	}
}

func TestAnOvertakenRunWritesAgainInEachAttempt(t *testing.T) {
	r := newRig(t)
	var started string
	start, write := mirrorCall(`{"start":true}`, &started), mirrorCall(`{"write":{"t":1}}`, nil)
	r.must(r.mirrorAttempt(jobRun("1"), start, write))
	r.must(r.attempt(jobRun("1"), nil, nil, commitArgs{Marks: ids(0, 1)}).err)
	for i, c := range []struct {
		run   string
		steps []mirrorStep
		want  string
	}{
		{"1", []mirrorStep{start}, `{"mayRemove":true,"counted":true,"overtaken":false}`},
		{"2", []mirrorStep{start, write}, `{"mayRemove":true,"counted":false,"overtaken":false}`},
		{"1", []mirrorStep{start, write}, `{"mayRemove":true,"counted":false,"overtaken":true}`},
		{"1", []mirrorStep{start}, `{"mayRemove":true,"counted":true,"overtaken":true}`},
	} {
		if r.must(r.mirrorAttempt(jobRun(c.run), c.steps...)); started != c.want {
			t.Errorf("attempt %d: got %s; want %s", i, started, c.want)
		}
	}
}
