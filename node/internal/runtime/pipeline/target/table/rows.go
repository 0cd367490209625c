package table

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// cursor reads one field of many rows, which usually share their shape.
type cursor struct {
	name  string
	shape *value.Shape
	index int
}

func (c *cursor) get(row any) any {
	o := value.AsObject(row)
	if shape := o.Shape(); shape != c.shape {
		c.shape, c.index = shape, shape.Index(c.name)
	}
	if c.index < 0 {
		return nil
	}
	return o.Values()[c.index]
}

func cursorsOf(names []string) []cursor {
	cursors := make([]cursor, len(names))
	for i, name := range names {
		cursors[i].name = name
	}
	return cursors
}

// project returns the named values of each row under other names, with null for an absent one.
func project(rows []any, names, as []string) []any {
	projected := make([]any, len(rows))
	cursors, shape, isRenamed := cursorsOf(names), value.NewShape(as...), !slices.Equal(names, as)
	for i, row := range rows {
		o := value.AsObject(row)
		if !isRenamed && o != nil && slices.Equal(o.Keys(), names) && !slices.Contains(o.Values(), nil) {
			projected[i] = row
			continue
		}
		values := make([]any, len(names))
		for j := range cursors {
			values[j] = value.Or(cursors[j].get(row), value.Null)
		}
		projected[i] = shape.New(values)
	}
	return projected
}

// keyText returns the JSON of a list of a row's values.
func keyText(row any, names []string) string {
	var scratch [64]byte
	text, o := append(scratch[:0], '['), value.AsObject(row)
	for i, name := range names {
		if i > 0 {
			text = append(text, ',')
		}
		text = value.Append(text, o.Get(name))
	}
	return string(append(text, ']'))
}

// latest returns the last result of each key, in the order in which the keys first occur.
func latest(results []any, keyOf func(result any) string) []any {
	distinct, places := make([]any, 0, len(results)), make(map[string]int, len(results))
	for _, result := range results {
		key := keyOf(result)
		if place, ok := places[key]; ok {
			distinct[place] = result
			continue
		}
		places[key] = len(distinct)
		distinct = append(distinct, result)
	}
	return distinct
}

// hasValue reports whether a field of any row is sought, which is nil or null.
func hasValue(rows []any, name string, sought any) bool {
	field := cursor{name: name}
	for _, row := range rows {
		if field.get(row) == sought {
			return true
		}
	}
	return false
}

// omittedIn returns the columns that any row omits.
func omittedIn(rows []any, columns []Column) []Column {
	return where(columns, func(c Column) bool { return hasValue(rows, c.Name, c.omission()) })
}

// groupByEmpty returns lists of rows with the same empty columns, to be written in order. Rows with the same key stay in
// order.
func groupByEmpty(rows []any, optional []Column, key []string) (groups [][]any, isReordered bool) {
	if len(optional) == 0 {
		return [][]any{rows}, false
	}
	open := map[string]int{}     // the index of the group that accepts a combination
	accepted := map[string]int{} // the index of the open group that has a key
	cursors, combination := cursorsOf(namesOf(optional)), make([]byte, len(optional))
	for _, row := range rows {
		for i, c := range optional {
			combination[i] = '1'
			if cursors[i].get(row) == c.omission() {
				combination[i] = '0'
			}
		}
		id := keyText(row, key)
		group, isOpen := open[string(combination)]
		if earlier, ok := accepted[id]; ok && (!isOpen || earlier != group) {
			clear(open)
			clear(accepted)
			isOpen = false
		}
		if !isOpen {
			group = len(groups)
			open[string(combination)] = group
			groups = append(groups, nil)
		}
		accepted[id] = group
		groups[group] = append(groups[group], row)
		isReordered = isReordered || group != len(groups)-1
	}
	return groups, isReordered
}
