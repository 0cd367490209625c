package client

import (
	"context"
	"net/http"

	"signalbox.internal/node/api"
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
	var out SecondFactor
	err := c.get(ctx, path("me", "second-factor"), nil, &out)
	return out, err
}

// StartEnrollment generates a key and recovery codes for the caller, without activating them.
func (c *Client) StartEnrollment(ctx context.Context) (Enrollment, error) {
	var out Enrollment
	err := c.post(ctx, path("me", "second-factor", "enrollment"), nil, &out)
	return out, err
}

// EnableSecondFactor completes an enrollment. It replaces the caller's second factor, if there is one.
func (c *Client) EnableSecondFactor(ctx context.Context, in EnableSecondFactor) (SecondFactor, error) {
	var out SecondFactor
	err := c.post(ctx, path("me", "second-factor", "enable"), in, &out)
	return out, err
}

// DisableSecondFactor removes the caller's second factor.
func (c *Client) DisableSecondFactor(ctx context.Context, in DisableSecondFactor) (SecondFactor, error) {
	var out SecondFactor
	err := c.post(ctx, path("me", "second-factor", "disable"), in, &out)
	return out, err
}

// RequireSecondFactor sets whether an account must have a second factor. Role admin.
func (c *Client) RequireSecondFactor(ctx context.Context, name string, in RequireSecondFactor) (Account, error) {
	var out Account
	err := c.post(ctx, path("accounts", name, "second-factor"), in, &out)
	return out, err
}

// ResetSecondFactor removes an account's second factor and unlocks the account. Role admin.
func (c *Client) ResetSecondFactor(ctx context.Context, name string) (Account, error) {
	var out Account
	err := c.call(ctx, request{method: http.MethodDelete, path: path("accounts", name, "second-factor")}, &out)
	return out, err
}
