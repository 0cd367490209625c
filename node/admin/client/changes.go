package client

import (
	"context"
	"net/url"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projects"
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

func historyValues(q HistoryQuery) url.Values {
	v := url.Values{}
	set(v, "kind", q.Kind)
	set(v, "name", q.Name)
	set(v, "actor", q.Actor)
	set(v, "q", q.Search)
	for name, t := range map[string]time.Time{"from": q.From, "to": q.To} {
		if !t.IsZero() {
			v.Set(name, t.UTC().Format(time.RFC3339Nano))
		}
	}
	setInt(v, "before", q.Before)
	setInt(v, "limit", q.Limit)
	if q.Diff {
		v.Set("diff", "true")
	}
	return v
}

// Diff is an alias for [api.Diff].
type Diff = api.Diff

// State is an alias for [api.State].
type State = api.State

// RollbackRequest is an alias for [api.RollbackRequest].
type RollbackRequest = api.RollbackRequest

// Plan compares documents with the configuration and changes nothing.
func (c *Client) Plan(ctx context.Context, in PlanRequest) (Plan, error) {
	return Call(ctx, c, projects.Plan, wire.Body[PlanRequest]{Body: in})
}

// Apply makes the configuration what the documents say: one revision or nothing.
func (c *Client) Apply(ctx context.Context, in ApplyRequest) (Applied, error) {
	return Call(ctx, c, projects.Apply, wire.Body[ApplyRequest]{Body: in})
}

// Export returns the definitions of some kinds, single ones as KIND/NAME, or all
// as YAML documents. Equal configurations give equal bytes.
func (c *Client) Export(ctx context.Context, what ...string) ([]byte, error) {
	var in projects.ExportInput
	for _, w := range what {
		if strings.Contains(w, "/") {
			in.Definition = append(in.Definition, w)
		} else {
			in.Kind = append(in.Kind, w)
		}
	}
	raw, err := Call(ctx, c, projects.Export, in)
	return raw.Body, err
}

// History returns revisions, newest first.
func (c *Client) History(ctx context.Context, q HistoryQuery) (List[Revision], error) {
	var l List[Revision]
	err := c.get(ctx, path("history"), historyValues(q), &l)
	return l, err
}

// Diff compares two revisions; to 0 means the newest.
func (c *Client) Diff(ctx context.Context, from, to int64) (Diff, error) {
	v := url.Values{"from": {strconv.FormatInt(from, 10)}}
	setInt(v, "to", to)
	var d Diff
	err := c.get(ctx, path("diff"), v, &d)
	return d, err
}

// State returns the configuration as of a revision; 0 means the newest.
func (c *Client) State(ctx context.Context, revision int64) (State, error) {
	v := url.Values{}
	setInt(v, "revision", revision)
	var s State
	err := c.get(ctx, path("state"), v, &s)
	return s, err
}

// Rollback restores the state of a revision in a new revision.
func (c *Client) Rollback(ctx context.Context, in RollbackRequest) (Applied, error) {
	var a Applied
	err := c.post(ctx, path("rollback"), in, &a)
	return a, err
}
