package client

import (
	"context"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/revisionapi"
)

// Document is an alias for [api.Document].
type Document = api.Document

// PlanRequest is an alias for [api.PlanRequest].
type PlanRequest = api.PlanRequest

// ApplyRequest is an alias for [api.ApplyRequest].
type ApplyRequest = api.ApplyRequest

// Change is an alias for [api.Change].
type Change = api.Change

// Plan is an alias for [api.Plan].
type Plan = api.Plan

// Applied is an alias for [api.Applied].
type Applied = api.Applied

// Revision is an alias for [api.Revision].
type Revision = api.Revision

// LoggedChange is an alias for [api.LoggedChange].
type LoggedChange = api.LoggedChange

// HistoryQuery is an alias for [api.HistoryQuery].
type HistoryQuery = api.HistoryQuery

func historyInput(q HistoryQuery) revisionapi.HistoryInput {
	page := revisionapi.Page{Before: optionalRevision(q.Before), Limit: wire.Limit(q.Limit)}
	return revisionapi.HistoryInput{Page: page, Kind: q.Kind, Name: q.Name, Diff: q.Diff, Actor: q.Actor, Q: q.Search, From: q.From, To: q.To}
}

// optionalRevision returns nil for 0, so that the parameter is omitted.
func optionalRevision(revision int64) *int64 {
	if revision == 0 {
		return nil
	}
	return &revision
}

// Diff is an alias for [api.Diff].
type Diff = api.Diff

// State is an alias for [api.State].
type State = api.State

// RollbackRequest is an alias for [api.RollbackRequest].
type RollbackRequest = api.RollbackRequest

// Plan compares documents with the configuration and changes nothing.
func (c *Client) Plan(ctx context.Context, in PlanRequest) (Plan, error) {
	return Call(ctx, c, projectapi.Plan, wire.Body[PlanRequest]{Body: in})
}

// Apply makes the configuration what the documents say: one revision or nothing.
func (c *Client) Apply(ctx context.Context, in ApplyRequest) (Applied, error) {
	return Call(ctx, c, projectapi.Apply, wire.Body[ApplyRequest]{Body: in})
}

// Export returns the definitions of some kinds, single ones as KIND/NAME, or all
// as YAML documents. Equal configurations give equal bytes.
func (c *Client) Export(ctx context.Context, what ...string) ([]byte, error) {
	var in projectapi.ExportInput
	for _, w := range what {
		if strings.Contains(w, "/") {
			in.Definition = append(in.Definition, w)
		} else {
			in.Kind = append(in.Kind, w)
		}
	}
	raw, err := Call(ctx, c, projectapi.Export, in)
	return raw.Body, err
}

// History returns revisions, newest first.
func (c *Client) History(ctx context.Context, q HistoryQuery) (List[Revision], error) {
	return Call(ctx, c, revisionapi.History, historyInput(q))
}

// Diff compares two revisions; to 0 means the newest.
func (c *Client) Diff(ctx context.Context, from, to int64) (Diff, error) {
	return Call(ctx, c, revisionapi.Diff, revisionapi.DiffInput{From: &from, To: optionalRevision(to)})
}

// State returns the configuration as of a revision; 0 means the newest.
func (c *Client) State(ctx context.Context, revision int64) (State, error) {
	return Call(ctx, c, revisionapi.State, revisionapi.StateInput{Revision: optionalRevision(revision)})
}

// Rollback restores the state of a revision in a new revision.
func (c *Client) Rollback(ctx context.Context, in RollbackRequest) (Applied, error) {
	return Call(ctx, c, revisionapi.Rollback, wire.Body[RollbackRequest]{Body: in})
}
