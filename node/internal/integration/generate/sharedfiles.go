package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
)

// checkSharedFile rejects a target that evidently writes the file of an earlier one. The run detects all other
// collisions, so it reports whether another target could replace this one's files.
func (g *generator) checkSharedFile(t *target) (replaceable bool) {
	isEarlier, sheets := true, g.workbookTargets(t)
	for i, other := range g.m.Targets {
		if index("targets", i) == t.at {
			isEarlier = false
			continue
		}
		if other.File == nil {
			continue
		}
		replaceable = replaceable || other.File.IfExists == "replace" // another connection can have the same folder
		if other.Connection != t.Connection || slices.Contains(sheets, i) {
			continue
		}
		sameName := strings.EqualFold(other.File.Name, t.File.Name) && perRecord(other.File) == perRecord(t.File)
		if isEarlier && sameName && t.File.IfExists != "rename" && !mayExclude(other, t.Target) {
			g.fail(t.at+".file.name", "file_shared", "name", other.Name)
		}
	}
	return replaceable
}

// mayExclude reports whether the conditions of two targets can give each file to only one of them.
func mayExclude(a, b model.Target) bool {
	return slices.ContainsFunc([]model.Target{a, b}, func(t model.Target) bool {
		return t.When != nil && (perRecord(t.File) || usesOnlyMetadata(*t.When)) || t.Otherwise && perRecord(t.File)
	})
}
