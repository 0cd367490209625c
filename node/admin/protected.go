package admin

import (
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/api/promote"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/backup"
	"signalbox.internal/node/internal/ops/tunnel"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/runtime/engine"
	"signalbox.internal/odb"
)

func (a *API) denyChange(c *endpoint.Call, what string) error {
	a.counters.refused("role")
	return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "changing %s requires the role %s; %s has the role %s", what, odb.Admin, c.Caller.Account, c.Caller.Role)
}

// mayChangeKind checks that the caller may change definitions of a kind.
func (a *API) mayChangeKind(c *endpoint.Call, kind string) error {
	if c.Caller.Role != odb.Admin && merge.IsProtected(kind) {
		return a.denyChange(c, "a definition of the kind "+kind)
	}
	return nil
}

// mayChangeProtected checks that the caller may make changes that affect protected definitions.
func (a *API) mayChangeProtected(c *endpoint.Call, changes []odb.Change) error {
	if c.Caller.Role == odb.Admin {
		return nil
	}
	snap, err := a.env.Newest(c.Context())
	if err != nil {
		return err
	}
	users := merge.Protected(snap)
	for _, change := range changes {
		if err := a.mayChangeKind(c, change.Kind); err != nil {
			return err
		}
		if user := users[change.Key()]; user != "" {
			return a.denyChange(c, change.Key()+", which "+user+" uses,")
		}
	}
	return nil
}

// mayPlan rejects plaintext secrets of protected kinds from other roles, because a plan without
// changes would confirm a guess. An exported definition, whose secrets are encrypted, passes.
func (a *API) mayPlan(c *endpoint.Call, docs []odb.Document) error {
	for _, doc := range docs {
		if !merge.IsProtected(doc.Kind) {
			continue
		}
		spec, err := odb.Decode(doc.Kind, doc.Spec)
		if err != nil {
			continue // the plan reports it
		}
		err = odb.EachSecret(spec, func(_ string, secret *odb.Secret) error {
			if secret.Clear() == "" {
				return nil
			}
			return a.mayChangeKind(c, doc.Kind)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// seal encrypts the plaintext secrets of a spec, after the checks that need their plaintext.
func (a *API) seal(kind, name string, spec, current odb.Spec) error {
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
	return a.cfg.Sealer.Seal(kind, name, spec, current)
}
