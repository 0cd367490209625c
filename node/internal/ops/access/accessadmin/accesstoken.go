package accessadmin

import (
	"context"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/ops/access"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/invalid"
	"signalbox.internal/odb/message"
)

var tokenRoleTooHigh = message.Template{Code: "token_role_too_high", Text: "role {role} exceeds the account's role {have}"}

// The limits of a token.
const (
	longestTTL = 10 * 365 * 24 * time.Hour
	maxNote    = 200 // characters
)

func (h Handlers) listTokens(c *endpoint.Call, _ wire.None) (api.List[accessapi.Token], error) {
	all, err := c.Env.Store.ListTokens(c.Context())
	if last := h.Access.Cached(c, err); last != nil {
		all, err = last.ListTokens(), nil
	}
	if err != nil {
		return api.List[accessapi.Token]{}, err
	}
	items := make([]accessapi.Token, len(all))
	for i, x := range all {
		items[i] = access.TokenOf(x)
	}
	if err := h.Access.AddDetails(c.Context(), items); err != nil && odb.KindOf(err) != odb.Unavailable {
		return api.List[accessapi.Token]{}, err
	}
	return api.List[accessapi.Token]{Items: items}, nil
}

// createToken makes a token of an account and shows its secret this once.
func (h Handlers) createToken(c *endpoint.Call, req wire.Body[accessapi.CreateToken]) (accessapi.NewToken, error) {
	in := req.Body
	account, err := c.Env.Store.Account(c.Context(), odb.CleanName(in.Account))
	if err != nil {
		return accessapi.NewToken{}, err
	}
	if err := access.RequireLocal(account, "create a token for"); err != nil {
		return accessapi.NewToken{}, err
	}
	if in.Role == "" {
		in.Role = account.Role
	}
	if err := checkToken(in, account.Role); err != nil {
		return accessapi.NewToken{}, err
	}
	secret, hash := security.NewToken()
	now := c.Env.Now().UTC().Truncate(time.Second)
	t := odb.Token{ID: odb.NewID(), Account: account.Name, Role: in.Role, Note: strings.Map(endpoint.Printable, in.Note), Hash: hash, Created: now}
	if !in.NoExpiry {
		t.Expires = now.Add(time.Duration(in.TTLSeconds) * time.Second)
	}
	if err := h.Access.Issue(c, t.ID, func(ctx context.Context) error { return c.Env.Store.CreateToken(ctx, t) }); err != nil {
		return accessapi.NewToken{}, err
	}
	c.Audit("token created", "subject", t.Account, "token", t.ID, "role", string(t.Role))
	created := accessapi.NewToken{Token: access.TokenOf(t), Secret: secret}
	created.CreatedBy = c.Caller.Account
	return created, nil
}

func checkToken(in accessapi.CreateToken, most odb.Role) error {
	var faults odb.Faults
	checkRole(in.Role, &faults)
	if in.Role.Level() > 0 && !most.Includes(in.Role) {
		faults.Report("/role", tokenRoleTooHigh.New("role", string(in.Role), "have", string(most)))
	}
	switch {
	case in.NoExpiry && in.TTLSeconds != 0:
		faults.Report("/no_expiry", invalid.Combined.New("other", "ttl_seconds"))
	case !in.NoExpiry && (in.TTLSeconds < 1 || in.TTLSeconds > int64(longestTTL/time.Second)):
		faults.Add("/ttl_seconds", "%d is out of range; use 1 to %d, or set no_expiry", in.TTLSeconds, int64(longestTTL/time.Second))
	}
	if utf8.RuneCountInString(in.Note) > maxNote {
		faults.Report("/note", invalid.MaxLength.New("max", strconv.Itoa(maxNote)))
	}
	return faults.Err("create token", "")
}

func (h Handlers) deleteToken(c *endpoint.Call, in wire.ID) (wire.None, error) {
	return wire.None{}, h.Access.RevokeToken(c, in.ID)
}
