package workflow

import (
	"context"
	"encoding/json"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// progress is a run as a service reads it.
type progress struct {
	Workflow string                     `json:"workflow"`
	ID       string                     `json:"id"`
	State    odb.WorkflowState          `json:"state"`
	Finished bool                       `json:"finished"`
	Step     string                     `json:"step"`
	Reason   string                     `json:"reason"`
	Awaits   []string                   `json:"awaits"`
	Ask      string                     `json:"ask"`
	Result   json.RawMessage            `json:"result"`
	Error    *workflowapi.WorkflowError `json:"error"`
	Version  int64                      `json:"version"`
	Started  time.Time                  `json:"started"`
	Updated  time.Time                  `json:"updated"`
}

// loadCurrent loads a started run, and follows its moves.
func (m *Runner) loadCurrent(ctx context.Context, workflow, id string) (*run, error) {
	r, err := m.loadStarted(ctx, digest(workflow, id))
	for moves := 0; err == nil && r.MovedTo != "" && moves < maxMoves; moves++ {
		r, err = m.loadStarted(ctx, digest(r.MovedTo, id))
	}
	return r, err
}

// opRead returns a run's progress, or null if it has not started or was deleted.
func (m *Runner) opRead(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	const what = "cannot read the run"
	var a struct{ Workflow, Run string }
	if err := service.DecodeArgs("workflow.read", args, &a); err != nil {
		return nil, err
	}
	r, err := m.loadCurrent(ctx, a.Workflow, a.Run)
	if odb.KindOf(err) == odb.NotFound {
		return json.RawMessage("null"), nil
	} else if err != nil {
		return nil, operationError(what, odb.Errorf(odb.Unavailable, "read run", a.Run, "%w", err))
	}
	c.NoteUse(service.UseService, a.Workflow, nil)
	return progress{
		Workflow: r.Workflow,
		ID:       r.ID,
		State:    r.State,
		Finished: r.State.Finished(),
		Step:     r.Step,
		Reason:   r.Reason,
		Awaits:   append([]string{}, r.awaits()...),
		Ask:      r.question(),
		Result:   orNull(r.result()),
		Error:    r.Error,
		Version:  r.Version,
		Started:  r.Started.UTC(),
		Updated:  r.Updated.UTC(),
	}, nil
}
