package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/accessapi"
	"signalbox.internal/node/wire/signinapi"
)

// SecondFactor is an alias for [api.SecondFactor].
type SecondFactor = api.SecondFactor

// Enrollment is an alias for [api.Enrollment].
type Enrollment = api.Enrollment

// EnableSecondFactor is an alias for [api.EnableSecondFactor].
type EnableSecondFactor = api.EnableSecondFactor

// DisableSecondFactor is an alias for [api.DisableSecondFactor].
type DisableSecondFactor = api.DisableSecondFactor

// RequireSecondFactor is an alias for [api.RequireSecondFactor].
type RequireSecondFactor = api.RequireSecondFactor

// SecondFactor returns the status of the caller's second factor.
func (c *Client) SecondFactor(ctx context.Context) (SecondFactor, error) {
	return Call(ctx, c, signinapi.ShowSecondFactor, wire.None{})
}

// StartEnrollment generates a key and recovery codes for the caller, without activating them.
func (c *Client) StartEnrollment(ctx context.Context) (Enrollment, error) {
	return Call(ctx, c, signinapi.StartEnrollment, wire.None{})
}

// EnableSecondFactor completes an enrollment. It replaces the caller's second factor, if there is one.
func (c *Client) EnableSecondFactor(ctx context.Context, in EnableSecondFactor) (SecondFactor, error) {
	return Call(ctx, c, signinapi.EnableSecondFactor, wire.Body[EnableSecondFactor]{Body: in})
}

// DisableSecondFactor removes the caller's second factor.
func (c *Client) DisableSecondFactor(ctx context.Context, in DisableSecondFactor) (SecondFactor, error) {
	return Call(ctx, c, signinapi.DisableSecondFactor, wire.Body[DisableSecondFactor]{Body: in})
}

// RequireSecondFactor sets whether an account must have a second factor. Role admin.
func (c *Client) RequireSecondFactor(ctx context.Context, name string, in RequireSecondFactor) (Account, error) {
	return Call(ctx, c, accessapi.RequireSecondFactor, wire.NameAndBody[RequireSecondFactor]{Name: name, Body: in})
}

// ResetSecondFactor removes an account's second factor and unlocks the account. Role admin.
func (c *Client) ResetSecondFactor(ctx context.Context, name string) (Account, error) {
	return Call(ctx, c, accessapi.ResetSecondFactor, wire.Name{Name: name})
}
