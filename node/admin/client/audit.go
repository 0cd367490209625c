package client

import (
	"context"
	"net/url"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// AuditQuery is an alias for [api.AuditQuery].
type AuditQuery = api.AuditQuery

// AuditPage is an alias for [api.AuditPage].
type AuditPage = api.AuditPage

// RevisionPage is an alias for [api.RevisionPage].
type RevisionPage = api.RevisionPage

// ChainedRevision is an alias for [api.ChainedRevision].
type ChainedRevision = api.ChainedRevision

// ChainedChange is an alias for [api.ChainedChange].
type ChainedChange = api.ChainedChange

// NewChainedRevision calls [api.NewChainedRevision].
func NewChainedRevision(r odb.Revision) ChainedRevision { return api.NewChainedRevision(r) }

// Audit returns entries of the audit log, newest first.
func (c *Client) Audit(ctx context.Context, q AuditQuery) (List[odb.AuditEntry], error) {
	v := url.Values{}
	set(v, "actor", q.Actor)
	set(v, "action", q.Action)
	set(v, "subject", q.Subject)
	set(v, "outcome", q.Outcome)
	if !q.From.IsZero() {
		v.Set("from", q.From.UTC().Format(time.RFC3339Nano))
	}
	if !q.To.IsZero() {
		v.Set("to", q.To.UTC().Format(time.RFC3339Nano))
	}
	setInt(v, "before", q.Before)
	setInt(v, "limit", q.Limit)
	var l List[odb.AuditEntry]
	err := c.get(ctx, path("audit"), v, &l)
	return l, err
}

// AuditChain returns the entries above a number, oldest first, at most limit of them.
func (c *Client) AuditChain(ctx context.Context, after int64, limit int) (AuditPage, error) {
	v := url.Values{}
	setInt(v, "after", after)
	setInt(v, "limit", limit)
	var p AuditPage
	err := c.get(ctx, path("audit", "chain"), v, &p)
	return p, err
}

// AuditRevisions returns the revisions above one, oldest first, at most limit of them.
func (c *Client) AuditRevisions(ctx context.Context, after int64, limit int) (RevisionPage, error) {
	v := url.Values{}
	setInt(v, "after", after)
	setInt(v, "limit", limit)
	var p RevisionPage
	err := c.get(ctx, path("audit", "revisions"), v, &p)
	return p, err
}
