package generate

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// demand is what the steps and targets need from the records.
type demand struct {
	named       []model.Path // values and lists
	values      []model.Path // with everything below them
	header      []model.Path // of a group
	expressions int          // each can read any field
	allRows     bool         // a target needs all members of a group at once

	reads    []fieldRead // of values, in the order of the model
	resolved []fieldRead // likewise for values and lists, with only their paths
}

// lookupFields returns the fields of a lookup's row that are used, or false if any of them may be.
// A batch holds a row per record, so whole API responses would need too much memory.
func (g *generator) lookupFields(row model.Path) (names []string, ok bool) {
	whole := slices.ContainsFunc(g.demand.values, func(p model.Path) bool { return hasPrefix(row, p) || hasPrefix(rowsPath, p) })
	if whole || g.demand.expressions > 0 || slices.ContainsFunc(g.m.Targets, func(t model.Target) bool { return t.Unchanged }) {
		return nil, false
	}
	for _, p := range g.demand.named {
		if len(p) <= len(row) || !hasPrefix(p, row) {
			continue
		}
		if p[len(row)].List {
			return nil, false
		}
		names = append(names, p[len(row)].Name)
	}
	slices.Sort(names)
	return slices.Compact(names), true
}
