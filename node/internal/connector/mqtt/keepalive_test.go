package mqtt_test

import (
	"net"
	"strings"
	"testing"

	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
)

// shortKeepAlive is the lowest limit that Mosquitto 2.0 accepts. A connection's default is 30s.
const shortKeepAlive = "max_keepalive 10"

// The idle publisher must outlast a client that connects later and never pings.
func TestServerKeepAlive(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil, shortKeepAlive, "log_dest topic", "log_type notice")
	log := newFixture(t, broker.Port, 5, spec{"mqtt": spec{"version": 5, "keep_alive": "2s"}}).open(spec{"topics": "$SYS/broker/log/N"})
	newFixture(t, broker.Port, 5, spec{"ping_every": "0s"}).publish("plant/a", "1", nil)

	silent, err := net.Dial("tcp", broker.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	const connect = "\x10\x12\x00\x04MQTT\x04\x02\x00\x0a\x00\x06silent" // MQTT 3.1.1, with a keep-alive of 10 s
	if _, err := silent.Write([]byte(connect)); err != nil {
		t.Fatal(err)
	}
	for line := ""; !strings.Contains(line, "Client silent has exceeded timeout"); {
		if strings.Contains(line, "exceeded timeout") {
			t.Fatalf("the broker has dropped the publisher: %s", line)
		}
		d, err := log.tryNext()
		if err != nil {
			t.Fatal(err)
		}
		line = string(d.Body)
		log.settle(d, connector.Done)
	}
}
