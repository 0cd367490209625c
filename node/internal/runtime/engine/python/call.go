package python

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/internal/runtime/socketwatch"
	"signalbox.internal/node/library"
	"signalbox.internal/node/service"
)

// deployed is one service of a package.
type deployed struct {
	module  *module
	checked engine.CheckedService
}

// Spec implements [service.Service].
func (s *deployed) Spec() service.Spec { return s.checked.Spec }

// loan offers a waiting caller's thread to the service that it invokes. It can be accepted once.
type loan struct {
	to     *deployed
	thread atomic.Pointer[thread]
}

type loanKey struct{}

// Handle implements [service.Service].
func (s *deployed) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	m := s.module
	if err := library.CheckDepth(c.Input, 0); err != nil {
		return nil, service.Errorf(http.StatusBadRequest, service.CodeInvalid, "invalid input for %s: %v", c.Service, err)
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if offer, ok := ctx.Value(loanKey{}).(*loan); ok && offer.to == s {
		if t := offer.thread.Swap(nil); t != nil {
			return s.run(ctx, c, t)
		}
	}
	leave, err := m.admit(ctx, c)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	t, err := m.acquire(ctx, c.Nested())
	c.Waited("Python worker", time.Since(began))
	if err != nil {
		leave()
		return nil, err
	}
	defer func() {
		if t.unfinished == 0 {
			t.worker.release(t)
			leave()
			return
		}
		deadline, _ := ctx.Deadline()
		name, ended := c.Service, make(chan struct{})
		if watch := socketwatch.Of(ctx); watch != nil {
			watch.NoteAbandoned(ended)
		}
		go func() { //nolint:contextcheck // it outlives the call, and ends with the worker at the latest
			defer close(ended)
			stuck := t.abandon(name, deadline)
			leave()
			if stuck {
				<-t.worker.dead
			}
		}()
	}()
	return s.run(ctx, c, t)
}

// admit waits for one of the package's slots. A nested call does not wait, because its caller holds one.
func (m *module) admit(ctx context.Context, c *service.Call) (leave func(), err error) {
	if c.Nested() {
		return func() {}, nil
	}
	select {
	case m.slots <- struct{}{}:
	default:
		began := time.Now()
		defer func() { c.Waited("Python thread", time.Since(began)) }()
		select {
		case m.slots <- struct{}{}:
		case <-ctx.Done():
			return nil, busy(ctx, "the package "+m.name+" had no free thread")
		}
	}
	return func() { <-m.slots }, nil
}

func (s *deployed) run(ctx context.Context, c *service.Call, t *thread) ([]byte, error) {
	request := frame{kind: kindCall, head: c.Service + "\x00" + c.CID + "\x00" + c.Channel + "\x00" + watchFlag(ctx, c), body: s.request(c)}
	var exclusive sync.Mutex
	out, err := t.exchange(ctx, request, func(ctx context.Context, t *thread, op string, args []byte) ([]byte, error) {
		if op == "respond" || strings.HasPrefix(op, "blob.") { // the reply and blob writers have no locks
			exclusive.Lock()
			defer exclusive.Unlock()
		}
		return s.module.operate(ctx, c, t, op, args)
	})
	noteSockets(ctx, c, t.flags, err)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, t.interrupted(ctx)
	case err != nil:
		return nil, err
	}
	if err := library.CheckDepth(out, 0); err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeOutput, "invalid output from %s: %v", c.Service, err)
	}
	return out, nil
}

// operate runs a host operation. "invoke:SERVICE" has the input as its arguments.
func (m *module) operate(ctx context.Context, c *service.Call, t *thread, op string, args []byte) ([]byte, error) {
	switch op {
	case "log": // a line can arrive between the cancellation and the end of the call
		ctx = context.WithoutCancel(ctx)
	case "call.user":
		return json.Marshal(c.User)
	case "call.http":
		return json.Marshal(engine.HTTPInfo(c.HTTP))
	case "call.message":
		return json.Marshal(c.Message)
	case "call.job":
		return json.Marshal(c.Job)
	case "call.settings":
		return m.settings, nil
	case "call.user_config":
		return m.readUserConfig()
	case "call.async":
		return m.invokeAsync(c, args) //nolint:contextcheck // the call outlives ctx
	}
	if err := library.CheckDepth(args, 0); err != nil {
		return nil, service.Errorf(http.StatusInternalServerError, service.CodeArguments, "invalid arguments for %s: %v", op, err)
	}
	name, invokes := strings.CutPrefix(op, "invoke:")
	if !invokes {
		return c.Host(ctx, op, args)
	}
	if target := m.byName[name]; target != nil {
		offer := &loan{to: target}
		offer.thread.Store(t)
		defer offer.thread.Store(nil)
		ctx = context.WithValue(ctx, loanKey{}, offer)
	}
	return c.Invoke(ctx, name, args)
}
