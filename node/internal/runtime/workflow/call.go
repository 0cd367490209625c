package workflow

import (
	"context"
	"slices"

	"signalbox.internal/node/internal/platform/admission"
	"signalbox.internal/node/internal/runtime/socketwatch"
	"signalbox.internal/node/service"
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
	c.Identity.Agent.Caller = r.Agent
	if r.Confirm {
		m.confirmed.Store(c, true)
	}
	if c.Exchange = m.beginExchange(r, s.CID); c.Exchange != nil {
		c.Exchange.Attempt, c.Exchange.In = s.Attempts, int64(len(s.Input))
	}
	return c
}

// call runs an attempt, and closes its ticket, which can be nil.
func (m *Runner) call(ctx context.Context, c *service.Call, ticket admission.Ticket) outcome {
	defer m.cfg.Tracer.End(c.Exchange)
	defer m.confirmed.Delete(c)
	info, _ := m.cfg.Services.Get(c.Service)
	happened := c.WatchEffects()
	ctx, sockets := socketwatch.Start(ctx)
	if ticket != nil {
		ctx = ticket.Bind(ctx, c)
	}
	result, err := m.cfg.Invoke(ctx, c)
	var limits admission.Outcome
	if ticket != nil {
		limits = ticket.Close(ctx)
	}
	e := service.AsError(err)
	if e == nil {
		e = c.MarkUnconfirmed(statusError(c.Reply.Status))
	}
	if m.cfg.Uses != nil {
		m.cfg.Uses.ServiceUsed(c.Message.Source, service.UseService, c.Service, e.Fault().Status)
	}
	o := outcome{result: orNull(result)}
	if e != nil {
		// The Python engine judges its own errors. These can also follow a Python service that has succeeded.
		bug := e.Code == service.CodeInternal || e.Code == service.CodeOutput
		unobserved := bug && sockets.Used()
		f := failure{
			call:     c,
			err:      e,
			effect:   happened() || unobserved,
			observed: info.Engine == "typescript",
			stopped:  ctx.Err() != nil,
			outage:   len(c.TakeOutages()) > 0,
		}
		if limits.Wait && !unobserved {
			f.limit = limits.Err
		}
		o = f.outcome()
	}
	o.cid, o.keys = c.CID, slices.Clone(c.Keys())
	sockets.AwaitAbandoned(ctx) // until then, neither an operator nor a retry can know the outcome
	return o
}
