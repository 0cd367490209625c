package admin_test

import (
	"context"

	"signalbox.internal/node/api"
	"signalbox.internal/odb"
)

// noTopics is a cluster without subscriptions. The routes are tested on whole nodes in package topics.
type noTopics struct{}

func (noTopics) Subscriptions(context.Context) ([]api.Subscription, error) {
	return []api.Subscription{}, nil
}

func (noTopics) Publish(_ context.Context, _, _ string, in api.Publish) (api.Published, error) {
	return api.Published{ID: in.ID}, nil
}

func (noTopics) Purge(_ context.Context, id string) (int64, error) {
	return 0, odb.Errorf(odb.NotFound, "purge subscription", id, "no subscription has this ID")
}
