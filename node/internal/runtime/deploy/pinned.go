package deploy

import (
	"context"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Pinned returns only the services of the package with a hash, without the administrator's settings. Closing
// the registry unloads a version that is not deployed. A temporary error is Unavailable.
func (m *Manager) Pinned(ctx context.Context, hash string) (*service.Registry, error) {
	if r := m.deployedVersion(hash); r != nil {
		return r, nil
	}
	pkg, err := m.code.store.Package(ctx, hash)
	if odb.KindOf(err) == odb.NotFound {
		return nil, err
	} else if err != nil {
		return nil, odb.Errorf(odb.Unavailable, "read package", hash, "%w", err)
	}
	src, err := Unpack(pkg.Name, pkg.Archive)
	if err != nil {
		return nil, err
	}
	p, err := m.modules.load(ctx, src, hash)
	if err != nil {
		return nil, err
	}
	defer p.Release() // the registry holds it
	return registryOf(p)
}

func (m *Manager) deployedVersion(hash string) *service.Registry {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, b := range m.bound {
		if b.From.Module().Hash() == hash {
			if r, err := registryOf(b.From); err == nil {
				return r
			}
		}
	}
	return nil
}

func registryOf(p *service.Prepared) (*service.Registry, error) {
	var bindings []service.Binding
	for _, name := range p.Names() {
		bindings = append(bindings, service.Binding{Name: name, From: p})
	}
	r := service.NewRegistry()
	return r, r.Switch(bindings)
}
