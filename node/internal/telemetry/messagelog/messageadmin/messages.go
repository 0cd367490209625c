package messageadmin

import (
	"net/http"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messages"
	"signalbox.internal/odb"
)

func checkOutcomes(outcomes []string) error {
	known := []string{"done", "failed", "refused", "slow"}
	for _, one := range outcomes {
		if !slices.Contains(known, one) {
			return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid outcome %.50q%s", one, endpoint.Hint(one, known))
		}
	}
	return nil
}

func (h Handlers) listMessages(c *endpoint.Call, in messages.ListMessagesInput) (api.Messages, error) {
	if err := checkOutcomes(in.Outcome); err != nil {
		return api.Messages{}, err
	}
	q := api.MessageQuery{
		CID:        in.CID,
		Node:       in.Node,
		Channel:    in.Channel,
		Job:        in.Job,
		Transport:  in.Transport,
		Service:    in.Service,
		Invoked:    in.Invoked,
		Outgoing:   in.Outgoing,
		Outcome:    in.Outcome,
		Unresolved: in.Unresolved,
		Cause:      in.Cause,
		From:       in.From,
		To:         in.To,
		Search:     in.Search,
		Key:        in.Key,
		Limit:      int(in.Limit),
		After:      in.After,
	}
	return h.Messages.List(c.Context(), q, messageCaller(c, &q).Content)
}

// messageCaller returns the caller with its access to content. If q, which may be nil, then searches
// content, it notes that for the audit log.
func messageCaller(c *endpoint.Call, q *api.MessageQuery) messagelog.Caller {
	by := messagelog.Caller{Account: c.Caller.Account, Content: c.MayReadContent() == nil}
	c.Notes.Searched = by.Content && q != nil && q.Search != ""
	return by
}

func (h Handlers) listFailureGroups(c *endpoint.Call, in messages.ListFailureGroupsInput) (api.FailureGroups, error) {
	return h.Messages.Groups(c.Context(), api.FailureGroupQuery{Service: in.Service, Cause: in.Cause})
}

func (h Handlers) messageTimeline(c *endpoint.Call, in messages.MessageTimelineInput) (api.Timeline, error) {
	return h.Messages.Timeline(c.Context(), in.Key)
}

func (h Handlers) messageContent(c *endpoint.Call, in wire.ID) (api.MessageContent, error) {
	if err := c.MayReadContent(); err != nil {
		return api.MessageContent{}, err
	}
	return h.Messages.Content(c.Context(), in.ID)
}

// trace brings together what the nodes noted, what only their balancers know, and the runs
// of jobs.
func (h Handlers) trace(c *endpoint.Call, in messages.TraceInput) (api.Trace, error) {
	t, err := h.Messages.Trace(c.Context(), in.CID)
	if err != nil {
		return api.Trace{}, err
	}
	t.Requests = h.Cluster.Failed(c.Context(), in.CID).Items
	runs, err := odb.RunsWithCID(c.Context(), c.Env.Store, in.CID)
	if err != nil && odb.KindOf(err) != odb.Unavailable { // then the rest is worth to be told
		return api.Trace{}, err
	}
	for _, r := range runs {
		t.Runs = append(t.Runs, jobadmin.RunOf(r))
	}
	return t, nil
}

func (h Handlers) resendMessages(c *endpoint.Call, in wire.Body[api.Resend]) (api.ResentMessages, error) {
	if in.Body.Query != nil {
		if err := checkOutcomes(in.Body.Query.Outcome); err != nil {
			return api.ResentMessages{}, err
		}
	}
	if in.Body.Edit || in.Body.Input != nil {
		return h.correctMessage(c, in.Body)
	}
	out, err := h.Messages.Resend(c.Context(), in.Body, messageCaller(c, in.Body.Query))
	if err != nil {
		return api.ResentMessages{}, err
	}
	var selected, sent []string
	seen := map[string]bool{} // by cid, because several ids can name one message
	for _, r := range out.Items {
		selected = append(selected, r.ID)
		if r.CID != "" && !seen[r.CID] {
			seen[r.CID], sent = true, append(sent, r.ID)
		}
	}
	if in.Body.DryRun {
		c.About("message", selected...)
	} else {
		auditMessages(c, "messages sent again", "sent", sent, selected)
	}
	return out, nil
}

// correctMessage returns a message's editable input, or resends it with a corrected one. The audit entry has
// neither content nor the service's error, which may quote it.
func (h Handlers) correctMessage(c *endpoint.Call, in api.Resend) (api.ResentMessages, error) {
	c.About("message", in.IDs[:min(len(in.IDs), 1)]...)
	if err := c.MayReadContent(); err != nil {
		return api.ResentMessages{}, err
	}
	out, err := h.Messages.Resend(c.Context(), in, messageCaller(c, nil))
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
func auditMessages(c *endpoint.Call, what, verb string, affected, selected []string) {
	if len(affected) > 0 {
		c.About("message", affected...)
	} else {
		c.About("message", selected...)
	}
	c.Audit(what, verb, len(affected), "of", len(selected), "ids", strings.Join(affected[:min(len(affected), mostAuditedIDs)], " "))
}

// checkSelection validates the query of a discard, whose search looks into message content.
func checkSelection(c *endpoint.Call, q *api.MessageQuery) error {
	if q.Limit < 0 || q.Limit > 1000 {
		return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "limit %d is out of range; use 1 to 1000", q.Limit)
	}
	if err := checkOutcomes(q.Outcome); err != nil || q.Search == "" {
		return err
	}
	return c.MayReadContent()
}

func (h Handlers) discardMessages(c *endpoint.Call, in wire.Body[api.Discard]) (api.DiscardedMessages, error) {
	if in.Body.Query != nil {
		if err := checkSelection(c, in.Body.Query); err != nil {
			return api.DiscardedMessages{}, err
		}
	}
	out, err := h.Messages.Discard(c.Context(), in.Body, messageCaller(c, in.Body.Query))
	if err != nil {
		return api.DiscardedMessages{}, err
	}
	var selected, discarded []string
	for _, d := range out.Items {
		selected = append(selected, d.ID)
		if d.Outcome == api.ResolvedByDiscard {
			discarded = append(discarded, d.ID)
		}
	}
	auditMessages(c, "messages discarded", "discarded", discarded, selected)
	return out, nil
}
