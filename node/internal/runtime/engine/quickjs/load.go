package quickjs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"

	"modernc.org/quickjs"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
)

// Load builds a package and runs its top level once, to learn its services. A
// package that cannot be served is a [*BuildError]. The caller closes the module.
func (e *Engine) Load(ctx context.Context, src Source) (service.Module, error) {
	m, err := e.build(ctx, src)
	if err != nil {
		return nil, err
	}
	for _, w := range m.warnings {
		e.logOf(src).Warn("warning in package code", slog.String("package", src.Name), slog.String("place", w.String()))
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed { // while the package was built
		return nil, errors.New("load package " + src.Name + ": the engine is closed")
	}
	e.modules[m] = struct{}{}
	return m, nil
}

func (e *Engine) logOf(src Source) *slog.Logger {
	if src.Quiet {
		return slog.New(slog.DiscardHandler)
	}
	return e.log
}

// build does the work of Load.
func (e *Engine) build(ctx context.Context, src Source) (*module, error) {
	settings, err := src.SettingsObject()
	if err != nil {
		return nil, err
	}
	if src.Direct != nil {
		return e.buildDirect(src)
	}
	entries := src.Names(engine.IsScriptEntry)
	if len(entries) == 0 {
		return nil, engine.NewBuildError(src.Name, Message{Text: "no source files found: a package needs .ts or .js files in its root or in src"})
	}
	if err := serviceSDK.compile(ctx, e); err != nil {
		return nil, fmt.Errorf("load package %s: %w", src.Name, err)
	}
	built, err := (&bundler{src: src, stubs: serviceSDK.stubs, entry: serviceEntry(entries)}).run()
	if err != nil {
		return nil, err
	}
	m := &module{
		engine: e, name: src.Name, hash: src.Hash, settings: settings, mapper: newMapper(built.mappings),
		warnings: built.warnings, uses: usesOf(built.own, settings),
	}
	m.warnings = append(m.warnings, missingOf(built.own, m.mapper)...)
	code, declared, err := e.describe(ctx, e.logOf(src), m, built.code+shapeRetainer(built.own))
	if err != nil {
		return nil, err
	}
	m.program = program{sdk: serviceSDK.code, code: code, hasModel: src.Files[engine.ModelModule] != nil}
	m.services, err = m.declare(declared, src.APIs)
	if err != nil {
		return nil, err
	}
	return m, nil
}

// hostFunc runs a host operation for a script.
type hostFunc = func(op string, args []byte) ([]byte, error)

// loading answers host operations while a package's top level runs: those of the
// library, which need no call, and the log.
func (e *Engine) loading(ctx context.Context, log *slog.Logger, pkg string) hostFunc {
	return func(op string, args []byte) ([]byte, error) { return e.library.Loading(ctx, log, pkg, op, args) }
}

// declaration is what a script says of one service.
type declaration struct {
	Name    string          `json:"name"`
	Doc     string          `json:"doc"`
	Timeout string          `json:"timeout"`
	Input   json.RawMessage `json:"input"`
	Output  json.RawMessage `json:"output"`
	Stack   string          `json:"stack"`

	Workflow *service.WorkflowSpec `json:"workflow"`
}

// declarations is what a package says of itself.
type declarations struct {
	Mistakes []struct {
		Message string `json:"message"`
		Stack   string `json:"stack"`
	} `json:"mistakes"`
	Services []declaration `json:"services"`
}

// describe compiles a package, runs its top level in a machine of its own and
// asks for its services. The machine is closed again: a thousand packages that
// nobody calls must not keep a thousand machines.
func (e *Engine) describe(ctx context.Context, log *slog.Logger, m *module, text string) ([]byte, declarations, error) {
	var (
		code []byte
		said string
		left string // the fault of a rejection that the top level leaves unhandled
		out  declarations
	)
	vm, err := e.newMachine()
	if err != nil {
		return nil, out, fmt.Errorf("load package %s: %w", m.name, err)
	}
	loadCtx, cancel := context.WithTimeout(ctx, e.cfg.LoadTimeout)
	defer cancel()
	vm.settle = e.loading(loadCtx, log, m.name)
	err = vm.do(loadCtx, func() (err error) {
		if err := vm.prepare(serviceSDK.code); err != nil {
			return err
		}
		if code, err = vm.vm.Compile(text, quickjs.EvalGlobal); err != nil {
			return err
		}
		if _, err := vm.vm.EvalBytecode(code); err != nil {
			return err
		}
		if err := vm.drain(); err != nil {
			return err
		}
		if left, err = vm.unhandledFault(); err != nil {
			return err
		}
		described, err := vm.vm.Eval("__signalbox.describe()", quickjs.EvalGlobal)
		said, _ = described.(string)
		return err
	})
	if errors.Is(err, errStuck) {
		e.stuck.Add(1)
		go vm.reap(e.log, func() { e.stuck.Add(-1) })
	} else {
		vm.close()
	}
	if err != nil {
		return nil, out, e.loadError(ctx, loadCtx, m, err)
	}
	m.warnUnhandled(left)
	if err := json.Unmarshal([]byte(said), &out); err != nil {
		return nil, out, engine.NewBuildError(m.name, Message{Text: "cannot read the service declarations: " + err.Error()})
	}
	return code, out, nil
}

// warnUnhandled adds a warning for the fault of a rejection at the top level, if there is one.
// It is not an error, so that stored packages continue to load.
func (m *module) warnUnhandled(text string) {
	if f, ok := decodeFault(text); ok {
		warning, _ := m.mapper.first(f.Stack)
		warning.Text = f.text()
		m.warnings = append(m.warnings, warning)
	}
}

// loadError says why the top level of a package did not run to its end.
func (e *Engine) loadError(ctx, loadCtx context.Context, m *module, err error) error {
	if ctx.Err() != nil {
		return fmt.Errorf("load package %s: %w", m.name, ctx.Err())
	}
	thrown, isThrown := errors.AsType[*quickjs.Error](err)
	var msg Message
	if isThrown {
		msg, _ = m.mapper.first(thrown.Stack)
	}
	switch {
	case loadCtx.Err() != nil:
		msg.Text = fmt.Sprintf("the package's top-level code ran for more than %v", e.cfg.LoadTimeout)
	case !isThrown:
		return fmt.Errorf("load package %s: %w", m.name, err)
	case thrown.Error() == "":
		msg.Text = "the package's top-level code threw a value without a message"
	case thrown.Error() == "null" || thrown.Error() == "InternalError: out of memory":
		msg.Text = fmt.Sprintf("the package needs more than %d MiB of memory to load; import less code or raise service_memory", e.cfg.MemoryPerVM>>20)
	default:
		msg.Text = thrown.Error()
	}
	return engine.NewBuildError(m.name, msg)
}

// declare makes services of what the script says, or lists every fault in it.
func (m *module) declare(d declarations, apis map[string]*service.API) ([]service.Service, error) {
	var messages []Message
	fault := func(stack, text string) {
		msg, _ := m.mapper.first(stack)
		msg.Text = text
		messages = append(messages, msg)
	}
	for _, mistake := range d.Mistakes {
		fault(mistake.Stack, mistake.Message)
	}
	var services []service.Service
	for _, s := range d.Services {
		spec := service.Spec{Name: s.Name, Doc: s.Doc, Input: s.Input, Output: s.Output, Floats: true, Workflow: s.Workflow, API: apis[s.Name]}
		for _, text := range engine.CompleteSpec(&spec, s.Timeout) {
			fault(s.Stack, text)
		}
		place, _ := m.mapper.first(s.Stack)
		services = append(services, &deployed{module: m, spec: spec, place: place})
	}
	if len(services) == 0 && len(messages) == 0 {
		messages = append(messages, Message{Text: "no service is exported: export the result of service({…}) from a file in the package root or in src"})
	}
	if len(messages) > 0 {
		return nil, engine.NewBuildError(m.name, messages...)
	}
	return services, nil
}
