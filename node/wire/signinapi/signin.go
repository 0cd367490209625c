package signinapi

import (
	"time"

	"signalbox.internal/odb"
)

// Claim makes the first administrator of a cluster in which no account has a
// password yet.
type Claim struct {
	Code     string `json:"code" jsonschema:"one-time code from the console of the node that receives the request; case, spaces and dashes are ignored"`
	Name     string `json:"name,omitempty" jsonschema:"account name, default admin; the account is created if it does not exist"`
	Password string `json:"password" jsonschema:"at least 10 characters"`
	Session  bool   `json:"session,omitempty" jsonschema:"return a browser session cookie instead of a token"`
}

// Claimed is the first administrator, signed in.
type Claimed struct {
	Account string     `json:"account"`
	Role    odb.Role   `json:"role"`
	Token   string     `json:"token,omitempty" jsonschema:"bearer token for subsequent requests; it is not stored and cannot be shown again"`
	Expires *time.Time `json:"expires,omitempty" jsonschema:"when the token or session expires"`
	CSRF    string     `json:"csrf,omitempty" jsonschema:"for a session, the X-CSRF-Token value to send with every write"`
}

// ClaimCode is a fresh one-time code; those before it are void.
type ClaimCode struct {
	Code    string    `json:"code" jsonschema:"valid for one claim on the node that generated it"`
	Expires time.Time `json:"expires"`
}

// SignIn is an account's name and password, or a bearer token.
type SignIn struct {
	Account  string `json:"account,omitempty"`
	Password string `json:"password,omitempty"`
	Code     string `json:"code,omitempty" jsonschema:"code or recovery code, if the account has a second factor"`
	Ticket   string `json:"ticket,omitempty" jsonschema:"after enrollment_required, the ticket of the enrollment; code is then the first code of its key"`
	Bearer   string `json:"bearer,omitempty" jsonschema:"a bearer token instead of account and password; the session has the token's permissions and ends with it"`
	Token    bool   `json:"token,omitempty" jsonschema:"return a bearer token valid for 12 hours instead of a cookie, for non-browser clients"`
	Renewal  string `json:"renewal,omitempty" jsonschema:"with token, a random secret of 32 to 200 bytes that makes the token renewable; expires is then the end of the whole sign-in"`
	Identity string `json:"identity,omitempty" jsonschema:"an identity provider of type ldap that checks the account and password; empty for a local account"`
}

// RenewSignIn replaces the token and the secret of a renewable sign-in.
type RenewSignIn struct {
	Account string `json:"account"`
	Renewal string `json:"renewal" jsonschema:"the current secret; it works once"`
	Next    string `json:"next" jsonschema:"a new random secret of 32 to 200 bytes; store it before sending the request"`
	Grant   string `json:"grant,omitempty" jsonschema:"for a user of an identity provider, the latest grant"`
}

// ChangePassword gives the caller's own account another password.
type ChangePassword struct {
	Current  string `json:"current" jsonschema:"the current password"`
	Password string `json:"password" jsonschema:"the new password, at least 10 characters"`
	Code     string `json:"code,omitempty" jsonschema:"code or recovery code, if the account has a second factor"`
}

// Me is who the API takes the caller for.
type Me struct {
	Account string     `json:"account"`
	Role    odb.Role   `json:"role"`
	Token   string     `json:"token,omitempty" jsonschema:"token ID, not the secret"`
	Expires *time.Time `json:"expires,omitempty" jsonschema:"when the token or session expires; absent if never"`
	Bearer  string     `json:"bearer,omitempty" jsonschema:"the bearer token, if requested at sign-in; it is not stored and cannot be shown again"`
	CSRF    string     `json:"csrf,omitempty" jsonschema:"for a cookie session, the X-CSRF-Token value to send with every write"`

	Identity          string `json:"identity,omitempty" jsonschema:"the identity provider that the user signed in with; absent for a local account"`
	Grant             string `json:"grant,omitempty" jsonschema:"for a renewable sign-in with an identity provider, an opaque secret to send with the next renewal; if a renewal returns none, send the previous one"`
	RenewAfterSeconds int    `json:"renew_after_seconds,omitempty" jsonschema:"for a renewable sign-in with an identity provider, when to renew; the token is valid for twice as long"`

	OutageNode string `json:"outage_node,omitempty" jsonschema:"set if the ODB was unavailable at sign-in: the only node that accepts the token, which lasts one hour and cannot be renewed"`
}
