package access

import (
	"context"

	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// TokenOf converts a stored token for a response, without its hash and details.
func TokenOf(t odb.Token) accessapi.Token {
	out := accessapi.Token{ID: t.ID, Account: t.Account, Role: t.Role, Note: t.Note, Created: t.Created, Kind: tokenKind(t.Note)}
	if out.Kind != accessapi.TokenAccess {
		out.CreatedBy = t.Account
	}
	if !t.Expires.IsZero() {
		out.Expires = &t.Expires
	}
	return out
}

// tokenKind derives a token's kind from its note, which is all that earlier releases store.
func tokenKind(note string) string {
	switch note {
	case signInNote:
		return accessapi.TokenSignIn
	case renewableNote:
		return accessapi.TokenRenewable
	case sessionNote:
		return accessapi.TokenSession
	case outageNote:
		return accessapi.TokenOutage
	}
	return accessapi.TokenAccess
}

// RevokeToken deletes a token and notes that in the call's audit entry.
func (a *Manager) RevokeToken(c *endpoint.Call, id string) error {
	err := credential.Exclusive(c.Context(), a.env.Store, func(ctx context.Context, _ odb.Lease) error { return a.env.Store.DeleteToken(ctx, id) })
	if err != nil {
		return err
	}
	c.Audit("token revoked", "token", id)
	return nil
}
