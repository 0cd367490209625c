package merge

import (
	"cmp"
	"slices"

	"signalbox.internal/odb"
)

// maxIdentity limits the IDs and the name that a source supplies, in bytes.
const maxIdentity = 200

// read parses the source.
func (m *merger) read() (objects []*object) {
	if max(len(m.in.Source.ID), len(m.in.Source.Name), len(m.restoreID())) > maxIdentity {
		m.fail("invalid", sourceItem, "the ID and the name of the source are limited to %d bytes", maxIdentity)
	}
	for _, p := range m.in.Packages {
		objects = append(objects, packageObject(p.Name, p.Hash))
	}
	files := map[string]string{}
	for i, doc := range slices.Concat(m.in.Documents, m.in.Local) {
		values, err := odb.ParseValues(doc.Kind, doc.Spec)
		o := newObject(doc.Kind, odb.CleanName(doc.Name), values)
		if err := cmp.Or(err, odb.CheckName(o.name)); err != nil {
			m.fail("invalid", o.key(), "%s (%s): %v", doc.From, o.key(), err)
		} else if other, twice := files[o.key()]; twice {
			m.fail("invalid", o.key(), "%s (%s): the same definition is also in %s", doc.From, o.key(), other)
		} else {
			o.local, files[o.key()] = i >= len(m.in.Documents), doc.From
			objects = append(objects, o)
		}
	}
	owners := map[string]*object{}
	for _, o := range objects {
		o.identity = m.in.Source.Definitions[o.key()]
		switch id := o.identity.ID; {
		case isFixed(o.kind), o.local, id == "":
			o.identity.ID, o.identity.FormerNames = "", nil
		case len(id) > maxIdentity:
			m.fail("invalid", o.key(), "%s: its ID is longer than %d bytes", o.key(), maxIdentity)
			o.identity.ID = ""
		case owners[id] != nil:
			m.fail(CodeDuplicateID, o.key(), "%s and %s have the same ID %s; remove the copy's entry from .signalbox-source", owners[id].key(), o.key(), id)
			o.identity.ID, owners[id].identity.ID = "", ""
		default:
			owners[id] = o
		}
	}
	return objects
}

// match builds the pairs. IDs take precedence over names in each step, so names can be swapped or reused.
func (m *merger) match(sources []*object) {
	for _, o := range sources {
		m.pairs = append(m.pairs, &pair{kind: o.kind, label: o.name, source: o})
	}
	m.matchOrigins()
	m.matchTargets()
	m.matchReplacements()
	order := map[string]int{}
	for i, kind := range odb.KindNames() {
		order[kind] = i + 1 // after packages
	}
	for _, p := range m.pairs {
		p.fields, p.next = m.layouts.of(p.kind), p.origin
		switch {
		case p.target != nil:
			p.id, p.name, p.values, p.code = p.target.id, p.target.name, p.target.values, p.target.code
			if p.values == nil {
				m.fail("invalid", p.key(), "%s: this node cannot read the definition; use a node with the newest release", p.target.key())
			}
		case p.origin != nil:
			p.id = p.origin.ID
		default:
			p.id = cmp.Or(p.source.id, TargetID(p.kind, p.label, odb.NewID()))
		}
		if p.source == nil {
			p.label = cmp.Or(p.name, p.label)
		}
	}
	slices.SortStableFunc(m.pairs, func(a, b *pair) int { return cmp.Or(order[a.kind]-order[b.kind], cmp.Compare(a.label, b.label)) })
}

func (m *merger) matchOrigins() {
	var own []*Origin
	for key, o := range m.in.Origins {
		if key.Source == m.in.Source.ID && key.ID != sourceItem {
			own = append(own, &o)
		} else if key.Source != "" {
			m.shared[key.ID] = true
		}
	}
	slices.SortFunc(own, func(a, b *Origin) int { return cmp.Compare(a.ID, b.ID) })
	byID, byKey, byFormerKey := map[string]*pair{}, map[string]*pair{}, map[string]*pair{}
	for _, p := range m.pairs {
		for _, name := range p.source.identity.FormerNames {
			byFormerKey[p.kind+"/"+name] = p
		}
		byKey[p.key()] = p
		if p.source.identity.ID != "" {
			byID[p.kind+"/"+p.source.identity.ID] = p
		}
	}
	assign := func(p *pair, o *Origin) bool {
		if p == nil || p.origin != nil {
			return false
		}
		p.origin = o
		return true
	}
	own = slices.DeleteFunc(own, func(o *Origin) bool { return assign(byID[o.Kind+"/"+o.SourceID], o) })
	// A source that was restored from this cluster's backup has its IDs.
	own = slices.DeleteFunc(own, func(o *Origin) bool { return assign(byID[o.Kind+"/"+o.ID], o) })
	for _, byName := range []map[string]*pair{byKey, byFormerKey} {
		own = slices.DeleteFunc(own, func(o *Origin) bool {
			p := byName[o.Kind+"/"+o.Name]
			return p != nil && m.continues(p.source, o) && assign(p, o)
		})
	}
	for _, o := range own {
		m.pairs = append(m.pairs, &pair{kind: o.Kind, label: o.Name, origin: o})
	}
}

// continues reports whether a definition succeeds the origin of its name. With another ID, it was
// created again, but a channel that does other work must not inherit the backlog. In a partial
// project, the old definition may also have been renamed.
func (m *merger) continues(source *object, o *Origin) bool {
	if o.SourceID == "" || source.identity.ID == "" {
		return true
	}
	fields := m.layouts.of(o.Kind)
	work := func(fingerprints map[string]string) string {
		values := odb.Values{}
		for pointer, text := range fingerprints {
			if f := fields.at(pointer); f != nil && (f.Ref == "" || f.Ref == kindService) { // the source's references have no IDs yet
				values[pointer] = odb.Value{JSON: text}
			}
		}
		return fields.workOf(o.Kind, values)
	}
	return !m.in.Source.Partial && (o.Kind != "channel" || work(o.Fields) == work(fields.fingerprints(source.values, m.exact)))
}

func (m *merger) matchTargets() {
	taken := map[*object]bool{}
	assign := func(p *pair, o *object) {
		if free := o != nil && !taken[o] && o.kind == p.kind; free && p.target == nil {
			p.target, taken[o] = o, true
		}
	}
	for _, p := range m.pairs {
		if p.origin != nil {
			assign(p, m.target.byID[p.origin.ID])
		}
	}
	for _, p := range m.pairs {
		if p.origin == nil { // a cluster that was restored from the other's backup has its IDs
			assign(p, m.target.byID[p.source.identity.ID])
		}
	}
	for _, p := range m.pairs {
		if p.source != nil && p.origin != nil { // deleted and created again on the target
			assign(p, m.target.byKey[p.kind+"/"+p.origin.Name])
		}
	}
	for _, p := range m.pairs {
		if p.source != nil {
			assign(p, m.target.byKey[p.key()])
		}
	}
	for _, p := range m.pairs {
		if p.origin != nil {
			continue
		}
		for _, name := range p.source.identity.FormerNames { // renamed before its first recorded promotion
			assign(p, m.target.byKey[p.kind+"/"+name])
		}
	}
	for _, p := range m.pairs {
		if p.origin != nil || p.target != nil || p.source.local {
			continue
		}
		for _, name := range append([]string{p.label}, p.source.identity.FormerNames...) {
			assign(p, m.target.byID[m.in.Renamed[p.kind+"/"+name]])
		}
		p.renamedHere = p.target != nil
	}
}

// linkSources makes the source's references point to the definitions that they mean on the target.
func (m *merger) linkSources() {
	refs := make(map[string]string, len(m.pairs))
	for _, p := range m.pairs {
		if p.source != nil {
			refs[p.key()] = idMark + p.id
		} else if key := p.kind + "/" + p.origin.Name; refs[key] == "" && p.target != nil {
			refs[key] = idMark + p.id
		}
	}
	for _, p := range m.pairs {
		if p.source != nil {
			p.fields.link(p.source.values, func(kind, name string) string { return cmp.Or(refs[kind+"/"+name], m.target.ref(kind, name)) })
		}
	}
}
