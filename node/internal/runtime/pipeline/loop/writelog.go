package loop

import (
	"cmp"
	"slices"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// changedTable names the keys of the step changed, which count like those of a table.
const changedTable = "$changed"

// keyOfResult returns the key by which a result overwrites an earlier one, or nil. The target must have a key.
func keyOfResult(t *pipeline.Target, result any) (any, error) {
	if t.Writer.Table != nil {
		return t.Writer.Table.KeyOf(result)
	}
	key, err := t.Resource().KeyOf(result)
	return optional(key), err
}

// tableOf names what a target with a key overwrites. It omits the connection, which can be renamed. Each scope of
// a mirror counts as a table, because an input replaces only its own.
func tableOf(o *outlet) string {
	if o.Writer.Table != nil {
		return cmp.Or(o.Writer.Table.Table, o.Name) + o.scope
	}
	return o.Resource().Name
}

// itemKeys are keys with the item of each.
type itemKeys struct {
	store.TableKeys
	owners []*pipeline.Item
}

func (k *itemKeys) add(key string, owner *pipeline.Item) {
	k.Keys, k.Lines, k.owners = append(k.Keys, key), append(k.Lines, owner.Line), append(k.owners, owner)
}

// changedKeysOf returns the keys with which the valid items have passed the step changed.
func changedKeysOf(items []*pipeline.Item) itemKeys {
	keys := itemKeys{TableKeys: store.TableKeys{Table: changedTable}}
	for _, item := range items {
		if item.ChangedKey != nil && isPending(item) {
			keys.add(value.JSON(item.ChangedKey), item)
		}
	}
	return keys
}

// keysOf returns the keys that a target has received or will receive.
func keysOf(o *outlet, items []*pipeline.Item) (itemKeys, error) {
	keys := itemKeys{TableKeys: store.TableKeys{Table: tableOf(o)}}
	for _, item := range items {
		if item.Listed || item.Problem != nil && !item.IsDelivered(o.Name) {
			continue
		}
		for _, result := range item.ResultsOf(o.index) {
			key, err := keyOfResult(o.Target, result)
			if err != nil {
				return keys, err
			}
			if text, ok := key.(string); ok {
				keys.add(text, item)
			} else if key != nil {
				keys.add(value.JSON(key), item)
			}
		}
	}
	return keys, nil
}

// reopenOverwriting makes the targets that overwrite due again. A request is sent only if it differs from the one that
// they have.
func reopenOverwriting(items []*pipeline.Item, outlets []*outlet) {
	for _, o := range outlets {
		if !o.HasKey() || o.Response != nil {
			continue
		}
		for _, item := range items {
			if item.Delivered != nil && item.Results != nil && item.Problem == nil {
				undeliver(item, o.Name)
			}
		}
	}
}

// writeLog reports the keys that a run has written, while the integration has unresolved input.
type writeLog struct {
	progress *progress
	outlets  []*outlet
	watched  bool
	waits    bool
	// recent has the writes of the current batch. They matter if the batch turns out to have the first rejection.
	recent      []recentWrite
	unconfirmed []*pipeline.Item

	anyUnconfirmed bool // in the whole attempt
}

type recentWrite struct {
	outlet *outlet
	items  []*pipeline.Item
}

// awaitTurn precedes the write of each batch. If whole is the whole input, runs with other keys need not wait for each
// other. Otherwise it is nil.
func (w *writeLog) awaitTurn(whole []*pipeline.Item) error {
	if !w.waits {
		return nil
	}
	var all []store.TableKeys
	if whole != nil {
		all = []store.TableKeys{}
		for _, o := range filtered(w.outlets, (*outlet).MayOverwrite) {
			keys, err := keysOf(o, whole)
			if err != nil {
				return err
			}
			all = append(all, keys.TableKeys)
		}
	}
	watched, err := w.progress.store.AwaitTurn(all)
	if err == nil {
		w.watched, w.waits = watched, false
	}
	return err
}

// add follows when a target has accepted the valid ones of some items.
func (w *writeLog) add(o *outlet, items []*pipeline.Item) error {
	if !o.MayOverwrite() {
		return nil
	}
	if !w.watched {
		w.recent = append(w.recent, recentWrite{o, slices.Clone(items)})
		return nil
	}
	keys, err := keysOf(o, items)
	w.report(keys.TableKeys)
	if err != nil || !o.HasKey() {
		return err
	}
	unproven, err := keysOf(o, filtered(items, func(item *pipeline.Item) bool { return !o.hasReplaced(item) }))
	if len(unproven.Keys) > 0 {
		unproven.Unproven = true
		w.report(unproven.TableKeys)
	}
	return err
}

// hasReplaced reports whether the write of an item has certainly set all that an earlier record with its keys would.
// The target must have a key.
func (o *outlet) hasReplaced(item *pipeline.Item) bool {
	switch table := o.Writer.Table; {
	case item.Doubtful&o.bit() != 0:
		return false
	case table == nil:
		return o.Resource().IsReplaced
	default:
		return table.SetsAll != nil && !slices.ContainsFunc(item.ResultsOf(o.index), func(result any) bool { return !table.SetsAll(result) })
	}
}

func (w *writeLog) report(keys store.TableKeys) {
	w.progress.pending.Written = append(w.progress.pending.Written, keys)
}

// addSent is like add, for an item's requests. They are reported with their batch, because each has a commit of its own.
func (w *writeLog) addSent(o *outlet, item *pipeline.Item) {
	if o.MayOverwrite() {
		w.recent = append(w.recent, recentWrite{o, []*pipeline.Item{item}})
	}
}

// addUnconfirmed is like addSent, for a request or a commit that may have arrived. No older value may follow it either.
func (w *writeLog) addUnconfirmed(o *outlet, items []*pipeline.Item) {
	for _, item := range items {
		item.Doubtful |= o.bit()
	}
	w.anyUnconfirmed = true
	sent := mapped(items, func(item *pipeline.Item) *pipeline.Item { return new(*item) }) // they can get a problem
	if o.MayOverwrite() {
		w.recent = append(w.recent, recentWrite{o, sent})
	}
	w.unconfirmed = append(w.unconfirmed, sent...)
}

// addMirrors follows once a complete input writes. That decides about every row of the mirrored tables, also those that
// it lacks.
func (w *writeLog) addMirrors() {
	for _, o := range w.outlets {
		if w.watched && o.Mirroring() != nil {
			w.report(store.TableKeys{Table: tableOf(o), Keys: []string{"*"}, Lines: []int{0}})
		}
	}
}

// endBatch ends a batch. unresolved states that the run has rejected a record, or has failed.
func (w *writeLog) endBatch(unresolved bool, finished []*pipeline.Item) error {
	recent, unconfirmed := w.recent, w.unconfirmed
	w.recent, w.unconfirmed, w.watched = nil, nil, w.watched || unresolved
	if !w.watched {
		return nil
	}
	for _, write := range recent {
		if err := w.add(write.outlet, write.items); err != nil {
			return err
		}
	}
	if keys := changedKeysOf(slices.Concat(finished, unconfirmed)); len(keys.owners) > 0 {
		w.report(keys.TableKeys)
	}
	return nil
}
