// Package repeated finds the records that have the key of an earlier one in a table. If the source's keys are equal too,
// the last values remain in the table. Otherwise the later record is rejected, because it would overwrite the row of
// another key.
package repeated

import (
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/step/changed"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var keyCollides = reject.Reason{
	Code: "key_collides",
	Text: "the key {value} differs from that of an earlier record, but would overwrite its row; {remedies}",
}

// results are those of one target. If that has [pipeline.SourceKeys], sources has the key of each before its conversion.
type results struct{ rows, sources []any }

// table is the state of one target.
type table struct {
	isCompared bool    // the attempt has several of its rows
	held       results // its only row so far; a message with one record therefore needs no collation

	hasCollation bool // it has been read
	collation    *pipeline.KeyCollation
}

// Keys compares the keys of one attempt.
type Keys struct {
	run     *pipeline.Run
	targets []pipeline.Target
	tables  []table // by the index of the target
}

// New returns keys that have seen no record.
func New(run *pipeline.Run, targets []pipeline.Target) *Keys {
	return &Keys{run: run, targets: targets, tables: make([]table, len(targets))}
}

// Find returns the items of a batch that repeat a key of this or an earlier batch with other values. collision is empty,
// or that of a resent record, which is rejected again until its key, the mapping or the collation has changed.
func (k *Keys) Find(items []*pipeline.Item, metaOf func(*pipeline.Item) *pipeline.Meta, collision string) ([]*pipeline.Item, error) {
	var found []*pipeline.Item
	for index := range k.targets {
		if t := &k.targets[index]; t.Writer.Table == nil || t.Writer.Table.KeyFields == nil || t.Late != nil {
			continue
		}
		first := len(k.tables[index].held.rows)
		all, err := k.resultsOf(items, index, metaOf)
		if err != nil {
			return nil, err
		}
		if len(all.rows) == first {
			continue
		}
		compared, err := k.compare(index, all, collision)
		if err != nil {
			return nil, err
		}
		if len(compared.Repeated)+len(compared.Colliding) == 0 {
			continue
		}
		owners := make([]*pipeline.Item, first, len(all.rows)) // a held row is already delivered
		for _, item := range items {
			for range item.ResultsOf(index) {
				owners = append(owners, item)
			}
		}
		for _, row := range compared.Repeated {
			found = append(found, owners[row])
		}
		for _, row := range compared.Colliding {
			if err := k.reject(owners[row], index, all, row); err != nil {
				return nil, err
			}
		}
	}
	return distinctValid(found), nil
}

func distinctValid(items []*pipeline.Item) []*pipeline.Item {
	seen := make(map[*pipeline.Item]bool, len(items))
	return slices.DeleteFunc(items, func(item *pipeline.Item) bool {
		omit := item == nil || item.Problem != nil || seen[item]
		seen[item] = true
		return omit
	})
}

// Reserve is a [changed.Comparison.OnSkipped]. It reserves the rows of the skipped records, which are never mapped.
func (k *Keys) Reserve(passed []int) error {
	for index := range k.targets {
		positions := k.targets[index].ChangedKey
		if positions == nil {
			continue
		}
		spec, err := k.collationOf(index, nil)
		if err != nil {
			return err
		}
		if spec == nil {
			continue
		}
		scope := strconv.Itoa(index)
		collation := k.run.Shared[seenKeys]().collationOf(scope, spec)
		if err := collation.reserve(scope, k.run.Shared[changed.SkippedKeys](), positions, passed); err != nil {
			return err
		}
		k.tables[index].isCompared = true
	}
	return nil
}

func (k *Keys) compare(index int, all results, collision string) (compared Compared, _ error) {
	if state := &k.tables[index]; !state.isCompared && len(all.rows) == 1 {
		state.held = all
	} else {
		state.isCompared, state.held = true, results{}
		collation, err := k.collationOf(index, all.rows[0])
		if err != nil {
			return compared, err
		}
		compared = k.run.Shared[seenKeys]().compare(strconv.Itoa(index), k.targets[index].Writer.Table.KeyFields, all, collation)
	}
	for row := 0; collision != "" && row < len(all.rows); row++ {
		digest, err := k.digestAt(index, all, row)
		if err != nil {
			return compared, err
		}
		if digest == collision {
			compared.Colliding = append(compared.Colliding, row)
		}
	}
	return compared, nil
}

// collationOf returns nil in a preview and a rehearsal, which must not depend on the target's database. A row with a key
// of numbers saves the query.
func (k *Keys) collationOf(index int, row any) (_ *pipeline.KeyCollation, err error) {
	writer, state := k.targets[index].Writer.Table, &k.tables[index]
	if k.run.Preview || k.run.Rehearsal || writer == nil || writer.Collation == nil {
		return nil, nil
	}
	if row != nil && !slices.ContainsFunc(writer.KeyFields, func(name string) bool { return hasText(value.Get(row, name)) }) {
		return nil, nil
	}
	if !state.hasCollation {
		state.collation, err = writer.Collation(k.run)
		state.hasCollation = err == nil
	}
	return state.collation, err
}

// hasText reports whether a collation may apply to a key's value. Stored collisions depend on the result.
func hasText(v any) bool {
	switch v := v.(type) {
	case value.Number:
		return v.IsLong() && !strings.ContainsAny(string(v), ".eE")
	case value.Date:
		return false
	case *value.Object:
		return slices.ContainsFunc(v.Values(), hasText)
	case []any:
		return slices.ContainsFunc(v, hasText)
	}
	return true
}

// resultsOf returns the held result of a target, followed by those of the items.
func (k *Keys) resultsOf(items []*pipeline.Item, index int, metaOf func(*pipeline.Item) *pipeline.Meta) (results, error) {
	held, sourceKeys := k.tables[index].held, k.targets[index].SourceKeys
	all := results{rows: append(make([]any, 0, len(held.rows)+len(items)), held.rows...)}
	if sourceKeys != nil {
		all.sources = append(make([]any, 0, cap(all.rows)), held.sources...)
	}
	budget := k.run.Memory.Batch()
	for _, item := range items {
		own := item.ResultsOf(index)
		all.rows = append(all.rows, own...)
		if len(own) == 0 || sourceKeys == nil {
			continue
		}
		keys, err := sourceKeys.Read(k.run, item.Record, metaOf(item))
		if err == nil {
			err = budget.AddAll(keys)
		}
		if err != nil {
			return all, err
		}
		for i := range own {
			all.sources = append(all.sources, elementOf(keys, i))
		}
	}
	return all, nil
}

// elementOf returns nil beyond the end of a list.
func elementOf(list []any, index int) any {
	if index < len(list) {
		return list[index]
	}
	return nil
}

// digestAt returns the [pipeline.Item.Collision] of a row.
func (k *Keys) digestAt(index int, all results, row int) (_ string, err error) {
	var key, equal any
	if keyOf := k.targets[index].Writer.Table.KeyOf; keyOf != nil {
		if key, err = keyOf(all.rows[row]); err != nil {
			return "", err
		}
	}
	collation, err := k.collationOf(index, all.rows[row])
	if err != nil {
		return "", err
	}
	if collation != nil { // a resend succeeds after a change of the collation
		equal = value.From(collation.Equal)
	}
	return k.run.Digest([]any{key, elementOf(all.sources, row), equal})
}

func (k *Keys) reject(item *pipeline.Item, index int, all results, row int) (err error) {
	if item == nil || item.Problem != nil {
		return nil
	}
	target := &k.targets[index]
	reason := collisionOf(target, all.rows[row], elementOf(all.sources, row), k.tables[index].collation != nil)
	item.Problem, item.Results = k.run.Describe(reason, "targets."+target.Name, item.Line), nil
	item.Collision, err = k.digestAt(index, all, row)
	return err
}

func collisionOf(target *pipeline.Target, row, source any, hasCollation bool) *reject.Error {
	key, remedies := reject.Values(value.AsObject(row), target.Writer.Table.KeyFields...), "correct the input"
	if keys := target.SourceKeys; keys != nil {
		var values value.Builder
		for i, name := range keys.Columns {
			if len(keys.Columns) == 1 {
				values.Set(name, source)
			} else {
				values.Set(name, elementOf(value.AsList(source), i))
			}
		}
		key = reject.Values(values.Object())
		if keys.Remedy != "" {
			remedies += ", or " + keys.Remedy
		}
	}
	if hasCollation {
		remedies += ", or use a collation that distinguishes case and accents"
	}
	return keyCollides.New("value", key, "remedies", remedies)
}
