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

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const (
	// maxBacklog is the number of due wake-ups at which new runs are rejected.
	maxBacklog = 1_000_000
	// rowBytes estimates the disk space of a run or signal without its content.
	rowBytes = 1024

	codeNotFound = "workflow.not_found"
	codeFinished = "workflow.finished"
	codeConflict = "workflow.conflict"
)

// Effects declares what the operations on workflows do.
var Effects = effect.Declarations{
	"workflow.start":   effect.Writes,
	"workflow.signal":  effect.Writes,
	"workflow.read":    effect.Reads | effect.InCluster,
	"workflow.history": effect.Computes | effect.InCluster,
}

// Operations returns the host operations that start, signal and read runs.
func (m *Runner) Operations() map[string]service.Operation {
	return map[string]service.Operation{"workflow.start": m.opStart, "workflow.signal": m.opSignal, "workflow.read": m.opRead}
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
	if err := m.admitStart(ctx, len(c.Input)); err != nil {
		return out, err
	}
	key := digest(c.Service, id)
	retained, err := outcomes.Of(c).RetainsID(ctx, key)
	if err != nil {
		return out, odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
	}
	var old *run
	if retained {
		if old, err = m.loadStarted(ctx, key); odb.KindOf(err) == odb.NotFound {
			out.State = stateDeleted
			return out, nil
		} else if err != nil {
			return out, odb.Errorf(odb.Unavailable, "read run", id, "%w", err)
		}
	} else if old, err = m.create(ctx, func() *run { return m.newRun(c, id) }); old == nil {
		out.Started = true
		return out, err
	}
	if err := old.checkOwner(c); err != nil {
		return out, err
	}
	if out.State, out.InputDiffers = old.State, old.InputDigest != digest(string(c.Input)); out.InputDiffers {
		m.log.WarnContext(ctx, "ignored a start with another input, because a run with its ID exists", "workflow", c.Service, "run", id, "cid", c.CID)
	}
	return out, nil
}

// blankRun returns a run that is not stored and has no events.
func (m *Runner) blankRun(workflow, id string) *run {
	r := &run{odbTime: m.cfg.Now(), readAt: time.Now()}
	r.Key, r.ID, r.Workflow = digest(workflow, id), id, workflow
	return r
}

func (m *Runner) newRun(c *service.Call, id string) *run {
	r := m.blankRun(c.Service, id)
	r.Hash, r.CID, r.InputDigest = c.Version(), c.CID, digest(string(c.Input))
	r.Origin, r.Agent = m.originOf(c), c.Agent().Caller
	r.OnceTracked = true
	m.addRule(r, r.Origin)
	_, r.Confirm = m.confirmed.Load(c.Root()) // the restore may have removed this run
	r.addKeys(c.Keys())
	r.note(workflowapi.WorkflowEvent{Kind: kindStart, Input: c.Input, CID: c.CID})
	return r
}

// capacityError is a temporary reason to reject new data that callers may see.
type capacityError string

func (e capacityError) Error() string { return string(e) }

// admitStart is [Runner.admit] for new runs, which also add to the backlog.
func (m *Runner) admitStart(ctx context.Context, bytes int) error {
	if backlog, _ := m.cfg.Queue.Backlog(); backlog >= maxBacklog {
		return capacityError(fmt.Sprintf("%d runs are waiting for a node", backlog))
	}
	return m.admit(ctx, bytes)
}

// admit returns an error if the cluster cannot store a new run or signal now.
func (m *Runner) admit(ctx context.Context, bytes int) error {
	err := m.cfg.Store.CheckSpace(ctx, int64(bytes+rowBytes))
	if _, low := errors.AsType[*odb.LowDisk](err); low {
		return capacityError("the ODB's disk is nearly full")
	} else if err != nil {
		return odb.Errorf(odb.Unavailable, "store run", "", "%w", err)
	}
	return nil
}

// addSignal lets only an awaited signal use the disk's reserve, because its wait would otherwise time out.
func (m *Runner) addSignal(ctx context.Context, r *run, e workflowapi.WorkflowEvent) (duplicate bool, err error) {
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
		Version             int64
	}
	if err := service.DecodeArgs("workflow.signal", args, &a); err != nil {
		return nil, err
	}
	e := workflowapi.WorkflowEvent{Kind: kindSignal, Name: a.Name, Input: a.Data, Service: c.Service, CID: c.CID}
	var former string
	if a.ID == nil {
		e.Key, former = m.defaultID(c, a.Workflow, a.Run, a.Name, string(a.Data))
		id, err := m.formerSignalID(ctx, c, workflowapi.WorkflowRunRef{Workflow: a.Workflow, ID: a.Run}, e)
		if err != nil {
			return nil, operationError("cannot send the signal", err)
		}
		e.Key = id
	} else {
		e.Key = *a.ID
	}
	out, err := m.signalFrom(ctx, c, workflowapi.WorkflowRunRef{Workflow: a.Workflow, ID: a.Run, Version: a.Version}, e, former)
	if err != nil {
		return nil, operationError("cannot send the signal", err)
	}
	c.Exchange.Track(trace.Key{Name: runKey, Value: a.Run})
	c.NoteUse(service.UseService, a.Workflow, nil)
	return out, nil
}

// signalFrom stores a call's signal unless it is a duplicate. former is that of [Runner.defaultID].
func (m *Runner) signalFrom(ctx context.Context, c *service.Call, to workflowapi.WorkflowRunRef, e workflowapi.WorkflowEvent, former string) (out receipt, err error) {
	if err := cmp.Or(checkName("the run's ID", to.ID), checkSignal(e)); err != nil {
		return out, err
	}
	e.Key = markSignalID(c, e.Key)
	tracker, retainedID := outcomes.Of(c), retainedSignalID(digest(to.Workflow, to.ID), e)
	if out.Duplicate, err = tracker.RetainsID(ctx, retainedID); err != nil {
		return out, odb.Errorf(odb.Unavailable, "read run", to.ID, "%w", err)
	}
	if !out.Duplicate {
		_, err = m.updateForSignal(ctx, m.update, to, func(r *run) (err error) {
			if len(e.Input) > 0 && string(e.Input) != "null" {
				m.addRule(r, m.originOf(c))
			}
			signal := e
			if !isFromAgent(e) { // no earlier release has served an agent
				signal.Key = r.signalID(e, former)
			}
			out, err = m.receive(ctx, r, signal, to.Version)
			return err
		})
	}
	if err == nil {
		tracker.UseID(retainedID)
	}
	return out, err
}

// operationError converts an error for a service. The text omits the ODB's errors, which can name hosts.
func operationError(what string, err error) *service.Error {
	e := service.Errorf(http.StatusServiceUnavailable, "workflow.unavailable", "%s: %v", what, err)
	e.Details = map[string]any{"sent": false}
	_, tooLarge := errors.AsType[sizeError](err)
	_, full := errors.AsType[capacityError](err)
	_, conflict := errors.AsType[conflictError](err)
	switch {
	case errors.Is(err, errUnconfirmed):
		e.Message, e.Cause = fmt.Sprintf("%s: %v; repeat it with the same ID", what, errUnconfirmed), err
		e.Details = map[string]any{"outcome": "unknown"}
	case odb.KindOf(err) == odb.Unavailable:
		e.Message, e.Cause = what+": the ODB is unavailable; try again later", err
	case full:
		e.Message += "; try again later"
	case odb.KindOf(err) == odb.NotFound:
		e.Code = codeNotFound
	case errors.Is(err, errFinished):
		e.Code, e.Status = codeFinished, http.StatusConflict
	case errors.Is(err, errApprovalRequired):
		e.Code, e.Status = CodeApprovalRequired, http.StatusForbidden
	case errors.Is(err, errRunTaken):
		e.Code, e.Status = CodeRunTaken, http.StatusConflict
	case conflict:
		e.Code, e.Status = codeConflict, http.StatusConflict
	case tooLarge:
		e.Code, e.Status = service.CodeTooLarge, http.StatusRequestEntityTooLarge
	default:
		e.Code, e.Status = service.CodeInvalid, http.StatusBadRequest
	}
	return e
}
