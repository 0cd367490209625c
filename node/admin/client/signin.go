package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
)

// Claim is an alias for [api.Claim].
type Claim = api.Claim

// Claimed is an alias for [api.Claimed].
type Claimed = api.Claimed

// ClaimCode is an alias for [api.ClaimCode].
type ClaimCode = api.ClaimCode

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

// RenewSignIn is an alias for [api.RenewSignIn].
type RenewSignIn = api.RenewSignIn

// RenewSignIn returns the next token of a renewable sign-in. It needs no token.
func (c *Client) RenewSignIn(ctx context.Context, in RenewSignIn) (Me, error) {
	var me Me
	err := c.post(ctx, path("session", "renew"), in, &me)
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
