package generate

import (
	"cmp"
	"strings"

	"signalbox.internal/node/internal/integration/expr"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/step/sorting"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

const maxSortKeys = 16

// order compiles the setting sort of one list.
type order struct {
	at      string
	list    model.Path
	entries []model.Sort
	keys    []sorting.Key // set by [generator.sortRow]
}

// sortRow returns an element with the values by which it is sorted. The list must be in scope.
func (g *generator) sortRow(s scope, o *order, element expr.Expr) expr.Expr {
	row := []expr.Expr{element}
	if !g.limit(o.at, len(o.entries), maxSortKeys) {
		return expr.List(row...)
	}
	for i, entry := range o.entries {
		at, before := index(o.at, i), g.errors
		field := g.read(s, at+".field", entry.Field)
		if g.errors > before {
			continue
		}
		if lists := listsOf(o.list); len(lists) == 0 || !hasPrefix(g.quietPath(entry.Field), lists[0]) {
			g.fail(at+".field", "sort_field", "path", entry.Field, "list", o.list.String())
		}
		key := sorting.Key{Type: g.sortType(at, entry, field), Descending: entry.Descending}
		o.keys, row = append(o.keys, key), append(row, g.convert(at+".field", field, key.Type))
	}
	return expr.List(row...)
}

func (g *generator) sortType(at string, entry model.Sort, field operand) string {
	known := widened(field.typ)
	if field.read != "" && !isParsed(known) {
		known = readType(field)
	}
	if entry.Type == "" && (known == "" || known == "json") {
		g.fail(at+".type", "type_required", "path", entry.Field)
	}
	return cmp.Or(g.choice(at+".type", entry.Type, strings.TrimSuffix(types, ", json")), known)
}

// sorted returns the elements of a list of [generator.sortRow] in their order.
func (o *order) sorted(rows expr.Expr) expr.Expr {
	keys := o.keys
	name := named("sort", mapped(o.entries, func(entry model.Sort) bool { return entry.Descending }))
	return expr.Apply(name, func(rows any) (any, error) { return sorting.Sort(keys, value.AsList(rows)) }, rows)
}

// rowSorter returns a function whose item is a list of rows, and which returns a sorted copy. list is the path that
// they will have, such as $prices[]; its fields must be declared already. It returns nil without entries.
func (g *generator) rowSorter(at string, list model.Path, entries []model.Sort) pipeline.ItemFunc[[]any] {
	if len(entries) == 0 {
		return nil
	}
	rows := recordScope().enter(list[:len(list)-1])
	row := rows.enter(list)
	o := &order{at: at, list: list, entries: entries}
	return expr.ItemFunc[[]any](o.sorted(rows.item().Map(row.itemDepth(), g.sortRow(row, o, row.item()))))
}
