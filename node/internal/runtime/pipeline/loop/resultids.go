package loop

import (
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// identifyResults identifies the results of a batch, or their keys, and looks up which of them earlier attempts have
// delivered. With perRow, equal results of different rows have different IDs.
func (d *delivery) identifyResults(o *outlet, items []*pipeline.Item, perRow bool) error {
	results := make([]any, 0, len(items))
	// Finished items count too, so that the second of two equal results has the same ID in each attempt.
	for i, item := range items {
		item.Position = i
		o.setOffset(item, len(results))
		for _, result := range item.ResultsOf(o.index) {
			if perRow {
				row, err := d.rowOf(item)
				if err != nil {
					return err
				}
				result = []any{row, result}
			}
			results = append(results, result)
		}
	}
	values, err := o.identified(results)
	if err != nil {
		return err
	}
	if o.resultIDs, err = d.run.Identify(resultScope(o.identity), values); err != nil {
		return err
	}
	if err := d.useFormerIDs(o, results); err != nil {
		return err
	}
	clear(o.received)
	return d.progress.noteReceived(o)
}

// noteReceived adds those of a target's results that earlier attempts have delivered.
func (p *progress) noteReceived(o *outlet) error {
	found, err := p.received(o.identity, resultScope(o.identity), o.resultIDs)
	for _, i := range found {
		o.received[o.resultIDs[i]] = true
	}
	return err
}

// rowOf identifies a row by the key that marks it, so that its other columns may change.
func (d *delivery) rowOf(item *pipeline.Item) (any, error) {
	for _, table := range slices.Backward(d.marking) {
		if table.keyOf == nil || len(item.Results[table.index]) == 0 {
			continue
		}
		if key, err := table.keyOf(item.Results[table.index][0]); err != nil || isFinalKey(table.Target, key) {
			return key, err
		}
	}
	return item.ID, nil
}

// reopenDisplaced handles a new record that takes the mark of an equal result of a later, delivered record. That one is
// then due in its place.
func (d *delivery) reopenDisplaced(o *outlet, items []*pipeline.Item) error {
	if len(o.received)+o.unclaimed == 0 {
		return nil
	}
	for _, item := range items {
		isDelivered := item.IsDelivered(o.Name)
		if item.Results == nil || item.Listed || isDelivered && o.unclaimed == 0 {
			continue
		}
		var unmarked []any
		ids := o.resultIDsOf(item)
		for j, result := range item.Results[o.index] {
			if !o.received[ids[j]] {
				unmarked = append(unmarked, result)
			}
		}
		if !isDelivered {
			o.unclaimed += len(ids) - len(unmarked)
			continue
		}
		if len(unmarked) == 0 || len(unmarked) > o.unclaimed {
			continue
		}
		isDisplaced, err := d.hasEqualOfEach(o, unmarked)
		if err != nil {
			return err
		}
		if isDisplaced {
			o.unclaimed -= len(unmarked)
			undeliver(item, o.Name)
		}
	}
	return nil
}

func (d *delivery) hasEqualOfEach(o *outlet, results []any) (bool, error) {
	scope := resultScope(o.identity)
	for _, result := range results {
		ids, err := d.run.IdentifyAlone(scope, result)
		if err != nil {
			return false, err
		}
		if found, err := d.progress.received(o.identity, scope, ids); err != nil || len(found) == 0 {
			return false, err
		}
	}
	return true, nil
}

// useFormerIDs recognizes the requests that a release before 1.1.0 has delivered. It omitted nulls, so they have other IDs.
func (d *delivery) useFormerIDs(o *outlet, results []any) error {
	scope := resultScope(o.identity)
	former, err := formerIDs(o, o.identity, results, func(values ...any) ([]string, error) { return d.run.Identify(scope, values) })
	if err != nil {
		return err
	}
	for i, id := range former {
		isDelivered := d.resend != nil && slices.Contains(d.resend.state.Receipts[o.identity.ID].IDs, id)
		if !isDelivered {
			found, err := d.progress.received(o.identity, scope, []string{id})
			if err != nil {
				return err
			}
			isDelivered = len(found) > 0
		}
		if isDelivered {
			o.resultIDs[i] = id
		}
	}
	return nil
}

// formerIDs returns the former ID of each result that had another one, by its index.
func formerIDs(o *outlet, identity *store.Identity, results []any, identify func(...any) ([]string, error)) (map[int]string, error) {
	if identity.SendsNulls || o.Writer.Request == nil {
		return nil, nil
	}
	var indexes []int
	var values []any
	for i, result := range results {
		if former, isChanged := omitNulls(result); isChanged {
			indexes, values = append(indexes, i), append(values, former)
		}
	}
	ids, err := identify(values...)
	if err != nil {
		return nil, err
	}
	former := map[int]string{}
	for i, index := range indexes {
		former[index] = ids[i]
	}
	return former, nil
}

// omitNulls omits the fields that are null, and the objects that have only such fields.
func omitNulls(v any) (former any, isChanged bool) {
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i, element := range v {
			var differs bool
			list[i], differs = omitNulls(element)
			isChanged = isChanged || differs
		}
		return list, isChanged
	case *value.Object:
		var fields value.Builder
		for name, member := range v.All() {
			rest, differs := omitNulls(member)
			o, isObject := rest.(*value.Object)
			isEmptied := differs && isObject && !slices.ContainsFunc(o.Values(), func(one any) bool { return one != nil })
			if member != value.Null && !isEmptied {
				fields.Set(name, rest)
			}
			isChanged = isChanged || differs || member == value.Null
		}
		return fields.Object(), isChanged
	}
	return v, false
}
