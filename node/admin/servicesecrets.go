package admin

import (
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// sealFor returns [API.seal] for one request, and records which secret values that request supplies.
func (a *API) sealFor(c *endpoint.Call) func(kind, name string, spec, current odb.Spec) error {
	return func(kind, name string, spec, current odb.Spec) error {
		secret, ok := spec.(*odb.SecretSpec)
		plaintext := ok && secret.Value.Clear() != ""
		if err := a.seal(kind, name, spec, current); err != nil || !plaintext {
			return err
		}
		if c.NewSecrets == nil {
			c.NewSecrets = map[odb.Secret]bool{}
		}
		c.NewSecrets[secret.Value] = true
		return nil
	}
}

// mayGrantSecrets checks that only an admin gives code access to a value that the request did not
// supply. Ciphertext from the history and references to the nodes' files are such values too;
// otherwise a developer could add a grant with a new value, and then restore the old one.
func (a *API) mayGrantSecrets(c *endpoint.Call, changes []odb.Change) error {
	for _, change := range changes {
		if c.Caller.Role == odb.Admin || change.Kind != odb.KindSecret || change.Spec == nil {
			continue
		}
		spec, err := odb.Decode(change.Kind, change.Spec)
		if err != nil {
			return err
		}
		snap, err := a.env.Newest(c.Context())
		if err != nil {
			return err
		}
		next, _ := spec.(*odb.SecretSpec)
		now, exists := odb.Find[*odb.SecretSpec](snap, change.Kind, change.Name)
		if !exists || !a.retainsValue(change, now.Value, next.Value) {
			if c.NewSecrets[next.Value] {
				continue
			}
			now = &odb.SecretSpec{} // no grant applies to this value yet
		}
		if added := addedGrant(now, next); added != "" {
			a.counters.refused("role")
			return endpoint.Reject(http.StatusForbidden, api.CodeForbidden,
				"%s: %s requires the role %s, or a new value in plaintext; %s has the role %s", change.Key(), added, odb.Admin, c.Caller.Account, c.Caller.Role)
		}
	}
	return nil
}

// retainsValue reports whether a change leaves a secret's value as it is, apart from re-encrypting it.
func (a *API) retainsValue(change odb.Change, now, next odb.Secret) bool {
	if now == next || now.IsOutside() || next.IsOutside() {
		return now == next
	}
	name := change.Name
	if change.Op == odb.Rename {
		name = change.NewName
	}
	before, beforeErr := a.cfg.Sealer.Open(change.Kind, change.Name, "/value", now)
	after, afterErr := a.cfg.Sealer.Open(change.Kind, name, "/value", next)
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

// missingSecret returns a warning if a use names a secret that does not exist, and otherwise "".
func missingSecret(snap *odb.Snapshot, u service.Use) string {
	if _, defined := snap.Get(odb.KindSecret, u.Name); defined || u.Kind != odb.KindSecret || u.Name == "" {
		return ""
	}
	return "the secret " + strconv.Quote(u.Name) + " does not exist; create it or correct the name"
}

// variableWarnings reports the prefix that encrypts a header's value, but not a variable's.
func variableWarnings(name string, spec json.RawMessage) []string {
	var fields struct{ Value json.RawMessage }
	if json.Unmarshal(spec, &fields) != nil || !strings.Contains(string(fields.Value), `"secret:`) {
		return nil
	}
	return []string{"variable " + name + `: the prefix "secret:" does not encrypt a variable, and every role can read it; use a definition of the kind secret`}
}
