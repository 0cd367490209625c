package components_test

import (
	"context"
	"fmt"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/topicapi"
)

func TestTopicConformance(t *testing.T) {
	t.Setenv(sourcetest.ProgramVariable, "") // the one driver whose nodes run under the race detector
	sourcetest.Run(t, sourcetest.Driver{
		Full: testkit.In(testkit.Chaos), Order: sourcetest.ByKeyAcrossNodes, Single: true,
		NoMalformed:     true, // only valid JSON can be published
		NothingToForget: "the subscription and its messages are in the ODB",
		NewQueue: func(_ *testing.T, env sourcetest.Env) sourcetest.Queue {
			return sourcetest.Queue{
				Channel: sourcetest.Spec{"transport": "topic", "topic": sourcetest.Spec{"name": env.Name}},
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					for _, m := range messages {
						if _, err := env.API().Call(ctx, topicapi.PublishOp, wire.WithNameAndBody(env.Name, topicapi.Publish{Body: m.Body, ID: m.ID, Key: m.Key})); err != nil {
							return err
						}
					}
					return nil
				},
				Remaining: func(ctx context.Context) (int, error) {
					s, err := subscription(ctx, env.API(), env.Name)
					return int(s.Depth), err
				},
			}
		},
	})
}

func subscription(ctx context.Context, api *client.Client, channel string) (topicapi.Subscription, error) {
	all, err := api.List(ctx, topicapi.ListSubscriptions, wire.None{})
	if err != nil {
		return topicapi.Subscription{}, err
	}
	for _, s := range all {
		if s.Channel == channel {
			return s, nil
		}
	}
	return topicapi.Subscription{}, fmt.Errorf("%s is not among the subscriptions %+v", channel, all)
}
