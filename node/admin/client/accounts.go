package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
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
	return c.post(ctx, path("me", "password"), in, nil)
}

// Accounts lists the accounts.
func (c *Client) Accounts(ctx context.Context) ([]Account, error) {
	var l List[Account]
	err := c.get(ctx, path("accounts"), nil, &l)
	return l.Items, err
}

// CreateAccount makes an account.
func (c *Client) CreateAccount(ctx context.Context, in CreateAccount) (Account, error) {
	var a Account
	err := c.post(ctx, path("accounts"), in, &a)
	return a, err
}

// UpdateAccount changes an account.
func (c *Client) UpdateAccount(ctx context.Context, name string, in UpdateAccount) (Account, error) {
	raw, err := encode(in)
	if err != nil {
		return Account{}, err
	}
	var a Account
	err = c.call(ctx, request{method: http.MethodPut, path: path("accounts", name), body: raw}, &a)
	return a, err
}

// DeleteAccount removes an account and its tokens.
func (c *Client) DeleteAccount(ctx context.Context, name string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("accounts", name)}, nil)
}

// Tokens lists the bearer tokens.
func (c *Client) Tokens(ctx context.Context) ([]Token, error) {
	var l List[Token]
	err := c.get(ctx, path("access-tokens"), nil, &l)
	return l.Items, err
}

// CreateToken makes a bearer token and returns its secret this once.
func (c *Client) CreateToken(ctx context.Context, in CreateToken) (NewToken, error) {
	var t NewToken
	err := c.post(ctx, path("access-tokens"), in, &t)
	return t, err
}

// DeleteToken revokes a bearer token.
func (c *Client) DeleteToken(ctx context.Context, id string) error {
	return c.call(ctx, request{method: http.MethodDelete, path: path("access-tokens", id)}, nil)
}
