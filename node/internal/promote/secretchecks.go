package promote

import (
	"bytes"
	"cmp"
	"strings"

	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var secretRestored = message.Template{
	Code: "secret_restored",
	Text: "{kind}/{name}/{subject}: this restores a secret that was replaced since; if it had leaked, set the new one again",
}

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
			field := merge.FieldName(pointer)
			n := secretRestored.New("kind", p.Kind, "name", p.Name, "subject", field)
			notices = append(notices, promotionapi.MergeNotice{Code: "secret_restored", Item: p.Key() + "/" + field, Message: n.Text, Cause: n.Cause})
		})
	}
	return notices
}

// WithCurrentCiphertext returns an earlier configuration in which each secret that has only been re-encrypted since
// has its current ciphertext. It looks at the definitions whose ID is selected.
func (s Secrets) WithCurrentCiphertext(earlier, current *odb.Snapshot, selected map[string]bool) *odb.Snapshot {
	active := map[string]odb.Named[odb.Spec]{}
	for _, d := range odb.Each[odb.Spec](current) {
		if selected[d.ID] {
			active[d.ID] = d
		}
	}
	defs, replaced := earlier.List(""), false
	for i, d := range defs {
		now := active[d.ID]
		spec, readable := odb.Find[odb.Spec](earlier, d.Kind, d.Name)
		if !readable || now.Name != d.Name { // the ciphertext is bound to the name
			continue
		}
		values := odb.ValuesOf(now.S)
		for pointer, v := range odb.ValuesOf(spec) {
			if next := values[pointer].Secret; s.isReencrypted(d, pointer, v.Secret, next) {
				defs[i].Spec = bytes.ReplaceAll(defs[i].Spec, []byte(v.Secret.Ref()), []byte(next.Ref()))
				replaced = true
			}
		}
	}
	if !replaced {
		return earlier
	}
	snap, _ := odb.NewSnapshot(earlier.Revision(), defs) //nolint:errcheck // it is as readable as the earlier one
	return snap
}

func (s Secrets) isReencrypted(d odb.Definition, pointer string, before, after odb.Secret) bool {
	isSealed := func(secret odb.Secret) bool { return secret.Ref() != "" && !secret.IsOutside() }
	if before == after || !isSealed(before) || !isSealed(after) {
		return false
	}
	a, errBefore := s.Open(d.Kind, d.Name, pointer, before)
	b, errAfter := s.Open(d.Kind, d.Name, pointer, after)
	return errBefore == nil && errAfter == nil && a == b
}
