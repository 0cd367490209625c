package merge

import (
	"cmp"

	"signalbox.internal/odb"
)

// Replaced returns the origins after a project has replaced the definitions of the same names
// without a merge. Each create in changes must have an ID.
func Replaced(in Input, changes []odb.Change) Origins {
	m, out := newMerger(in), in.Origins.clone()
	created := map[string]string{}
	for _, c := range changes {
		if o := m.target.byKey[c.Key()]; c.Op == odb.Delete && o != nil {
			delete(out, Key{in.Source.ID, o.id})
		} else if c.Op == odb.Create {
			created[c.Key()] = TargetID(c.Kind, c.Name, c.ID)
		}
	}
	ref := func(kind, name string) string {
		if id := created[kind+"/"+name]; id != "" {
			return idMark + id
		}
		return m.target.ref(kind, name)
	}
	recorded := map[string]string{} // by source ID and by key
	for _, o := range m.read() {
		p := &pair{id: cmp.Or(created[o.key()], o.id), kind: o.kind, label: o.name, source: o, target: m.target.byKey[o.key()], fields: m.layouts.of(o.kind)}
		if p.target != nil {
			p.id = p.target.id
		}
		key := Key{in.Source.ID, p.id}
		if previous, ok := out[key]; ok {
			p.origin = &previous
		}
		if delete(out, key); !o.local {
			p.fields.link(o.values, ref)
			out[key], recorded[o.key()], recorded[o.identity.ID] = *m.newOrigin(p), p.id, p.id
		}
	}
	delete(recorded, "")
	for key, o := range out {
		switch successor := cmp.Or(recorded[o.SourceID], recorded[o.Kind+"/"+o.Name]); {
		case key.Source != in.Source.ID, successor == "", successor == key.ID:
		case m.target.byID[key.ID] == nil:
			delete(out, key)
		default: // the other name of a rename remains, and the next merge proposes its deletion
			o.SourceID, o.Name = "", m.target.byID[key.ID].name
			out[key] = o
		}
	}
	return out
}
