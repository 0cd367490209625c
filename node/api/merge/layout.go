package merge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"signalbox.internal/odb"
)

// leaf is a field that is not an object.
type leaf struct {
	*odb.Field
	index int
	lead  string // pointer of the field with which it forms one value, if any
	when  []condition
}

// condition is the `when` tag of a field or of an object around it.
type condition struct {
	selector, or string // pointers
	values       []string
}

// layout maps JSON pointers to the fields of a kind.
type layout map[string]*leaf

// layouts caches the layout of each kind.
type layouts map[string]layout

func (all layouts) of(kind string) layout {
	if all[kind] == nil {
		all[kind] = layout{}
		if k, ok := odb.KindNamed(kind); ok {
			all[kind].add(odb.Fields(k.New()), "", nil)
		} else if kind == KindPackage {
			all[kind].add([]odb.Field{{Name: "hash", Class: odb.ClassPortable}}, "", nil)
		}
	}
	return all[kind]
}

func (l layout) add(fields []odb.Field, at string, outer []condition) {
	for i := range fields {
		f, when := &fields[i], outer
		if f.WhenField != "" {
			when = append(slices.Clip(outer), condition{at + "/" + f.WhenField, at + "/" + f.WhenOr, f.WhenIn})
		}
		if f.Type == odb.TypeObject {
			l.add(f.Fields, at+"/"+f.Name, when)
			continue
		}
		added := &leaf{Field: f, index: len(l), when: when}
		if f.With != "" {
			added.lead = at + "/" + f.With
		}
		l[at+"/"+f.Name] = added
	}
}

// at returns the field of a pointer, which may name an entry of a map; nil if there is none.
func (l layout) at(pointer string) *leaf {
	if f := l[pointer]; f != nil {
		return f
	}
	return l[pointer[:max(0, strings.LastIndexByte(pointer, '/'))]]
}

// applies reports whether a spec with the given values has a field.
func (l layout) applies(f *leaf, values odb.Values) bool {
	for _, c := range f.when {
		selector := l[c.selector]
		if selector == nil || values[c.or].JSON == "true" {
			continue
		}
		choice := cmp.Or(strings.Trim(values[c.selector].JSON, `"`), selector.Default)
		if !slices.Contains(c.values, choice) || !l.applies(selector, values) {
			return false
		}
	}
	return true
}

// isSetting reports whether the kind configures the cluster itself.
func (l layout) isSetting() bool {
	for _, f := range l {
		if f.Class == odb.ClassPortable {
			return false
		}
	}
	return true
}

// unit is the pointers that are merged as one value. The first one names it.
type unit []string

// units groups the pointers of several sets of fingerprints, in the order of the fields. A field
// that selects others therefore precedes them.
func (l layout) units(sets ...map[string]string) []unit {
	byLead := map[string]unit{}
	for _, set := range sets {
		for pointer := range set {
			f := l.at(pointer)
			if f == nil { // recorded by a newer release
				continue
			}
			lead := cmp.Or(f.lead, pointer)
			if byLead[lead] == nil {
				byLead[lead] = unit{lead}
			}
			if !slices.Contains(byLead[lead], pointer) {
				byLead[lead] = append(byLead[lead], pointer)
			}
		}
	}
	return slices.SortedFunc(maps.Values(byLead), func(a, b unit) int {
		return cmp.Or(l.at(a[0]).index-l.at(b[0]).index, strings.Compare(a[0], b[0]))
	})
}

func (u unit) same(a, b map[string]string) bool {
	return !slices.ContainsFunc(u, func(pointer string) bool { return a[pointer] != b[pointer] })
}

// isSite reports whether a unit belongs to the cluster, given the fingerprints of the source and the target.
func (l layout) isSite(u unit, source, target map[string]string) bool {
	if strings.HasPrefix(source[u[0]], siteMark) {
		return true
	}
	if l.at(u[0]).Class == odb.ClassPortable {
		return strings.HasPrefix(target[u[0]], siteMark) // a secret in a map
	}
	return source[u[0]] == "" // otherwise it is a binding
}

// pointerOf returns the pointer of a field or map entry in dot notation; empty if there is none.
func (l layout) pointerOf(field string) string {
	for pointer, f := range l {
		if key, ok := strings.CutPrefix(field, FieldName(pointer)+"."); ok && f.Type == odb.TypeMap {
			return pointer + "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(key)
		}
		if field == FieldName(pointer) && f.Type != odb.TypeMap {
			return pointer
		}
	}
	return ""
}

// has reports whether a name in dot notation is a field, an object or a map entry.
func (l layout) has(field string) bool {
	for pointer := range l {
		if strings.HasPrefix(FieldName(pointer)+".", field+".") {
			return true
		}
	}
	return l.pointerOf(field) != ""
}

// FieldName converts a JSON pointer to the dot notation of items.
func FieldName(pointer string) string {
	return unescape(strings.ReplaceAll(strings.TrimPrefix(pointer, "/"), "/", "."))
}

func unescape(key string) string {
	return strings.ReplaceAll(strings.ReplaceAll(key, "~1", "/"), "~0", "~")
}

// UnitName returns the field that names the item which contains a pointer, such as cron for /interval.
func UnitName(kind, pointer string) string {
	if f := (layouts{}).of(kind).at(pointer); f != nil {
		pointer = cmp.Or(f.lead, pointer)
	}
	return FieldName(pointer)
}
