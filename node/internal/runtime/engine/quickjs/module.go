package quickjs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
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
	uses     map[string][]foundUse           // by service
	direct   map[string]engine.DirectService // by name; set instead of a program
	calls    int                             // admitted root calls; guarded by admission.mu
	booted   atomic.Int64                    // size of a VM after its boot; 0 until one has booted
	stuck    atomic.Int64                    // scripts that nothing can stop, nested calls included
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
	lane   lane
}

// Spec implements [service.Service].
func (s *deployed) Spec() service.Spec { return s.spec }

// Handle implements [service.Service].
func (s *deployed) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	if most := s.MaxInput(); int64(len(c.Input)) > most {
		return nil, service.Errorf(http.StatusRequestEntityTooLarge, service.CodeTooLarge, "the input of %s is %d bytes; the limit for a %d MiB virtual machine is %d", s.spec.Name, len(c.Input), s.module.engine.cfg.MemoryPerVM>>20, most)
	}
	t := &task{module: s.module, ctx: ctx, call: c, name: s.spec.Name}
	leave, err := s.admit(ctx, t)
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
	if s.module.direct != nil {
		return t.runDirect()
	}
	m, err := s.module.take()
	if err != nil {
		return nil, err
	}
	if s.module.program.hasModel {
		var cancel context.CancelFunc
		ctx, cancel = context.WithCancel(ctx)
		defer cancel()
		t.ctx, t.expression = ctx, &expressionLimit{limit: s.module.engine.cfg.LoadTimeout, cancel: cancel}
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

// treeKey is the context key under which a script's nested calls find its [tree].
type treeKey struct{}

// admit waits until a root call may run. A nested call runs immediately. An isolated one is admitted
// like it, so that it occupies none of the slots for root calls. Call leave exactly once.
func (s *deployed) admit(ctx context.Context, t *task) (leave func(), err error) {
	e, size := s.module.engine, s.module.needs(len(t.call.Input))
	leave = func() { e.admission.leave(t.ticket) }
	if t.call.Nested() || s.module.program.isolated {
		caller, ok := ctx.Value(treeKey{}).(*tree)
		if !ok {
			caller = &tree{lane: &s.lane}
		}
		t.ticket = e.admission.join(caller, size)
		e.pace.resume(&t.stride)
		return leave, nil
	}
	began := time.Now()
	defer func() { t.call.Waited("virtual machine", time.Since(began)) }()
	if t.ticket, err = e.admission.enter(ctx, &s.lane, &s.module.calls, size); err != nil {
		return nil, noRoom(ctx, s.spec.Name)
	}
	if err := e.pace.begin(ctx, &t.stride); err != nil {
		leave()
		return nil, noRoom(ctx, s.spec.Name)
	}
	return leave, nil
}

func noRoom(ctx context.Context, name string) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return service.AsError(ctx.Err())
	}
	return service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the node had no capacity for another call of %s before the deadline", name)
}

// take returns an idle machine or a new one, which the first call boots.
func (m *module) take() (*machine, error) {
	if n := m.stuck.Load(); n >= int64(cmp.Or(m.engine.cfg.MaxVMs, maxComputing)) || n > 0 && m.program.isolated {
		return nil, service.Errorf(http.StatusServiceUnavailable, service.CodeBusy, "the package %s has %d scripts that cannot be stopped", m.name, n)
	}
	if idle := m.pool.take(); idle != nil {
		return idle, nil
	}
	fresh, err := m.engine.newMachineOf(m.machineSize())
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
