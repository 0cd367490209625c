package merge

import (
	"cmp"
	"slices"
	"strings"

	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/odb"
)

// KindPackage is the kind of the items that stand for code.
const KindPackage = "package"

const kindService = "service"

// object is a definition or a package on one side of a merge.
type object struct {
	kind, name string
	id         string // on the target, see [Key.ID]
	identity   projectapi.SourceDefinition
	local      bool       // it is applied as written
	values     odb.Values // nil if this release cannot read it
	code       odb.Values // of a service: the fields that its package provides
}

func (o *object) key() string { return o.kind + "/" + o.name }

// isFixed reports whether the objects of a kind are identified by their names.
func isFixed(kind string) bool { return kind == kindService || kind == KindPackage }

// TargetID returns the ID by which items and origins refer to a definition.
func TargetID(kind, name, id string) string {
	if isFixed(kind) {
		return kind + "/" + name
	}
	return id
}

func newObject(kind, name string, values odb.Values) *object {
	o := &object{kind: kind, name: name, values: values}
	if kind == kindService {
		o.code = odb.Values{}
		for _, pointer := range []string{"/engine", "/package", "/hash"} {
			if v, ok := values[pointer]; ok {
				o.code[pointer] = v
				delete(values, pointer)
			}
		}
	}
	return o
}

func textValue(s string) odb.Value { return odb.Value{JSON: string(encode(s))} }

func packageObject(name, hash string) *object {
	return &object{kind: KindPackage, name: name, id: TargetID(KindPackage, name, ""), values: odb.Values{"/hash": textValue(hash)}}
}

// packageName returns the package of a service; empty if it is compiled in.
func (o *object) packageName() string { return strings.Trim(o.code["/package"].JSON, `"`) }

// state is the objects of one snapshot, with IDs in their references.
type state struct {
	byID, byKey map[string]*object
	all         []*object
}

func stateOf(snap *odb.Snapshot, fields layouts) state {
	s := state{byID: make(map[string]*object, snap.Len()), byKey: make(map[string]*object, snap.Len())}
	hashes := map[string][]string{} // several only after a service's hash was edited
	for _, p := range odb.UsedPackages(snap) {
		hashes[p.Name] = append(hashes[p.Name], p.Hash)
	}
	for name, versions := range hashes {
		s.all = append(s.all, packageObject(name, strings.Join(versions, " ")))
	}
	slices.SortFunc(s.all, func(a, b *object) int { return cmp.Compare(a.name, b.name) })
	for d := range snap.All() {
		var values odb.Values
		if spec, ok := odb.Find[odb.Spec](snap, d.Kind, d.Name); ok {
			values = odb.ValuesOf(spec)
		}
		o := newObject(d.Kind, d.Name, values)
		o.id = TargetID(d.Kind, d.Name, d.ID)
		s.all = append(s.all, o)
	}
	for _, o := range s.all {
		s.byID[o.id], s.byKey[o.key()] = o, o
	}
	for _, o := range s.all {
		fields.of(o.kind).link(o.values, s.ref)
	}
	return s
}

func (s state) ref(kind, name string) string {
	if o := s.byKey[kind+"/"+name]; o != nil {
		return idMark + o.id
	}
	return name
}

func (t nameTable) add(s state) {
	for _, o := range s.all {
		t[o.id] = o.name
	}
}
