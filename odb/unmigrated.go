package odb

import (
	"slices"
)

// Unmigrated returns the same stored definitions, marked as those of an earlier release. specs
// replaces decoded specs, by [Definition.Key], so that they retain their behavior.
func (s *Snapshot) Unmigrated(specs map[string]Spec) *Snapshot {
	next := *s
	next.unmigrated = true
	next.specs = slices.Clone(s.specs)
	for key, spec := range specs {
		next.specs[s.byKey[key]] = spec
	}
	return &next
}

// IsUnmigrated reports whether s is a result of [Snapshot.Unmigrated]. s may be nil.
func (s *Snapshot) IsUnmigrated() bool { return s != nil && s.unmigrated }

// DropFormerValues removes from JSON values by pointer, as the previous release's [ValuesOf]
// returned them, the retired fields and the values that have since become the default.
func DropFormerValues(kind string, values map[string]string) {
	k, known := KindNamed(kind)
	if !known {
		return
	}
	spec := k.New()
	for _, r := range retiredFrom(spec) {
		delete(values, "/"+r.Name)
	}
	dropNewDefaults(values, Fields(spec), "")
}

func dropNewDefaults(values map[string]string, fields []Field, at string) {
	for i := range fields {
		f := &fields[i]
		if f.Type == TypeObject {
			dropNewDefaults(values, f.Fields, at+"/"+f.Name)
		}
		if f.Was == "" {
			continue
		}
		if c := f.defaultIf; c != nil && values[at+"/"+c.selector.Name] == string(plainJSON(c.value)) {
			f = c.field
		}
		if values[at+"/"+f.Name] == string(plainJSON(f.defaultValue())) {
			delete(values, at+"/"+f.Name)
		}
	}
}
