package admin

import (
	"context"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/storage/credential"
	"signalbox.internal/odb"
)

// The limits of a token.
const (
	longestTTL = 10 * 365 * 24 * time.Hour
	maxNote    = 200 // characters
)

func tokenOf(t odb.Token) api.Token {
	out := api.Token{ID: t.ID, Account: t.Account, Role: t.Role, Note: t.Note, Created: t.Created, Kind: tokenKind(t.Note)}
	if out.Kind != api.TokenAccess {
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
		return api.TokenSignIn
	case renewableNote:
		return api.TokenRenewable
	case sessionNote:
		return api.TokenSession
	case outageNote:
		return api.TokenOutage
	}
	return api.TokenAccess
}

func (a *API) listTokens(c *endpoint.Call) (any, error) {
	all, err := a.cfg.Store.ListTokens(c.Context())
	if last := a.lastAccess(c, err); last != nil {
		all, err = last.ListTokens(), nil
	}
	if err != nil {
		return nil, err
	}
	items := make([]api.Token, len(all))
	for i, x := range all {
		items[i] = tokenOf(x)
	}
	if err := a.addDetails(c.Context(), items); err != nil && odb.KindOf(err) != odb.Unavailable {
		return nil, err
	}
	return api.List[api.Token]{Items: items}, nil
}

// createToken makes a token of an account and shows its secret this once.
func (a *API) createToken(c *endpoint.Call) (any, error) {
	in, err := decode[api.CreateToken](c)
	if err != nil {
		return nil, err
	}
	account, err := a.cfg.Store.Account(c.Context(), odb.CleanName(in.Account))
	if err != nil {
		return nil, err
	}
	if err := requireLocal(account, "create a token for"); err != nil {
		return nil, err
	}
	if in.Role == "" {
		in.Role = account.Role
	}
	if err := checkToken(in, account.Role); err != nil {
		return nil, err
	}
	secret, hash := security.NewToken()
	now := a.cfg.Now().UTC().Truncate(time.Second)
	t := odb.Token{ID: odb.NewID(), Account: account.Name, Role: in.Role, Note: strings.Map(endpoint.Printable, in.Note), Hash: hash, Created: now}
	if !in.NoExpiry {
		t.Expires = now.Add(time.Duration(in.TTLSeconds) * time.Second)
	}
	if err := a.issue(c, t.ID, func(ctx context.Context) error { return a.cfg.Store.CreateToken(ctx, t) }); err != nil {
		return nil, err
	}
	c.Audit("token created", "subject", t.Account, "token", t.ID, "role", string(t.Role))
	created := api.NewToken{Token: tokenOf(t), Secret: secret}
	created.CreatedBy = c.Caller.Account
	return created, nil
}

func checkToken(in api.CreateToken, most odb.Role) error {
	var faults odb.Faults
	checkRole(in.Role, &faults)
	if in.Role.Level() > 0 && !most.Includes(in.Role) {
		faults.Add("/role", "role %s exceeds the account's role %s", in.Role, most)
	}
	switch {
	case in.NoExpiry && in.TTLSeconds != 0:
		faults.Add("/no_expiry", "cannot be combined with ttl_seconds")
	case !in.NoExpiry && (in.TTLSeconds < 1 || in.TTLSeconds > int64(longestTTL/time.Second)):
		faults.Add("/ttl_seconds", "%d is out of range; use 1 to %d, or set no_expiry", in.TTLSeconds, int64(longestTTL/time.Second))
	}
	if utf8.RuneCountInString(in.Note) > maxNote {
		faults.Add("/note", "must be at most %d characters", maxNote)
	}
	return faults.Err("create token", "")
}

func (a *API) deleteToken(c *endpoint.Call) (any, error) {
	return a.revoke(c, c.Param("id"))
}

func (a *API) revoke(c *endpoint.Call, id string) (any, error) {
	err := credential.Exclusive(c.Context(), a.cfg.Store, func(ctx context.Context, _ odb.Lease) error { return a.cfg.Store.DeleteToken(ctx, id) })
	if err != nil {
		return nil, err
	}
	c.Audit("token revoked", "token", id)
	return nil, nil
}
