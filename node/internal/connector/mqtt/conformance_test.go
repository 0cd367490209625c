package mqtt_test

import (
	"context"
	"testing"

	paho "github.com/eclipse/paho.mqtt.golang"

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
					Channel: spec{ // the suite expects another node to get what a killed one has not processed
						"transport": "mqtt", "mqtt": spec{"topics": env.Name + "/#", "client_id": env.Name}, "readings": spec{"buffer": "memory"},
					},
					Forget: func(context.Context) error { return discardSession(broker, env.Name) },
					Publish: func(ctx context.Context, messages []sourcetest.Message) error {
						return publishAll(ctx, broker, env.Name+"/", messages)
					},
				}
			},
		})
	})
}

// discardSession ends a client's persistent session by logging in with a clean one.
func discardSession(broker *testservers.Server, clientID string) error {
	c := paho.NewClient(paho.NewClientOptions().AddBroker("tcp://" + broker.Address()).SetClientID(clientID).SetProtocolVersion(4).SetAutoReconnect(false))
	login := c.Connect()
	login.Wait()
	c.Disconnect(1000)
	return login.Error()
}
