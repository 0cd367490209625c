package merge

import (
	"slices"

	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// Converged lists the names, portable fields, code and deletions in which a cluster agrees with the
// origins after, but not with those before. It does not matter whether a promotion changed them.
func Converged(snap *odb.Snapshot, before, after Origins) []promotionapi.DriftItem {
	items := Drift(snap, before).Items
	for key, o := range before {
		for pointer, fingerprint := range o.Fields {
			if fingerprint == unknown && after[key].Fields[pointer] != unknown {
				item := promotionapi.DriftItem{Source: o.Source, Kind: o.Kind, Name: o.Name, Op: odb.Update, TargetID: o.ID}
				if o.Kind != KindPackage {
					item.Field = FieldName(pointer)
				}
				items = append(items, item)
			}
		}
	}
	differs := map[[2]string]bool{}
	for _, d := range Drift(snap, after).Items {
		differs[[2]string{d.TargetID, d.Field}] = true
	}
	return slices.DeleteFunc(items, func(d promotionapi.DriftItem) bool {
		_, promoted := after[Key{d.Source, d.TargetID}]
		return differs[[2]string{d.TargetID, d.Field}] || !promoted && d.Op != odb.Delete
	})
}
