package mqtt_test

import (
	"context"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/sourcetest"
)

func TestConformance(t *testing.T) {
	full := testkit.In(testkit.Chaos)
	bothVersions(t, func(t *testing.T, version int) { sourcetest.Run(t, driver(t, version, false, full)) })
}

func TestSharedConformance(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	sourcetest.Run(t, driver(t, 5, true, true))
}

func driver(t *testing.T, version int, shared, full bool) sourcetest.Driver {
	t.Helper()
	broker := testservers.Mosquitto(t, nil, "max_queued_messages 20000")
	return sourcetest.Driver{
		Full: full, Server: broker, Order: sourcetest.ByKey, Single: !shared, UnstableIDs: true,
		NewQueue: func(_ *testing.T, env sourcetest.Env) sourcetest.Queue {
			settings := spec{"topics": env.Name + "/#"}
			if shared {
				settings["shared_group"] = env.Name
			}
			return sourcetest.Queue{
				Connection: connection(env.Proxy(broker.Address()), version, spec{"timeout": "3s", "mqtt": spec{"version": version, "keep_alive": "2s"}}),
				Channel:    spec{"transport": "mqtt", "mqtt": settings},
				Publish: func(ctx context.Context, messages []sourcetest.Message) error {
					return publishAll(ctx, broker, env.Name+"/", messages)
				},
			}
		},
	}
}
