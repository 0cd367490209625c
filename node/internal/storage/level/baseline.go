package level

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/node/api/release"
	"signalbox.internal/odb"
)

// baselineText lists the features of the previous release, one on each line. A feature is a kind, a field or an
// enumerated value of definitions. TestBaselineIsThePreviousRelease writes the file when it is run with -update.
//
//go:embed baseline.txt
var baselineText string

// baseline returns the set of features that the previous release supports.
var baseline = sync.OnceValue(func() map[string]bool {
	set := map[string]bool{}
	for line := range strings.Lines(baselineText) {
		set[strings.TrimSpace(line)] = true
	}
	return set
})

// newFeature stands for whatever is new in this release and has no name in the baseline.
var newFeature = "a feature of Signalbox " + release.Current.Version()

// usage records which features a change uses, except those in the [baseline]. It maps each feature name to the
// first definition that uses the feature.
type usage map[string]string

// featuresUsedBy returns the non-baseline features that the given changes use. It inspects the JSON
// specs exactly as they will be sent, because each replica decodes them itself. Malformed specs are
// left for the ODB to reject.
func featuresUsedBy(changes []odb.Change) usage {
	used := usage{}
	for _, c := range changes {
		kind, known := odb.KindNamed(c.Kind)
		if !known {
			continue
		}
		var spec map[string]any
		_ = json.Unmarshal(c.Spec, &spec) // a delete has no spec
		used.add("kind "+c.Kind, c.Key())
		if audience, _ := spec["audience"].([]any); slices.Contains(audience, any(odb.AnyAudience)) {
			used.add(newFeature, c.Key())
		}
		used.addObject(c.Kind+" field ", odb.Fields(kind.New()), spec, c.Key())
	}
	return used
}

// add records that the definition usedBy uses a feature, unless the feature is in the baseline or
// is already recorded.
func (u usage) add(name, usedBy string) {
	if !baseline()[name] && u[name] == "" {
		u[name] = usedBy
	}
}

// addObject records the features that the fields of a JSON object use.
func (u usage) addObject(prefix string, fields []odb.Field, object map[string]any, usedBy string) {
	for _, f := range fields {
		value, given := object[f.Name]
		if !given {
			continue
		}
		name := prefix + f.Name
		if f.WhenField == "" {
			u.add(name, usedBy)
		} else if choice := valueOrDefault(f.WhenField, fields, object); slices.Contains(f.WhenIn, choice) {
			u.add(name+" with "+f.WhenField+"="+choice, usedBy)
		} else if object[f.WhenOr] == true { // the baseline has no such combination, so any other shows that it has the field
			u.add(name+" with "+f.WhenField+"="+f.WhenIn[0], usedBy)
		}
		if f.Was != "" && fmt.Sprint(value) == f.Was { // the previous release would omit it as its default
			u.add(newFeature, usedBy)
		}
		u.addValue(name, f, value, usedBy)
	}
}

// valueOrDefault returns the string value of the named field in object, or else the field's
// default.
func valueOrDefault(name string, fields []odb.Field, object map[string]any) string {
	if value, ok := object[name].(string); ok {
		return value
	}
	return fields[slices.IndexFunc(fields, func(f odb.Field) bool { return f.Name == name })].Default
}

// addValue records the features that one field's JSON value uses, including nested values.
func (u usage) addValue(name string, f odb.Field, value any, usedBy string) {
	if entries, ok := value.(map[string]any); ok && f.Type == odb.TypeMap && f.Item != nil {
		for _, entry := range entries {
			u.addValue(name, *f.Item, entry, usedBy)
		}
		return
	}
	if f.Item != nil {
		f = *f.Item
	}
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			u.addValue(name, f, item, usedBy)
		}
	case map[string]any:
		u.addObject(name+".", f.Fields, value, usedBy)
	case string:
		if slices.Contains(f.Enum, value) {
			u.add(name+"="+value, usedBy)
		}
	}
}

// names returns the sorted names of the used features.
func (u usage) names() []string { return slices.Sorted(maps.Keys(u)) }
