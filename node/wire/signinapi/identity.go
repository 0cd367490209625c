package signinapi

import (
	"signalbox.internal/node/api/base"
	"signalbox.internal/odb"
)

// The problem codes of a sign-in through an identity provider.
const (
	CodePending  = "authorization_pending" // 409: the user has not confirmed the device code yet; repeat the request
	CodeSlowDown = "slow_down"             // 409: like authorization_pending, but wait 5 s longer from now on
)

// IdentityProvider is an enabled definition of the kind identity, as the sign-in page shows it.
type IdentityProvider struct {
	Name  string `json:"name"`
	Type  string `json:"type" jsonschema:"oidc or ldap"`
	Label string `json:"label"`
}

// FinishOIDC completes a sign-in with OpenID Connect.
type FinishOIDC struct {
	Flow     string `json:"flow"`
	Response string `json:"response,omitempty" jsonschema:"the query string of the provider's redirect; empty for the device flow"`
	Token    bool   `json:"token,omitempty" jsonschema:"return a bearer token instead of a cookie, for non-browser clients"`
	Renewal  string `json:"renewal,omitempty" jsonschema:"with token, a random secret of 32 to 200 bytes; the token is renewable if the response has a grant"`
}

// TestSignIn is one step of a test sign-in. LDAP has one step, with Account and Password. OpenID Connect starts with
// RedirectURI or Device, and finishes with Flow.
type TestSignIn struct {
	Account     string `json:"account,omitempty" jsonschema:"for LDAP, the user name"`
	Password    string `json:"password,omitempty"`
	RedirectURI string `json:"redirect_uri,omitempty" jsonschema:"starts the code flow of OpenID Connect"`
	Device      bool   `json:"device,omitempty" jsonschema:"starts the device flow of OpenID Connect"`
	Flow        string `json:"flow,omitempty" jsonschema:"finishes the flow that an earlier step returned"`
	Response    string `json:"response,omitempty" jsonschema:"with flow, the query string of the provider's redirect"`
}

// SignInReport is the result of a test sign-in. After a failure, it has what the provider had sent until then.
type SignInReport struct {
	Pending   *base.OIDCFlow       `json:"pending,omitempty" jsonschema:"the started flow; the result follows in the next step"`
	OK        bool                 `json:"ok" jsonschema:"whether the user would get access"`
	Error     string               `json:"error,omitempty" jsonschema:"why not, including the provider's own error"`
	Account   string               `json:"account,omitempty" jsonschema:"the account that the user has or would get"`
	Role      odb.Role             `json:"role,omitempty"`
	Renewable bool                 `json:"renewable" jsonschema:"whether the provider issued what the desktop app needs to renew a sign-in"`
	Groups    []base.IdentityGroup `json:"groups,omitempty"`
	Claims    []base.IdentityClaim `json:"claims,omitempty"`
}
