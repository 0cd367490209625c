package keyadmin

import (
	"maps"
	"slices"
	"strings"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
)

func (h Handlers) listSecrets(c *endpoint.Call, _ wire.None) (keyapi.Secrets, error) {
	snap, err := c.Readable()
	if err != nil {
		return keyapi.Secrets{}, err
	}
	out := keyapi.Secrets{Keys: []keyapi.SealKey{}, Secrets: []keyapi.SecretPlace{}}
	uses := map[string]int{}
	eachSecret(snap, func(def odb.Definition, pointer, ref string) {
		p := keyapi.SecretPlace{Kind: def.Kind, Name: def.Name, Pointer: pointer}
		if p.Scheme, _, _ = strings.Cut(ref, ":"); p.Scheme == "sealed" {
			p.Key = security.SealedBy(ref)
			uses[p.Key]++
		} else {
			p.Ref = ref
		}
		out.Secrets = append(out.Secrets, p)
	})
	for _, id := range h.Rotator.Keys.IDs() {
		out.Keys = append(out.Keys, keyapi.SealKey{ID: id, Primary: id == h.Rotator.Keys.Primary(), Secrets: uses[id]})
		delete(uses, id)
	}
	for _, id := range slices.Sorted(maps.Keys(uses)) {
		out.Keys = append(out.Keys, keyapi.SealKey{ID: id, Missing: true, Secrets: uses[id]})
	}
	out.Rotating = h.Rotator.InProgress(c.Context())
	return out, nil
}

// eachSecret visits the secrets of all definitions that this program can read.
func eachSecret(snap *odb.Snapshot, visit func(def odb.Definition, pointer, ref string)) {
	for def := range snap.All() {
		spec, _ := odb.Find[odb.Spec](snap, def.Kind, def.Name)
		if spec == nil {
			continue
		}
		_ = odb.EachSecret(spec, func(pointer string, s *odb.Secret) error {
			visit(def, pointer, s.Ref())
			return nil
		})
	}
}

func (h Handlers) rotateKeys(c *endpoint.Call, in wire.Body[keyapi.RotateKeys]) (keyapi.Rotation, error) {
	return h.Rotator.Rotate(c, in.Body)
}

func (h Handlers) forgetKeys(c *endpoint.Call, in wire.Body[keyapi.ForgetKeys]) (keyapi.ForgottenKeys, error) {
	return h.Rotator.Forget(c, in.Body)
}
