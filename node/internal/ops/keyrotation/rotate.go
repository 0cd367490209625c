package keyrotation

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/platform/smallstate"
	"signalbox.internal/node/wire/keyapi"
	"signalbox.internal/odb"
)

// One request re-seals so many definitions in one change set; the caller asks
// again until all are done. So nothing runs in the background, a kill leaves a
// rotation that the next request takes up, and others can write in between.
const (
	rotateBatch   = 100
	rotateTries   = 6
	rotateReason  = "rotate keys"
	rotationBegun = "running "
	rotationDone  = "done "
)

// Rotate performs one batch of a rotation. Without a key in the request, it resumes an interrupted rotation
// or generates a new key.
func (k *Rotator) Rotate(c *endpoint.Call, in keyapi.RotateKeys) (keyapi.Rotation, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	snap, err := c.Env.Newest(c.Context()) // that the ODB is there is known before a key is made
	if err != nil {
		return keyapi.Rotation{}, err
	}
	key, err := k.rotationKey(c, in.Key)
	if err != nil {
		return keyapi.Rotation{}, err
	}
	for try := 0; ; try++ {
		part := k.nextPart(c, snap, key, rotateBatch>>try)
		if len(part.changes) == 0 {
			return k.finishRotation(c.Context(), part.Rotation)
		}
		rev, err := k.Changes.Commit(c, rotateReason, part.changes)
		if err == nil {
			k.Changes.Await(c, rev.Revision)
			part.Revision, part.Done = rev.Revision, part.Done+len(part.changes)
			return part.Rotation, nil
		}
		// Somebody has changed one of them since it was read: again, with what is so now.
		if c.Server.Problem(err).Status != http.StatusConflict || try == rotateTries {
			return keyapi.Rotation{}, err
		}
		if snap, err = c.Env.Newest(c.Context()); err != nil {
			return keyapi.Rotation{}, err
		}
	}
}

// rotationKey returns the key that shall seal: of the rotation that was begun, or
// a fresh one.
func (k *Rotator) rotationKey(c *endpoint.Call, asked string) (string, error) {
	primary := k.Keys.Primary()
	if asked != "" && asked != primary {
		return "", endpoint.Reject(http.StatusConflict, api.CodeConflict, "that key is no longer the primary: another rotation has started")
	}
	mark, err := smallstate.KeyRotation.Read(c.Context(), k.Changes.Env.Store)
	if err != nil {
		return "", err
	}
	if asked != "" || mark.Value == rotationBegun+primary {
		return primary, nil
	}
	key, err := k.Keys.Rotate()
	if err != nil {
		return "", err
	}
	c.Audit("key made", "key", key)
	if err := k.Messages.Supersede(c.Context(), key, primary); err != nil {
		return "", err
	}
	return key, smallstate.KeyRotation.Write(c.Context(), k.Changes.Env.Store, rotationBegun+key)
}

// part is one part of a rotation: how far it is, and what comes next.
type part struct {
	keyapi.Rotation
	changes []odb.Change
}

// nextPart re-seals at most n definitions that another key has sealed.
func (k *Rotator) nextPart(c *endpoint.Call, snap *odb.Snapshot, key string, n int) part {
	p := part{Rotation: keyapi.Rotation{Key: key, Failed: []keyapi.UnsealProblem{}, Revision: snap.Revision()}}
	for def := range snap.All() {
		sealed, stale := sealedWith(snap, def, key)
		switch {
		case !sealed:
			continue
		case !stale:
			p.Done++
		case len(p.changes) < max(n, 1):
			spec, err := k.resealed(def)
			if err != nil {
				p.Failed = append(p.Failed, keyapi.UnsealProblem{Kind: def.Kind, Name: def.Name, Reason: problemText(c.Server.Problem(err))})
				break
			}
			p.changes = append(p.changes, odb.Change{Op: odb.Update, Kind: def.Kind, Name: def.Name, Base: def.Version, Spec: spec})
		}
		p.Total++
	}
	return p
}

// sealedWith reports whether a definition has sealed secrets, and whether one of
// them was sealed by another key. One that this program cannot read is both when
// its text says so.
func sealedWith(snap *odb.Snapshot, def odb.Definition, key string) (sealed, stale bool) {
	spec, _ := odb.Find[odb.Spec](snap, def.Kind, def.Name)
	if spec == nil {
		found := changeset.KeysIn(def.Spec)
		return len(found) > 0, slices.ContainsFunc(found, func(id string) bool { return id != key })
	}
	_ = odb.EachSecret(spec, func(_ string, s *odb.Secret) error {
		if strings.HasPrefix(s.Ref(), "sealed:") {
			sealed, stale = true, stale || security.SealedBy(s.Ref()) != key
		}
		return nil
	})
	return sealed, stale
}

// resealed returns a definition's spec with its secrets sealed by the primary key.
func (k *Rotator) resealed(def odb.Definition) (json.RawMessage, error) {
	spec, err := odb.Decode(def.Kind, def.Spec)
	if err != nil {
		return nil, err
	}
	if err := k.Changes.Sealer.Reseal(def.Kind, def.Name, def.Name, spec); err != nil {
		return nil, err
	}
	return odb.Encode(spec)
}

// problemText is what callers may know of an error.
func problemText(p *api.Problem) string {
	if len(p.Errors) > 0 {
		return odb.Faults(p.Errors).Error()
	}
	return p.Detail
}
