package mirror

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

// inputKeys are the keys that an input has for one table.
type inputKeys struct {
	written   keyList // of the records that the table has accepted
	unwritten keyList // of the records that retain a row if they have one, such as rejected ones
	// totals are of the rows that are rejected as totals. They retain a row too, but never prevent a removal.
	totals       keyList
	rowsOfTotals int // the number of rows that were found for them
}

func newInputKeys(blobs *service.Blobs, statements *pipeline.RemovalStatements) inputKeys {
	newList := func() keyList { return keyList{keysOf: statements.KeysOf, batches: pipeline.NewSpool[[]any](blobs)} }
	return inputKeys{written: newList(), unwritten: newList(), totals: newList()}
}

func (k *inputKeys) endBatch() error {
	if err := k.written.endBatch(); err != nil {
		return err
	}
	return k.unwritten.endBatch()
}

// hasKey reports whether no key column of a row is empty.
func (t *table) hasKey(row any) bool {
	return !slices.ContainsFunc(t.Key, func(name string) bool { return value.Or(value.Get(row, name), "") == "" })
}

// keyList has keys, with the lines of their records.
type keyList struct {
	keysOf      func(rows []any) []any
	batches     *pipeline.Spool[[]any] // each has a list of keys, and one of lines
	rows, lines []any                  // of the current batch
}

func (k *keyList) add(rows []any, line int) {
	for _, row := range rows {
		k.rows, k.lines = append(k.rows, row), append(k.lines, value.Int(line))
	}
}

func (k *keyList) endBatch() error {
	if len(k.rows) == 0 {
		return nil
	}
	batch := []any{k.keysOf(k.rows), k.lines}
	k.rows, k.lines = nil, nil
	return k.batches.Add(batch)
}

// drainAndCount lists the rows of all keys, and returns their number.
func (k *keyList) drainAndCount(list lister) (count int, err error) {
	for batch, err := range k.batches.Drain() {
		if err != nil {
			return 0, err
		}
		found, err := list(value.AsList(batch[0]))
		if err != nil {
			return 0, err
		}
		count += found
	}
	return count, nil
}

// drain lists the rows of all keys, and returns the first key without one.
func (k *keyList) drain(list lister) (first *store.UnmatchedKey, err error) {
	for batch, err := range k.batches.Drain() {
		if err != nil {
			return nil, err
		}
		keys, lines := value.AsList(batch[0]), value.AsList(batch[1])
		found, err := list(keys)
		if err != nil {
			return nil, err
		}
		if found == len(keys) || first != nil {
			continue
		}
		unmatched, err := list.search(keys, distinct(keys), true)
		if err != nil {
			return nil, err
		}
		if len(unmatched) > 0 {
			first = &store.UnmatchedKey{Line: value.AsInt(lines[unmatched[0]])}
		}
	}
	return first, nil
}

// lister adds the rows of keys to the temporary table, and returns their number. Listing one twice is harmless.
type lister func(keys []any) (int, error)

// distinct returns the last index of each key, in the order of their first occurrences. One statement of MySQL counts the
// row of a repeated key once.
func distinct(keys []any) (indexes []int) {
	places := make(map[string]int, len(keys))
	for i, key := range keys {
		text := value.JSON(key)
		if place, ok := places[text]; ok {
			indexes[place] = i
		} else {
			places[text], indexes = len(indexes), append(indexes, i)
		}
	}
	return indexes
}

// search returns those of the indexes of distinct keys that match no row, by bisection. With stops, it ends after the
// first that it finds.
func (list lister) search(keys []any, indexes []int, stops bool) ([]int, error) {
	selected := make([]any, len(indexes))
	for i, index := range indexes {
		selected[i] = keys[index]
	}
	found, err := list(selected)
	if err != nil || found == 0 {
		return indexes, err
	}
	if found == len(indexes) || len(indexes) == 1 {
		return nil, nil
	}
	first, err := list.search(keys, indexes[:len(indexes)/2], stops)
	if err != nil || stops && len(first) > 0 {
		return first, err
	}
	second, err := list.search(keys, indexes[len(indexes)/2:], stops)
	return slices.Concat(first, second), err
}

// ignoring returns a lister that omits the keys that cause certain errors. No row has such a key.
func (list lister) ignoring(isIgnored func(error) bool) (valid lister) {
	valid = func(keys []any) (int, error) {
		found, err := list(keys)
		if err == nil || !isIgnored(err) {
			return found, err
		}
		if len(keys) == 1 {
			return 0, nil
		}
		first, err := valid(keys[:len(keys)/2])
		if err != nil {
			return 0, err
		}
		second, err := valid(keys[len(keys)/2:])
		return first + second, err
	}
	return valid
}
