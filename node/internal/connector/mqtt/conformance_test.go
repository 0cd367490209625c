package mqtt_test

import (
	"context"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestConformance(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		if version == 3 { // the other tests cover what differs between the versions
			testkit.Needs(t, testkit.Chaos)
		}
		broker := testservers.Mosquitto(t, nil, "max_queued_messages 20000")
		sourcetest.Run(t, sourcetest.Driver{
			Full: testkit.In(testkit.Chaos), Server: broker, Order: sourcetest.ByKey, Single: true, UnstableIDs: true,
			NewQueue: func(_ *testing.T, env sourcetest.Env) sourcetest.Queue {
				return sourcetest.Queue{
					Connection: connection(env.Proxy(broker.Address()), version, spec{
						"timeout": env.Timeout("3s"), "mqtt": spec{"version": version, "keep_alive": env.Timeout("2s")},
					}),
					Channel: spec{"transport": "mqtt", "mqtt": spec{"topics": env.Name + "/#"}},
					Publish: func(ctx context.Context, messages []sourcetest.Message) error {
						return publishAll(ctx, broker, env.Name+"/", messages)
					},
				}
			},
		})
	})
}
