package mcp

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"

	"signalbox.internal/node/internal/runtime/outcomes"
	"signalbox.internal/node/internal/runtime/socketwatch"
	"signalbox.internal/node/service"
)

// Invoker calls services; [*service.Invoker] implements it.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Outcomes records the calls of tools that write; [*outcomes.Store] implements it.
type Outcomes interface {
	ReadClaim(ctx context.Context, key string) (*outcomes.Claim, error)
}

// storedFailure is a rejection that followed an effect, and is therefore final.
type storedFailure struct {
	Status int    `json:"status"`
	Code   string `json:"code"`
	Text   string `json:"text"`
}

// callOnce runs a call unless an earlier attempt may have taken effect.
func (cfg *Config) callOnce(ctx context.Context, t *Tool, call toolCall) outcome {
	c, waiting := call.call, ctx
	call.idempotent = t.Workflow
	if !c.Deadline.IsZero() {
		var cancel context.CancelFunc
		waiting, cancel = context.WithDeadline(ctx, c.Deadline)
		defer cancel()
	}
	claim, earlier, err := call.begin(waiting, cfg.Outcomes)
	switch {
	case err != nil:
		return notStarted(err)
	case claim == nil:
		return replay(earlier)
	}
	watched, sockets := socketwatch.Start(ctx)
	o, effect, certain := cfg.attempt(watched, c, t, sockets)
	switch {
	case o.err == nil:
		claim.Confirm(ctx, outcomes.Result{Output: o.output})
	case !effect:
		claim.Withdraw(ctx)
	case certain && isReadable(o.status(), o.err.Code):
		o.text += "\n" + partlyDone
		failure, _ := json.Marshal(storedFailure{o.status(), o.err.Code, o.text}) //nolint:errcheck // plain values
		claim.Confirm(ctx, outcomes.Result{Failure: failure})
	case t.Workflow:
		claim.LeaveUnknown(ctx, abandonedCode(sockets))
		o.text += ". Repeat it with the same request_id."
	default:
		claim.LeaveUnknown(ctx, abandonedCode(sockets))
		o.text += ". " + doNotRepeat
	}
	return o
}

// abandonedCode returns a function that waits for the code that a call has left running, or nil if there is none.
func abandonedCode(sockets *socketwatch.Watch) func(context.Context) {
	if !sockets.HasAbandoned() {
		return nil
	}
	return sockets.AwaitAbandoned
}

// attempt runs a call to its end, even if the client disconnects. It reports whether the call may have had an
// effect, and whether all of its effects were confirmed.
func (cfg *Config) attempt(request context.Context, c *service.Call, t *Tool, sockets *socketwatch.Watch) (o outcome, effect, certain bool) {
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(request))
	defer cancel(nil)
	defer context.AfterFunc(request, func() {
		if cause := context.Cause(request); errors.Is(cause, http.ErrServerClosed) {
			cancel(cause)
		}
	})()
	var changedState atomic.Bool
	watched := context.WithValue(ctx, stateWatchKey{}, &changedState)
	happened := c.WatchEffects()
	info, _ := cfg.Services.Get(c.Service)

	output, err := cfg.Invoker.Invoke(watched, c)
	o = outcomeOf(c, t, output, err)
	if o.err == nil || !c.Begun() {
		return o, c.Begun(), true
	}
	if c.HasUnknownEffect() || sockets.HasAbandoned() || hidesEffect(o.err, info.Engine) {
		return o, true, false
	}
	return o, happened() || sockets.Used() || changedState.Load(), true
}

// hidesEffect reports whether an error leaves open what a service has done.
func hidesEffect(err *service.Error, engine string) bool {
	if err.Unconfirmed() {
		return true
	}
	interrupted := err.Code == service.CodeTimeout || err.Code == service.CodeCanceled
	if interrupted && engine == "typescript" { // it reaches other systems only through the node
		return false
	}
	return service.OutcomeUnknown(err)
}

func notStarted(err error) outcome {
	const conflict = http.StatusConflict
	switch {
	case errors.Is(err, errOtherArguments):
		return rejection(conflict, codeOtherArguments, "this request_id was already used with other arguments, so nothing was done; "+
			"send the original arguments to get their result, or a new request_id for a different action")
	case errors.Is(err, errStillRunning):
		return rejection(conflict, codeRunning, "the call with this request_id is still running; repeat it later with the same request_id")
	case errors.Is(err, errUnknownOutcome):
		return rejection(conflict, codeUnknownOutcome, "the call with this request_id was interrupted. %s", doNotRepeat)
	case errors.Is(err, errNotReleased):
		return rejection(conflict, codeNotResent, "the service was not called, because the agent may have repeated this tool call under another request_id; "+
			"let the agent repeat it, and discard this message")
	}
	return unavailable(err)
}

// replay returns the outcome of the first call.
func replay(stored outcomes.Result) outcome {
	var failure storedFailure
	switch {
	case stored.Output != nil:
		return outcome{output: stored.Output}
	case json.Unmarshal(stored.Failure, &failure) == nil:
		return outcome{err: service.Errorf(failure.Status, failure.Code, "the first call with this request_id was rejected after it had written data"), text: failure.Text}
	}
	return rejection(http.StatusConflict, codeNoResult, "the call with this request_id has taken effect, but its result was not stored; do not repeat it")
}

// Resender is the [Invoker] of resends. For the call of a tool that writes, it returns the stored result, and calls the
// service only if an operator has released the call.
type Resender Config

// Invoke implements [Invoker].
func (r Resender) Invoke(ctx context.Context, c *service.Call) ([]byte, error) {
	if agent := c.Agent(); agent.Caller == "" || agent.ReadOnly || c.HTTP == nil {
		output, err := r.Invoker.Invoke(ctx, c)
		if e, ok := errors.AsType[*service.Error](err); ok && e.Code == service.CodeReadOnly {
			explained := *e
			explained.Message += ". A resend remains read-only, so after such a change let the agent repeat the call"
			return output, &explained
		}
		return output, err
	}
	info, _ := r.Services.Get(c.Service)
	// The log has the input with its defaults, so it cannot be compared with the agent's arguments.
	o := (*Config)(&r).callOnce(ctx, &Tool{Workflow: info.Workflow != nil}, toolCall{call: c})
	if o.err != nil && o.err.Code == codeNoResult {
		o = outcome{output: []byte("null")}
	}
	o.record(c)
	if o.err != nil {
		return nil, o.err
	}
	return o.output, nil
}
