package admin

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/odb"
)

// resendTime is how long a request may take that sends messages again.
const resendTime = 2 * time.Minute

func (a *API) messageRoutes() []route {
	get := http.MethodGet
	return []route{
		{
			method: get, path: "/messages", role: odb.Support, id: "listMessages", answer: api.Messages{}, handle: a.listMessages,
			summary: "List messages, newest first, with one row per message including its attempts. Paginated.",
			query: []param{
				{"cid", "string", "filter by correlation ID", false},
				{"node", "string", "filter by node", false},
				{"channel", "string", "filter by channel; separate several with commas", false},
				{"job", "string", "filter by job", false},
				{"transport", "string", "filter by transport, such as http, file, scheduler or admin", false},
				{"service", "string", "filter by service", false},
				{"invoked", "string", "only messages that ran this service, directly or through another service", false},
				{"outgoing", "string", "only messages that called this connection", false},
				{"outcome", "array", "done, failed, refused or slow; repeat to match any of several", false},
				{"unresolved", "boolean", "only failed messages that have not been resent or discarded", false},
				{"cause", "string", "only the messages of this failure group; implies unresolved", false},
				{"from", "string", "start of the time range, inclusive (" + timeHelp + ")", false},
				{"to", "string", "end of the time range, exclusive (" + timeHelp + ")", false},
				{"search", "string", "text to find in the error or path; FIELD=VALUE searches stored content and requires the role that can read it", false},
				{"key", "string", keyHelp, false},
				{"limit", "integer", "maximum number of results; default 100, at most 1000", false},
				{"after", "string", "next from the previous page", false},
			},
		},
		{
			method: get, path: "/messages/groups", role: odb.Support, id: "listFailureGroups", answer: api.FailureGroups{}, handle: a.listFailureGroups,
			summary: "List the unresolved messages of all nodes grouped by cause, the largest group first.",
			query:   []param{{"service", "string", "filter by service", false}, {"cause", "string", "only the group with this ID", false}},
		},
		a.trialRoute(), a.generateClientRoute(),
		a.timelineRoute(),
		a.integrationRunsRoute(), a.rejectedRecordsRoute(),
		{
			method: get, path: "/messages/{id}/content", role: odb.Support, id: "messageContent", audited: true, answer: api.MessageContent{}, handle: a.messageContent,
			summary: "Get the stored input and output of a message. The monitoring definition sets the required role.",
		},
		{
			method: get, path: "/trace/{cid}", role: odb.Support, id: "trace", answer: api.Trace{}, handle: a.trace,
			summary: "Get the trace for a correlation ID across all nodes: messages, spans, requests rejected by the load balancer and job runs.",
		},
		{
			method: http.MethodPost, path: "/messages/resend", effect: mutating, dryRun: true, role: odb.Operator, id: "resendMessages", timeout: resendTime, body: api.Resend{}, answer: api.ResentMessages{}, handle: a.resendMessages,
			summary: "Resend messages, each with a new correlation ID, and wait for the outcomes. No message is sent twice under the same key. One failed message can be resent with a corrected input.",
		},
		{
			method: http.MethodPost, path: "/messages/discard", effect: mutating, role: odb.Operator, id: "discardMessages", timeout: resendTime, body: api.Discard{}, answer: api.DiscardedMessages{}, handle: a.discardMessages,
			summary: "Resolve failed messages without processing them. A failed file is moved to the discarded folder.",
		},
	}
}

// messageQuery reads which messages are wanted.
func messageQuery(c *endpoint.Call) (q api.MessageQuery, err error) {
	v := c.URL.Query()
	q = api.MessageQuery{
		CID: v.Get("cid"), Node: v.Get("node"), Channel: v.Get("channel"), Transport: v.Get("transport"), Service: v.Get("service"), Outgoing: v.Get("outgoing"),
		Outcome: v["outcome"], Search: v.Get("search"), After: v.Get("after"), Invoked: v.Get("invoked"), Job: v.Get("job"), Cause: v.Get("cause"), Key: v.Get("key"),
	}
	if q.From, err = c.QueryTime("from"); err != nil {
		return q, err
	}
	if q.To, err = c.QueryTime("to"); err != nil {
		return q, err
	}
	if q.Unresolved, err = c.QueryBool("unresolved"); err != nil {
		return q, err
	}
	if q.Limit, err = pageLimit(c); err != nil {
		return q, err
	}
	return q, checkOutcomes(q.Outcome)
}

func checkOutcomes(outcomes []string) error {
	known := []string{"done", "failed", "refused", "slow"}
	for _, one := range outcomes {
		if !slices.Contains(known, one) {
			return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid outcome %.50q%s", one, endpoint.Hint(one, known))
		}
	}
	return nil
}

func (a *API) listMessages(c *endpoint.Call) (any, error) {
	q, err := messageQuery(c)
	if err != nil {
		return nil, err
	}
	return a.cfg.Messages.List(c.Context(), q, a.messageCaller(c, &q).Content)
}

// messageCaller returns the caller with its access to content. If q, which may be nil, then searches
// content, it notes that for the audit log.
func (a *API) messageCaller(c *endpoint.Call, q *api.MessageQuery) messagelog.Caller {
	by := messagelog.Caller{Account: c.Caller.Account, Content: c.MayReadContent() == nil}
	c.Notes.Searched = by.Content && q != nil && q.Search != ""
	return by
}

func (a *API) listFailureGroups(c *endpoint.Call) (any, error) {
	v := c.URL.Query()
	return a.cfg.Messages.Groups(c.Context(), api.FailureGroupQuery{Service: v.Get("service"), Cause: v.Get("cause")})
}

func (a *API) messageContent(c *endpoint.Call) (any, error) {
	if err := c.MayReadContent(); err != nil {
		return nil, err
	}
	return a.cfg.Messages.Content(c.Context(), c.Param("id"))
}

// trace brings together what the nodes noted, what only their balancers know, and the runs
// of jobs.
func (a *API) trace(c *endpoint.Call) (any, error) {
	cid := c.Param("cid")
	t, err := a.cfg.Messages.Trace(c.Context(), cid)
	if err != nil {
		return nil, err
	}
	t.Requests = a.cfg.Cluster.Failed(c.Context(), cid).Items
	runs, err := odb.RunsWithCID(c.Context(), a.cfg.Store, cid)
	if err != nil && odb.KindOf(err) != odb.Unavailable { // then the rest is worth to be told
		return nil, err
	}
	for _, r := range runs {
		t.Runs = append(t.Runs, jobadmin.RunOf(r))
	}
	return t, nil
}

func (a *API) resendMessages(c *endpoint.Call) (any, error) {
	in, err := decode[api.Resend](c)
	if err != nil {
		return nil, err
	}
	if in.Query != nil {
		if err := checkOutcomes(in.Query.Outcome); err != nil {
			return nil, err
		}
	}
	if in.Edit || in.Input != nil {
		return a.correctMessage(c, in)
	}
	out, err := a.cfg.Messages.Resend(c.Context(), in, a.messageCaller(c, in.Query))
	if err != nil {
		return nil, err
	}
	var selected, sent []string
	seen := map[string]bool{} // by cid, because several ids can name one message
	for _, r := range out.Items {
		selected = append(selected, r.ID)
		if r.CID != "" && !seen[r.CID] {
			seen[r.CID], sent = true, append(sent, r.ID)
		}
	}
	if in.DryRun {
		c.About("message", selected...)
	} else {
		a.auditMessages(c, "messages sent again", "sent", sent, selected)
	}
	return out, nil
}

// correctMessage returns a message's editable input, or resends it with a corrected one. The audit entry has
// neither content nor the service's error, which may quote it.
func (a *API) correctMessage(c *endpoint.Call, in api.Resend) (any, error) {
	c.About("message", in.IDs[:min(len(in.IDs), 1)]...)
	if err := c.MayReadContent(); err != nil {
		return nil, err
	}
	out, err := a.cfg.Messages.Resend(c.Context(), in, a.messageCaller(c, nil))
	for _, r := range out.Items {
		c.About("message", r.ID)
		switch {
		case r.Editable != nil:
			c.Audit("message input read for a correction")
		case in.DryRun:
		case r.CID == "":
			c.Audit("corrected message not resent")
		default:
			c.Audit("message corrected and resent", "bytes", len(*in.Input), "outcome", r.Outcome, "new_cid", r.CID)
		}
	}
	return out, err
}

// mostAuditedIDs is how many messages the detail of one audit entry names.
const mostAuditedIDs = 20

// auditMessages records an action on messages. Its subject is the affected messages or, if there
// are none, the selected ones.
func (a *API) auditMessages(c *endpoint.Call, what, verb string, affected, selected []string) {
	if len(affected) > 0 {
		c.About("message", affected...)
	} else {
		c.About("message", selected...)
	}
	c.Audit(what, verb, len(affected), "of", len(selected), "ids", strings.Join(affected[:min(len(affected), mostAuditedIDs)], " "))
}

// checkSelection validates the query of a discard, whose search looks into message content.
func (a *API) checkSelection(c *endpoint.Call, q *api.MessageQuery) error {
	if q.Limit < 0 || q.Limit > 1000 {
		return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "limit %d is out of range; use 1 to 1000", q.Limit)
	}
	if err := checkOutcomes(q.Outcome); err != nil || q.Search == "" {
		return err
	}
	return c.MayReadContent()
}

func (a *API) discardMessages(c *endpoint.Call) (any, error) {
	in, err := decode[api.Discard](c)
	if err != nil {
		return nil, err
	}
	if in.Query != nil {
		if err := a.checkSelection(c, in.Query); err != nil {
			return nil, err
		}
	}
	out, err := a.cfg.Messages.Discard(c.Context(), in, a.messageCaller(c, in.Query))
	if err != nil {
		return nil, err
	}
	var selected, discarded []string
	for _, d := range out.Items {
		selected = append(selected, d.ID)
		if d.Outcome == api.ResolvedByDiscard {
			discarded = append(discarded, d.ID)
		}
	}
	a.auditMessages(c, "messages discarded", "discarded", discarded, selected)
	return out, nil
}
