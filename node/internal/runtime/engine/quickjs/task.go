package quickjs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"modernc.org/quickjs"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// task is one call on its way through a machine.
type task struct {
	module    *module
	ctx       context.Context //nolint:containedctx // a task is the call
	call      *service.Call
	name      string
	invalid   *service.Error   // why the input was not passed to the script
	digits    digits           // once the script has answered
	result    []byte           // stands for an answer of heldMark
	causes    []*service.Error // the latest that the script has received, if they have more than it can pass back
	forgotten int              // the number of earlier ones
	spoilt    bool             // the machine must not be used again
	stride    stride
	ticket    *ticket
	machine   *machine    // set by run
	abandoned atomic.Bool // the caller has gone: nothing may touch call

	expression *expressionLimit // nil if the package has no model
}

// maxCauses bounds the causes kept for the log of one call.
const maxCauses = 16

// errGone is what a script gets that runs on after its call was given up.
var errGone = errors.New("the call has ended")

// run calls the service and returns what the script answers. It runs as a job.
func (t *task) run(m *machine) (string, error) {
	if m.fresh {
		m.settle = t.loadingHost()
		if err := m.boot(t.module.program); err != nil {
			return "", fmt.Errorf("boot package %s: %w", t.module.name, err)
		}
		m.fresh = false
		t.module.booted.Store(m.size())
	}
	m.digits = digits{}
	input, err := m.input(t.call.Input)
	if err != nil {
		t.invalid = service.Errorf(http.StatusBadRequest, service.CodeInvalid, "invalid input for %s: %v", t.name, err)
		return "", nil
	}
	defer input.Free()
	t.machine, m.settle = m, t.runningHost()
	m.pipeline.Reset(t)
	answer, err := m.perform(t.name, t.call.CID, t.call.Channel, input)
	t.digits, m.digits = m.digits, digits{}
	t.result, m.result = m.result, nil
	m.settle = noCall // t.host would retain the call's input, result and request while the VM is idle
	return answer, err
}

// noCall is the host of an idle VM.
func noCall(string, []byte) ([]byte, error) { return nil, errGone }

// host runs a host operation for the script.
func (t *task) host(op string, args []byte) ([]byte, error) {
	if t.abandoned.Load() {
		return nil, errGone
	}
	switch op {
	case "call.user":
		return json.Marshal(t.call.User)
	case "call.http":
		return json.Marshal(engine.HTTPInfo(t.call.HTTP))
	case "call.message":
		return json.Marshal(t.call.Message)
	case "call.job":
		return json.Marshal(t.call.Job)
	case "call.settings":
		return t.module.settings, nil
	}
	if err := library.CheckDepth(args, 0); err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "invalid arguments for %s: %v", op, err)
	}
	result, err := t.operate(op, args)
	if err != nil {
		return nil, t.remember(err)
	}
	return result, nil
}

// operate runs a host operation. The SDK writes "invoke" as "invoke:SERVICE" with
// the input as it is, which saves wrapping it.
func (t *task) operate(op string, args []byte) ([]byte, error) {
	e, ctx := t.module.engine, t.ctx
	if _, calculates := e.library[op]; calculates {
		return t.call.Host(ctx, op, args)
	}
	e.pace.rest(&t.stride)
	defer e.pace.resume(&t.stride)
	e.admission.pause(t.ticket, t.machine.size()+int64(len(args)))
	defer e.admission.resume(t.ticket)
	name, invokes := strings.CutPrefix(op, "invoke:")
	if invokes || op == "parallel" {
		ctx = context.WithValue(ctx, treeKey{}, t.ticket.tree)
	}
	if invokes {
		return t.call.Invoke(ctx, name, args)
	}
	return t.call.Host(ctx, op, args)
}

// caused is an error on its way to the script, with the number of its cause.
type caused struct {
	error *service.Error
	cause int
}

// Error implements error.
func (c *caused) Error() string { return c.error.Error() }

// remember retains the cause, the rejection and the diagnosis of an error while the script has it, in case it does not handle it.
func (t *task) remember(err error) error {
	e := service.AsError(err)
	hasParts := e.Cause != nil || e.Rejection != nil || e.Diagnosis != nil
	if !hasParts {
		return e
	}
	if len(t.causes) == maxCauses { // a script is most likely to pass on its latest error
		t.causes = t.causes[1:]
		t.forgotten++
	}
	t.causes = append(t.causes, e)
	return &caused{error: e, cause: t.forgotten + len(t.causes)}
}

// ended is the error of a call whose context has ended.
func (t *task) ended() *service.Error {
	if endless := t.expression.err(); endless != nil {
		return endless
	}
	e := *service.AsError(t.ctx.Err())
	return &e
}

// interruptedAt returns the trace of a script that was interrupted, where it is known.
func interruptedAt(answer string, err error) string {
	if thrown, ok := errors.AsType[*quickjs.Error](err); ok && thrown.Stack != "" {
		return thrown.Stack
	}
	f, _ := decodeFault(answer)
	return f.Stack
}

// outcome makes the call's answer, or its error, of what the job gave.
func (t *task) outcome(answer string, err error) ([]byte, *service.Error) {
	if t.ctx.Err() != nil {
		e := t.ended()
		e.Stack = t.module.mapper.stack(interruptedAt(answer, err))
		return nil, e
	}
	if t.invalid != nil {
		return nil, t.invalid
	}
	if err != nil {
		t.spoilt = true
		return nil, t.failed(err)
	}
	if isFault(answer) {
		return nil, t.thrown(answer)
	}
	if answer == heldMark { // the codec has checked its depth
		return t.digits.out(t.result), nil
	}
	out := t.digits.out([]byte(answer))
	if err := library.CheckDepth(out, 0); err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeOutput, "invalid output from %s: %v", t.name, err)
	}
	return out, nil
}

// failed makes an error of what stopped the script itself.
func (t *task) failed(err error) *service.Error {
	thrown, ok := errors.AsType[*quickjs.Error](err)
	if !ok {
		e := internal(err)
		if c, ok := errors.AsType[*crash](err); ok {
			if c.bindLackedMemory() {
				return t.outOfMemory("")
			}
			e.Stack = c.stack
		}
		return e
	}
	stack := t.module.mapper.stack(thrown.Stack)
	switch {
	case thrown.Error() == "null" || strings.Contains(thrown.Message, "out of memory"):
		return t.outOfMemory(stack)
	case strings.Contains(thrown.Message, "stack overflow"):
		return overflow(stack)
	}
	e := internal(err)
	e.Stack = stack
	return e
}

func internal(cause error) *service.Error {
	return &service.Error{Code: service.CodeInternal, Status: http.StatusInternalServerError, Message: base.TextServiceFailed, Cause: cause}
}

func overflow(stack string) *service.Error {
	return &service.Error{Code: service.CodeStack, Status: http.StatusInternalServerError, Message: "the service exceeded the maximum call stack depth", Stack: stack}
}

func (t *task) outOfMemory(stack string) *service.Error {
	if cfg := t.module.engine.cfg; minMemoryPerVM+inputFactor*int64(len(t.call.Input)) >= cfg.MemoryPerVM { // the sender's doing, not the service's
		return &service.Error{
			Code: service.CodeTooLarge, Status: http.StatusRequestEntityTooLarge, Stack: stack,
			Message: fmt.Sprintf("the service exceeded its memory limit on an input of %d bytes (service_memory is %d MiB)", len(t.call.Input), cfg.MemoryPerVM>>20),
		}
	}
	return &service.Error{
		Code: service.CodeMemory, Status: http.StatusInternalServerError, Stack: stack,
		Message: fmt.Sprintf("the service exceeded the memory limit of %d MiB per call", t.module.engine.cfg.MemoryPerVM>>20),
	}
}
