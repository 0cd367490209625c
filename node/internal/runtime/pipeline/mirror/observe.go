package mirror

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/store"
)

func isUnchanged(item *pipeline.Item) bool { return item.Unchanged }

func isMappedOrUnchanged(item *pipeline.Item) bool { return item.Results != nil || item.Unchanged }

// Observe notes the keys of a batch before it is delivered. totals are those of its items that are totals rows.
func (m *Mirror) Observe(items, totals []*pipeline.Item) error {
	m.anyRecord = m.anyRecord || len(items) > 0
	if slices.ContainsFunc(items, isMappedOrUnchanged) {
		if err := m.requireCounted(); err != nil {
			return err
		}
	}
	if m.withheld != nil {
		return nil
	}
	m.anyOmitted = m.anyOmitted || slices.ContainsFunc(items, isUnchanged)
	included, records, err := m.replayUnchanged(items)
	if err != nil {
		return err
	}
	for _, t := range m.tables {
		if err := m.observeTable(t, included, records); err != nil {
			return err
		}
	}
	return m.observeTotals(totals)
}

// replayUnchanged passes the unchanged items through the later steps, and omits those that they exclude. records is nil
// if no step is needed.
func (m *Mirror) replayUnchanged(items []*pipeline.Item) (included []*pipeline.Item, records map[*pipeline.Item]any, err error) {
	if m.replay == nil {
		return items, nil, nil
	}
	records, excluded, err := m.replay.run(filter(items, isUnchanged))
	if err != nil || len(excluded) == 0 {
		return items, records, err
	}
	var owners []any
	for _, item := range items {
		if excluded[item] {
			owners = append(owners, item.ChangedKey)
		} else {
			included = append(included, item)
		}
	}
	return included, records, m.excluded.Add(owners)
}

func (m *Mirror) observeTable(t *table, items []*pipeline.Item, replayed map[*pipeline.Item]any) (err error) {
	var writes []rowWrite
	budget := m.run.Memory.Batch()
	for _, item := range items {
		if keys, ok := t.keysAtChanged(item); ok && item.Unchanged && !t.target.Otherwise {
			rows, err := m.mapUnchanged(t, item, replayed)
			if err == nil {
				err = budget.AddAll(rows)
			}
			if err != nil {
				return err
			}
			writes = appendWrites(writes, item, keys, rows)
			t.hasUnmapped = t.hasUnmapped || len(keys) > 0 && len(rows) != len(keys)
			t.count += len(keys)
		} else if writes, err = m.observeItem(writes, t, item, &budget); err != nil {
			return err
		}
	}
	if err := t.keys.endBatch(); err != nil {
		return err
	}
	return t.writes.add(writes)
}

// observeItem notes the keys of an item that is not mapped as an unchanged one, and appends its writes.
func (m *Mirror) observeItem(writes []rowWrite, t *table, item *pipeline.Item, budget *pipeline.Budget) (_ []rowWrite, err error) {
	own := item.ResultsOf(t.index)
	if item.Results == nil || t.target.Late != nil {
		if own, err = m.unmappedKeys(t, item); err != nil {
			return nil, err
		}
		if err := budget.AddAll(own); err != nil {
			return nil, err
		}
		t.keys.unwritten.add(own, item.Line)
	}
	t.count += len(own)
	keys, ok := t.keysAtChanged(item)
	switch {
	case !ok:
	case item.Results != nil && len(own) > 0:
		if !isComparable(t.target) {
			own = nil
		}
		writes = appendWrites(writes, item, keys, own)
	case t.target.Otherwise && isMappedOrUnchanged(item):
		// An unchanged record is not routed, so it would retain a row that only another record has written.
		for _, key := range keys {
			writes = append(writes, rowWrite{key: key, owner: item.ChangedKey, unrouted: true})
		}
		t.count += len(keys) - len(own)
	}
	return writes, nil
}

// keysAtChanged returns the keys that an item's rows had at the step changed, unless they are unknown or invalid.
func (t *table) keysAtChanged(item *pipeline.Item) (keys []any, ok bool) {
	if item.MirrorKeys != nil {
		keys, ok = item.MirrorKeys[t.place].([]any)
	}
	return keys, ok
}

// stepsPassed returns the number of steps that a rejected record has passed, or -1 if it could not be parsed.
func stepsPassed(stage string) int {
	if stage == "source" {
		return -1
	}
	if index, err := strconv.Atoi(strings.TrimPrefix(stage, "steps.")); err == nil {
		return index
	}
	return math.MaxInt
}

// unmappedKeys returns the keys of a record that has no final results, and none for one that is excluded.
func (m *Mirror) unmappedKeys(t *table, item *pipeline.Item) ([]any, error) {
	problem := item.Problem
	if item.IsTotal || problem == nil && !isMappedOrUnchanged(item) {
		return nil, nil
	}
	read, line := t.Keys, item.Line
	if problem != nil {
		line = problem.Line
	} else if t.SelectedKeys != nil {
		read = t.SelectedKeys
	}
	if problem == nil || stepsPassed(problem.Stage) >= t.Steps {
		keys, err := read(m.run, item.Record, m.metaOf(item))
		if err != nil && !reject.Is(err) {
			return nil, err
		}
		if err == nil && (problem == nil || len(filter(keys, t.hasKey)) == len(keys)) {
			return keys, nil
		}
	}
	m.withhold(store.Withheld{Reason: store.WithheldUnreadableKey, Line: line})
	return nil, nil
}

// mapUnchanged returns the rows of an unchanged record, or none if it cannot be mapped.
func (m *Mirror) mapUnchanged(t *table, item *pipeline.Item, replayed map[*pipeline.Item]any) ([]any, error) {
	record := item.Record
	if replayed != nil && !t.target.MapsUnchanged {
		record = replayed[item]
	}
	if !t.rewritable || record == nil {
		return nil, nil
	}
	return unlessRejected(t.target.Map(m.isolated, record, m.metaOf(item)))
}

func unlessRejected(rows []any, err error) ([]any, error) {
	if reject.Is(err) {
		return nil, nil
	}
	return rows, err
}

// observeTotals adds the valid keys of the rows that are rejected as totals. One may be a record, so the mirror retains
// its row. A true total often has no key.
func (m *Mirror) observeTotals(totals []*pipeline.Item) (err error) {
	if len(totals) == 0 {
		return nil
	}
	if m.totalReplay == nil {
		if m.totalReplay, err = newReplay(m.run, m.totalSteps, m.metaOf); err != nil {
			return err
		}
	}
	records, _, err := m.totalReplay.run(totals)
	if err != nil {
		return err
	}
	totals = filter(totals, func(item *pipeline.Item) bool { return records[item] != nil })
	for _, t := range m.tables {
		for _, item := range totals {
			rows, err := unlessRejected(t.Keys(m.isolated, records[item], m.metaOf(item)))
			if err != nil {
				return err
			}
			t.keys.totals.add(filter(rows, t.hasKey), item.Line)
		}
		if err := t.keys.totals.endBatch(); err != nil {
			return err
		}
	}
	return nil
}

// Settle notes the outcomes of records that have passed all mirrored tables, or were rejected.
func (m *Mirror) Settle(items []*pipeline.Item) error {
	wasDelivered := func(item *pipeline.Item) bool { return item.Delivered != nil && item.Blocked == nil }
	m.anyOmitted = m.anyOmitted || slices.ContainsFunc(items, wasDelivered)
	if m.withheld != nil {
		return nil
	}
	for _, t := range m.tables {
		if err := t.settle(items, m.removal == pending); err != nil {
			return err
		}
	}
	return nil
}

func (t *table) settle(items []*pipeline.Item, isPending bool) error {
	name, isLate := t.target.Name, t.target.Late != nil
	var waiting []any
	for _, item := range items {
		if item.Results == nil {
			continue
		}
		rows := item.Results[t.index]
		isWritten := !item.Listed && (item.Problem == nil || item.IsDelivered(name))
		switch {
		case !isPending:
		case isLate && (t.target.Otherwise || !isWritten): // its results may be provisional, so Observe has added its keys as unwritten
		case isWritten:
			t.keys.written.add(rows, item.Line)
		default:
			t.keys.unwritten.add(rows, item.Line)
		}
		if isWritten {
			delete(t.unwritten, item.ID)
			continue
		}
		if item.MirrorKeys != nil && !item.IsDelivered(name) {
			t.unwritten[item.ID] = true
		}
		if item.Blocked != nil && (!isLate || item.Problem.Stage == "targets."+name) {
			waiting = append(waiting, rows...)
		}
	}
	if err := t.keys.endBatch(); err != nil || !isPending || len(waiting) == 0 {
		return err
	}
	return t.blocked.Add(waiting)
}
