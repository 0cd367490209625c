package changeset

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/promote"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

// sealFor returns [Writer.seal] for one request, and records which secret values that request supplies.
func (w *Writer) sealFor(c *endpoint.Call) func(kind, name string, spec, current odb.Spec) error {
	return func(kind, name string, spec, current odb.Spec) error {
		secret, ok := spec.(*odb.SecretSpec)
		plaintext := ok && secret.Value.Clear() != ""
		if err := w.seal(kind, name, spec, current); err != nil || !plaintext {
			return err
		}
		newSecrets(c)[secret.Value] = true
		return nil
	}
}

type newSecretsKey struct{}

// newSecrets returns the encrypted values of the secret definitions that a request had in plaintext.
// The set is stored in the request's context.
func newSecrets(c *endpoint.Call) map[odb.Secret]bool {
	set, ok := c.Context().Value(newSecretsKey{}).(map[odb.Secret]bool)
	if !ok {
		set = map[odb.Secret]bool{}
		c.Request = c.WithContext(context.WithValue(c.Context(), newSecretsKey{}, set))
	}
	return set
}

// mayGrantSecrets checks that only an admin gives code access to a value that the request did not
// supply. Ciphertext from the history and references to the nodes' files are such values too;
// otherwise a developer could add a grant with a new value, and then restore the old one.
func (w *Writer) mayGrantSecrets(c *endpoint.Call, changes []odb.Change) error {
	for _, change := range changes {
		if c.Caller.Role == odb.Admin || change.Kind != odb.KindSecret || change.Spec == nil {
			continue
		}
		spec, err := odb.Decode(change.Kind, change.Spec)
		if err != nil {
			return err
		}
		snap, err := w.Env.Newest(c.Context())
		if err != nil {
			return err
		}
		next, _ := spec.(*odb.SecretSpec)
		now, exists := odb.Find[*odb.SecretSpec](snap, change.Kind, change.Name)
		if !exists || !w.retainsValue(change, now.Value, next.Value) {
			if newSecrets(c)[next.Value] {
				continue
			}
			now = &odb.SecretSpec{} // no grant applies to this value yet
		}
		if added := addedGrant(now, next); added != "" {
			c.Server.CountDenied("role")
			return endpoint.Reject(http.StatusForbidden, api.CodeForbidden,
				"%s: %s requires the role %s, or a new value in plaintext; %s has the role %s", change.Key(), added, odb.Admin, c.Caller.Account, c.Caller.Role)
		}
	}
	return nil
}

// retainsValue reports whether a change leaves a secret's value as it is, apart from re-encrypting it.
func (w *Writer) retainsValue(change odb.Change, now, next odb.Secret) bool {
	if now == next || now.IsOutside() || next.IsOutside() {
		return now == next
	}
	name := change.Name
	if change.Op == odb.Rename {
		name = change.NewName
	}
	before, beforeErr := w.Sealer.Open(change.Kind, change.Name, "/value", now)
	after, afterErr := w.Sealer.Open(change.Kind, name, "/value", next)
	return beforeErr == nil && afterErr == nil && subtle.ConstantTimeCompare([]byte(before), []byte(after)) == 1
}

// addedGrant describes the first access that next allows and now does not, or returns "".
func addedGrant(now, next *odb.SecretSpec) string {
	for _, name := range next.Packages {
		if !slices.Contains(now.Packages, name) {
			return "granting this value to the package " + name
		}
	}
	if next.Readable && !now.Readable {
		return "making this value readable"
	}
	return ""
}

// Canonical decodes a spec, encrypts its secrets and encodes it as it is stored.
func (w *Writer) Canonical(c *endpoint.Call, snap *odb.Snapshot, kind, name string, raw json.RawMessage) (json.RawMessage, error) {
	spec, err := odb.Resolve(kind, raw, snap.Variable)
	if err != nil {
		return nil, err
	}
	current, _ := odb.Find[odb.Spec](snap, kind, name)
	if err := w.sealFor(c)(kind, name, spec, current); err != nil {
		return nil, err
	}
	return odb.Encode(spec)
}

// seal encrypts the plaintext secrets of a spec, after the checks that need their plaintext.
func (w *Writer) seal(kind, name string, spec, current odb.Spec) error {
	if s, ok := spec.(*odb.BackupSpec); ok && s.Passphrase.Clear() != "" {
		if err := backup.CheckPassphrase(s.Passphrase.Clear()); err != nil {
			return err
		}
	}
	if s, ok := spec.(*odb.TunnelSpec); ok && s.PrivateKey.Clear() != "" {
		if _, err := tunnel.ParseKey(s.PrivateKey.Clear()); err != nil {
			return odb.Errorf(odb.Invalid, "check", kind+"/"+name, "%w", err)
		}
	}
	if s, ok := spec.(*odb.UserConfigSpec); ok {
		if err := engine.CheckUserConfig(s.Content.Clear()); err != nil {
			return err
		}
	}
	if s, ok := spec.(*odb.SecuritySpec); ok {
		if err := security.CheckPGP(s); err != nil {
			return odb.Errorf(odb.Invalid, "check", kind+"/"+name, "%w", err)
		}
	}
	if err := promote.RetainSecrets(kind, name, spec, current); err != nil {
		return err
	}
	return w.Sealer.Seal(kind, name, spec, current)
}

// Secrets returns the operations on secrets for one request.
func (w *Writer) Secrets(c *endpoint.Call) promote.Secrets {
	return promote.Secrets{Seal: w.sealFor(c), Reseal: w.Sealer.Reseal, Open: w.Sealer.Open}
}

// KeysIn returns the IDs of the keys that encrypt the secrets in a spec, even if this release cannot decode it.
func KeysIn(spec json.RawMessage) []string {
	var out []string
	for _, text := range strings.Split(string(spec), `"sealed:`)[1:] {
		if id := security.SealedBy("sealed:" + text); id != "" && !slices.Contains(out, id) {
			out = append(out, id)
		}
	}
	return out
}
