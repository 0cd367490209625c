package merge

import (
	"maps"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// Version is a cluster's configuration and origins at one time.
type Version struct {
	Snapshot *odb.Snapshot
	Origins  Origins
}

// Revert undoes the step from before to after, and retains what has changed since. It is a merge
// with before as the source and after as the origin.
func Revert(before, after, now Version, answers promotionapi.MergeAnswers, matches TopicMatcher) Result {
	m := newMerger(Input{Target: now.Snapshot, Packages: odb.UsedPackages(before.Snapshot), Origins: Origins{}, Answers: answers, Prune: true, Matches: matches})
	m.exact = true
	old, promoted := stateOf(before.Snapshot, m.layouts), stateOf(after.Snapshot, m.layouts)
	same := func(a, b *object) bool { return b != nil && a.name == b.name && maps.Equal(a.values, b.values) }
	var sources []*object
	for _, o := range old.all {
		if !same(o, promoted.byID[o.id]) {
			if o.values == nil {
				m.fail("invalid", o.key(), "%s: this node cannot read the definition; use a node with the newest release", o.key())
			}
			m.ignoreReencryption(o, promoted.byID[o.id])
			o.identity.ID = o.id
			sources = append(sources, o)
		}
	}
	for _, o := range promoted.all {
		key := Key{ID: o.id}
		if !same(o, old.byID[o.id]) {
			m.in.Origins[key] = Origin{Key: key, Kind: o.kind, Name: o.name, SourceID: o.id, Fields: m.layouts.of(o.kind).fingerprints(o.values, true)}
		}
	}
	m.names.add(old)
	m.match(sources)
	out, _ := m.run() //nolint:errcheck // nothing is compiled
	out.Origins = undoOrigins(before.Origins, after.Origins, now.Origins)
	remains := map[string]bool{} // of what the step created
	for _, p := range m.pairs {
		if p.source == nil && p.origin != nil {
			remains[p.id] = p.name != ""
		}
	}
	// The next promotion must recognize those that are kept, and create the others again.
	for key, o := range now.Origins {
		if kept, created := remains[key.ID]; created && before.Origins[key].ID == "" {
			if delete(out.Origins, key); kept {
				out.Origins[key] = o
			}
		}
	}
	return out
}

// ignoreReencryption retains the secrets of a renamed definition. They are encrypted for its name,
// so they differ although their plaintext has not changed.
func (m *merger) ignoreReencryption(before, after *object) {
	now := m.target.byID[before.id]
	if after == nil || now == nil || before.name == after.name {
		return
	}
	for pointer, v := range before.values {
		if isHidden(v) && isHidden(after.values[pointer]) {
			unit{pointer}.assign(before.values, now.values)
			unit{pointer}.assign(after.values, now.values)
		}
	}
}

// undoOrigins restores whatever the step changed in the origins and no later promotion has changed again.
func undoOrigins(before, after, now Origins) Origins {
	out, keys := now.clone(), before.clone()
	maps.Copy(keys, after)
	for key := range keys {
		old, promoted, current := before[key], after[key], now[key]
		switch {
		case old.Equal(promoted):
		case current.Equal(promoted), key.ID == sourceItem && current.Applied.Revision == promoted.Applied.Revision:
			out[key] = old
			if old.ID == "" {
				delete(out, key)
			}
		case old.ID != "" && promoted.ID != "" && current.ID != "":
			out[key] = undoFields(old, promoted, current)
		}
	}
	return out
}

func undoFields(before, after, now Origin) Origin {
	fields := map[string]string{}
	maps.Copy(fields, now.Fields)
	for _, set := range []map[string]string{before.Fields, after.Fields} {
		for pointer := range set {
			if now.Fields[pointer] == after.Fields[pointer] {
				setField(fields, pointer, before.Fields[pointer])
			}
		}
	}
	now.Edited = now.Edited || before.Edited
	now.Fields = fields
	if now.Name == after.Name {
		now.Name = before.Name
	}
	return now
}
