package mqtt_test

import (
	"context"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/service"
)

// The message outlasts the keep-alive interval and several health checks too.
func TestSlowLinks(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		t.Helper()
		connectortest.CheckSlowLinks(t, func(ctx context.Context, t *testing.T, link connectortest.SlowLink) *service.Error {
			t.Helper()
			settings := spec{"timeout": connectortest.SlowTimeout, "ping_every": "1s", "mqtt": spec{"version": version, "keep_alive": "2s"}}
			f := newFixture(t, link.Port(t, testservers.Mosquitto(t, nil).Address()), version, settings)
			_, err := f.Do(ctx, "mqtt.publish", `{"connection":"broker","topic":"a","qos":1,"text":"`+strings.Repeat("x", connectortest.SlowPayload)+`"}`)
			return err
		})
	})
}
