package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/keyapi"
)

// Secrets is an alias for [api.Secrets].
type Secrets = api.Secrets

// SealKey is an alias for [api.SealKey].
type SealKey = api.SealKey

// SecretPlace is an alias for [api.SecretPlace].
type SecretPlace = api.SecretPlace

// RotateKeys is an alias for [api.RotateKeys].
type RotateKeys = api.RotateKeys

// Rotation is an alias for [api.Rotation].
type Rotation = api.Rotation

// UnsealProblem is an alias for [api.UnsealProblem].
type UnsealProblem = api.UnsealProblem

// ForgetKeys is an alias for [api.ForgetKeys].
type ForgetKeys = api.ForgetKeys

// ForgottenKeys is an alias for [api.ForgottenKeys].
type ForgottenKeys = api.ForgottenKeys

// ForgottenKey is an alias for [api.ForgottenKey].
type ForgottenKey = api.ForgottenKey

// Secrets tells where the secrets of the configuration lie.
func (c *Client) Secrets(ctx context.Context) (Secrets, error) {
	return Call(ctx, c, keyapi.ListSecrets, wire.None{})
}

// RotateKeys does one part of a rotation.
func (c *Client) RotateKeys(ctx context.Context, in RotateKeys) (Rotation, error) {
	return Call(ctx, c, keyapi.RotateKeys, wire.Body[RotateKeys]{Body: in})
}

// ForgetKeys takes the old keys away.
func (c *Client) ForgetKeys(ctx context.Context, in ForgetKeys) (ForgottenKeys, error) {
	return Call(ctx, c, keyapi.ForgetKeys, wire.Body[ForgetKeys]{Body: in})
}
