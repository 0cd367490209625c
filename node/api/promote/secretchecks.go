package promote

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/odb"
	"signalbox.internal/odb/keypair"
)

// Mismatches reports the changed certificates that do not belong to their encrypted private keys.
// A key in a file or an environment variable can differ between nodes, and is not checked.
func (s Secrets) Mismatches(planned []odb.PlannedChange) (notices []api.MergeNotice) {
	for _, p := range planned {
		if !strings.Contains(string(p.Spec), "sealed:") {
			continue
		}
		spec, err := odb.Decode(p.Kind, odb.PlainSpec(p.Kind, p.Spec))
		if err != nil {
			continue
		}
		name, values := cmp.Or(p.NewName, p.Name), odb.ValuesOf(spec)
		eachKeyPair(odb.Fields(spec), "", func(cert, key string) {
			var public string
			changed := slices.ContainsFunc(p.Diff, func(d odb.FieldDiff) bool { return d.Pointer == cert || d.Pointer == key })
			if !changed || values[key].Secret.IsOutside() || json.Unmarshal([]byte(values[cert].JSON), &public) != nil {
				return
			}
			private, err := s.Open(p.Kind, name, key, values[key].Secret)
			if item := p.Kind + "/" + name + "/" + merge.FieldName(cert); err == nil && !isPair(public, private) {
				notices = append(notices, api.MergeNotice{
					Code: "key_mismatch", Item: item,
					Message: fmt.Sprintf("%s: the certificate does not match this cluster's %s; retain the cluster's certificate, or set both together", item, merge.FieldName(key)),
				})
			}
		})
	}
	return notices
}

func eachKeyPair(fields []odb.Field, at string, visit func(cert, key string)) {
	for i := range fields {
		if f := &fields[i]; f.Type == odb.TypeObject {
			eachKeyPair(f.Fields, at+"/"+f.Name, visit)
		} else if f.Type == odb.TypeSecret && f.With != "" {
			visit(at+"/"+f.With, at+"/"+f.Name)
		}
	}
}

func isPair(public, private string) bool {
	found, err := keypair.Read([]byte(public + "\n" + private))
	if err == nil {
		_, err = found.Pair()
	}
	return err == nil
}

// Restored reports the secrets that a rollback or revert replaces with earlier ones.
func (s Secrets) Restored(current *odb.Snapshot, planned []odb.PlannedChange) (notices []api.MergeNotice) {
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
			notices = append(notices, api.MergeNotice{
				Code: "secret_restored", Item: item,
				Message: item + ": this restores a secret that was replaced since; if it had leaked, set the new one again",
			})
		})
	}
	return notices
}
