// Package auditadmin handles the admin operations for reading and verifying the audit log.
package auditadmin

import (
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/wire/auditapi"
	"signalbox.internal/odb"
)

// pageBytes bounds the specs in one page of revisions; one revision may be larger.
const pageBytes = 32 << 20

// maxEntries is one less than the store returns at a time, so that a further entry shows that there is a next page.
const maxEntries = 999

// Handlers needs only the store, which each call has.
type Handlers struct{}

// Routes returns the operations with their handlers.
func (Handlers) Routes() []endpoint.Route {
	return []endpoint.Route{
		endpoint.Handle(auditapi.ListAudit, listAudit),
		endpoint.Handle(auditapi.AuditChain, auditChain),
		endpoint.Handle(auditapi.AuditRevisions, auditRevisions),
	}
}

// listAudit lists entries, newest first.
func listAudit(c *endpoint.Call, in auditapi.ListAuditInput) (api.List[odb.AuditEntry], error) {
	var out api.List[odb.AuditEntry]
	switch in.Outcome {
	case "", odb.AuditDone, odb.AuditRefused, odb.AuditFailed:
	default:
		return out, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter outcome %.50q; expected done, refused or failed", in.Outcome)
	}
	limit := min(int(in.Limit), maxEntries)
	entries, err := c.Env.Store.ListAudit(c.Context(), odb.AuditQuery{
		Actor:   in.Actor,
		Action:  in.Action,
		Subject: in.Subject,
		Outcome: in.Outcome,
		From:    in.From,
		To:      in.To,
		Before:  in.Before,
		Limit:   limit + 1,
	})
	if err != nil {
		return out, err
	}
	out.Items = entries
	if len(entries) > limit {
		out.Items = entries[:limit]
		out.Next = strconv.FormatInt(entries[limit-1].Seq, 10)
	}
	if out.Items == nil {
		out.Items = []odb.AuditEntry{}
	}
	return out, nil
}

// auditChain returns entries, oldest first. It reads the head after them, so on the last page
// the head shows whether entries are missing at the end.
func auditChain(c *endpoint.Call, in auditapi.ChainInput) (auditapi.AuditPage, error) {
	entries, err := c.Env.Store.ReadAudit(c.Context(), in.After, int(in.Limit))
	if err != nil {
		return auditapi.AuditPage{}, err
	}
	if entries == nil {
		entries = []odb.AuditEntry{}
	}
	head, err := c.Env.Store.AuditHead(c.Context())
	if err != nil {
		return auditapi.AuditPage{}, err
	}
	_, start, err := c.Env.Store.LogStarts(c.Context())
	return auditapi.AuditPage{Entries: entries, Head: head, Start: begins(start)}, err
}

// auditRevisions returns revisions, oldest first, and the number of the newest one, which it
// reads after them.
func auditRevisions(c *endpoint.Call, in auditapi.ChainInput) (auditapi.RevisionPage, error) {
	revisions, err := c.Env.Store.History(c.Context(), odb.HistoryQuery{After: in.After, Limit: int(in.Limit), Oldest: true})
	if err != nil {
		return auditapi.RevisionPage{}, err
	}
	out := auditapi.RevisionPage{Revisions: []auditapi.ChainedRevision{}}
	size := 0
	for _, r := range revisions {
		for _, e := range r.Changes {
			size += len(e.Before) + len(e.After)
		}
		if size > pageBytes && len(out.Revisions) > 0 {
			break
		}
		out.Revisions = append(out.Revisions, auditapi.NewChainedRevision(r))
	}
	start, _, err := c.Env.Store.LogStarts(c.Context())
	if err != nil {
		return auditapi.RevisionPage{}, err
	}
	out.Start = begins(start)
	out.Newest, err = c.Env.Store.Revision(c.Context())
	return out, err
}

// begins shows where a log begins; nil for one from which nothing was removed.
func begins(start odb.LogStart) *odb.LogStart {
	if start.Seq == 0 {
		return nil
	}
	return &start
}
