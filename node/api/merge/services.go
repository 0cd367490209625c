package merge

import (
	"maps"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// mergeServices creates, updates and deletes services as the merged packages require, and merges their settings.
func (m *merger) mergeServices() error {
	replaced := map[string]bool{} // packages that are copied or deleted
	for _, p := range m.pairs {
		if p.kind == KindPackage {
			replaced[p.label] = (p.target == nil) != (p.name == "") || p.target != nil && !maps.Equal(p.values, p.target.values)
		}
	}
	m.out.Packages = slices.DeleteFunc(slices.Clone(m.in.Packages), func(p odb.Package) bool { return !replaced[p.Name] })
	if m.in.Compile != nil {
		if err := m.in.Compile(m.out.Packages); err != nil {
			return err
		}
	}
	owners := map[string]odb.Package{}
	for _, pkg := range m.out.Packages {
		for _, name := range pkg.Services {
			key := kindService + "/" + name
			if other, twice := owners[name]; twice {
				m.fail(codeNameInUse, key, "the service %s is defined in both package %s and package %s", name, other.Name, pkg.Name)
			} else if o := m.target.byKey[key]; o != nil && !replaced[o.packageName()] {
				m.fail(codeNameInUse, key, "package %s: the service %s belongs to code that this cluster retains; rename it, or also take or prune its package", pkg.Name, name)
			}
			owners[name] = pkg
		}
	}
	m.addServices(owners, replaced)
	for _, p := range m.pairs {
		if p.kind == kindService {
			m.mergeService(p, owners[p.label], p.target != nil && replaced[p.target.packageName()])
		}
	}
	return nil
}

// addServices adds pairs for the affected services that have neither a document nor an origin.
func (m *merger) addServices(owners map[string]odb.Package, replaced map[string]bool) {
	missing := maps.Clone(owners)
	for _, o := range m.target.all {
		if replaced[o.packageName()] {
			missing[o.name] = odb.Package{}
		}
	}
	for _, p := range m.pairs {
		if p.kind == kindService {
			delete(missing, p.label)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		p := &pair{id: TargetID(kindService, name, ""), kind: kindService, label: name, fields: m.layouts.of(kindService)}
		if p.target = m.target.byID[p.id]; p.target != nil {
			p.name, p.values, p.code = name, p.target.values, p.target.code
		}
		m.pairs = append(m.pairs, p)
	}
}

// mergeService merges one service. owner is the copied package that defines it, if any.
func (m *merger) mergeService(p *pair, owner odb.Package, codeReplaced bool) {
	switch {
	case owner.Name != "":
		p.name, p.code = p.label, odb.Values{"/engine": textValue(owner.Engine), "/package": textValue(owner.Name), "/hash": textValue(owner.Hash)}
	case codeReplaced:
		p.name, p.next = "", nil
		return
	}
	switch {
	case !m.isSelected(p) && (p.target != nil || p.name == ""):
	case p.source == nil: // it retains its settings
		if m.isComplete() {
			p.next = nil
		}
	case p.name != "":
		p.next = m.newOrigin(p)
	case p.source.code["/engine"].JSON == `"go"`, m.runsCodeOf(p.source):
		p.code = p.source.code
		m.decideCreation(p)
	default:
		p.add(promotionapi.MergeItem{Op: odb.Create, Action: promotionapi.MergeRetain, Cause: promotionapi.CauseNoCode})
	}
	m.mergeFields(p)
}

// runsCodeOf reports whether a service names the version of its package that is active on the target.
func (m *merger) runsCodeOf(service *object) bool {
	active := m.target.byKey[KindPackage+"/"+service.packageName()]
	return active != nil && active.values["/hash"] == service.code["/hash"]
}
