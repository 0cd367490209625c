package editor

import (
	"regexp"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/fingerprint"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/wire/integrationapi"
)

// onlyChanges makes the gallery's job that sends only what changed.
func onlyChanges(m *model.Model) { m.Steps = []model.Step{{Changed: &model.Changed{}}} }

// oncePerCrossing makes the gallery's job that sends one mail when a value rises above a limit. The first filter
// skips an empty reading, which would otherwise count as a return below the limit.
func oncePerCrossing(m *model.Model) {
	state := &model.Value{Op: "if", If: &model.Condition{Is: "greater", Type: "decimal"}, Args: []model.Value{{Constant: "above"}, {Constant: "below"}}}
	m.Steps = []model.Step{
		{Filter: &model.Condition{Is: "not_empty"}},
		{Name: "limit", Compute: state},
		{Changed: &model.Changed{Compare: []string{"$limit"}}},
		{Filter: &model.Condition{Field: "$limit", Is: "equal", Value: "above"}},
	}
	m.Targets = []model.Target{{Name: "mail", Mail: &model.Mail{To: []string{}, Subject: m.Name + ": a value is {$limit} the limit"}}}
}

// identifyingName matches the names of fields that usually identify a record.
var identifyingName = regexp.MustCompile(`(?i)^@?(id|uuid|key|sku|code|no|nr|number)$`)

// proposeChangedKey sets the key of a step that has no settings yet. A wrong key would compare unrelated records, so
// it stays empty unless a group, a table or a single field's name shows it.
func (d *describer) proposeChangedKey(index int) {
	m := &d.out.Model
	step := m.Steps[index].Changed
	if len(step.Key)+len(step.Compare) > 0 {
		return
	}
	var single, named []string
	for _, f := range d.available(index) {
		if !strings.Contains(f.Path, "[]") {
			single = append(single, f.Path)
		}
		if identifyingName.MatchString(f.Path) {
			named = append(named, f.Path)
		}
	}
	var candidates [][]string
	if slices.ContainsFunc(m.Steps[:index], func(s model.Step) bool { return s.Group != nil }) {
		candidates = append(candidates, d.groupBy())
	}
	for _, t := range m.Targets {
		candidates = append(candidates, sourcesOfKey(t))
	}
	if len(named) == 1 {
		candidates = append(candidates, named)
	}
	for _, key := range candidates {
		if len(key) > 0 && !slices.ContainsFunc(key, func(path string) bool { return !slices.Contains(single, path) }) {
			step.Key = slices.Clone(key)
			return
		}
	}
}

// sourcesOfKey returns the paths from which a table gets its key. A computed column has an empty one.
func sourcesOfKey(t model.Target) (paths []string) {
	if t.SQL == nil || t.SQL.Mode == "insert" {
		return nil
	}
	for _, f := range t.Fields {
		if isMapped(f) && slices.Contains(t.SQL.Key, columnName(f)) {
			paths = append(paths, f.Value.From)
		}
	}
	return paths
}

// MemoryEffect returns how an edit affects the remembered keys, as in [integrationapi.MemoryNotice]. It is empty if
// they remain valid.
func MemoryEffect(before, after model.Model) string {
	old, now := before.ChangedStep(), after.ChangedStep()
	sorted := func(paths []string) []string { return slices.Sorted(slices.Values(paths)) }
	switch {
	case now == nil && old == nil:
		return ""
	case now == nil:
		return integrationapi.MemoryDeleted
	case old == nil, !slices.Equal(old.Key, now.Key), !slices.Equal(sorted(old.Compare), sorted(now.Compare)):
		return integrationapi.MemoryRestarts
	case len(fingerprint.Changed(fingerprint.Targets(before), fingerprint.Targets(after))) > 0:
		return integrationapi.MemoryOutdated
	}
	return ""
}
