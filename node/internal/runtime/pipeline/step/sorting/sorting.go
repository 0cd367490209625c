// Package sorting orders the elements of a list, for the steps list and lookup.
package sorting

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// Key is one criterion of an order.
type Key struct {
	Type       string // a field type
	Descending bool
}

type entry struct {
	element any
	texts   []string // for each key
}

// Sort returns elements in the order of the keys. Each of rows is a list: an element, followed by its value for each
// key in plain notation. Equal elements retain their order, and empty values are last.
func Sort(keys []Key, rows []any) ([]any, error) {
	entries, err := entriesOf(rows, len(keys))
	if err != nil {
		return nil, err
	}
	comparisons := make([]func(a, b string) int, len(keys))
	for i, key := range keys {
		comparisons[i] = key.comparison()
	}
	slices.SortStableFunc(entries, func(a, b entry) int {
		for i, compare := range comparisons {
			if order := compare(a.texts[i], b.texts[i]); order != 0 {
				return order
			}
		}
		return 0
	})
	elements := make([]any, len(entries))
	for i, e := range entries {
		elements[i] = e.element
	}
	return elements, nil
}

func entriesOf(rows []any, keys int) ([]entry, error) {
	entries, texts := make([]entry, len(rows)), make([]string, 0, len(rows)*keys)
	for i, row := range rows {
		values := value.AsList(row)
		for _, v := range values[1:] {
			text, err := convert.TextOf(v, "")
			if err != nil {
				return nil, err
			}
			texts = append(texts, text)
		}
		entries[i] = entry{element: values[0], texts: texts[i*keys:]}
	}
	return entries, nil
}

func (k Key) comparison() func(a, b string) int {
	compare := convert.Order(k.Type)
	return func(a, b string) int {
		switch {
		case a == b:
			return 0
		case a == "":
			return 1
		case b == "":
			return -1
		case k.Descending:
			return compare(b, a)
		}
		return compare(a, b)
	}
}
