package quickjs

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"time"

	"signalbox.internal/node/internal/runtime/engine"
)

var _ engine.Isolator = (*module)(nil)

// Isolate implements [engine.Isolator]. The instance shares the bytecode, and has its own VMs.
func (m *module) Isolate() engine.IsolatedModule {
	private := &module{engine: m.engine, name: m.name, hash: m.hash, settings: m.settings, program: m.program, mapper: m.mapper, uses: m.uses, direct: m.direct}
	private.program.isolated = true
	for _, s := range m.services {
		private.services = append(private.services, &deployed{module: private, spec: s.Spec()})
	}
	m.engine.mu.Lock()
	defer m.engine.mu.Unlock()
	m.engine.modules[private] = struct{}{} // so that production can reclaim its idle VMs
	return private
}

// Reset implements [engine.IsolatedModule].
func (m *module) Reset() { m.pool.sweep(time.Now(), 0) }

// loadingHost returns the host of the package's top-level code.
func (t *task) loadingHost() hostFunc {
	e := t.module.engine
	if !t.module.program.isolated {
		return e.loading(t.ctx, e.log, t.module.name)
	}
	return t.repeatable("", e.loading(t.ctx, slog.New(slog.DiscardHandler), t.module.name))
}

// runningHost returns the host of the service's handler.
func (t *task) runningHost() hostFunc {
	if !t.module.program.isolated {
		return t.host
	}
	return t.repeatable(t.name, t.inOrder)
}

func (t *task) repeatable(name string, host hostFunc) hostFunc {
	values := engine.RepeatableOf(t.ctx)
	return func(op string, args []byte) ([]byte, error) { return values.Run(t.ctx, name, op, args, host) }
}

// inOrder is [task.host], but runs the calls of "parallel" one after the other, so that the same one is first in each run.
func (t *task) inOrder(op string, args []byte) ([]byte, error) {
	const maxParallel = 64 // the host rejects more
	var in struct{ Calls []json.RawMessage }
	if op != "parallel" || json.Unmarshal(args, &in) != nil || len(in.Calls) > maxParallel {
		return t.host(op, args)
	}
	results := make([][]byte, len(in.Calls))
	for i, call := range in.Calls {
		list, err := t.host(op, bytes.Join([][]byte{[]byte(`{"calls":[`), call, []byte(`]}`)}, nil))
		if err != nil {
			return nil, err
		}
		results[i] = list[1 : len(list)-1]
	}
	return append(append([]byte("["), bytes.Join(results, []byte(","))...), ']'), nil
}
