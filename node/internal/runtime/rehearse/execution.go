package rehearse

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/rehearsalapi"
)

// stopGrace is how long stopped code may take to return. Interrupting it immediately would cost its VM.
const stopGrace = 100 * time.Millisecond

// errStopped is the result of every operation of a stopped call.
var errStopped = service.Errorf(http.StatusInternalServerError, service.CodeOperation, "the rehearsal has stopped this call")

// omission is the reason why something cannot be compared; see [Result].
type omission struct{ reason, detail string }

// execution is what one version has done with a sample.
type execution struct {
	now     time.Time
	arrival Arrival

	values *engine.Repeatable

	service      string
	isJob        bool
	isSafe       bool // a GET or HEAD request
	hasRead      bool
	calls        []*observedCall
	integrations []*integrationRun
	size         int // bytes of the results

	omission omission
	err      error           // of the [Replay]
	failure  json.RawMessage // why a call has failed, as a string
	timedOut bool
}

// observedCall is one root call of an execution. Its operations hold mu, which also guards the execution meanwhile.
type observedCall struct {
	execution *execution
	cancel    context.CancelFunc

	mu        sync.Mutex
	stopped   bool // at a write, or because it cannot be rehearsed
	ended     bool
	interrupt *time.Timer
	waited    time.Duration // for reads
	cursors   map[string]*cursor
	opened    int             // cursors
	running   *integrationRun // has started, and not ended

	writes      []write         // claims of keys and locks, and then the first write
	body, reply json.RawMessage // nil if the call was stopped
}

// write is an operation that was not sent.
type write struct {
	target string // the operation, and its connection or topic
	args   json.RawMessage
}

type callKey struct{}

// callOf returns the root call that the context of an operation belongs to.
func callOf(ctx context.Context) *observedCall {
	o, _ := ctx.Value(callKey{}).(*observedCall)
	return o
}

func (e *execution) startCall(cancel context.CancelFunc) *observedCall {
	o := &observedCall{execution: e, cancel: cancel}
	e.calls = append(e.calls, o)
	return o
}

// hasWritten reports whether a call has reached a write, or a record has reached a target.
func (e *execution) hasWritten() bool {
	return slices.ContainsFunc(e.calls, func(o *observedCall) bool { return o.stopped }) ||
		slices.ContainsFunc(e.integrations, func(r *integrationRun) bool { return len(r.Records) > 0 })
}

// end denies further operations, and reports whether the call was stopped before.
func (o *observedCall) end() (stopped bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.interrupt != nil {
		o.interrupt.Stop()
	}
	o.ended, o.cursors = true, nil
	return o.stopped
}

func (o *observedCall) isRunning() bool { return !o.stopped && !o.ended }

// whileRunning runs work with mu, unless the call was stopped or has ended.
func (o *observedCall) whileRunning[T any](work func() (T, error)) (none T, _ error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.isRunning() {
		return none, errStopped
	}
	return work()
}

// stop denies further operations, so catching its error gains the code nothing. The caller holds mu.
func (o *observedCall) stop() error {
	if o.isRunning() {
		o.stopped, o.interrupt = true, time.AfterFunc(stopGrace, o.cancel)
	}
	return errStopped
}

// skip stops the call, and with it the execution. The caller holds mu.
func (o *observedCall) skip(reason, detail string) error {
	if o.isRunning() {
		o.execution.omission = omission{reason, detail}
	}
	return o.stop()
}

// omit is [observedCall.skip] for a caller that does not hold mu.
func (o *observedCall) omit(why omission) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.skip(why.reason, why.detail)
}

// retain returns a copy of JSON that outlives its call, and counts it toward the limit.
func (o *observedCall) retain(c *service.Call, text []byte) (json.RawMessage, error) {
	const overhead = 100 // bytes
	text, err := withBlobContents(c.Blobs, text)
	if err != nil {
		return nil, err
	}
	if o.execution.size += len(text) + overhead; o.execution.size > maxObserved {
		return nil, o.skip(rehearsalapi.ReasonTooLarge, "")
	}
	return text, nil
}

// record adds an operation to the writes.
func (o *observedCall) record(c *service.Call, operation string, args json.RawMessage) error {
	retained, err := o.retain(c, args)
	if err == nil {
		o.writes = append(o.writes, write{strings.TrimSpace(operation + " " + subjectOf(args)), retained})
	}
	return err
}

// stopAtWrite records the call's first write. An integration that it interrupts has not shown its results.
func (o *observedCall) stopAtWrite(c *service.Call, operation string, args json.RawMessage) error {
	if o.running != nil {
		return o.skip(rehearsalapi.ReasonOperation, operation)
	}
	if err := o.record(c, operation, args); err != nil {
		return err
	}
	return o.stop()
}

// recordResponse stores the result of a call that has ended.
func (o *observedCall) recordResponse(c *service.Call, body []byte) {
	headers := map[string]string{}
	for name, values := range c.Reply.Header {
		headers[strings.ToLower(name)] = strings.Join(values, ", ")
	}
	o.reply = encode(ordered.Of("status", cmp.Or(c.Reply.Status, http.StatusOK), "content_type", c.Reply.ContentType, "headers", headers))
	switch {
	case c.Reply.Blob != nil:
		body = encode(c.Reply.Blob)
	case c.Reply.Raw != nil:
		body = encode(textOrDigest(c.Reply.Raw))
	case len(body) == 0:
		body = []byte("null")
	}
	var err error
	if o.body, err = o.retain(c, body); err != nil {
		o.execution.omission = omission{rehearsalapi.ReasonTooLarge, ""}
	}
}
