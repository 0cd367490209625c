package deploy

import (
	"context"
	"maps"
	"slices"

	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// Then returns the services as they are, but for those of the package that a service is in:
// they run the code with a hash. Close it when the last call was made. NotFound when that
// code was removed.
func (m *Manager) Then(ctx context.Context, name, hash string) (*service.Registry, error) {
	const op = "call earlier version"
	pkg, err := m.code.store.Package(ctx, hash)
	if odb.KindOf(err) == odb.NotFound {
		return nil, odb.Errorf(odb.NotFound, op, name, "its original version (%.12s) has been removed by ODB retention; resend the message to the current version", hash)
	}
	if err != nil {
		return nil, err
	}
	defer m.modules.hold(pkg.Name, hash)()
	then, err := m.modules.get(ctx, pkg.Name, hash, func() (Source, error) { return Unpack(pkg.Name, pkg.Archive) })
	if err != nil {
		return nil, err
	}
	if !slices.Contains(then.Names(), name) {
		return nil, odb.Errorf(odb.NotFound, op, name, "package %s at %.12s has no such service", pkg.Name, hash)
	}
	return m.with(then)
}

// Undeployed returns the deployed services, with those of one package replaced by a private
// instance of src. Nothing is stored. Close the registry after the last call. A package that does
// not compile is an [*engine.BuildError].
func (m *Manager) Undeployed(ctx context.Context, src Source) (*service.Registry, error) {
	hash, err := checkedHash(&src)
	if err != nil {
		return nil, err
	}
	p, err := m.modules.load(ctx, src, hash)
	if err != nil {
		return nil, err
	}
	defer p.Release() // the registry holds it
	return m.with(p)
}

// checkedHash applies [Source.Check], and returns the hash of the source. Its error is an [*engine.BuildError].
func checkedHash(src *Source) (hash string, err error) {
	if _, err = src.Check(); err == nil {
		_, hash, err = src.Archive()
	}
	if err != nil {
		return "", engine.NewBuildError(src.Name, settingsMessage(*src, err))
	}
	return hash, nil
}

// with returns a registry of the deployed services in which p replaces its package.
func (m *Manager) with(p *service.Prepared) (*service.Registry, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	next := maps.Clone(m.bound)
	maps.DeleteFunc(next, func(_ string, b service.Binding) bool { return b.From.Module().Package() == p.Module().Package() })
	for _, one := range p.Names() {
		next[one] = service.Binding{Name: one, From: p, Settings: m.bound[one].Settings}
	}
	r := service.NewRegistry()
	return r, r.Switch(slices.Collect(maps.Values(next)))
}
