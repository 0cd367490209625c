package project

import (
	"bytes"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
)

// Rollback is [odb.PlanTo], except that definitions retain their current run-time fields.
func Rollback(current, target *odb.Snapshot) []odb.PlannedChange {
	runtime, specs := merge.NewRuntimeFields(), map[string][]byte{}
	for kind := range runtime {
		for _, d := range current.List(kind) {
			specs[d.ID] = d.Spec
		}
	}
	defs, changed := target.List(""), false
	for i, d := range defs {
		if now := specs[d.ID]; now != nil && !bytes.Equal(now, d.Spec) {
			if spec, err := odb.Decode(d.Kind, runtime.Retain(d.Kind, d.Spec, now)); err == nil {
				defs[i].Spec, _ = odb.Encode(spec) //nolint:errcheck // a stored spec has no plaintext secret
				changed = true
			}
		}
	}
	if changed {
		target, _ = odb.NewSnapshot(target.Revision(), defs) //nolint:errcheck // only definitions of a newer release can be unreadable
	}
	return odb.PlanTo(current, target)
}
