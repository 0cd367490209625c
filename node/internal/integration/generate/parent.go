package generate

import (
	"slices"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline/source/parent"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// parents has the levels that are around the source's records, with the fields that the model reads of each.
type parents [][]string

// parentLevels returns how many times a path can start with $parent. A step with that name takes precedence.
func parentLevels(m model.Model) int {
	s := m.Source
	_, records := s.RecordsSetting()
	lists := recordLists(new(report).path("", records))
	switch {
	case namesParent(m):
		return 0
	case isEDI(s):
		return 1
	case len(s.Layout) > 0:
		return len(slices.Concat(lists...))
	case len(lists) > 0 && (len(lists[0]) == 0 || s.Request != nil && s.Request.Paging != nil): // each page is another document
		return len(lists) - 1
	}
	return len(lists)
}

// namesParent reports whether $parent is a field of a step, a response, or a whole document.
func namesParent(m model.Model) bool {
	s := m.Source
	isListed := func(f model.SourceField) bool { return strings.HasPrefix(f.Path, model.ParentField) }
	if s.Records == "" && s.Request == nil && !isEDI(s) && slices.ContainsFunc(s.Fields, isListed) {
		return true
	}
	isParent := func(t model.Total) bool { return "$"+t.Name == model.ParentField }
	inStep := func(s model.Step) bool {
		return s.Each == "" && "$"+s.Name == model.ParentField || s.Group != nil && slices.ContainsFunc(s.Group.Totals, isParent)
	}
	return slices.ContainsFunc(m.Steps, inStep) || slices.ContainsFunc(m.Targets, func(t model.Target) bool { return "$"+t.Response == model.ParentField })
}

// recordLists returns the names that lead to each list of a path, from the one before. Its last brackets can be omitted.
func recordLists(p model.Path) (lists [][]string) {
	start := 0
	for i, segment := range p {
		if segment.List || i == len(p)-1 {
			lists, start = append(lists, namesOf(p[start:i+1])), i+1
		}
	}
	return lists
}

// isAddedName reports whether a name in a path is that of a field which the source does not have.
func (g *generator) isAddedName(name string) bool {
	return strings.HasPrefix(name, "$") && (name != model.ParentField || len(g.parents) == 0)
}

// noteParent lets the source add the field at a path, if that is around the record.
func (g *generator) noteParent(at string, p model.Path) {
	depth := p.ParentDepth()
	switch {
	case depth == 0 || namesParent(g.m):
	case depth > len(g.parents):
		g.fail(at, "parent_missing", "path", p.String())
	case depth == len(p) || p[depth].List:
		g.parents[depth-1] = append(g.parents[depth-1], parent.Every)
	default:
		g.parents[depth-1] = append(g.parents[depth-1], p[depth].Name)
	}
}

// noteParentOfExpression adds all levels for an expression that may read one.
func (g *generator) noteParentOfExpression(code string) {
	for i := 0; i < len(g.parents) && strings.Contains(code, model.ParentField); i++ {
		g.parents[i] = append(g.parents[i], parent.Every)
	}
}

func (g *generator) usesParent() bool {
	return slices.ContainsFunc(g.parents, func(names []string) bool { return len(names) > 0 })
}

// parentSettings returns those for the inner lists of the records. It requires all parts.
func (g *generator) parentSettings(inner [][]string) parent.Settings {
	s := parent.Settings{Inner: nilIfEmpty(inner), All: g.m.Source.AllParents && len(g.parents) > 0}
	if g.usesParent() {
		s.Used = g.parents
	}
	return s
}

// withoutParent returns a record that is sent unchanged.
func (g *generator) withoutParent(record expr.Expr) expr.Expr {
	if len(g.parents) == 0 {
		return record
	}
	return expr.Transform("withoutParent", func(v any) any {
		if fields := value.AsObject(v); fields.Has(model.ParentField) {
			return fields.Without(model.ParentField)
		}
		return v
	}, record)
}
