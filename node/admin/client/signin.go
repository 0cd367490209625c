package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

// Claim is an alias for [api.Claim].
type Claim = api.Claim

// Claimed is an alias for [api.Claimed].
type Claimed = api.Claimed

// ClaimCode is an alias for [api.ClaimCode].
type ClaimCode = api.ClaimCode

// Claim makes the first administrator; it needs no token.
func (c *Client) Claim(ctx context.Context, in Claim) (Claimed, error) {
	return Call(ctx, c, signinapi.Claim, wire.Body[Claim]{Body: in})
}

// NewClaimCode makes the node that answers forget its code and make another one.
func (c *Client) NewClaimCode(ctx context.Context) (ClaimCode, error) {
	return Call(ctx, c, signinapi.NewClaimCode, wire.None{})
}

// SignIn signs in with a password. With Token the answer has a bearer token; a
// cookie is for browsers, and this client keeps none.
func (c *Client) SignIn(ctx context.Context, in SignIn) (Me, error) {
	return Call(ctx, c, signinapi.SignIn, wire.Body[SignIn]{Body: in})
}

// RenewSignIn is an alias for [api.RenewSignIn].
type RenewSignIn = api.RenewSignIn

// RenewSignIn returns the next token of a renewable sign-in. It needs no token.
func (c *Client) RenewSignIn(ctx context.Context, in RenewSignIn) (Me, error) {
	return Call(ctx, c, signinapi.RenewSignIn, wire.Body[RenewSignIn]{Body: in})
}

// SignOut revokes the bearer token that the client signs in with.
func (c *Client) SignOut(ctx context.Context) error {
	return noResult(Call(ctx, c, signinapi.SignOut, signinapi.SignOutInput{}))
}

// UnlockAccount lets an account try passwords again.
func (c *Client) UnlockAccount(ctx context.Context, name string) (Account, error) {
	return Call(ctx, c, accessapi.UnlockAccount, wire.Name{Name: name})
}
