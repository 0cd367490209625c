package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
)

// MergeRequest is an alias for [api.MergeRequest].
type MergeRequest = api.MergeRequest

// RevertRequest is an alias for [api.RevertRequest].
type RevertRequest = api.RevertRequest

// Merge is an alias for [api.Merge].
type Merge = api.Merge

// Drift is an alias for [api.Drift].
type Drift = api.Drift

// VerifyRequest is an alias for [api.VerifyRequest].
type VerifyRequest = api.VerifyRequest

// AcceptRequest is an alias for [api.AcceptRequest].
type AcceptRequest = api.AcceptRequest

// CallVerification is an alias for [api.CallVerification].
type CallVerification = api.CallVerification

// VerifiedCalls is an alias for [api.VerifiedCalls].
type VerifiedCalls = api.VerifiedCalls

// PartialProject is like [Client.Project] for some definitions or packages, as KIND/NAME or
// package/NAME, and what they need. Without any, it returns the whole project.
func (c *Client) PartialProject(ctx context.Context, keys ...string) (Project, error) {
	return Call(ctx, c, projectapi.ExportProject, projectapi.ExportProjectInput{Definition: keys})
}

// PlanMerge returns what [Client.Merge] would do. Conflicts and invalid definitions are part of the result.
func (c *Client) PlanMerge(ctx context.Context, in MergeRequest) (Merge, error) {
	return Call(ctx, c, promotionapi.PlanMerge, wire.Body[MergeRequest]{Body: in})
}

// Merge promotes a project. If the plan has conflicts, errors or another digest, nothing changes,
// and the error is a [*Problem] whose Details are the plan.
func (c *Client) Merge(ctx context.Context, in MergeRequest) (Merge, error) {
	return Call(ctx, c, promotionapi.Merge, wire.Body[MergeRequest]{Body: in})
}

// Revert undoes one revision and retains later changes. It fails as [Client.Merge] does.
func (c *Client) Revert(ctx context.Context, in RevertRequest) (Merge, error) {
	return Call(ctx, c, promotionapi.Revert, wire.Body[RevertRequest]{Body: in})
}

// Drift returns the local changes of what was promoted to the cluster.
func (c *Client) Drift(ctx context.Context) (Drift, error) {
	report, err := Call(ctx, c, promotionapi.Drift, wire.None{})
	return report.Drift, err
}

// Verify counts the calls that a revision affects. Call it right after the revision, and then
// with the checkpoint that it returned.
func (c *Client) Verify(ctx context.Context, in VerifyRequest) (CallVerification, error) {
	return Call(ctx, c, promotionapi.VerifyRevision, wire.Body[VerifyRequest]{Body: in})
}

// AcceptRevision stops a revision and earlier ones from affecting later verifications.
func (c *Client) AcceptRevision(ctx context.Context, in AcceptRequest) error {
	return noResult(Call(ctx, c, promotionapi.AcceptRevision, wire.Body[AcceptRequest]{Body: in}))
}
