package identity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// clockSkew is how far in the future a token may have been issued. go-oidc allows the same for nbf.
const clockSkew = 5 * time.Minute

// claims are those of an ID token or of the user info.
type claims map[string]any

// find returns a claim. A name with dots is tried literally first, because claims are often named by URLs.
func (c claims) find(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	first, rest, _ := strings.Cut(name, ".")
	if nested, ok := c[first].(map[string]any); ok {
		return claims(nested).find(rest)
	}
	return nil
}

func (c claims) text(name string) string {
	text, _ := c.find(name).(string)
	return text
}

// contains reports whether a claim is the text, or a list with it.
func (c claims) contains(name, text string) bool {
	list, _ := c.find(name).([]any)
	return c.text(name) == text || slices.ContainsFunc(list, func(item any) bool { return item == any(text) })
}

// oidcID returns [User.ID]. A subject is unique only for its issuer.
func oidcID(p Provider, subject string) string { return "oidc " + p.Issuer + "\x00" + subject }

// verify checks the signature, issuer, audience and times of an ID token.
func (c *oidcClient) verify(ctx context.Context, raw string) (claims, error) {
	if raw == "" {
		return nil, reject("the provider returned no ID token")
	}
	token, err := c.provider.Verifier(&oidc.Config{ClientID: c.ClientID, Now: c.now}).Verify(ctx, raw)
	if failure := c.transport.failure.Load(); err != nil && failure != nil {
		return nil, fmt.Errorf("read its signing keys: %w", *failure)
	}
	if err != nil {
		return nil, reject("the ID token is invalid: %.300s", strings.TrimPrefix(err.Error(), "oidc: "))
	}
	var all claims
	switch err := token.Claims(&all); {
	case err != nil || token.Subject == "":
		return nil, reject("the ID token has no subject")
	case token.IssuedAt.After(c.now().Add(clockSkew)):
		return nil, reject("the ID token was issued in the future; check the clocks of the node and the provider")
	case (len(token.Audience) > 1 || all["azp"] != nil) && all.text("azp") != c.ClientID:
		return nil, reject("the ID token was issued to another client (azp)")
	}
	return all, nil
}

// user maps verified claims to a user. It reads the user info if they lack the groups or the name.
func (c *oidcClient) user(ctx context.Context, token claims, accessToken string) (User, error) {
	subject, info := token.text("sub"), claims{}
	hasGroups := token.find(c.GroupsClaim) != nil
	if (!hasGroups || token.text(c.UserClaim) == "") && c.provider.UserInfoEndpoint() != "" {
		var err error
		info, err = c.userInfo(ctx, accessToken, subject)
		if _, rejected := errors.AsType[*RejectedError](err); rejected || err != nil && !hasGroups {
			return User{}, err
		}
	}
	groups := info
	if hasGroups {
		groups = token
	}
	if groups.find(c.GroupsClaim) == nil && token.find("_claim_names."+c.GroupsClaim) != nil {
		return User{}, reject("the provider omitted the groups because the user has too many; have it send only the groups that are assigned to this application")
	}
	return User{
		ID:   oidcID(c.Provider, subject),
		Name: cmp.Or(token.text(c.UserClaim), info.text(c.UserClaim), token.text("email"), info.text("email"), subject),
		Role: highestRole(c.Roles, func(group string) bool { return groups.contains(c.GroupsClaim, group) }),
	}, nil
}

func (c *oidcClient) userInfo(ctx context.Context, accessToken, subject string) (all claims, err error) {
	info, err := c.provider.UserInfo(oidc.ClientContext(ctx, c.http), oauth2.StaticTokenSource(&oauth2.Token{AccessToken: accessToken}))
	if err != nil {
		return nil, fmt.Errorf("read the user info: %w", c.transport.cause())
	}
	if info.Subject != subject {
		return nil, reject("the user info describes another subject than the ID token")
	}
	err = info.Claims(&all)
	return all, err
}
