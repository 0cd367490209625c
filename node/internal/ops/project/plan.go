package project

import (
	"cmp"
	"encoding/json"
	"slices"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/odb"
)

// Plan is [odb.NewPlan] for documents and compiled packages. The changes also create, update and
// delete the services of the packages, and the resulting configuration has no dangling reference
// and no duplicate claim. Definitions retain their run-time fields.
// If packages is nil, Plan is exactly [odb.NewPlan].
func Plan(in odb.PlanInput, packages []odb.Package) ([]odb.PlannedChange, error) {
	if packages == nil {
		return odb.NewPlan(in)
	}
	m := merger{in: in, packages: map[string]bool{}, owners: map[string]odb.Package{}, documented: map[string]bool{}}
	in.Documents = m.merge(packages)
	if err := m.faults.Err("plan", ""); err != nil {
		return nil, err
	}
	planned, err := odb.NewPlan(in)
	if err != nil {
		return nil, err
	}
	if !in.Prune { // pruning has deleted them already
		planned = append(planned, m.removedServices()...)
	}
	return planned, promote.CheckLinks(in.Current, promote.After(in.Current, planned))
}

// merger gives every service of the packages a document that points to its code.
type merger struct {
	in         odb.PlanInput
	packages   map[string]bool
	owners     map[string]odb.Package // by service
	documented map[string]bool        // by service
	faults     odb.Faults
}

func (m *merger) merge(packages []odb.Package) []odb.Document {
	for _, p := range packages {
		m.packages[p.Name] = true
	}
	for _, p := range packages {
		for _, name := range p.Services {
			m.assign(name, p)
		}
	}
	docs, runtime := slices.Clone(m.in.Documents), merge.NewRuntimeFields()
	for i, doc := range docs {
		if doc.Kind == "service" {
			docs[i].Spec = m.complete(doc)
		} else {
			current, _ := m.in.Current.Get(doc.Kind, odb.CleanName(doc.Name))
			docs[i].Spec = runtime.Extend(doc.Kind, doc.Spec, current.Spec)
		}
	}
	for _, p := range packages {
		for _, name := range p.Services {
			if !m.documented[name] { // it retains its settings, as in a deployment
				current, _ := m.in.Current.Get("service", name)
				docs = append(docs, odb.Document{Kind: "service", Name: name, Spec: withCode(current.Spec, p), From: "package " + p.Name})
			}
		}
	}
	prunesServices := m.in.Prune && len(packages)+len(m.documented) > 0
	for _, s := range odb.Each[*odb.ServiceSpec](m.in.Current) {
		if prunesServices && s.S.Engine == engineGo && !m.documented[s.Name] { // compiled-in services are never pruned
			docs = append(docs, odb.Document{Kind: s.Kind, Name: s.Name, Spec: s.Spec})
		}
	}
	return docs
}

// assign records the package of a service. A service can move to it only from a package that the
// same plan replaces or prunes.
func (m *merger) assign(name string, p odb.Package) {
	other, twice := m.owners[name]
	m.owners[name] = p
	current, exists := odb.Find[*odb.ServiceSpec](m.in.Current, "service", name)
	switch {
	case twice:
		m.faults.Add("", "the service %s is defined in both package %s and package %s", name, other.Name, p.Name)
	case exists && current.Engine == engineGo:
		m.faults.Add("", "package %s: the service %s is compiled into the node; rename the new service", p.Name, name)
	case exists && !m.packages[current.Package] && !m.in.Prune:
		m.faults.Add("", "package %s: the service %s belongs to package %s; rename it, or remove it from that package first", p.Name, name, current.Package)
	}
}

// complete returns the spec of a service's document with the code of its package.
func (m *merger) complete(doc odb.Document) json.RawMessage {
	name := odb.CleanName(doc.Name)
	m.documented[name] = true
	place := doc.From + " (service/" + name + ")"
	var given struct{ Engine, Package, Hash string }
	if err := json.Unmarshal(doc.Spec, &given); err != nil {
		return doc.Spec // the plan reports the field
	}
	p, owned := m.owners[name]
	if !owned {
		if m.packages[given.Package] || given.Engine != engineGo && given.Hash == "" {
			m.faults.Add("", "%s: none of the packages defines this service; add its package or remove this definition", place)
		}
		return doc.Spec
	}
	for _, field := range [][3]string{{"engine", given.Engine, p.Engine}, {"package", given.Package, p.Name}, {"hash", given.Hash, p.Hash}} {
		if cmp.Or(field[1], field[2]) != field[2] {
			m.faults.Add("/"+field[0], "%s: does not match the package %s; remove engine, package and hash, which the package provides", place, p.Name)
		}
	}
	return withCode(doc.Spec, p)
}

// withCode returns a service's spec, which may be empty, with the engine, name and hash of a package.
func withCode(spec json.RawMessage, p odb.Package) json.RawMessage {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(spec, &given) // a new service has no spec
	fields := map[string]any{}
	for name, value := range given {
		fields[name] = value
	}
	fields["engine"], fields["package"], fields["hash"] = p.Engine, p.Name, p.Hash
	out, _ := json.Marshal(fields) //nolint:errcheck // strings and valid JSON always encode
	return out
}

// removedServices deletes the services that their package no longer defines.
func (m *merger) removedServices() (deletes []odb.PlannedChange) {
	for _, s := range odb.Each[*odb.ServiceSpec](m.in.Current) {
		if _, owned := m.owners[s.Name]; !owned && m.packages[s.S.Package] && !m.documented[s.Name] {
			change := odb.Change{Op: odb.Delete, Kind: s.Kind, Name: s.Name, Base: s.Version}
			deletes = append(deletes, odb.PlannedChange{Change: change, Diff: odb.Diff(s.Spec, nil)})
		}
	}
	return deletes
}

// engineGo is the engine of services that are compiled into the node and have no package.
const engineGo = "go"
