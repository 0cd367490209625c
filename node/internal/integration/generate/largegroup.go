package generate

import (
	"encoding/json"
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/target/output"
)

// mapsInParts reports whether a target writes one file or mail per group, in which each row depends on one member.
// It requires the target's writer.
func (g *generator) mapsInParts(t *target) bool {
	hasAllRowsInOneFile := t.combined && (t.File != nil || t.Mail != nil) && !t.isShared
	if !g.grouped || !hasAllRowsInOneFile || !hasPrefix(t.each.list, rowsPath) {
		return false
	}
	if mentions(t.Target, rowsPrefix+model.IndexField) { // each part would count from 1
		return false
	}
	if t.When != nil && conditionNeedsAllRows(*t.When) {
		return false
	}
	return !slices.ContainsFunc(t.Fields, func(f model.Field) bool { return f.Value != nil && needsAllRows(*f.Value) })
}

// mentionsRows reports whether a part of a model refers to the members of a group.
func mentionsRows(part any) bool { return mentions(part, "$rows") }

func mentions(part any, path string) bool {
	text, _ := json.Marshal(part) // the model was decoded from JSON
	return strings.Contains(string(text), path)
}

func needsAllRows(v model.Value) bool {
	switch {
	case readsWholeList(v):
		return mentionsRows(v)
	case v.From == "$rows" || mentionsRows(v.Expression) || v.If != nil && conditionNeedsAllRows(*v.If):
		return true
	}
	return slices.ContainsFunc(v.Args, needsAllRows)
}

func conditionNeedsAllRows(c model.Condition) bool {
	return c.Field == "$rows" || mentionsRows(c.Expression) || slices.ContainsFunc(slices.Concat(c.All, c.Any), conditionNeedsAllRows)
}

// inParts returns the mapping of a target, which accepts a large group if it can, and notes if it cannot.
func (g *generator) inParts(t *target, function pipeline.Func[[]any]) pipeline.Func[[]any] {
	switch {
	case !g.mapsInParts(t):
		g.demand.allRows = g.demand.allRows || t.Unchanged || mentionsRows(t.Target)
		return function
	case t.checksValues():
		return output.InParts(function, g.anyValue.require)
	}
	return output.InParts(function, nil)
}

// streamsRows reports whether nothing needs all members of a group at once. It requires all targets.
func (g *generator) streamsRows() bool {
	group := slices.IndexFunc(g.m.Steps, func(s model.Step) bool { return s.Group != nil })
	mayNeedRows := func(s model.Step) bool {
		addsField := s.Compute != nil || s.Lookup != nil || s.List != nil
		readsOnlyItsFields := addsField || s.Filter != nil || s.Check != nil
		return !readsOnlyItsFields || mentionsRows(s)
	}
	return g.usesRows && !g.demand.allRows && !slices.ContainsFunc(g.m.Steps[group+1:], mayNeedRows)
}
