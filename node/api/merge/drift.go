package merge

import (
	"cmp"
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// HotfixDetail is part of the detail of a verification that fails because the source lacks a hotfix.
const HotfixDetail = "a hotfix overrides it on this cluster, but the source still has the version that failed"

// Drift compares the names, portable fields and code of a cluster with their origins. If several
// sources promote a definition, the one with the latest promotion counts.
func Drift(snap *odb.Snapshot, origins Origins) promotionapi.Drift {
	out := promotionapi.Drift{Revision: snap.Revision(), Promotions: []promotionapi.Promotion{}, Items: []promotionapi.DriftItem{}}
	newer := func(a, b string) int {
		return cmp.Or(origins[Key{b, sourceItem}].Applied.At.Compare(origins[Key{a, sourceItem}].Applied.At), cmp.Compare(a, b))
	}
	m, latest := newMerger(Input{Target: snap}), map[string]Origin{}
	for key, o := range origins {
		if key.ID == sourceItem {
			out.Promotions = append(out.Promotions, promotionapi.Promotion{Source: key.Source, SourceName: o.Name, SourceRevision: o.SourceRevision, Applied: o.Applied})
		} else if other, ok := latest[key.ID]; !ok || newer(key.Source, other.Source) < 0 {
			latest[key.ID], m.names[key.ID] = o, o.Name
		}
	}
	m.names.add(m.target)
	for _, o := range latest {
		now := m.target.byID[o.ID]
		if again := m.target.byKey[o.Kind+"/"+o.Name]; now == nil && again != nil && latest[again.id].ID == "" {
			now = again
		}
		if now != nil || !o.Declined {
			out.Items = append(out.Items, m.driftOf(o, now)...)
		}
	}
	slices.SortFunc(out.Promotions, func(a, b promotionapi.Promotion) int { return newer(a.Source, b.Source) })
	slices.SortFunc(out.Items, func(a, b promotionapi.DriftItem) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Field, b.Field))
	})
	return out
}

func (m *merger) driftOf(o Origin, now *object) (items []promotionapi.DriftItem) {
	item := promotionapi.DriftItem{Source: o.Source, Kind: o.Kind, Name: o.Name, Op: odb.Delete, TargetID: o.ID}
	if now == nil {
		return append(items, item)
	}
	item.Name, item.TargetID = now.name, now.id
	if now.name != o.Name {
		item.Op, item.Field, item.Promoted, item.Current = odb.Rename, nameField, encode(o.Name), encode(now.name)
		items = append(items, item)
	}
	fields := m.layouts.of(o.Kind)
	ours := fields.fingerprints(now.values, false)
	for _, u := range fields.units(o.Fields, ours) {
		for _, pointer := range u {
			one, promoted := unit{pointer}, o.Fields[pointer]
			compared := now.values != nil && o.Fields[u[0]] != unknown && !fields.isSite(one, o.Fields, ours)
			if !compared || promoted == ours[pointer] {
				continue
			}
			item.Op, item.Current = odb.Update, fields.show(one, now.values, m.names)
			item.Promoted = []byte(mapRefs(fields.at(pointer), promoted, m.names.resolve))
			if o.Kind != KindPackage {
				item.Field = FieldName(pointer)
			}
			items = append(items, item)
		}
	}
	return items
}
