package admin

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/odb"
)

// Messages are what came through the cluster; every node is asked.
type Messages interface {
	// List answers one page, the newest first. Only with content may the search look into it.
	List(ctx context.Context, q client.MessageQuery, content bool) (client.Messages, error)
	// Content returns what is kept of the content of a message.
	Content(ctx context.Context, id string) (client.MessageContent, error)
	// Trace tells what the nodes noted under a correlation id; without requests and runs.
	Trace(ctx context.Context, cid string) (client.Trace, error)
	// Resend sends messages again on behalf of an account.
	Resend(ctx context.Context, in client.Resend, by string) (client.ResentMessages, error)
	// Discard resolves failed messages on behalf of an account without processing them.
	Discard(ctx context.Context, in client.Discard, by string) (client.DiscardedMessages, error)
}

// resendTime is how long a request may take that sends messages again.
const resendTime = 2 * time.Minute

func (a *API) messageRoutes() []route {
	get := http.MethodGet
	return []route{
		{
			method: get, path: "/messages", role: odb.Operator, id: "listMessages", answer: client.Messages{}, handle: a.listMessages,
			summary: "What came through the cluster, page by page, the newest first: one row per message, with its attempts.",
			query: []param{
				{"cid", "string", "only with this correlation id", false},
				{"node", "string", "only on this node", false},
				{"channel", "string", "only through this channel", false},
				{"transport", "string", "only brought by this: http, file, scheduler, admin and others", false},
				{"service", "string", "only for this service", false},
				{"outgoing", "string", "only those that called this connection", false},
				{"outcome", "array", "done, failed, refused or slow; any of them when given several times", false},
				{"unresolved", "boolean", "only failed messages that need a resend or a discard", false},
				{"from", "string", "at this time (RFC 3339) or later", false},
				{"to", "string", "before this time", false},
				{"search", "string", "a text in the error or the path; FIELD=VALUE looks into the content that is kept, which takes the role that may read it", false},
				{"limit", "integer", "at most so many; 100 when absent, at most 1000", false},
				{"after", "string", "next of the page before", false},
			},
		},
		{
			method: get, path: "/messages/{id}/content", role: odb.Operator, id: "messageContent", audited: true, answer: client.MessageContent{}, handle: a.messageContent,
			summary: "What is kept of what went into a service and came out of it. The definition of the monitoring says which role it takes.",
		},
		{
			method: get, path: "/trace/{cid}", role: odb.Operator, id: "trace", answer: client.Trace{}, handle: a.trace,
			summary: "All that is known of a correlation id on all nodes: messages, what was done for them, requests that the balancer refused, runs of jobs.",
		},
		{
			method: http.MethodPost, path: "/messages/resend", role: odb.Operator, id: "resendMessages", timeout: resendTime, body: client.Resend{}, answer: client.ResentMessages{}, handle: a.resendMessages,
			summary: "Send messages again, each under a new correlation id, and wait for what becomes of them. Under one key no message is sent twice.",
		},
		{
			method: http.MethodPost, path: "/messages/discard", role: odb.Operator, id: "discardMessages", timeout: resendTime, body: client.Discard{}, answer: client.DiscardedMessages{}, handle: a.discardMessages,
			summary: "Resolve failed messages without processing them. A failed file moves to the folder discarded.",
		},
	}
}

// messageQuery reads which messages are wanted.
func (c *call) messageQuery() (q client.MessageQuery, err error) {
	v := c.URL.Query()
	q = client.MessageQuery{
		CID: v.Get("cid"), Node: v.Get("node"), Channel: v.Get("channel"), Transport: v.Get("transport"), Service: v.Get("service"), Outgoing: v.Get("outgoing"),
		Outcome: v["outcome"], Search: v.Get("search"), After: v.Get("after"),
	}
	if q.From, err = c.queryTime("from"); err != nil {
		return q, err
	}
	if q.To, err = c.queryTime("to"); err != nil {
		return q, err
	}
	if q.Unresolved, err = c.queryBool("unresolved"); err != nil {
		return q, err
	}
	if q.Limit, err = c.limit(); err != nil {
		return q, err
	}
	return q, checkOutcomes(q.Outcome)
}

func checkOutcomes(outcomes []string) error {
	known := []string{"done", "failed", "refused", "slow"}
	for _, one := range outcomes {
		if !slices.Contains(known, one) {
			return refuse(http.StatusBadRequest, client.CodeBadRequest, "the outcome is %.50q%s", one, hint(one, known))
		}
	}
	return nil
}

func (a *API) listMessages(c *call) (any, error) {
	q, err := c.messageQuery()
	if err != nil {
		return nil, err
	}
	content := a.mayReadContent(c) == nil
	c.notes.looked = content && q.Search != ""
	return a.cfg.Messages.List(c.Context(), q, content)
}

// mayReadContent refuses who may not read the content of messages.
func (a *API) mayReadContent(c *call) error {
	need := odb.Admin // nobody knows yet what the definition says
	if snap := a.cfg.Snapshot(); snap != nil {
		need = odb.Role(odb.MonitoringOf(snap).Messages.ReadRole)
	}
	if c.who.role.Level() < need.Level() {
		return refuse(http.StatusForbidden, client.CodeForbidden, "the content of messages takes the role %s; %s has the role %s", need, c.who.account, c.who.role)
	}
	return nil
}

func (a *API) messageContent(c *call) (any, error) {
	if err := a.mayReadContent(c); err != nil {
		return nil, err
	}
	return a.cfg.Messages.Content(c.Context(), c.param("id"))
}

// trace brings together what the nodes noted, what only their balancers know, and the runs
// of jobs.
func (a *API) trace(c *call) (any, error) {
	cid := c.param("cid")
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
		t.Runs = append(t.Runs, runOf(r))
	}
	return t, nil
}

func (a *API) resendMessages(c *call) (any, error) {
	in, err := decode[client.Resend](c)
	if err != nil {
		return nil, err
	}
	if in.Query != nil {
		if err := checkOutcomes(in.Query.Outcome); err != nil {
			return nil, err
		}
	}
	out, err := a.cfg.Messages.Resend(c.Context(), in, c.who.account)
	if err == nil && !in.DryRun {
		sent := map[string]bool{} // by cid, because several ids can name one message
		for _, r := range out.Items {
			if r.CID != "" {
				sent[r.CID] = true
			}
		}
		a.audit(c, "messages sent again", "sent", len(sent), "of", len(out.Items))
	}
	return out, err
}

// mostAuditedIDs is how many discarded messages one audit entry names.
const mostAuditedIDs = 20

func (a *API) discardMessages(c *call) (any, error) {
	in, err := decode[client.Discard](c)
	if err != nil {
		return nil, err
	}
	out, err := a.cfg.Messages.Discard(c.Context(), in, c.who.account)
	if err != nil {
		return nil, err
	}
	var ids []string
	for _, d := range out.Items {
		if d.Outcome == client.ResolvedByDiscard {
			ids = append(ids, d.ID)
		}
	}
	a.audit(c, "messages discarded", "discarded", len(ids), "of", len(out.Items), "ids", strings.Join(ids[:min(len(ids), mostAuditedIDs)], " "))
	return out, nil
}
