package admin

import (
	"net/http"
	"strconv"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/odb"
)

// pageBytes bounds the specs in one page of revisions; one revision may be larger.
const pageBytes = 32 << 20

func (a *API) auditRoutes() []route {
	get := http.MethodGet
	after := []param{
		{"after", "integer", "return items after this sequence number; 0 starts at the beginning", false},
		{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
	}
	return []route{
		{
			method: get, path: "/audit", role: odb.Admin, id: "listAudit", audited: true, answer: api.List[odb.AuditEntry]{}, handle: a.listAudit,
			summary: "List audit log entries, newest first. Reading the log is itself audited, at most once per minute per caller.",
			query: []param{
				{"actor", "string", "filter by account", false},
				{"action", "string", "filter by operation, such as createDefinition", false},
				{"subject", "string", "filter by subject, such as channel/orders or account/bob", false},
				{"outcome", "string", "done, refused or failed", false},
				{"from", "string", "start of the time range, inclusive (" + timeHelp + ")", false},
				{"to", "string", "end of the time range, exclusive (" + timeHelp + ")", false},
				{"before", "integer", "return entries before this one; use next from the previous page", false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
			},
		},
		{method: get, path: "/audit/chain", role: odb.Admin, id: "auditChain", audited: true, query: after, answer: api.AuditPage{}, handle: a.auditChain, summary: "List audit log entries, oldest first, with the head of the log, to verify the hash chain."},
		{method: get, path: "/audit/revisions", role: odb.Admin, id: "auditRevisions", audited: true, query: after, answer: api.RevisionPage{}, handle: a.auditRevisions, summary: "List raw change log revisions, oldest first, to verify the hash chain. Secrets remain encrypted."},
	}
}

// listAudit lists entries, newest first.
func (a *API) listAudit(c *endpoint.Call) (any, error) {
	query := c.URL.Query()
	q := odb.AuditQuery{Actor: query.Get("actor"), Action: query.Get("action"), Subject: query.Get("subject"), Outcome: query.Get("outcome")}
	switch q.Outcome {
	case "", odb.AuditDone, odb.AuditRefused, odb.AuditFailed:
	default:
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid query parameter outcome %.50q; expected done, refused or failed", q.Outcome)
	}
	var err error
	if q.From, err = c.QueryTime("from"); err != nil {
		return nil, err
	}
	if q.To, err = c.QueryTime("to"); err != nil {
		return nil, err
	}
	if q.Before, err = c.QueryInt("before"); err != nil {
		return nil, err
	}
	limit, err := pageLimit(c)
	if err != nil {
		return nil, err
	}
	limit = min(limit, maxRevisions)
	q.Limit = limit + 1
	entries, err := a.cfg.Store.ListAudit(c.Context(), q)
	if err != nil {
		return nil, err
	}
	out := api.List[odb.AuditEntry]{Items: entries}
	if len(entries) > limit {
		out.Items = entries[:limit]
		out.Next = strconv.FormatInt(entries[limit-1].Seq, 10)
	}
	if out.Items == nil {
		out.Items = []odb.AuditEntry{}
	}
	return out, nil
}

// auditPage reads which page of a chain is wanted.
func auditPage(c *endpoint.Call) (after int64, limit int, err error) {
	if after, err = c.QueryInt("after"); err != nil {
		return 0, 0, err
	}
	limit, err = pageLimit(c)
	return after, limit, err
}

// auditChain answers entries, oldest first. The head is read after them: when
// there are no more entries, it tells whether some are missing at the end.
func (a *API) auditChain(c *endpoint.Call) (any, error) {
	after, limit, err := auditPage(c)
	if err != nil {
		return nil, err
	}
	entries, err := a.cfg.Store.ReadAudit(c.Context(), after, limit)
	if err != nil {
		return nil, err
	}
	head, err := a.cfg.Store.AuditHead(c.Context())
	if entries == nil {
		entries = []odb.AuditEntry{}
	}
	if err != nil {
		return nil, err
	}
	_, start, err := a.cfg.Store.LogStarts(c.Context())
	return api.AuditPage{Entries: entries, Head: head, Start: begins(start)}, err
}

// auditRevisions answers revisions, oldest first, and the newest one's number,
// which is read after them.
func (a *API) auditRevisions(c *endpoint.Call) (any, error) {
	after, limit, err := auditPage(c)
	if err != nil {
		return nil, err
	}
	revisions, err := a.cfg.Store.History(c.Context(), odb.HistoryQuery{After: after, Limit: limit, Oldest: true})
	if err != nil {
		return nil, err
	}
	out := api.RevisionPage{Revisions: []api.ChainedRevision{}}
	size := 0
	for _, r := range revisions {
		for _, e := range r.Changes {
			size += len(e.Before) + len(e.After)
		}
		if size > pageBytes && len(out.Revisions) > 0 {
			break
		}
		out.Revisions = append(out.Revisions, api.NewChainedRevision(r))
	}
	start, _, err := a.cfg.Store.LogStarts(c.Context())
	if err != nil {
		return nil, err
	}
	out.Start = begins(start)
	out.Newest, err = a.cfg.Store.Revision(c.Context())
	return out, err
}

// begins shows where a log begins; nil for one from which nothing was removed.
func begins(start odb.LogStart) *odb.LogStart {
	if start.Seq == 0 {
		return nil
	}
	return &start
}
