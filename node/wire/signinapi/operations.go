// Package signinapi declares the admin operations for signing in and out.
package signinapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/odb"
)

// GetMe is GET /me.
var GetMe = wire.Op[wire.None, Me]{
	ID:      "me",
	Method:  http.MethodGet,
	Path:    "/me",
	Role:    odb.Viewer,
	Summary: "Get the caller's identity and role.",
}

// SignInOp is POST /session.
var SignInOp = wire.Op[wire.Body[SignIn], Me]{
	ID:      "signIn",
	Method:  http.MethodPost,
	Path:    "/session",
	Status:  http.StatusCreated,
	Timeout: 15 * time.Second,
	Summary: "Sign in with a password or bearer token. Returns a session cookie and a CSRF token to send as X-CSRF-Token with every write, or a bearer token if the token field is set. No prior authentication required.",
}

// RenewSignInOp is POST /session/renew.
var RenewSignInOp = wire.Op[wire.Body[RenewSignIn], Me]{
	ID:      "renewSignIn",
	Method:  http.MethodPost,
	Path:    "/session/renew",
	Timeout: 15 * time.Second,
	Summary: "Replace the token and the secret of a renewable sign-in. Repeating a request returns the same token. No prior authentication required.",
}

// SignOutInput is the input of [SignOut].
type SignOutInput struct {
	Revoke bool `query:"revoke" help:"for a session opened with a bearer token, also revoke the token"`
}

// SignOut is DELETE /session.
var SignOut = wire.Op[SignOutInput, wire.None]{
	ID:      "signOut",
	Method:  http.MethodDelete,
	Path:    "/session",
	Role:    odb.Viewer,
	Summary: "Sign out: end the cookie session, or revoke the request's bearer token.",
}

// ClaimOp is POST /claim.
var ClaimOp = wire.Op[wire.Body[Claim], Claimed]{
	ID:      "claim",
	Method:  http.MethodPost,
	Path:    "/claim",
	Status:  http.StatusCreated,
	Timeout: 15 * time.Second,
	Summary: "Create the first administrator with the one-time code from this node's console. Available only while no account has a password. No authentication required.",
}

// NewClaimCode is POST /claim-code.
var NewClaimCode = wire.Op[wire.None, ClaimCode]{
	ID:      "newClaimCode",
	Method:  http.MethodPost,
	Path:    "/claim-code",
	Role:    odb.Admin,
	Effect:  wire.Mutating,
	Status:  http.StatusCreated,
	Summary: "Generate a new one-time claim code on this node, invalidating the previous one.",
}

// ChangePasswordOp is POST /me/password.
var ChangePasswordOp = wire.Op[wire.Body[ChangePassword], wire.None]{
	ID:      "changePassword",
	Method:  http.MethodPost,
	Path:    "/me/password",
	Role:    odb.Viewer,
	Effect:  wire.Mutating,
	Timeout: 15 * time.Second,
	Summary: "Change the caller's password. Requires the current password, and a code if the account has a second factor. Other browser sessions are signed out; tokens remain valid.",
}

// ListIdentityProviders is GET /identity-providers.
var ListIdentityProviders = wire.Op[wire.None, api.List[IdentityProvider]]{
	ID:      "listIdentityProviders",
	Method:  http.MethodGet,
	Path:    "/identity-providers",
	Summary: "List the identity providers that users can sign in with. No authentication required.",
}

// StartOIDC is POST /session/oidc/start.
var StartOIDC = wire.Op[wire.Body[base.StartOIDC], base.OIDCFlow]{
	ID:      "startOIDC",
	Method:  http.MethodPost,
	Path:    "/session/oidc/start",
	Summary: "Start a sign-in with OpenID Connect: the code flow with PKCE, or the device flow. No prior authentication required.",
}

// FinishOIDCOp is POST /session/oidc/finish.
var FinishOIDCOp = wire.Op[wire.Body[FinishOIDC], Me]{
	ID:      "finishOIDC",
	Method:  http.MethodPost,
	Path:    "/session/oidc/finish",
	Status:  http.StatusCreated,
	Summary: "Finish a sign-in with OpenID Connect, on any node. A device flow returns 409 authorization_pending or slow_down until the user has confirmed it. No prior authentication required.",
}

// TestSignInOp is POST /identity-providers/{name}/test.
var TestSignInOp = wire.Op[wire.NameAndBody[TestSignIn], SignInReport]{
	ID:      "testSignIn",
	Method:  http.MethodPost,
	Path:    "/identity-providers/{name}/test",
	Role:    odb.Admin,
	Effect:  wire.ReadOnly,
	Summary: "Test a sign-in with an identity provider, even a disabled one. Returns the claims, groups and role, or the provider's error, and creates no account or token. A device flow returns 409 until the user has confirmed it.",
}

// ShowSecondFactor is GET /me/second-factor.
var ShowSecondFactor = wire.Op[wire.None, accessapi.SecondFactor]{
	ID:      "showSecondFactor",
	Method:  http.MethodGet,
	Path:    "/me/second-factor",
	Role:    odb.Viewer,
	Summary: "Get the status of the caller's second factor.",
}

// StartEnrollment is POST /me/second-factor/enrollment.
var StartEnrollment = wire.Op[wire.None, base.Enrollment]{
	ID:      "startEnrollment",
	Method:  http.MethodPost,
	Path:    "/me/second-factor/enrollment",
	Role:    odb.Viewer,
	Effect:  wire.Mutating,
	Summary: "Generate a TOTP key and recovery codes for the caller. They are returned only in this response, and have no effect until they are enabled.",
}

// EnableSecondFactorOp is POST /me/second-factor/enable.
var EnableSecondFactorOp = wire.Op[wire.Body[EnableSecondFactor], accessapi.SecondFactor]{
	ID:      "enableSecondFactor",
	Method:  http.MethodPost,
	Path:    "/me/second-factor/enable",
	Role:    odb.Viewer,
	Effect:  wire.Mutating,
	Timeout: 15 * time.Second,
	Summary: "Complete an enrollment, replacing any previous second factor of the caller. The account's other sign-ins end.",
}

// DisableSecondFactorOp is POST /me/second-factor/disable.
var DisableSecondFactorOp = wire.Op[wire.Body[DisableSecondFactor], accessapi.SecondFactor]{
	ID:      "disableSecondFactor",
	Method:  http.MethodPost,
	Path:    "/me/second-factor/disable",
	Role:    odb.Viewer,
	Effect:  wire.Mutating,
	Timeout: 15 * time.Second,
	Summary: "Remove the caller's second factor, unless an administrator requires one.",
}
