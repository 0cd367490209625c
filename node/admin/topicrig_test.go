package admin_test

import (
	"context"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

// noTopics is a cluster without subscriptions. The routes are tested on whole nodes in package topics.
type noTopics struct{ NoTopicsInterfaces }

func (noTopics) Subscriptions(context.Context) ([]topicapi.Subscription, error) {
	return []topicapi.Subscription{}, nil
}

func (noTopics) Publish(_ context.Context, _, _ string, in topicapi.Publish) (topicapi.Published, error) {
	return topicapi.Published{ID: in.ID}, nil
}

func (noTopics) Purge(_ context.Context, id string) (int64, error) {
	return 0, odb.Errorf(odb.NotFound, "purge subscription", id, "no subscription has this ID")
}

func (noTopics) PurgeUnreadable(context.Context, string) (int64, error) { return 0, nil }

func (noTopics) Move(context.Context, string, string) (int64, error) { return 0, nil }

func topicCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.List(t.Context(), topicapi.ListSubscriptions, wire.None{}))(t)
	must2(c.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("orders", topicapi.Publish{Body: []byte("1")})))(t)
	must2(c.Call(t.Context(), topicapi.MoveSubscription, topicapi.MoveSubscriptionInput{ID: "orphaned", Body: topicapi.MoveBacklog{Channel: "orders"}}))(t)
	if _, err := c.Call(t.Context(), topicapi.PurgeSubscription, topicapi.PurgeSubscriptionInput{ID: "unknown"}); err == nil {
		t.Error("an unknown subscription was purged")
	}
}

func (noTopics) Add(context.Context, string, purge.Purge) error { return nil }
