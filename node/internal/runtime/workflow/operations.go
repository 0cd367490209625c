package workflow

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/odb"
)

const (
	// maxBacklog is the number of due wake-ups at which new runs are rejected.
	maxBacklog = 1_000_000
	// rowBytes estimates the disk space of a run or signal without its content.
	rowBytes = 1024

	codeNotFound = "workflow.not_found"
	codeFinished = "workflow.finished"
)

// Operations returns the host operations that start and signal runs.
func (m *Runner) Operations() map[string]service.Operation {
	return map[string]service.Operation{"workflow.start": m.opStart, "workflow.signal": m.opSignal}
}

type started struct {
	Workflow     string            `json:"workflow"`
	ID           string            `json:"id"`
	State        odb.WorkflowState `json:"state"`
	Started      bool              `json:"started"`
	InputDiffers bool              `json:"input_differs,omitempty"`
}

func (m *Runner) opStart(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	var a struct{ ID *string }
	if err := service.DecodeArgs("workflow.start", args, &a); err != nil {
		return nil, err
	}
	if earlier, err := m.startedBefore(ctx, c, a.ID); err != nil {
		return nil, operationError("cannot start "+c.Service, err)
	} else if earlier != nil {
		c.Exchange.Track(trace.Key{Name: runKey, Value: earlier.ID})
		return *earlier, nil
	}
	if a.ID == nil {
		id, former := m.defaultID(c, c.Service, string(c.Input))
		id, err := m.runID(ctx, c, id, former)
		if err != nil {
			return nil, operationError("cannot start "+c.Service, err)
		}
		a.ID = &id
	}
	out, err := m.start(ctx, c, *a.ID)
	if err != nil {
		return nil, operationError("cannot start "+c.Service, err)
	}
	outcomes.Of(c).UseID(digest(out.Workflow, out.ID))
	c.Exchange.Track(trace.Key{Name: runKey, Value: out.ID})
	return out, nil
}

func (m *Runner) start(ctx context.Context, c *service.Call, id string) (started, error) {
	out := started{Workflow: c.Service, ID: id, State: odb.WorkflowRunning}
	if err := errors.Join(checkName("the run's ID", id), checkValue("the input", c.Input)); err != nil {
		return out, err
	}
	if backlog, _ := m.cfg.Queue.Backlog(); backlog >= maxBacklog {
		return out, capacityError(fmt.Sprintf("%d runs are waiting for a node", backlog))
	}
	if err := m.admit(ctx, len(c.Input)); err != nil {
		return out, err
	}
	r := m.newRun(c, id)
	retained, err := outcomes.Of(c).RetainsID(ctx, r.Key)
	if err != nil {
		return out, odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
	}
	if !retained {
		if err := m.save(ctx, r, true); !errors.Is(err, errConflict) {
			out.Started = true
			return out, err
		}
	}
	old, err := m.load(ctx, r.Key)
	if retained && odb.KindOf(err) == odb.NotFound {
		out.State = stateDeleted
		return out, nil
	}
	if err != nil {
		return out, odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
	}
	if out.State, out.InputDiffers = old.State, old.InputDigest != r.InputDigest; out.InputDiffers {
		m.log.WarnContext(ctx, "ignored a start with another input, because a run with its ID exists", "workflow", c.Service, "run", id, "cid", c.CID)
	}
	return out, nil
}

func (m *Runner) newRun(c *service.Call, id string) *run {
	r := &run{odbTime: m.cfg.Now(), readAt: time.Now(), head: head{CID: c.CID, InputDigest: digest(string(c.Input))}}
	r.Key, r.ID, r.Workflow, r.Hash = digest(c.Service, id), id, c.Service, c.Version()
	r.Origin = m.originOf(c)
	r.OnceTracked = true
	m.addRule(r, r.Origin)
	_, r.Confirm = m.confirmed.Load(c.Root()) // the restore may have removed this run
	r.addKeys(c.Keys())
	r.note(api.WorkflowEvent{Kind: kindStart, Input: c.Input, CID: c.CID})
	return r
}

// capacityError is a temporary reason to reject new data that callers may see.
type capacityError string

func (e capacityError) Error() string { return string(e) }

// admit returns an error if the cluster cannot store a new run or signal now.
func (m *Runner) admit(ctx context.Context, bytes int) error {
	err := cmp.Or(m.cfg.Store.AdmitWorkflows(ctx), m.cfg.Store.CheckSpace(ctx, int64(bytes+rowBytes)))
	if _, low := errors.AsType[*odb.LowDisk](err); low {
		return capacityError("the ODB's disk is nearly full")
	} else if err != nil {
		return odb.Errorf(odb.Unavailable, "store run", "", "%w", err)
	}
	return nil
}

// addSignal lets only an awaited signal use the disk's reserve, because its wait would otherwise time out.
func (m *Runner) addSignal(ctx context.Context, r *run, e api.WorkflowEvent) (duplicate bool, err error) {
	if !slices.Contains(r.awaits(), e.Name) && !r.hasSignal(e) {
		if err := m.admit(ctx, len(e.Input)); err != nil {
			return false, err
		}
	}
	return r.signal(e)
}

func (m *Runner) opSignal(ctx context.Context, c *service.Call, args json.RawMessage) (any, error) {
	var a struct {
		Workflow, Run, Name string
		ID                  *string
		Data                json.RawMessage
	}
	if err := service.DecodeArgs("workflow.signal", args, &a); err != nil {
		return nil, err
	}
	e := api.WorkflowEvent{Kind: kindSignal, Name: a.Name, Input: a.Data, Service: c.Service, CID: c.CID}
	var former string
	if a.ID == nil {
		e.Key, former = m.defaultID(c, a.Workflow, a.Run, a.Name, string(a.Data))
		id, err := m.formerSignalID(ctx, c, api.WorkflowRunRef{Workflow: a.Workflow, ID: a.Run}, e)
		if err != nil {
			return nil, operationError("cannot send the signal", err)
		}
		e.Key = id
	} else {
		e.Key = *a.ID
	}
	duplicate, err := m.signalFrom(ctx, c, api.WorkflowRunRef{Workflow: a.Workflow, ID: a.Run}, e, former)
	if err != nil {
		return nil, operationError("cannot send the signal", err)
	}
	c.Exchange.Track(trace.Key{Name: runKey, Value: a.Run})
	c.NoteUse(service.UseService, a.Workflow, nil)
	return map[string]bool{"duplicate": duplicate}, nil
}

// signalFrom stores a call's signal unless it is a duplicate. former is that of [Runner.defaultID].
func (m *Runner) signalFrom(ctx context.Context, c *service.Call, to api.WorkflowRunRef, e api.WorkflowEvent, former string) (duplicate bool, err error) {
	if err := cmp.Or(checkName("the run's ID", to.ID), checkSignal(e)); err != nil {
		return false, err
	}
	tracker, retainedID := outcomes.Of(c), retainedSignalID(digest(to.Workflow, to.ID), e)
	if duplicate, err = tracker.RetainsID(ctx, retainedID); err != nil {
		return false, odb.Errorf(odb.Unavailable, "read run", to.ID, "%w", err)
	}
	if !duplicate {
		_, err = m.update(ctx, to.Workflow, to.ID, func(r *run) (err error) {
			if len(e.Input) > 0 && string(e.Input) != "null" {
				m.addRule(r, m.originOf(c))
			}
			signal := e
			signal.Key = r.signalID(e, former)
			duplicate, err = m.addSignal(ctx, r, signal)
			return err
		})
	}
	if err == nil {
		tracker.UseID(retainedID)
	}
	return duplicate, err
}

// operationError converts an error for a service. The text omits the ODB's errors, which can name hosts.
func operationError(what string, err error) *service.Error {
	e := service.Errorf(http.StatusServiceUnavailable, "workflow.unavailable", "%s: %v", what, err)
	e.Details = map[string]any{"sent": false}
	_, tooLarge := errors.AsType[sizeError](err)
	_, full := errors.AsType[capacityError](err)
	switch {
	case errors.Is(err, errUnconfirmed):
		e.Message, e.Cause = fmt.Sprintf("%s: %v; repeat it with the same ID", what, errUnconfirmed), err
		e.Details = map[string]any{"outcome": "unknown"}
	case odb.KindOf(err) == odb.Unavailable:
		e.Message, e.Cause = what+": the ODB is unavailable, or a member does not support workflows yet; try again later", err
	case full:
		e.Message += "; try again later"
	case odb.KindOf(err) == odb.NotFound:
		e.Code = codeNotFound
	case errors.Is(err, errFinished):
		e.Code, e.Status = codeFinished, http.StatusConflict
	case tooLarge:
		e.Code, e.Status = service.CodeTooLarge, http.StatusRequestEntityTooLarge
	default:
		e.Code, e.Status = service.CodeInvalid, http.StatusBadRequest
	}
	return e
}
