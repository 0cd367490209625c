package changeset

import (
	"cmp"
	"encoding/json"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/merge"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

func denyChange(c *endpoint.Call, what string) error {
	c.Server.CountDenied("role")
	return endpoint.Reject(http.StatusForbidden, api.CodeForbidden, "changing %s requires the role %s; %s has the role %s", what, odb.Admin, c.Caller.Account, c.Caller.Role)
}

// MayChangeKind checks that the caller may change definitions of a kind.
func MayChangeKind(c *endpoint.Call, kind string) error {
	if c.Caller.Role != odb.Admin && merge.IsProtected(kind) {
		return denyChange(c, "a definition of the kind "+kind)
	}
	return nil
}

// MayChangeProtected checks that the caller may make changes that affect protected definitions, or who may
// read message content.
func (w *Writer) MayChangeProtected(c *endpoint.Call, changes []odb.Change) error {
	if c.Caller.Role == odb.Admin {
		return nil
	}
	snap, err := w.Env.Newest(c.Context())
	if err != nil {
		return err
	}
	users := merge.Protected(snap)
	for _, change := range changes {
		if err := MayChangeKind(c, change.Kind); err != nil {
			return err
		}
		if user := users[change.Key()]; user != "" {
			return denyChange(c, change.Key()+", which "+user+" uses,")
		}
	}
	if changesReadRole(snap, changes) {
		return denyChange(c, "messages.read_role")
	}
	return nil
}

// changesReadRole reports whether another role may read message content after the changes. Deleting the
// monitoring definition restores the default. The field is a choice, so it cannot be bound to a variable.
func changesReadRole(snap *odb.Snapshot, changes []odb.Change) bool {
	current := odb.MonitoringOf(snap).Messages.ReadRole
	byDefault := odb.MonitoringOf(new(odb.Snapshot)).Messages.ReadRole
	deleted, written := false, false
	for _, change := range changes {
		switch {
		case change.Kind != "monitoring":
		case change.Op == odb.Delete:
			deleted = true
		case change.Spec != nil:
			written = true
			if cmp.Or(readRoleIn(change.Spec), byDefault) != current {
				return true
			}
		}
	}
	return deleted && !written && current != byDefault
}

// readRoleIn returns the role that a monitoring spec names, or "". The spec's variables need not exist yet.
func readRoleIn(spec json.RawMessage) string {
	var monitoring struct {
		Messages struct {
			ReadRole string `json:"read_role"`
		} `json:"messages"`
	}
	_ = json.Unmarshal(spec, &monitoring) // the ODB rejects an invalid spec
	return monitoring.Messages.ReadRole
}

// mayPlan rejects plaintext secrets of protected kinds from other roles, because a plan without
// changes would confirm a guess. An exported definition, whose secrets are encrypted, passes.
func mayPlan(c *endpoint.Call, docs []odb.Document) error {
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
			return MayChangeKind(c, doc.Kind)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
