package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
)

// AccountAccess lists the credentials that an account holds or has created.
func (c *Client) AccountAccess(ctx context.Context, name string) (api.AccountAccess, error) {
	return Call(ctx, c, accessapi.ShowAccountAccess, wire.Name{Name: name})
}

// SignOutAccount revokes an account's sessions, tokens and join tokens on every node.
func (c *Client) SignOutAccount(ctx context.Context, name string, in api.SignOutAccount) (api.SignedOutAccount, error) {
	return Call(ctx, c, accessapi.SignOutAccount, wire.NameAndBody[api.SignOutAccount]{Name: name, Body: in})
}
