package deploy

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Manager makes a node's registry run the services of a snapshot.
type Manager struct {
	code     *Cache
	modules  *modules
	registry *service.Registry
	log      *slog.Logger

	incomplete atomic.Bool

	mu       sync.Mutex // one Apply at a time
	compiled map[string]*service.Prepared
	bound    map[string]service.Binding // what the registry runs
}

func newManager(cfg Config, mods *modules, log *slog.Logger) (*Manager, error) {
	m := &Manager{
		code: cfg.Cache, modules: mods, registry: cfg.Registry, log: log,
		compiled: map[string]*service.Prepared{}, bound: map[string]service.Binding{},
	}
	for _, module := range cfg.Compiled {
		p, err := service.Prepare(module)
		if err != nil {
			return nil, err
		}
		for _, name := range p.Names() {
			if other, twice := m.compiled[name]; twice {
				return nil, fmt.Errorf("register compiled-in services: %s is defined in both %s and %s", name, other.Module().Package(), module.Package())
			}
			m.compiled[name] = p
		}
	}
	return m, nil
}

// Apply loads what the snapshot names and is not loaded yet, and switches the
// registry in one step. A service whose code cannot be had keeps its last good
// version and is reported.
func (m *Manager) Apply(ctx context.Context, snap *odb.Snapshot) []odb.Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.modules.engines.configure(snap)
	m.modules.setUpgraded(!snap.IsUnmigrated())
	defs := odb.Each[*odb.ServiceSpec](snap)
	found := make([]*service.Prepared, len(defs))
	errs := make([]error, len(defs))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	loads := map[[3]string]func() (*service.Prepared, error){} // a package that fails is tried once, not once per service
	for i, def := range defs {
		key := [3]string{def.S.Engine, def.S.Package, def.S.Hash}
		if loads[key] == nil {
			loads[key] = sync.OnceValues(func() (*service.Prepared, error) { return m.load(ctx, def.S) })
		}
		load := loads[key]
		g.Go(func() error {
			found[i], errs[i] = m.find(def, load)
			return nil
		})
	}
	_ = g.Wait() // the errors are in errs
	var problems []odb.Problem
	incomplete := false
	next := make(map[string]service.Binding, len(defs))
	for i, def := range defs {
		b := service.Binding{Name: def.Name, From: found[i], Settings: settingsOf(def.S)}
		if errs[i] != nil {
			problems = append(problems, odb.Problem{Kind: "service", Name: def.Name, Reason: errs[i].Error()})
			old, ok := m.bound[def.Name]
			if !ok {
				_, unbuilt := errors.AsType[*engine.BuildError](errs[i])
				incomplete = incomplete || unbuilt && def.S.Engine == engine.Python && def.S.Enabled
				continue
			}
			b.From = old.From
		}
		next[def.Name] = b
	}
	defer m.incomplete.Store(incomplete)
	if err := m.switchTo(next); err != nil {
		return append(problems, odb.Problem{Kind: "service", Name: "", Reason: err.Error()})
	}
	return problems
}

// switchTo puts next into force when it differs from what is, and lets go of
// modules that are no longer needed.
func (m *Manager) switchTo(next map[string]service.Binding) error {
	same := len(next) == len(m.bound)
	list := make([]service.Binding, 0, len(next))
	keep := map[string]bool{}
	for name, b := range next {
		same = same && m.bound[name] == b
		list = append(list, b)
		mod := b.From.Module()
		keep[moduleKey(mod.Package(), mod.Hash())] = true
	}
	if same {
		return nil
	}
	if err := m.registry.Switch(list); err != nil {
		return err
	}
	m.bound = next
	m.modules.trim(keep)
	return nil
}

func settingsOf(s *odb.ServiceSpec) service.Settings {
	return service.Settings{
		Disabled: !s.Enabled, Timeout: s.Timeout.Std(), MaxInFlight: s.MaxInFlight, ValidateOutput: s.ValidateOutput,
	}
}

// find returns the module that a definition names.
func (m *Manager) find(def odb.Named[*odb.ServiceSpec], load func() (*service.Prepared, error)) (*service.Prepared, error) {
	if def.S.Engine == "go" {
		p, ok := m.compiled[def.Name]
		if !ok {
			return nil, fmt.Errorf("this node's binary has no service %s; upgrade the node or delete the definition", def.Name)
		}
		return p, nil
	}
	name, hash := def.S.Package, def.S.Hash
	p, err := load()
	if err != nil {
		return nil, err
	}
	if !slices.Contains(p.Names(), def.Name) {
		return nil, fmt.Errorf("package %s at %.12s has no service %s", name, hash, def.Name)
	}
	return p, nil
}

// load returns the module of a deployed service. It checks the engine before it runs any code,
// because the role that a definition requires depends on the engine that it names.
func (m *Manager) load(ctx context.Context, spec *odb.ServiceSpec) (*service.Prepared, error) {
	check := func(actual string) error {
		if actual != spec.Engine {
			return fmt.Errorf("package %s at %.12s requires engine=%s; deploy it again", spec.Package, spec.Hash, actual)
		}
		return nil
	}
	if p, ok := m.modules.loaded(moduleKey(spec.Package, spec.Hash)); ok {
		return p, check(p.Module().Engine())
	}
	archive, err := m.code.Archive(ctx, spec.Hash)
	if err != nil {
		return nil, errNoPackage(spec.Package, spec.Hash, err)
	}
	src, err := Unpack(spec.Package, archive)
	if err == nil {
		err = check(src.Engine())
	}
	if err != nil {
		return nil, err
	}
	return m.modules.get(ctx, spec.Package, spec.Hash, func() (Source, error) { return src, nil })
}

// Incomplete reports whether the node cannot run a deployed Python service at all, because it
// lacks the interpreter or a library that other nodes may have.
func (m *Manager) Incomplete() bool { return m.incomplete.Load() }

// Close empties the registry and lets go of all modules. Nothing may be called after it.
func (m *Manager) Close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.registry.Close()
	m.bound = map[string]service.Binding{}
	m.modules.trim(nil)
	released := map[*service.Prepared]bool{}
	for _, p := range m.compiled {
		if !released[p] {
			released[p] = true
			p.Release()
		}
	}
	m.compiled = map[string]*service.Prepared{}
}
