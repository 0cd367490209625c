package client

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/auditapi"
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
	return Call(ctx, c, auditapi.ListAudit, auditapi.ListAuditInput{
		Actor:   q.Actor,
		Action:  q.Action,
		Subject: q.Subject,
		Outcome: q.Outcome,
		From:    q.From,
		To:      q.To,
		Before:  q.Before,
		Limit:   wire.Limit(q.Limit),
	})
}

// AuditChain returns the entries above a number, oldest first, at most limit of them.
func (c *Client) AuditChain(ctx context.Context, after int64, limit int) (AuditPage, error) {
	return Call(ctx, c, auditapi.AuditChain, auditapi.ChainInput{After: after, Limit: wire.Limit(limit)})
}

// AuditRevisions returns the revisions above one, oldest first, at most limit of them.
func (c *Client) AuditRevisions(ctx context.Context, after int64, limit int) (RevisionPage, error) {
	return Call(ctx, c, auditapi.AuditRevisions, auditapi.ChainInput{After: after, Limit: wire.Limit(limit)})
}
