package messageadmin

import (
	"net/http"
	"slices"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/runtime/jobs/jobadmin"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// CheckOutcomes rejects an unknown value of the filter outcome.
func CheckOutcomes(outcomes []string) error {
	known := []string{"done", "failed", "refused", "slow"}
	for _, one := range outcomes {
		if !slices.Contains(known, one) {
			return endpoint.Reject(http.StatusBadRequest, api.CodeBadRequest, "invalid outcome %.50q%s", one, endpoint.Hint(one, known))
		}
	}
	return nil
}

func (h Handlers) listMessages(c *endpoint.Call, in messageapi.MessageQuery) (messageapi.Messages, error) {
	if err := CheckOutcomes(in.Outcome); err != nil {
		return messageapi.Messages{}, err
	}
	return h.Messages.List(c.Context(), in, SearchPermission(c, &in))
}

func (h Handlers) messageTimeline(c *endpoint.Call, in messageapi.MessageTimelineInput) (messageapi.Timeline, error) {
	timeline, err := h.Messages.Timeline(c.Context(), in.Key)
	restrictTargets(c, timeline.Calls)
	return timeline, err
}

func (h Handlers) messageContent(c *endpoint.Call, in wire.ID) (messageapi.MessageContent, error) {
	if err := c.MayReadContent(); err != nil {
		return messageapi.MessageContent{}, err
	}
	return h.Messages.Content(c.Context(), in.ID, c.Content())
}

// trace brings together what the nodes noted, what only their balancers know, and the runs
// of jobs.
func (h Handlers) trace(c *endpoint.Call, in messageapi.TraceInput) (messageapi.Trace, error) {
	t, err := h.Messages.Trace(c.Context(), in.CID)
	if err != nil {
		return messageapi.Trace{}, err
	}
	restrictTargets(c, t.Spans)
	t.Requests = h.Cluster.Failed(c.Context(), in.CID).Items
	runs, err := odb.RunsWithCID(c.Context(), c.Env.Store, in.CID)
	if err != nil && odb.KindOf(err) != odb.Unavailable { // then the rest is worth to be told
		return messageapi.Trace{}, err
	}
	for _, r := range runs {
		t.Runs = append(t.Runs, jobadmin.RunOf(r))
	}
	return t, nil
}

// SearchPermission returns the caller's permission. If q, which may be nil, then searches content, it notes that
// for the audit log.
func SearchPermission(c *endpoint.Call, q *messageapi.MessageQuery) content.Permission {
	permission := c.Content()
	c.Notes.Searched = permission.Granted() && q != nil && q.Search != ""
	return permission
}
