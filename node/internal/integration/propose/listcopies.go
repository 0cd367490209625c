package propose

import (
	"slices"

	"signalbox.internal/node/internal/integration/model"
)

// copiesOf returns the old and the new path of a renamed field in each list that a step list copies it to.
func copiesOf(m *model.Model, old, now model.Path) (renames [][2]model.Path) {
	all := [][2]model.Path{{old, now}}
	for _, step := range m.Steps {
		if step.List == nil || step.List.From == "" {
			continue
		}
		from := withoutRows(asList(pathOf(step.List.From)))
		element := append(withoutRows(asList(pathOf(step.Each))), model.Segment{Name: "$" + step.Name})
		if step.List.Pick == "" {
			element = asList(element)
		}
		copies := []model.Path{element}
		if len(step.List.By)+len(step.List.Totals) > 0 {
			copies = append(copies, slices.Concat(element, groupRows))
		}
		for _, rename := range all {
			inside := belowLists(rename[1], listDepth(from))
			for i := 0; i < len(copies) && isField(rename[0], from) && len(inside) > 0; i++ {
				all = append(all, [2]model.Path{slices.Concat(copies[i], rename[0][len(from):]), slices.Concat(copies[i], inside)})
			}
		}
	}
	return all[1:]
}

// isField reports whether a path is inside the elements of a list. The empty list stands for the members of a group.
func isField(path, list model.Path) bool { return len(path) > len(list) && hasPrefix(path, list) }

// asList adds the last brackets of a list's path, which can be omitted.
func asList(path model.Path) model.Path {
	if len(path) == 0 || path[len(path)-1].List {
		return path
	}
	return append(slices.Clip(path), model.Segment{List: true})
}

func withoutRows(path model.Path) model.Path {
	if hasPrefix(path, groupRows) {
		return path[len(groupRows):]
	}
	return path
}

// belowLists returns what follows a number of lists in a path, or nil if it has fewer.
func belowLists(path model.Path, lists int) model.Path {
	for range lists {
		i := slices.IndexFunc(path, func(s model.Segment) bool { return s.List })
		if i < 0 {
			return nil
		}
		path = path[i+1:]
	}
	return path
}
