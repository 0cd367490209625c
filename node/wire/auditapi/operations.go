// Package auditapi declares the admin operations for the audit log.
package auditapi

import (
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire"
	"signalbox.internal/odb"
)

// ListAuditInput is the input of [ListAudit].
type ListAuditInput struct {
	Actor   string     `query:"actor" help:"filter by account"`
	Action  string     `query:"action" help:"filter by operation, such as createDefinition"`
	Subject string     `query:"subject" help:"filter by subject, such as channel/orders or account/bob"`
	Outcome string     `query:"outcome" help:"done, refused or failed"`
	From    time.Time  `query:"from" help:"start of the time range, inclusive ({time})"`
	To      time.Time  `query:"to" help:"end of the time range, exclusive ({time})"`
	Before  int64      `query:"before" help:"return entries before this one; use next from the previous page"`
	Limit   wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
}

// ListAudit is GET /audit.
var ListAudit = wire.Op[ListAuditInput, api.List[odb.AuditEntry]]{
	ID:      "listAudit",
	Method:  http.MethodGet,
	Path:    "/audit",
	Role:    odb.Admin,
	Audit:   wire.AuditReads,
	Summary: "List audit log entries, newest first. Reading the log is itself audited, at most once per minute per caller.",
}

// ChainInput is the input of [AuditChain] and [AuditRevisions].
type ChainInput struct {
	After int64      `query:"after" help:"return items after this sequence number; 0 starts at the beginning"`
	Limit wire.Limit `query:"limit" help:"maximum number of results; default 100, at most 1000"`
}

// AuditChain is GET /audit/chain.
var AuditChain = wire.Op[ChainInput, AuditPage]{
	ID:      "auditChain",
	Method:  http.MethodGet,
	Path:    "/audit/chain",
	Role:    odb.Admin,
	Audit:   wire.AuditReads,
	Summary: "List audit log entries, oldest first, with the head of the log, to verify the hash chain.",
}

// AuditRevisions is GET /audit/revisions.
var AuditRevisions = wire.Op[ChainInput, RevisionPage]{
	ID:      "auditRevisions",
	Method:  http.MethodGet,
	Path:    "/audit/revisions",
	Role:    odb.Admin,
	Audit:   wire.AuditReads,
	Summary: "List raw change log revisions, oldest first, to verify the hash chain. Secrets remain encrypted.",
}
