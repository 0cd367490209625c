package admin_test

import (
	"context"
	"testing"

	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/storage/purge"
	"signalbox.internal/odb"
)

// noTopics is a cluster without subscriptions. The routes are tested on whole nodes in package topics.
type noTopics struct{ NoTopicsInterfaces }

func (noTopics) Subscriptions(context.Context) ([]api.Subscription, error) {
	return []api.Subscription{}, nil
}

func (noTopics) Publish(_ context.Context, _, _ string, in api.Publish) (api.Published, error) {
	return api.Published{ID: in.ID}, nil
}

func (noTopics) Purge(_ context.Context, id string) (int64, error) {
	return 0, odb.Errorf(odb.NotFound, "purge subscription", id, "no subscription has this ID")
}

func (noTopics) PurgeUnreadable(context.Context, string) (int64, error) { return 0, nil }

func (noTopics) Move(context.Context, string, string) (int64, error) { return 0, nil }

func topicCalls(t *testing.T, c *client.Client) {
	t.Helper()
	must2(c.Subscriptions(t.Context()))(t)
	must2(c.Publish(t.Context(), "orders", client.Publish{Body: []byte("1")}))(t)
	must2(c.MoveSubscription(t.Context(), "orphaned", "orders"))(t)
	if _, err := c.PurgeSubscription(t.Context(), "unknown"); err == nil {
		t.Error("an unknown subscription was purged")
	}
}

func (noTopics) Add(context.Context, string, purge.Purge) error { return nil }
