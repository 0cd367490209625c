package jobs

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/textlimit"
	"signalbox.internal/scheduler/crew"
)

// channelName is what services see as the channel of a run.
const channelName = "scheduler"

// Invoker calls services; [*service.Invoker] is one.
type Invoker interface {
	Invoke(ctx context.Context, c *service.Call) ([]byte, error)
}

// Limits applies the limits of outgoing connections to jobs.
type Limits interface {
	// RunJob returns the error of invoke, or why it was not called. final forbids a retry.
	RunJob(ctx context.Context, c *service.Call, invoke func(context.Context) error) (final bool, err error)
}

func invokeWithin(ctx context.Context, limits Limits, invoker Invoker, c *service.Call) (answer []byte, final bool, err error) {
	invoke := func(ctx context.Context) (err error) {
		answer, err = invoker.Invoke(ctx, c)
		return err
	}
	if limits == nil {
		err = invoke(ctx)
	} else {
		final, err = limits.RunJob(ctx, c, invoke)
	}
	return answer, final, err
}

func callOf(ctx context.Context, o crew.Order) *service.Call {
	c := &service.Call{
		CID: o.CID, Service: o.Service, Channel: channelName, Input: o.Payload, Listed: true,
		Job: &service.Job{Name: o.Job, Run: o.Run, Planned: o.Planned.UTC(), Origin: string(o.Origin), Attempt: o.Attempt.Attempt},
	}
	if end, ok := ctx.Deadline(); ok {
		c.Deadline = end
	}
	return c
}

func isTemporary(err error) bool {
	e := service.AsError(err)
	return e != nil && !e.Unconfirmed() && (e.HTTPStatus() == http.StatusTooManyRequests || e.HTTPStatus() >= http.StatusInternalServerError)
}

// continues reports whether to call the service again within the same attempt.
func continues(ctx context.Context, run *resumable.Run, err error) bool {
	return isTemporary(err) && ctx.Err() == nil && !run.Stopped() && run.TakeProgress()
}

// callFor returns what calls the service of an order. A service that stores its progress stops at a checkpoint
// once stopping, which can be nil, returns true.
func callFor(invoker Invoker, limits Limits, stopping func() bool) func(context.Context, crew.Order) crew.Outcome {
	return func(ctx context.Context, o crew.Order) crew.Outcome {
		c, run := callOf(ctx, o), &resumable.Run{Stopping: stopping}
		answer, final, err := invokeWithin(resumable.With(ctx, c, run), limits, invoker, c)
		for !final && continues(ctx, run, err) {
			c = callOf(ctx, o)
			answer, final, err = invokeWithin(resumable.With(ctx, c, run), limits, invoker, c)
		}
		out := crew.Outcome{State: odb.RunDone, Version: c.Version(), Output: answer}
		if c.Reply.Raw != nil {
			out.Output = c.Reply.Raw
		}
		if len(out.Output) > 0 {
			out.Output = []byte(c.Mask(string(out.Output)))
		}
		if err == nil {
			return out
		}
		fault := service.AsError(err)
		out.State, out.Reason, out.Refused = odb.RunFailed, reasonOf(fault), fault.Code == service.CodeBusy && !c.Begun()
		out.Final = final || run.Final() || fault.Unconfirmed()
		if run.Stopped() && !fault.Unconfirmed() { // the leader reassigns the run without using a retry
			out.Refused, out.Final = true, false
		}
		if fault.Code == service.CodeTimeout {
			out.State = odb.RunTimedOut
		}
		return out
	}
}

// longestReason bounds why a run failed, in bytes.
const longestReason = 500

// reasonOf says why a call failed, to people who look after the job: with the cause and the
// place, which callers do not get.
func reasonOf(e *service.Error) string {
	text := e.Code + ": " + e.Message
	if faults, ok := e.Details.(odb.Faults); ok {
		text += ": " + faults.Error()
	}
	if e.Cause != nil && !errors.Is(e.Cause, context.DeadlineExceeded) && !strings.HasSuffix(text, e.Cause.Error()) {
		text += ": " + e.Cause.Error()
	}
	if place, _, _ := strings.Cut(strings.TrimSpace(e.Stack), "\n"); place != "" && !strings.HasPrefix(place, "goroutine") {
		text += fmt.Sprintf(" (%s)", strings.TrimSpace(place))
	}
	return textlimit.Bytes(text, longestReason)
}
