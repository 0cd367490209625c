package topicadmin

import (
	"context"
	"errors"
	"net/http"

	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/endpoint"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

func (h Handlers) listSubscriptions(c *endpoint.Call, _ wire.None) (api.List[topicapi.Subscription], error) {
	all, err := h.Topics.Subscriptions(c.Context())
	topics.NameDeleted(c.Context(), c.Env.Store.History, all)
	for i, s := range all {
		snap := c.Env.Running()
		held := snap.CheckResumed("channel", s.Channel) != nil || snap.ChannelControls()[s.ID].Restored.Waits()
		all[i].Paused = s.State == topicapi.SubscriptionActive && s.Service != "" && held
	}
	return api.List[topicapi.Subscription]{Items: all}, err
}

// noteChannel makes a subscription's channel the subject of the audit entry, also of an invalid request.
func noteChannel(c *endpoint.Call) error {
	for _, channel := range c.Env.Running().List("channel") {
		if channel.ID == c.Param("id") {
			c.About("channel", channel.Name)
		}
	}
	return nil
}

func (h Handlers) purgeSubscription(c *endpoint.Call, in topicapi.PurgeSubscriptionInput) (topicapi.Purged, error) {
	remove := h.Topics.Purge
	if in.Unreadable {
		remove = h.Queues.PurgeUnreadable
	}
	n, err := remove(c.Context(), in.ID)
	if err == nil || n > 0 {
		c.Audit("subscription purged", "subscription", in.ID, "messages", n)
	}
	if err == nil && !in.Unreadable {
		err = errors.Join(h.recordPurge(c, in.ID, n), h.Release(context.WithoutCancel(c.Context()), in.ID))
	}
	return topicapi.Purged{Messages: n}, err
}

// recordPurge continues if the client disconnects, because the messages are already deleted.
func (h Handlers) recordPurge(c *endpoint.Call, id string, deleted int64) error {
	err := h.Purges.Add(context.WithoutCancel(c.Context()), id, purge.Purge{At: c.Env.Now().UTC(), By: c.Caller.Account})
	if err != nil {
		return odb.Errorf(odb.Unavailable, "purge subscription", id,
			"%d messages were deleted, but the message log may still list them as retrying; repeat the purge: %w", deleted, err)
	}
	return nil
}

func (h Handlers) moveSubscription(c *endpoint.Call, in topicapi.MoveSubscriptionInput) (topicapi.MovedBacklog, error) {
	id, channel := in.ID, odb.CleanName(in.Body.Channel)
	if err := odb.CheckName(channel); err != nil {
		return topicapi.MovedBacklog{}, odb.FaultAt("/channel", err).Err("move backlog", id)
	}
	c.About("channel", channel)
	n, err := h.Topics.Move(c.Context(), id, channel)
	if err == nil || n > 0 {
		c.Audit("backlog moved", "subscription", id, "channel", channel, "messages", n)
	}
	return topicapi.MovedBacklog{Messages: n}, err
}

func (h Handlers) publish(c *endpoint.Call, in wire.NameAndBody[topicapi.Publish]) (topicapi.Published, error) {
	topic := in.Name
	out, err := h.Topics.Publish(c.Context(), c.CID(), topic, in.Body)
	if err != nil {
		return topicapi.Published{}, publishProblem(service.AsError(err))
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
