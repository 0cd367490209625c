package promote

import (
	"cmp"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
)

// Restored reports the secrets that a rollback or revert replaces with earlier ones.
func (s Secrets) Restored(current *odb.Snapshot, planned []odb.PlannedChange) (notices []promotionapi.MergeNotice) {
	for _, p := range planned {
		now, exists := odb.Find[odb.Spec](current, p.Kind, p.Name)
		if !exists || p.Op == odb.Create || !strings.Contains(string(p.Spec), "sealed:") {
			continue
		}
		spec, err := odb.Decode(p.Kind, p.Spec)
		if err != nil {
			continue
		}
		values := odb.ValuesOf(now)
		eachSecret(spec, func(pointer string, earlier *odb.Secret) {
			active := values[pointer].Secret
			if earlier.IsOutside() || active.IsZero() || active == *earlier {
				return
			}
			if !active.IsOutside() { // renames and key rotations change only the ciphertext
				a, _ := s.Open(p.Kind, p.Name, pointer, active) //nolint:errcheck // unreadable counts as different
				b, err := s.Open(p.Kind, cmp.Or(p.NewName, p.Name), pointer, *earlier)
				if err != nil || a == b { // a secret whose key is gone does not become valid again
					return
				}
			}
			item := p.Key() + "/" + merge.FieldName(pointer)
			notices = append(notices, promotionapi.MergeNotice{
				Code: "secret_restored", Item: item,
				Message: item + ": this restores a secret that was replaced since; if it had leaked, set the new one again",
			})
		})
	}
	return notices
}
