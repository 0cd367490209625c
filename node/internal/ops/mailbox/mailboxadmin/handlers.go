// Package mailboxadmin handles the admin operation that connects a mailbox at Microsoft 365 or Google.
package mailboxadmin

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/changeset"
	"signalbox.internal/node/internal/ops/mailbox"
	"signalbox.internal/node/internal/platform/oauth"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/connectionapi"
	"signalbox.internal/node/wire/mailboxapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/message"
)

var nameInUse = message.Template{Code: "name_in_use", Text: "is already in use"}

// Tester opens and pings a connection that need not be saved.
type Tester interface {
	Test(ctx context.Context, name string, spec *odb.OutgoingSpec) connectionapi.ConnectionTest
}

// Handlers has what the operation needs.
type Handlers struct {
	Tokens  *oauth.Manager
	Tester  Tester
	Changes *changeset.Writer
}

// Routes returns the operation with its handler.
func (h Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{endpoint.Handle(mailboxapi.ConnectMailbox, h.connect)}
}

// connect does as much as it can, and is repeated with the same input. It validates all definitions
// before it saves the first, so that no sign-in is wasted.
func (h Handlers) connect(c *endpoint.Call, in wire.Body[mailboxapi.Mailbox]) (out mailboxapi.MailboxResult, err error) {
	security, connections, err := mailbox.Definitions(in.Body)
	if err != nil {
		return out, err
	}
	c.About(security.Kind, security.Name)
	snap, err := c.Env.Newest(c.Context())
	if err != nil {
		return out, err
	}
	if security, err = h.canonical(c, snap, security); err != nil {
		return out, err
	}
	for i := range connections {
		if connections[i], err = h.canonical(c, snap, connections[i]); err != nil {
			return out, err
		}
	}
	reason := "connect the mailbox " + in.Body.Address
	if err := h.save(c, reason, changesOf(snap, security)); err != nil {
		return out, err
	}
	out = mailboxapi.MailboxResult{State: mailboxapi.SignInRequired, Security: security.Name, Connections: []mailboxapi.MailboxConnection{}}
	if ok, err := h.isSignedIn(c, security); !ok {
		return out, err
	}
	if out.Connections, err = h.test(c, connections); err != nil {
		return out, err
	}
	failed := slices.ContainsFunc(out.Connections, func(one mailboxapi.MailboxConnection) bool { return !one.Test.OK })
	if failed && !in.Body.SaveAnyway {
		out.State = mailboxapi.TestFailed
		c.Audit("mailbox tested", "ok", false)
		return out, nil
	}
	out.State = mailboxapi.Saved
	return out, h.save(c, reason, changesOf(snap, connections...))
}

// canonical returns d with its spec as it is stored. It rejects a name that another definition has.
func (h Handlers) canonical(c *endpoint.Call, snap *odb.Snapshot, d mailbox.Definition) (_ mailbox.Definition, err error) {
	d.Spec, err = h.Changes.Canonical(c, snap, d.Kind, d.Name, d.Spec)
	if invalid, ok := errors.AsType[*odb.Error](err); ok && len(invalid.Faults) > 0 {
		var faults odb.Faults
		for _, f := range invalid.Faults {
			faults.Report(d.InputPointer(f.Pointer), &message.Notice{Text: f.Message, Cause: f.Cause})
		}
		return d, faults.Err("connect the mailbox", "")
	}
	if err != nil {
		return d, err
	}
	if now, exists := snap.Get(d.Kind, d.Name); exists && !bytes.Equal(now.Spec, d.Spec) && !isEarlierAttempt(snap, d) {
		taken := endpoint.Reject(http.StatusConflict, api.CodeConflict, "%s %q already exists with other settings; edit it, or choose another name", d.Kind, d.Name)
		taken.Errors = odb.FaultAt("/name", nameInUse.New())
		return d, taken
	}
	return d, nil
}

// isEarlierAttempt reports whether the stored definition with the name of d has a sign-in, and nothing uses it.
func isEarlierAttempt(snap *odb.Snapshot, d mailbox.Definition) bool {
	spec, ok := odb.Find[*odb.SecuritySpec](snap, d.Kind, d.Name)
	return ok && spec.Grant == odb.GrantAuthorizationCode && len(snap.Referrers(d.Kind, d.Name)) == 0
}

func changesOf(snap *odb.Snapshot, defs ...mailbox.Definition) (changes []odb.Change) {
	for _, d := range defs {
		switch now, exists := snap.Get(d.Kind, d.Name); {
		case !exists:
			changes = append(changes, odb.Change{Op: odb.Create, Kind: d.Kind, Name: d.Name, Spec: d.Spec})
		case !bytes.Equal(now.Spec, d.Spec):
			changes = append(changes, odb.Change{Op: odb.Update, Kind: d.Kind, Name: d.Name, Spec: d.Spec, Base: now.Version})
		}
	}
	return changes
}

func (h Handlers) save(c *endpoint.Call, reason string, changes []odb.Change) error {
	if len(changes) == 0 {
		return nil
	}
	_, err := h.Changes.Apply(c, reason, changes)
	return err
}

func (h Handlers) isSignedIn(c *endpoint.Call, security mailbox.Definition) (bool, error) {
	snap, def, err := c.Find(security.Kind, security.Name)
	if err != nil {
		return false, err
	}
	spec, ok := odb.Find[*odb.SecuritySpec](snap, def.Kind, def.Name)
	if !ok {
		return false, endpoint.NotFound(def.Kind, def.Name)
	}
	status, err := h.Tokens.Status(c.Context(), odb.Named[*odb.SecuritySpec]{Definition: def, S: spec})
	return err == nil && status.Problem == nil, err
}

func (h Handlers) test(c *endpoint.Call, connections []mailbox.Definition) (results []mailboxapi.MailboxConnection, err error) {
	for _, d := range connections {
		decoded, err := odb.Decode(d.Kind, d.Spec)
		if err != nil {
			return nil, err
		}
		spec, _ := decoded.(*odb.OutgoingSpec)
		results = append(results, mailboxapi.MailboxConnection{Name: d.Name, Type: d.Type, Test: h.Tester.Test(c.Context(), d.Name, spec)})
	}
	return results, nil
}
