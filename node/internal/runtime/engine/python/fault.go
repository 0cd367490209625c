package python

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"sync"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// CodeWorker is the error code of a call whose worker process exited or could not start.
const CodeWorker = "worker_failed"

// fault is an error as it passes between the node and a worker.
type fault struct {
	Kind    string          `json:"kind,omitempty"` // of an exception: service, internal, memory or stack
	Code    string          `json:"code,omitempty"`
	Message string          `json:"message"`
	Status  int             `json:"status,omitempty"`
	Details json.RawMessage `json:"details,omitempty"`
	Cause   int             `json:"cause,omitempty"` // position in causes, from 1
	Stack   string          `json:"stack,omitempty"`
	Causes  []string        `json:"causes,omitempty"` // the chained exceptions
	Named   bool            `json:"named,omitempty"`  // its class is neither Exception itself nor a ServiceError
}

// causes are the underlying errors of a call's failed operations. They are for the log only.
type causes struct {
	mu   sync.Mutex
	list []error
}

const maxCauses = 16

// reply returns the frame that ends an operation.
func (c *causes) reply(result []byte, err error) frame {
	if err == nil {
		if len(result) == 0 {
			result = []byte("null")
		}
		return frame{kind: kindResult, body: result}
	}
	e := service.AsError(err)
	if l, ok := errors.AsType[*library.Error](err); ok && e.Code == service.CodeInternal {
		e = &service.Error{Code: l.Code, Message: l.Message, Details: l.Details}
	}
	f := fault{Code: e.Code, Message: e.Message, Status: e.Status}
	f.Details, _ = json.Marshal(e.Details) //nolint:errcheck // details that cannot be encoded are omitted
	c.mu.Lock()
	if e.Cause != nil && len(c.list) < maxCauses {
		c.list = append(c.list, e.Cause)
		f.Cause = len(c.list)
	}
	c.mu.Unlock()
	body, _ := json.Marshal(f) //nolint:errcheck // every field is valid JSON
	return frame{kind: kindError, body: body}
}

// raised returns the error for an exception.
func (c *causes) raised(body []byte) *service.Error {
	var f fault
	if err := json.Unmarshal(body, &f); err != nil {
		f = fault{Message: "cannot decode the exception: " + err.Error()}
	}
	e := &service.Error{Code: service.CodeInternal, Status: http.StatusInternalServerError, Message: base.TextServiceFailed, Stack: f.Stack}
	chain := append([]string{f.Message}, f.Causes...)
	switch f.Kind {
	case "internal":
		if f.Named {
			e.Diagnosis = base.NewCause(base.CauseException)
		}
	case "memory":
		e.Code, e.Message = service.CodeMemory, "the service ran out of memory"
	case "stack":
		e.Code, e.Message = service.CodeStack, "the service exceeded the maximum recursion depth"
	case "service":
		e.Code, e.Message, e.Status, chain = f.Code, f.Message, f.Status, f.Causes
		if len(f.Details) > 0 && string(f.Details) != "null" {
			e.Details = f.Details
		}
		if e.HTTPStatus() < http.StatusInternalServerError {
			e.Stack = ""
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	text, known := strings.Join(chain, "; caused by "), f.Cause > 0 && f.Cause <= len(c.list)
	switch {
	case known && text != "":
		e.Cause = fmt.Errorf("%s (%w)", text, c.list[f.Cause-1])
	case known:
		e.Cause = c.list[f.Cause-1]
	case text != "":
		e.Cause = errors.New(text)
	}
	return e
}

// explain returns the error for the calls of a worker that has exited, and logs an unplanned exit.
func (w *worker) explain(status error) *service.Error {
	reason := context.Cause(w.life)
	e := service.Errorf(http.StatusInternalServerError, CodeWorker, "the Python worker of package %s ", w.module.name)
	_, exited := errors.AsType[*exec.ExitError](status)
	memory, killed := errors.AsType[memoryError](reason)
	switch {
	case errors.Is(reason, context.Canceled):
		e.Status, e.Message = http.StatusServiceUnavailable, e.Message+"was stopped"
		return e
	case killed:
		e.Code, e.Message = service.CodeMemory, e.Message+string(memory)
	case reason != nil:
		e.Message, e.Cause = e.Message+"was stopped", reason
	case !exited:
		e.Message, e.Cause = e.Message+"could not start", status
	default:
		e.Message += fmt.Sprintf("exited unexpectedly (%v)", status)
		e.Stack, e.Cause = w.output.crash(w.module.root())
	}
	w.module.engine.failures.Add(1)
	w.output.log.Error("Python worker failed", "error", e.Error(), "version", w.module.hash)
	return e
}
