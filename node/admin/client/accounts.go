package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

// Account is an alias for [api.Account].
type Account = api.Account

// CreateAccount is an alias for [api.CreateAccount].
type CreateAccount = api.CreateAccount

// UpdateAccount is an alias for [api.UpdateAccount].
type UpdateAccount = api.UpdateAccount

// Token is an alias for [api.Token].
type Token = api.Token

// CreateToken is an alias for [api.CreateToken].
type CreateToken = api.CreateToken

// NewToken is an alias for [api.NewToken].
type NewToken = api.NewToken

// SignIn is an alias for [api.SignIn].
type SignIn = api.SignIn

// ChangePassword is an alias for [api.ChangePassword].
type ChangePassword = api.ChangePassword

// ChangePassword changes the password of the caller's own account. Role viewer.
func (c *Client) ChangePassword(ctx context.Context, in ChangePassword) error {
	return noResult(Call(ctx, c, signinapi.ChangePassword, wire.Body[ChangePassword]{Body: in}))
}

// Accounts lists the accounts.
func (c *Client) Accounts(ctx context.Context) ([]Account, error) {
	return items(Call(ctx, c, accessapi.ListAccounts, wire.None{}))
}

// CreateAccount makes an account.
func (c *Client) CreateAccount(ctx context.Context, in CreateAccount) (Account, error) {
	return Call(ctx, c, accessapi.CreateAccount, wire.Body[CreateAccount]{Body: in})
}

// UpdateAccount changes an account.
func (c *Client) UpdateAccount(ctx context.Context, name string, in UpdateAccount) (Account, error) {
	return Call(ctx, c, accessapi.UpdateAccount, wire.NameAndBody[UpdateAccount]{Name: name, Body: in})
}

// DeleteAccount removes an account and its tokens.
func (c *Client) DeleteAccount(ctx context.Context, name string) error {
	return noResult(Call(ctx, c, accessapi.DeleteAccount, wire.Name{Name: name}))
}

// Tokens lists the bearer tokens.
func (c *Client) Tokens(ctx context.Context) ([]Token, error) {
	return items(Call(ctx, c, accessapi.ListTokens, wire.None{}))
}

// CreateToken makes a bearer token and returns its secret this once.
func (c *Client) CreateToken(ctx context.Context, in CreateToken) (NewToken, error) {
	return Call(ctx, c, accessapi.CreateToken, wire.Body[CreateToken]{Body: in})
}

// DeleteToken revokes a bearer token.
func (c *Client) DeleteToken(ctx context.Context, id string) error {
	return noResult(Call(ctx, c, accessapi.DeleteToken, wire.ID{ID: id}))
}
