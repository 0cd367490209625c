package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Isolation describes the services of a rehearsal's version.
type Isolation struct {
	Snapshot *odb.Snapshot
	// Sources replace the packages with their names, with all services that they declare.
	Sources []Source
	// Unavailable handles the calls of a service whose engine cannot isolate it, or whose package cannot be loaded.
	Unavailable func(ctx context.Context, service, engine string) error
}

// Isolated is a private instance of all services; see [engine.Isolator]. Close it after the last call.
type Isolated struct {
	*service.Registry
	modules []engine.IsolatedModule
}

// Reset discards what earlier calls have left in the variables of all packages.
func (i *Isolated) Reset() {
	for _, m := range i.modules {
		m.Reset()
	}
}

// Isolate stores nothing, and loads only TypeScript. A source that does not compile is an [*engine.BuildError].
func (m *Manager) Isolate(ctx context.Context, in Isolation) (*Isolated, error) {
	b := &isolation{Isolation: in, manager: m, byKey: map[string]*service.Prepared{}, bindings: map[string]service.Binding{}, replaced: map[string]string{}}
	defer func() {
		for _, p := range b.prepared {
			p.Release() // the registry holds those that it needs
		}
	}()
	for _, src := range in.Sources {
		if err := b.addSource(ctx, src); err != nil {
			return nil, err
		}
	}
	for _, def := range odb.Each[*odb.ServiceSpec](in.Snapshot) {
		if err := b.addDefined(ctx, def); err != nil {
			return nil, err
		}
	}
	out := &Isolated{Registry: service.NewRegistry(), modules: b.modules}
	return out, out.Switch(slices.Collect(maps.Values(b.bindings)))
}

// isolation builds an [Isolated].
type isolation struct {
	Isolation
	manager  *Manager
	modules  []engine.IsolatedModule
	prepared []*service.Prepared
	byKey    map[string]*service.Prepared // nil for a package that cannot be loaded
	bindings map[string]service.Binding
	replaced map[string]string // the engine of each source, by package
}

func (b *isolation) addSource(ctx context.Context, src Source) error {
	src.Files = maps.Clone(src.Files) // Check converts them
	hash, err := checkedHash(&src)
	if err != nil {
		return err
	}
	b.replaced[src.Name] = src.Engine()
	if src.Engine() != engine.TypeScript {
		return nil
	}
	p, err := b.compile(ctx, src, hash)
	if err != nil {
		return err
	}
	for _, name := range p.Names() {
		b.bind(name, p)
	}
	return nil
}

func (b *isolation) addDefined(ctx context.Context, def odb.Named[*odb.ServiceSpec]) error {
	_, declared := b.bindings[def.Name]
	language, replaced := b.replaced[def.S.Package]
	if declared || language == engine.TypeScript {
		return nil
	}
	if !replaced {
		language = def.S.Engine
	}
	if language == engine.TypeScript {
		if p := b.stored(ctx, def.S); p != nil && slices.Contains(p.Names(), def.Name) {
			b.bind(def.Name, p)
			return nil
		}
	}
	p, err := b.prepare(&placeholder{name: def.Name, pkg: def.S.Package, engine: language, handle: b.Unavailable})
	if err != nil {
		return err
	}
	b.bind(def.Name, p)
	return ctx.Err()
}

// stored returns an instance of a stored package, or nil. It compiles the package only if the node does not run it.
func (b *isolation) stored(ctx context.Context, spec *odb.ServiceSpec) *service.Prepared {
	key := moduleKey(spec.Package, spec.Hash)
	p, tried := b.byKey[key]
	if !tried {
		p, _ = b.load(ctx, spec) //nolint:errcheck // only the samples that reach the package are affected
		b.byKey[key] = p
	}
	return p
}

func (b *isolation) load(ctx context.Context, spec *odb.ServiceSpec) (*service.Prepared, error) {
	if running, ok := b.manager.modules.loaded(moduleKey(spec.Package, spec.Hash)); ok {
		return b.isolate(running.Module())
	}
	archive, err := b.manager.code.Archive(ctx, spec.Hash)
	if err != nil {
		return nil, err
	}
	src, err := Unpack(spec.Package, archive)
	if err != nil {
		return nil, err
	}
	return b.compile(ctx, src, spec.Hash)
}

func (b *isolation) compile(ctx context.Context, src Source, hash string) (*service.Prepared, error) {
	if src.Engine() != engine.TypeScript {
		return nil, fmt.Errorf("isolate package %s: it is not TypeScript", src.Name)
	}
	src.quiet = true
	p, err := b.manager.modules.load(ctx, src, hash)
	if err != nil {
		return nil, err
	}
	defer p.Release()
	return b.isolate(p.Module())
}

func (b *isolation) isolate(m service.Module) (*service.Prepared, error) {
	isolator, ok := m.(engine.Isolator)
	if !ok {
		return nil, fmt.Errorf("isolate package %s: the engine %s does not support that", m.Package(), m.Engine())
	}
	private := isolator.Isolate()
	b.modules = append(b.modules, private)
	return b.prepare(private)
}

func (b *isolation) prepare(m service.Module) (*service.Prepared, error) {
	p, err := service.Prepare(m)
	if err == nil {
		b.prepared = append(b.prepared, p)
	}
	return p, err
}

func (b *isolation) bind(name string, p *service.Prepared) {
	binding := service.Binding{Name: name, From: p}
	if spec, defined := odb.Find[*odb.ServiceSpec](b.Snapshot, "service", name); defined {
		binding.Settings = settingsOf(spec)
	}
	b.bindings[name] = binding
}

// placeholder is a module and its only service, for code that must not run.
type placeholder struct {
	name, pkg, engine string
	handle            func(ctx context.Context, service, engine string) error
}

// Package implements [service.Module].
func (p *placeholder) Package() string { return p.pkg }

// Hash implements [service.Module].
func (p *placeholder) Hash() string { return "" }

// Engine implements [service.Module].
func (p *placeholder) Engine() string { return p.engine }

// Services implements [service.Module].
func (p *placeholder) Services() []service.Service { return []service.Service{p} }

// Close implements [service.Module].
func (p *placeholder) Close() {}

// Spec implements [service.Service].
func (p *placeholder) Spec() service.Spec { return service.Spec{Name: p.name} }

// Handle implements [service.Service].
func (p *placeholder) Handle(ctx context.Context, _ *service.Call) ([]byte, error) {
	return nil, p.handle(ctx, p.name, p.engine)
}
