package mqtt_test

import (
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
)

func TestExactClientID(t *testing.T) {
	t.Parallel()
	server := testservers.Mosquitto(t, map[string]string{"acl": "pattern readwrite devices/%c\n"}, "acl_file DIR/acl")
	with := func(suffix string) *fixture {
		return newFixture(t, server.Port, 5, spec{"mqtt": spec{"client_id": "pump7", "client_id_suffix": suffix}})
	}
	with("random").Refused("mqtt.publish", `{"connection":"broker","topic":"devices/pump7","text":"a","qos":1}`, "outgoing_failed", "")
	with("node").publish("devices/pump7-node-1", "a", spec{"qos": 1})
	f := with("none")
	f.publish("devices/pump7", "a", spec{"qos": 1})
	if _, err := f.tryOpen(spec{"topics": []string{"devices/pump7"}, "client_id": "pump7"}); err == nil || !strings.Contains(err.Error(), "would discard the channel's session") {
		t.Errorf("a channel with the same ID got the error %v", err)
	}
}
