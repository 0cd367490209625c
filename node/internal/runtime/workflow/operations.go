package workflow

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"signalbox.internal/node/api"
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
	if a.ID == nil {
		a.ID = new(m.defaultID(c, c.Service, string(c.Input)))
	}
	out, err := m.start(ctx, c, *a.ID)
	if err != nil {
		return nil, operationError("cannot start "+c.Service, err)
	}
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
	if err := m.save(ctx, r, true); !errors.Is(err, errConflict) {
		out.Started = true
		return out, err
	}
	old, err := m.load(ctx, r.Key)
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
	if a.ID == nil {
		a.ID = new(m.defaultID(c, a.Workflow, a.Run, a.Name, string(a.Data)))
	}
	e := api.WorkflowEvent{Kind: kindSignal, Name: a.Name, Input: a.Data, Key: *a.ID, Service: c.Service, CID: c.CID}
	duplicate, err := false, cmp.Or(checkName("the run's ID", a.Run), checkSignal(e))
	if err == nil {
		_, err = m.update(ctx, a.Workflow, a.Run, func(r *run) (err error) {
			if len(a.Data) > 0 && string(a.Data) != "null" {
				m.addRule(r, m.originOf(c))
			}
			duplicate, err = m.addSignal(ctx, r, e)
			return err
		})
	}
	if err != nil {
		return nil, operationError("cannot send the signal", err)
	}
	c.Exchange.Track(trace.Key{Name: runKey, Value: a.Run})
	c.NoteUse(service.UseService, a.Workflow, nil)
	return map[string]bool{"duplicate": duplicate}, nil
}

// defaultID returns an ID that is the same when a message is redelivered or resent, but differs between
// the runs or signals of one message, even if they have equal content.
func (m *Runner) defaultID(c *service.Call, content ...string) string {
	root := c.Root()
	origin := cmp.Or(root.RepeatID, root.CID)
	if root.Message != nil {
		content = append(content, m.originOf(c).ID) // a message's ID is unique only within its channel
		if origin = root.Message.ID; root.Message.Batch != nil {
			content = append(content, strconv.Itoa(root.Message.Batch.Index))
		}
	} else if root.Job != nil {
		origin = root.Job.Run
	}
	sum := digest(append(content, origin)...)
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ordinals[root] == nil {
		m.ordinals[root] = map[string]int{}
		root.AtEnd(func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			delete(m.ordinals, root)
		})
	}
	m.ordinals[root][sum]++
	sum = digest(sum, strconv.Itoa(m.ordinals[root][sum]))
	if id := origin + "-" + sum[:16]; checkName("", id) == nil {
		return id
	}
	return sum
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
