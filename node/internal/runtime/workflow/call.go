package workflow

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/service"
	"signalbox.internal/odb/textlimit"
)

const (
	maxDetails    = 8 << 10 // bytes of an error's details
	maxRetryAfter = time.Hour
)

func (r *run) message(s *step) *service.Message {
	return &service.Message{
		ID: s.Key, Source: r.Workflow, Attempt: s.Attempts, Time: s.Began,
		Meta: map[string]any{"workflow": map[string]any{"name": r.Workflow, "id": r.ID, "step": s.Name}},
	}
}

// newCall returns the root call for an attempt. It shares nothing with r that changes.
func (m *Runner) newCall(r *run, s *step) *service.Call {
	c := &service.Call{CID: s.CID, Service: s.Service, Channel: Transport, Input: s.Input, Message: r.message(s)}
	if r.Confirm {
		m.confirmed.Store(c, true)
	}
	if c.Exchange = m.beginExchange(r, s.CID); c.Exchange != nil {
		c.Exchange.Attempt, c.Exchange.In = s.Attempts, int64(len(s.Input))
	}
	return c
}

func (m *Runner) call(ctx context.Context, c *service.Call) outcome {
	defer m.cfg.Tracer.End(c.Exchange)
	defer m.confirmed.Delete(c)
	info, _ := m.cfg.Services.Get(c.Service)
	happened := c.WatchEffects()
	ctx, sockets := outcomes.WatchSockets(ctx)
	result, err := m.cfg.Invoke(ctx, c)
	e := service.AsError(err)
	if e == nil && c.Reply.Status >= http.StatusBadRequest {
		e = c.MarkUnconfirmed(service.Errorf(c.Reply.Status, "error_status", "the service responded with status %d", c.Reply.Status))
	}
	fault := e.Fault()
	if m.cfg.Uses != nil {
		m.cfg.Uses.ServiceUsed(c.Message.Source, service.UseService, c.Service, fault.Status)
	}
	o := outcome{cid: c.CID, result: orNull(result), keys: slices.Clone(c.Keys())}
	if e == nil {
		return o
	}
	// Only TypeScript cannot reach another system unobserved, so only there is an interruption harmless.
	harmless := info.Engine == "typescript" && (e.Code == service.CodeTimeout || e.Code == service.CodeCanceled)
	uncertain := c.HasUnknownEffect() || service.OutcomeUnknown(e) && !harmless
	// The Python engine judges its own errors. These can also follow a Python service that has succeeded.
	bug := e.Code == service.CodeInternal || e.Code == service.CodeOutput
	o.class = classify(withPartnerStatus(c, e), happened() || bug && sockets.Used(), uncertain)
	o.err = bounded(api.WorkflowError{Code: e.Code, Message: fault.Message, Status: fault.Status, Details: encode(e.Details)})
	var details struct {
		RetryAfter float64 `json:"retry_after_ms"`
	}
	if json.Unmarshal(o.err.Details, &details) == nil {
		o.retryAfter = time.Duration(min(details.RetryAfter, float64(maxRetryAfter.Milliseconds())) * float64(time.Millisecond))
	}
	if o.class == retryable && ctx.Err() != nil {
		o.class = notRun
	} else if o.class == retryable && len(c.TakeOutages()) > 0 {
		o.class = outage
	}
	return o
}

// withPartnerStatus marks an error as temporary if the call's last HTTP response was throttling or a
// rejected login, whatever the service made of it. A 403 counts only if the service passed it on.
func withPartnerStatus(c *service.Call, e *service.Error) *service.Error {
	spans, _ := c.Exchange.Spans()
	for _, span := range slices.Backward(spans) {
		if span.Method == "" {
			continue
		}
		marked := *e
		if span.Result == "401" || span.Result == "429" {
			marked.Status = http.StatusTooManyRequests
		} else if span.Result == "403" && e.Status == http.StatusForbidden {
			marked.Status = http.StatusBadGateway
		}
		return &marked
	}
	return e
}

// classify interprets the error of a step. effect says whether it may have changed another system, and
// uncertain whether such an operation was not confirmed.
func classify(e *service.Error, effect, uncertain bool) outcomeClass {
	status := e.HTTPStatus()
	is := func(codes ...string) bool { return slices.Contains(codes, e.Code) }
	temporary := status >= http.StatusInternalServerError || slices.Contains([]int{http.StatusUnauthorized, http.StatusRequestTimeout, http.StatusTooEarly, http.StatusTooManyRequests}, status)
	// These errors come from the node. They show a bug or a deployment, which must not undo a run.
	internal := is(service.CodeNotFound, service.CodeInvalid, service.CodeTooLarge, service.CodeCanceled)
	switch {
	case e.Unconfirmed(), is("once.lost", "once.taken", "once.no_answer"):
		return unrepeatable
	case !temporary && !internal && !uncertain:
		return rejected
	case effect, uncertain:
		return unknown
	case is(service.CodeInvalid, service.CodeTooLarge):
		return permanent
	case status == http.StatusUnauthorized, status == http.StatusTooManyRequests, is(service.CodeBusy, service.CodeDisabled, service.CodeOutDown, "outgoing_throttled", "once.running"):
		return outage
	}
	return retryable
}

// bounded returns an error that is small enough to store.
func bounded(e api.WorkflowError) *api.WorkflowError {
	e.Code, e.Message = textlimit.Prefix(e.Code, maxText/10), textlimit.Bytes(e.Message, maxText)
	if len(e.Details) > maxDetails || string(e.Details) == "null" {
		e.Details = nil
	}
	return &e
}
