package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/trialapi"
)

// FailureGroup is an alias for [api.FailureGroup].
type FailureGroup = api.FailureGroup

// FailureGroupQuery is an alias for [api.FailureGroupQuery].
type FailureGroupQuery = api.FailureGroupQuery

// FailureGroups is an alias for [api.FailureGroups].
type FailureGroups = api.FailureGroups

// TrialRequest is an alias for [api.TrialRequest].
type TrialRequest = api.TrialRequest

// Trial is an alias for [api.Trial].
type Trial = api.Trial

// TrialOperation is an alias for [api.TrialOperation].
type TrialOperation = api.TrialOperation

// The values of [Trial.Outcome] in addition to done, failed and refused.
const (
	TrialBlocked = api.TrialBlocked
	TrialInvalid = api.TrialInvalid
)

// FailureGroups returns the unresolved messages grouped by cause, the largest group first.
func (c *Client) FailureGroups(ctx context.Context, q FailureGroupQuery) (FailureGroups, error) {
	return Call(ctx, c, messageapi.ListFailureGroups, messageapi.ListFailureGroupsInput{Service: q.Service, Cause: q.Cause})
}

// TryPackage runs an undeployed package with sample input or the stored input of a message. A
// failure of the code is a result, not an error.
func (c *Client) TryPackage(ctx context.Context, in TrialRequest) (Trial, error) {
	return Call(ctx, c, trialapi.TryPackage, wire.Body[TrialRequest]{Body: in})
}
