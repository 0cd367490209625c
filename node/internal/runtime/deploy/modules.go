package deploy

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"golang.org/x/sync/singleflight"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// modules keeps prepared modules by package name and hash, so that code prepared
// for a deployment is not prepared again when the registry switches to it.
type modules struct {
	engines  Engines
	generate Generator // may be nil
	flight   singleflight.Group
	mu       sync.Mutex
	byKey    map[string]*service.Prepared
	holds    map[string]int // deployments under way that will need the module

	upgraded   bool                         // every member runs this release
	deferred   map[string]bool              // the keys of the modules that run their own code until then
	superseded map[*service.Prepared]string // such modules afterwards, with their keys, until trim releases them
}

func newModules(engines Engines, generate Generator) *modules {
	return &modules{
		engines: engines, generate: generate, byKey: map[string]*service.Prepared{}, holds: map[string]int{},
		deferred: map[string]bool{}, superseded: map[*service.Prepared]string{},
	}
}

func moduleKey(name, hash string) string { return hash + " " + name }

// get returns the prepared module, loading it by fetch when it is not there. The
// cache holds it; use trim to let go of what is not needed.
func (m *modules) get(ctx context.Context, name, hash string, fetch func() (Source, error)) (*service.Prepared, error) {
	key := moduleKey(name, hash)
	if p, ok := m.loaded(key); ok {
		return p, nil
	}
	v, err, _ := m.flight.Do(key, func() (any, error) {
		if p, ok := m.loaded(key); ok { // by a flight that ended just now
			return p, nil
		}
		src, err := fetch()
		if err != nil {
			return nil, err
		}
		for {
			p, deferred, err := m.build(ctx, src, hash)
			if err != nil || m.add(key, p, deferred) {
				return p, err
			}
			p.Release()
		}
	})
	if err != nil {
		return nil, err
	}
	return v.(*service.Prepared), nil //nolint:forcetypeassert // the function above returns nothing else
}

// add caches a module, unless the upgrade that it waits for has completed while it was built.
func (m *modules) add(key string, p *service.Prepared, deferred bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if deferred && m.upgraded {
		return false
	}
	m.byKey[key] = p
	if deferred {
		m.deferred[key] = true
	}
	return true
}

func (m *modules) loaded(key string) (*service.Prepared, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p, ok := m.byKey[key]
	return p, ok
}

// load returns a module that is not cached.
func (m *modules) load(ctx context.Context, src Source, hash string) (*service.Prepared, error) {
	p, _, err := m.build(ctx, src, hash)
	return p, err
}

// build is the only place where a source becomes a module. See [modules.toRun] for deferred.
func (m *modules) build(ctx context.Context, src Source, hash string) (_ *service.Prepared, deferred bool, _ error) {
	settings, err := src.Check()
	if err != nil {
		return nil, false, err
	}
	var raw json.RawMessage
	if settings != nil {
		if raw, err = json.Marshal(settings); err != nil {
			return nil, false, src.invalid("invalid settings in %s: %w", settingsFile, err)
		}
	}
	g, deferred, err := m.toRun(src)
	if err != nil {
		return nil, false, err
	}
	module, err := m.engines[src.Engine()].Load(ctx, engine.Source{Name: src.Name, Hash: hash, Files: g.Over(src.storedFiles()), Settings: raw, Stored: src.stored, Quiet: src.quiet, Direct: g.Direct, APIs: g.APIs})
	if err != nil {
		return nil, false, err
	}
	p, err := service.Prepare(module)
	if err != nil {
		return nil, false, odb.Errorf(odb.Invalid, "prepare package", src.Name, "%w", err)
	}
	p.MarkOrdered(g.Ordered)
	return p, deferred, nil
}

// hold keeps trim off a module until the returned function is called.
func (m *modules) hold(name, hash string) (drop func()) {
	key := moduleKey(name, hash)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.holds[key]++
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.holds[key]--; m.holds[key] == 0 {
			delete(m.holds, key)
		}
	}
}

// trim lets go of every module that keep does not name and no deployment holds.
func (m *modules) trim(keep map[string]bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, p := range m.byKey {
		if !keep[key] && m.holds[key] == 0 {
			delete(m.byKey, key)
			delete(m.deferred, key)
			p.Release()
		}
	}
	for p, key := range m.superseded {
		if m.holds[key] == 0 {
			delete(m.superseded, p)
			p.Release()
		}
	}
}

// errNoPackage says that a definition names code that the ODB does not have.
func errNoPackage(name, hash string, err error) error {
	return fmt.Errorf("fetch package %s at %.12s: %w", name, hash, err)
}
