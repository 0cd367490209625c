package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/trace"
)

// Observer is told of every call, nested ones included. It must not block.
type Observer interface {
	ServiceStart(service string)
	// ServiceEnd says how long the call took, the HTTP status of its error, 0 when it went well,
	// and how many bytes of JSON went in and came out.
	ServiceEnd(service string, took time.Duration, status int, in, out int64)
}

// Config is what an invoker needs.
type Config struct {
	Registry *Registry
	Host     *Host
	Observer Observer      // nil observes nothing
	Tracer   *trace.Tracer // is told of root calls that come without an exchange; nil: nobody is
	Log      *slog.Logger  // nil means slog.Default()
	Timeout  time.Duration // of services that name none; 0 means 30s
	MaxDepth int           // of nested invokes; 0 means 32
	Spool    *Spool        // stores blobs; nil means the system's temporary directory
	Uses     UseObserver   // nil observes nothing
	Masker   Masker        // hides secrets in errors and business keys; nil hides nothing
	Outcomes Outcomes      // nil means that outcomes are not stored
	Work     *Work         // lists root calls while they run; nil lists none
}

// Invoker runs calls and everything that belongs around them.
type Invoker struct {
	registry *Registry
	host     *Host
	observer Observer
	tracer   *trace.Tracer
	log      *slog.Logger
	timeout  time.Duration
	maxDepth int
	spool    *Spool
	uses     UseObserver
	masker   Masker
	outcomes Outcomes
	work     *Work
}

// NewInvoker returns an invoker for the services of cfg.Registry.
func NewInvoker(cfg Config) *Invoker {
	return &Invoker{
		registry: cfg.Registry, host: cfg.Host, observer: cfg.Observer, tracer: cfg.Tracer, spool: cfg.Spool, uses: cfg.Uses, masker: cfg.Masker, outcomes: cfg.Outcomes,
		work:    cfg.Work,
		log:     cmp.Or(cfg.Log, slog.Default()).With("component", "service"),
		timeout: cmp.Or(cfg.Timeout, 30*time.Second), maxDepth: cmp.Or(cfg.MaxDepth, 32),
	}
}

// With returns an invoker that does the same for the services of another registry.
func (i *Invoker) With(r *Registry) *Invoker {
	other := *i
	other.registry = r
	return &other
}

// NewBlobs returns an empty set of blobs for [Call.Blobs]. The caller must close it.
func (i *Invoker) NewBlobs() *Blobs { return NewBlobs(i.spool) }

// Invoke runs a root call. The caller fills CID, Service, Channel, User, Input
// and HTTP of c and reads c.Reply afterwards. The error is always an [*Error]
// (or nil); its cause has been logged under the cid.
func (i *Invoker) Invoke(ctx context.Context, c *Call) ([]byte, error) {
	defer i.work.beginTask(c).End()
	t := i.registry.acquire()
	defer t.release()
	c.inv, c.table, c.depth, c.span, c.root = i, t, 0, trace.Root, c
	if c.Exchange == nil {
		begin(i.tracer, c)
		defer func() {
			i.tracer.End(c.Exchange)
			c.Exchange = nil // the caller may make the call again
		}()
	}
	ownBlobs := c.Blobs == nil
	if ownBlobs {
		c.Blobs = i.NewBlobs()
		defer func() {
			c.Blobs.Close()
			c.Blobs = nil
		}()
	}
	c.bodyMissing = false
	c.noteOrigin()
	c.writes.Store(nil)
	out, err := i.run(ctx, c)
	if ownBlobs && c.Reply.Blob != nil {
		if err == nil {
			out, err = c.inlineReply(out)
			err = c.MarkUnconfirmed(err)
		}
		c.Reply.Blob = nil
	}
	c.endTracking(ctx, err)
	note(c, out, err)
	if err != nil {
		return nil, err
	}
	return out, nil
}

// nested runs a call of another service from within parent.
func (i *Invoker) nested(ctx context.Context, parent *Call, name string, input []byte) ([]byte, error) {
	if parent.depth+1 >= i.maxDepth {
		return nil, Errorf(http.StatusLoopDetected, CodeDepth, "the call to %s is nested %d levels deep; the limit is %d", name, parent.depth+1, i.maxDepth)
	}
	c := &Call{
		CID: parent.CID, Service: name, Channel: "invoke", User: parent.User, Input: input,
		Exchange: parent.Exchange, inv: i, table: parent.table, depth: parent.depth + 1, span: parent.span, root: parent.root,
		parent: parent, Blobs: parent.Blobs,
	}
	if watched := parent.effects.Load(); watched != nil {
		c.effects.Store(watched)
	}
	out, err := i.run(ctx, c)
	if err != nil {
		if c.effects.Load() != nil && OutcomeUnknown(err) {
			c.NoteUnknownEffect()
		}
		parent.NoteUse(UseService, name, err)
		return nil, err
	}
	parent.NoteUse(UseService, name, nil)
	return out, nil
}

func (i *Invoker) run(ctx context.Context, c *Call) ([]byte, *Error) {
	e, ok := c.table.services[c.Service]
	if !ok {
		return nil, Errorf(http.StatusNotFound, CodeNotFound, "service %q not found", c.Service)
	}
	start := time.Now()
	c.span = c.Exchange.BeginService(c.span, start, c.Service, e.module.Hash())
	n := e.inFlight.Add(1)
	defer e.inFlight.Add(-1)
	if i.observer != nil {
		i.observer.ServiceStart(c.Service)
	}
	out, err := i.admitted(ctx, c, e, n)
	status := 0
	if err != nil {
		err = c.MaskError(err)
		if !c.Nested() {
			err = c.MarkUnconfirmed(err)
		}
		status = err.HTTPStatus()
		i.report(ctx, c, e, err)
	}
	took := time.Since(start)
	if i.observer != nil {
		i.observer.ServiceEnd(c.Service, took, status, int64(len(c.Input)), int64(len(out)))
	}
	c.Exchange.EndAt(c.span, start.Add(took), err.Fault())
	return out, err
}

// admitted refuses what may not run, checks the input, runs and checks the answer.
func (i *Invoker) admitted(ctx context.Context, c *Call, e *entry, inFlight int64) ([]byte, *Error) {
	switch {
	case e.settings.Disabled:
		return nil, Errorf(http.StatusServiceUnavailable, CodeDisabled, "the service %s is disabled", c.Service)
	case e.settings.MaxInFlight > 0 && inFlight > int64(e.settings.MaxInFlight):
		return nil, Errorf(http.StatusServiceUnavailable, CodeBusy, "the service %s has reached its limit of %d concurrent calls", c.Service, e.settings.MaxInFlight)
	}
	if len(c.Input) == 0 {
		c.Input = []byte("null")
	}
	if e.lacksLayout {
		c.withLayout = c.Input
	}
	input, faults := c.checkInput(e.in)
	if len(faults) > 0 {
		return nil, invalid(http.StatusBadRequest, CodeInvalid, "the input of "+c.Service, faults)
	}
	c.Input = input
	ctx, cancel := context.WithDeadline(ctx, i.deadline(c, e))
	defer cancel()
	c.begun = true
	defer c.end()
	out, err := handle(ctx, c, e)
	if err == nil {
		err = c.runChecks()
	}
	if err != nil {
		c.failure = err
		return nil, err
	}
	if e.settings.ValidateOutput && !c.Reply.hasBody() {
		if _, faults := e.out.check(out); len(faults) > 0 {
			return nil, invalid(http.StatusInternalServerError, CodeOutput, "the output of "+c.Service, faults)
		}
	}
	if !c.Nested() {
		if err := c.completeReply(out); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// deadline is when a call must have ended. A job has a time of its own, in the place of the
// node's usual one.
func (i *Invoker) deadline(c *Call, e *entry) time.Time {
	own := cmp.Or(e.settings.Timeout, e.spec.Timeout)
	if own == 0 && c.Job != nil && !c.Deadline.IsZero() {
		return c.Deadline
	}
	deadline := time.Now().Add(cmp.Or(own, i.timeout))
	if !c.Deadline.IsZero() && c.Deadline.Before(deadline) {
		return c.Deadline
	}
	return deadline
}

// handle runs the service and contains its panics.
func handle(ctx context.Context, c *Call, e *entry) (out []byte, err *Error) {
	defer func() {
		if p := recover(); p != nil {
			out, err = nil, &Error{
				Code: CodeInternal, Status: http.StatusInternalServerError, Message: base.TextServiceFailed,
				Stack: string(debug.Stack()), Cause: fmt.Errorf("panic: %v", p),
			}
		}
	}()
	out, failure := e.service.Handle(ctx, c)
	if failure == nil {
		return out, nil
	}
	if ctx.Err() != nil && AsError(failure).Code == CodeInternal {
		failure = ctx.Err()
	}
	own := *AsError(failure) // a copy: services may return one error value to many callers
	if own.Code == CodeCanceled && errors.Is(context.Cause(ctx), http.ErrServerClosed) {
		own.Status, own.Message = http.StatusServiceUnavailable, "the node stopped before the call finished"
	}
	return nil, &own
}

// report logs what went wrong inside, once in a tree of calls: where it began.
// A caller's own fault is only worth a debug line.
func (i *Invoker) report(ctx context.Context, c *Call, e *entry, err *Error) {
	if err.reported {
		return
	}
	err.reported = true
	level := slog.LevelError
	switch status := err.HTTPStatus(); {
	case status < http.StatusInternalServerError && !err.unconfirmed:
		level = slog.LevelDebug
	case status == http.StatusServiceUnavailable:
		level = slog.LevelWarn
	}
	i.log.LogAttrs(ctx, level, "service call failed",
		slog.String("service", c.Service), slog.String("cid", c.CID), slog.String("code", err.Code),
		slog.String("error", err.Error()), slog.String("stack", err.Stack), slog.String("version", e.module.Hash()))
}
