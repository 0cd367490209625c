package client

import (
	"context"
	"net/http"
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

// Claim makes the first administrator; it needs no token.
func (c *Client) Claim(ctx context.Context, in Claim) (Claimed, error) {
	var out Claimed
	err := c.post(ctx, path("claim"), in, &out)
	return out, err
}

// NewClaimCode makes the node that answers forget its code and make another one.
func (c *Client) NewClaimCode(ctx context.Context) (ClaimCode, error) {
	var out ClaimCode
	err := c.post(ctx, path("claim-code"), nil, &out)
	return out, err
}

// SignIn signs in with a password. With Token the answer has a bearer token; a
// cookie is for browsers, and this client keeps none.
func (c *Client) SignIn(ctx context.Context, in SignIn) (Me, error) {
	var me Me
	err := c.post(ctx, path("session"), in, &me)
	return me, err
}

// SignOut revokes the bearer token that the client signs in with.
func (c *Client) SignOut(ctx context.Context) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("session")}, nil)
}

// UnlockAccount lets an account try passwords again.
func (c *Client) UnlockAccount(ctx context.Context, name string) (Account, error) {
	var a Account
	err := c.post(ctx, path("accounts", name, "unlock"), nil, &a)
	return a, err
}
