package propose

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// hasElement reports whether a field is at or below an element, regardless of what repeats.
func hasElement(fields []model.SourceField, element model.Path) bool {
	names := pathOf(withoutLists(element.String()))
	return slices.ContainsFunc(fields, func(f model.SourceField) bool { return hasPrefix(pathOf(withoutLists(f.Path)), names) })
}

// renamedListFields returns the new paths of the fields in renamed XML lists. A single element does not look like a list.
func renamedListFields(documents []any, stored []model.SourceField) (renamed []model.SourceField) {
	w := walker{xml: true, repeated: listsIn(stored)}
	w.visit(documents, nil, false)
	var sample []model.SourceField
	for _, l := range w.leaves {
		sample = append(sample, model.SourceField{Path: l.path.String(), Optional: l.optional})
	}
	for from, to := range Compare(stored, sample).Renamed {
		old, now := pathOf(from), pathOf(to)
		for i, j := len(old), len(now); i > 0 && j > 0; i-- {
			if old[i-1].List == now[j-1].List {
				j--
			} else if old[i-1].List && !hasElement(sample, old[:i]) && !hasElement(stored, now[:j]) {
				now = slices.Insert(now, j, model.Segment{List: true})
			} else {
				break
			}
		}
		renamed = append(renamed, model.SourceField{Path: now.String()})
	}
	return renamed
}

// Unused returns the fields of the source that no path in the model refers to.
func Unused(m *model.Model) []model.SourceField {
	used := map[string]bool{}
	rewriter(func(path model.Path) model.Path {
		used[path.String()] = true
		return path
	}).uses(m)
	return slices.DeleteFunc(slices.Clone(m.Source.Fields), func(f model.SourceField) bool { return used[f.Path] })
}
