package admin

import (
	"context"
	"net/http"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// backlogMover extends [Topics], whose method set is released.
type backlogMover interface {
	// Move returns the number of moved messages, also with an error.
	Move(ctx context.Context, id, channel string) (int64, error)
}

func (a *API) topicRoutes() []route {
	return []route{
		{
			method: http.MethodGet, path: "/subscriptions", role: odb.Viewer, id: "listSubscriptions", answer: api.List[api.Subscription]{}, handle: a.listSubscriptions,
			summary: "List the backlogs of topic channels and asynchronous HTTP channels, including those that deleted channels left.",
		},
		{
			method: http.MethodPost, path: "/subscriptions/{id}/purge", effect: destructive, role: odb.Admin, id: "purgeSubscription", timeout: time.Hour, answer: api.Purged{}, handle: a.purgeSubscription,
			summary: "Permanently delete a subscription's undelivered messages, including delayed ones. Dead letters remain.",
			query:   []param{{"unreadable", "boolean", "delete only the messages that this node cannot decrypt", false}},
		},
		{
			method: http.MethodPost, path: "/subscriptions/{id}/move", effect: destructive, role: odb.Admin, id: "moveSubscription", timeout: time.Hour, body: api.MoveBacklog{}, answer: api.MovedBacklog{}, handle: a.moveSubscription,
			summary: "Append an orphaned backlog to the queue of a channel, in its original order. Repeat the request to resume an interrupted move.",
		},
		{
			method: http.MethodPost, path: "/topics/{name}/publish", effect: mutating, role: odb.Operator, id: "publish", limit: odb.MaxTopicMessage + smallBody, body: api.Publish{}, answer: api.Published{}, handle: a.publish,
			summary: "Store a message for every subscription of a topic. Returns once the message is durable.",
		},
	}
}

func (a *API) listSubscriptions(c *endpoint.Call) (any, error) {
	all, err := a.cfg.Topics.Subscriptions(c.Context())
	a.nameDeleted(c.Context(), all)
	for i, s := range all {
		all[i].Paused = s.State == api.SubscriptionActive && s.Service != "" && a.cfg.Snapshot().CheckResumed("channel", s.Channel) != nil
	}
	return api.List[api.Subscription]{Items: all}, err
}

// deletionsSearched is how many revisions of channels are searched for the deletion of one.
const deletionsSearched = 100

// nameDeleted adds the former names of deleted channels, as far as the history shows them.
func (a *API) nameDeleted(ctx context.Context, all []api.Subscription) {
	unnamed := map[string]*api.Subscription{}
	for i, s := range all {
		if s.Channel == "" {
			unnamed[s.ID] = &all[i]
		}
	}
	if len(unnamed) == 0 {
		return
	}
	revisions, err := a.cfg.Store.History(ctx, odb.HistoryQuery{Kind: "channel", Limit: deletionsSearched})
	if err != nil {
		return // the IDs still identify them
	}
	for _, r := range revisions {
		for _, e := range r.Changes {
			if s := unnamed[e.ID]; s != nil && e.Op == odb.Delete {
				s.FormerChannel, s.DeletedIn = e.Name, r.Revision
				delete(unnamed, e.ID)
			}
		}
	}
}

func (a *API) purgeSubscription(c *endpoint.Call) (any, error) {
	id := c.Param("id")
	for _, channel := range a.cfg.Snapshot().List("channel") {
		if channel.ID == id {
			c.About("channel", channel.Name)
		}
	}
	unreadable, err := c.QueryBool("unreadable")
	if err != nil {
		return nil, err
	}
	var n int64
	switch {
	case !unreadable:
		n, err = a.cfg.Topics.Purge(c.Context(), id)
	case a.cfg.Encrypted != nil:
		n, err = a.cfg.Encrypted.PurgeUnreadable(c.Context(), id)
	}
	if err == nil || n > 0 {
		c.Audit("subscription purged", "subscription", id, "messages", n)
	}
	return api.Purged{Messages: n}, err
}

func (a *API) moveSubscription(c *endpoint.Call) (any, error) {
	in, err := decode[api.MoveBacklog](c)
	if err != nil {
		return nil, err
	}
	id, channel := c.Param("id"), odb.CleanName(in.Channel)
	if err := odb.CheckName(channel); err != nil {
		return nil, odb.Faults{{Pointer: "/channel", Message: err.Error()}}.Err("move backlog", id)
	}
	mover, ok := a.cfg.Topics.(backlogMover)
	if !ok {
		return nil, endpoint.Reject(http.StatusBadRequest, api.CodeNotApplicable, "this node cannot move backlogs")
	}
	c.About("channel", channel)
	n, err := mover.Move(c.Context(), id, channel)
	if err == nil || n > 0 {
		c.Audit("backlog moved", "subscription", id, "channel", channel, "messages", n)
	}
	return api.MovedBacklog{Messages: n}, err
}

func (a *API) publish(c *endpoint.Call) (any, error) {
	in, err := decode[api.Publish](c)
	if err != nil {
		return nil, err
	}
	topic := c.Param("name")
	out, err := a.cfg.Topics.Publish(c.Context(), c.CID(), topic, in)
	if err != nil {
		return nil, publishProblem(service.AsError(err))
	}
	c.Audit("message published", "topic", topic, "id", out.ID, "duplicate", out.Duplicate)
	return out, nil
}

func publishProblem(e *service.Error) *api.Problem {
	switch e.Code {
	case service.CodeArguments:
		return endpoint.Reject(http.StatusUnprocessableEntity, api.CodeInvalid, "%s", e.Message)
	case topics.CodeNoSubscription:
		return endpoint.Reject(http.StatusNotFound, e.Code, "%s", e.Message)
	}
	return endpoint.Reject(e.HTTPStatus(), e.Code, "%s", e.Message)
}
