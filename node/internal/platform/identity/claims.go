package identity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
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

// values returns a claim that is one text, or the texts in a list.
func (c claims) values(name string) (all []string) {
	list, isList := c.find(name).([]any)
	if !isList {
		list = []any{c.find(name)}
	}
	for _, item := range list {
		if text, _ := item.(string); text != "" {
			all = append(all, text)
		}
	}
	return all
}

// has reports whether a claim is or lists a value. Booleans and numbers are compared as text.
func (c claims) has(name, value string) bool {
	switch found := c.find(name).(type) {
	case bool:
		return strconv.FormatBool(found) == value
	case float64:
		return strconv.FormatFloat(found, 'f', -1, 64) == value
	}
	return slices.Contains(c.values(name), value)
}

// oidcID returns [User.ID]. A subject is unique only for its issuer.
func oidcID(p Provider, subject string) string { return "oidc " + p.Issuer + "\x00" + subject }

// verify checks the signature, issuer, audience and times of an ID token.
func (c *oidcClient) verify(ctx context.Context, raw string) (claims, error) {
	if raw == "" {
		return nil, reject("the provider returned no ID token")
	}
	if _, err := jose.ParseSignedCompact(raw, []jose.SignatureAlgorithm{jose.HS256, jose.HS384, jose.HS512}); err == nil {
		return nil, reject("the ID token has a symmetric signature algorithm such as HS256; at the provider, select an RSA or EC signing key for this client")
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

// checkAuthentication enforces required_claims and max_age for a flow that started at the given time.
func (c *oidcClient) checkAuthentication(token claims, started time.Time) error {
	for _, name := range slices.Sorted(maps.Keys(c.RequiredClaims)) {
		accepted := strings.Fields(c.RequiredClaims[name])
		if !slices.ContainsFunc(accepted, func(value string) bool { return token.has(name, value) }) {
			return reject("the claim %s of the ID token must be %s", name, strings.Join(accepted, " or "))
		}
	}
	seconds, stated := token["auth_time"].(float64)
	switch {
	case c.MaxAge == 0:
		return nil
	case !stated:
		return reject("the ID token has no claim auth_time, which max_age requires")
	case time.Unix(int64(seconds), 0).Before(started.Add(-c.MaxAge.Std()).Add(-time.Minute)): // clocks differ
		return reject("the last authentication at the provider is older than %s (max_age); sign out there and try again", c.MaxAge)
	}
	return nil
}

// user maps verified claims to a user. needsName is set if an account may be created for the user.
func (c *oidcClient) user(ctx context.Context, token claims, accessToken string, needsName bool) (User, error) {
	info, err := c.missingClaims(ctx, token, accessToken, needsName)
	user := User{Claims: slices.Concat(token.describe("id_token"), info.describe("user_info"))}
	if err != nil {
		return user, err
	}
	source := token
	if token.find(c.GroupsClaim) == nil {
		source = info
	}
	user.hasGroupsClaim = source.find(c.GroupsClaim) != nil
	if !user.hasGroupsClaim && token.find("_claim_names."+c.GroupsClaim) != nil {
		return user, reject("the provider omitted the groups because the user has too many; have it send only the groups that are assigned to this application")
	}
	groups := source.values(c.GroupsClaim)
	if c.GroupsClaim == "email" {
		if err := c.checkVerified(groups, token, info); err != nil {
			return user, err
		}
		// Only hd shows membership: a private Google account can have an address in any domain.
		groups = slices.DeleteFunc(groups, func(address string) bool { return strings.HasPrefix(address, "@") })
		if domain := source.text("hd"); domain != "" {
			groups = append(groups, "@"+domain)
		}
	}
	user.ID, user.Name = oidcID(c.Provider, token.text("sub")), cmp.Or(c.userName(token, info), token.text("sub"))
	for _, group := range groups {
		user.addGroup(group, c.Roles, func(name, key string) bool { return name == key })
	}
	return user, nil
}

// checkVerified rejects addresses that grant a role unless the provider says that it has verified them.
func (c *oidcClient) checkVerified(addresses []string, token, info claims) error {
	verifies := func(source claims) bool {
		return source.has("email_verified", "true") && slices.Equal(source.values("email"), addresses)
	}
	switch {
	case token.has("email_verified", "false") || info.has("email_verified", "false"):
		return reject("the provider has not verified the user's email address")
	case len(addresses) == 0 || c.AllowUnverifiedEmail || verifies(token) || verifies(info):
		return nil
	}
	return reject("the provider does not say that the user's email address is verified; have it send the claim email_verified, or set allow_unverified_email if users cannot choose their address")
}

// missingRoleClaim returns the name of a claim that decides the role and that the ID token lacks, or "".
func (c *oidcClient) missingRoleClaim(token claims) string {
	switch {
	case token.find(c.GroupsClaim) == nil:
		return c.GroupsClaim
	case c.GroupsClaim == "email" && !c.AllowUnverifiedEmail && token.find("email_verified") == nil:
		return "email_verified"
	}
	return ""
}

func (c *oidcClient) userName(token, info claims) (name string) {
	for _, claim := range []string{c.UserClaim, "email", "upn"} {
		name = cmp.Or(name, token.text(claim), info.text(claim))
	}
	return name
}

// missingClaims reads the user info if the ID token lacks a claim for the role or the name. It ignores a failure that affects
// neither the role nor whether an account gets a readable name.
func (c *oidcClient) missingClaims(ctx context.Context, token claims, accessToken string, needsName bool) (claims, error) {
	missing := c.missingRoleClaim(token)
	if missing == "" && token.text(c.UserClaim) != "" || !c.UserInfo || c.provider.UserInfoEndpoint() == "" {
		return nil, nil
	}
	info, err := c.userInfo(ctx, accessToken, token.text("sub"))
	if _, rejected := errors.AsType[*RejectedError](err); rejected || err == nil {
		return info, err
	}
	status, _ := errors.AsType[statusError](err)
	temporary := status == 0 || status == http.StatusTooManyRequests || status >= http.StatusInternalServerError
	switch {
	case missing != "" && status == http.StatusUnauthorized: // the access token is new, so a retry cannot help
		return nil, reject("the ID token has no claim %q, and the provider denies access to the user info; ask an administrator to check your groups", missing)
	case missing != "", temporary && needsName && c.userName(token, nil) == "":
		return nil, err
	}
	return nil, nil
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
