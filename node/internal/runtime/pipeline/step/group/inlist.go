package group

import (
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// InList combines the elements of one list, for the step list.
type InList struct {
	By     []Key
	Totals []pipeline.Total // without their Value
}

// Key is a value in which the elements of a group agree.
type Key struct {
	Path     []string // at which the group has it
	IsNumber bool     // it is compared by its plain notation, in which trailing zeros do not count
}

type listGroup struct {
	fields *value.Object
	rows   []any
	totals []total
}

// Combine returns the groups in the order of their first elements. Each row has an element, and three lists: the values of
// its keys, those by which they are compared, and the values for the totals.
func (l *InList) Combine(run *pipeline.Run, rows []any) ([]any, error) {
	var groups []*listGroup
	byKey := map[string]*listGroup{}
	for _, row := range rows {
		parts := value.AsList(row)
		id := l.idOf(value.AsList(parts[2]))
		g := byKey[id]
		if g == nil {
			g = l.newGroup(value.AsList(parts[1]))
			groups, byKey[id] = append(groups, g), g
		}
		g.rows = append(g.rows, parts[0])
		for i, v := range value.AsList(parts[3]) {
			if v == nil {
				continue
			}
			if err := g.totals[i].fold(run, &l.Totals[i], v); err != nil {
				return nil, err
			}
		}
	}
	combined := make([]any, len(groups))
	for i, g := range groups {
		for j, spec := range l.Totals {
			g.fields = g.fields.With(spec.Field, g.totals[j].result(spec.Op))
		}
		combined[i] = g.fields.With(rowsField, g.rows)
	}
	return combined, nil
}

func (l *InList) idOf(keys []any) string {
	var id []byte
	for i, key := range keys {
		text := textOf(key)
		if l.By[i].IsNumber && strings.Contains(text, ".") {
			text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
		}
		id = value.AppendString(id, text)
	}
	return string(id)
}

func (l *InList) newGroup(keys []any) *listGroup {
	g := &listGroup{fields: value.Of(), totals: make([]total, len(l.Totals))}
	for i, key := range keys {
		g.fields = withValue(g.fields, l.By[i].Path, value.Or(key, ""))
	}
	return g
}
