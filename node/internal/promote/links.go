package promote

import (
	"cmp"
	"slices"

	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var referenceMissing = message.Template{Code: "setting_missing", Text: `{definition}: {kind} "{name}" does not exist`}

// After returns the configuration that results from a plan whose renames have specs.
func After(current *odb.Snapshot, planned []odb.PlannedChange) *odb.Snapshot {
	if len(planned) == 0 {
		return current
	}
	var defs []odb.Definition
	changed, renamed := map[string]bool{}, map[string]string{}
	for _, p := range planned {
		changed[p.Key()] = true
		if p.Op != odb.Delete {
			defs = append(defs, odb.Definition{Kind: p.Kind, Name: cmp.Or(p.NewName, p.Name), Spec: p.Spec})
		}
		if p.Op == odb.Rename {
			renamed[p.Key()] = p.NewName
		}
	}
	for d := range current.All() {
		if !changed[d.Key()] {
			defs = append(defs, followRenames(current, d, renamed))
		}
	}
	after, _ := odb.NewSnapshot(current.Revision(), defs) //nolint:errcheck // only definitions of a newer release can be unreadable
	return after
}

// followRenames returns a definition with the new names of what it refers to, as the ODB rewrites it.
func followRenames(current *odb.Snapshot, d odb.Definition, renamed map[string]string) odb.Definition {
	shared, ok := odb.Find[odb.Spec](current, d.Kind, d.Name)
	if len(renamed) == 0 || !ok || !slices.ContainsFunc(odb.Refs(shared), func(r odb.Ref) bool { return renamed[r.Kind+"/"+r.Name] != "" }) {
		return d
	}
	if spec, err := odb.Decode(d.Kind, d.Spec); err == nil {
		odb.MapRefs(spec, func(kind, name string) string { return cmp.Or(renamed[kind+"/"+name], name) })
		d.Spec, _ = odb.Encode(spec) //nolint:errcheck // a stored spec has no plaintext secret
	}
	return d
}

// CheckLinks reports the references and claims that the ODB would reject. Checking them first
// lets a plan fail as its apply would, and prevents storing code that is never activated.
func CheckLinks(before, after *odb.Snapshot) error {
	var faults odb.Faults
	claimed := map[[2]string]string{}
	for _, d := range odb.Each[odb.Spec](after) {
		for _, ref := range odb.Refs(d.S) {
			if _, exists := after.Get(ref.Kind, ref.Name); exists {
				continue
			}
			if _, existed := before.Get(ref.Kind, ref.Name); existed {
				faults.Add(ref.Pointer, "%s: refers to %s %q, which would be deleted", d.Key(), ref.Kind, ref.Name)
			} else {
				faults.Report(ref.Pointer, referenceMissing.New("definition", d.Key(), "kind", ref.Kind, "name", ref.Name))
			}
		}
		claimer, ok := d.S.(odb.Claimer)
		if !ok {
			continue
		}
		for _, text := range claimer.Claims() {
			claim := [2]string{d.Kind, text}
			if other, taken := claimed[claim]; taken && other != d.Name {
				faults.Add("", "%s: conflicts with %s/%s, which also %s", d.Key(), d.Kind, other, text)
			}
			claimed[claim] = d.Name
		}
	}
	return faults.Err("plan", "")
}
