package quickjs

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"signalbox.internal/node/library/ordered"
	"signalbox.internal/node/service"
)

// engineName is what modules say of their engine.
const engineName = "typescript"

// module is one loaded package.
type module struct {
	engine   *Engine
	name     string
	hash     string
	settings json.RawMessage
	program  program
	mapper   *mapper
	services []service.Service
	warnings []Message
	uses     map[string][]foundUse // by service
	slots    chan struct{}         // calls admitted in this package
	stuck    atomic.Int64          // scripts that nothing can stop, nested calls included
	pool     pool
}

var (
	_ service.Module = (*module)(nil)
	_ service.Caller = (*module)(nil)
)

// Package implements [service.Module].
func (m *module) Package() string { return m.name }

// Hash implements [service.Module].
func (m *module) Hash() string { return m.hash }

// Engine implements [service.Module].
func (m *module) Engine() string { return engineName }

// Services implements [service.Module].
func (m *module) Services() []service.Service { return m.services }

// Warnings lists the dubious places of the package's code.
func (m *module) Warnings() []Message { return m.warnings }

// Close implements [service.Module].
func (m *module) Close() {
	m.pool.close()
	m.engine.mu.Lock()
	delete(m.engine.modules, m)
	m.engine.mu.Unlock()
}

// deployed is one service of a package.
type deployed struct {
	module *module
	spec   service.Spec
	place  Message // of its declaration
}

// Spec implements [service.Service].
func (s *deployed) Spec() service.Spec { return s.spec }

// Handle implements [service.Service].
func (s *deployed) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	numbers, err := ordered.Inspect(c.Input, 0)
	if err != nil {
		return nil, service.Errorf(http.StatusBadRequest, service.CodeInvalid, "invalid input for %s: %v", s.spec.Name, err)
	}
	if most := s.MaxInput(); int64(len(c.Input)) > most {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the input of %s is %d bytes; the limit for a %d MiB virtual machine is %d", s.spec.Name, len(c.Input), s.module.engine.cfg.MemoryPerVM>>20, most)
	}
	t := &task{module: s.module, ctx: ctx, call: c, name: s.spec.Name, numbers: numbers}
	leave, err := s.module.admit(ctx, t)
	if err != nil {
		return nil, err
	}
	defer s.module.engine.pace.rest(&t.stride) // with its machine back in the pool: the next call finds it there
	settled := false
	defer func() {
		if !settled {
			leave()
		}
	}()
	if ctx.Err() != nil { // running the script now would only cost a machine
		return nil, t.ended()
	}
	m, err := s.module.take()
	if err != nil {
		return nil, err
	}
	var answer string
	err = m.do(ctx, func() (err error) {
		answer, err = t.run(m)
		return err
	})
	if errors.Is(err, errStuck) {
		settled = true // the reaper leaves
		s.module.leaveBehind(m, t, leave)
		return nil, t.ended()
	}
	kept := false
	defer func() {
		if !kept {
			m.close()
		}
	}()
	out, failure := t.outcome(answer, err)
	m.served++
	if !t.spoilt && ctx.Err() == nil && m.served < s.module.engine.cfg.RecycleAfter {
		kept = true
		s.module.pool.put(m)
	}
	if failure != nil {
		return nil, failure
	}
	return out, nil
}

// admit waits for the right to run a root call. Nested calls run at once: who
// called them holds a machine already, and must not wait for another one.
func (m *module) admit(ctx context.Context, t *task) (leave func(), err error) {
	if t.call.Nested() {
		m.engine.pace.resume(&t.stride)
		return func() {}, nil
	}
	began := time.Now()
	defer func() { t.call.Waited("virtual machine", time.Since(began)) }()
	if leave, err = m.hold(ctx, len(t.call.Input)); err != nil {
		return nil, err
	}
	if err := m.engine.pace.begin(ctx, &t.stride); err != nil {
		leave()
		return nil, noRoom(ctx, "the node")
	}
	return leave, nil
}

// hold waits for a root call's share of what the package and the node may use.
func (m *module) hold(ctx context.Context, input int) (leave func(), err error) {
	leaveMemory, err := m.engine.holdMemory(ctx, input)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			leaveMemory()
		}
	}()
	if !enter(ctx, m.slots) {
		return nil, noRoom(ctx, "the package "+m.name)
	}
	if !enter(ctx, m.engine.slots) {
		<-m.slots
		return nil, noRoom(ctx, "the node")
	}
	var left atomic.Bool
	return func() {
		if left.CompareAndSwap(false, true) {
			<-m.engine.slots
			<-m.slots
			leaveMemory()
		}
	}, nil
}

// enter waits for a place; false when ctx ends before. A free place is taken even if ctx has
// ended, so that only a lack of capacity is reported as service_busy.
func enter(ctx context.Context, slots chan struct{}) bool {
	select {
	case slots <- struct{}{}:
		return true
	default:
	}
	select {
	case slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func noRoom(ctx context.Context, where string) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return service.AsError(ctx.Err())
	}
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "%s had no capacity for another call before the deadline", where)
}

// take returns an idle machine or a new one, which the first call boots.
func (m *module) take() (*machine, error) {
	if n := m.stuck.Load(); n >= int64(m.engine.cfg.MaxVMs) {
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the package %s has %d scripts that cannot be stopped", m.name, n)
	}
	if idle := m.pool.take(); idle != nil {
		return idle, nil
	}
	fresh, err := m.engine.newMachine()
	if errors.Is(err, errTooMany) {
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "%v", err)
	}
	return fresh, err
}

// leaveBehind gives a machine up that cannot be stopped. The call's place stays
// taken until the script ends, so that a package cannot pile them up.
func (m *module) leaveBehind(vm *machine, t *task, leave func()) {
	t.abandoned.Store(true)
	m.engine.stuck.Add(1)
	m.stuck.Add(1)
	m.engine.log.Error("cannot interrupt script; it will occupy a CPU until it finishes",
		"service", t.name, "package", m.name, "cid", t.call.CID, "version", m.hash)
	go vm.reap(m.engine.log, func() {
		m.engine.stuck.Add(-1)
		m.stuck.Add(-1)
		leave()
	})
}
