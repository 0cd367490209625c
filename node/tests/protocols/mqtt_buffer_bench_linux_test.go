package protocols_test

import (
	"os"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
)

// One of three replicas forwards an MQTT reading per second to an API, in batches of 10 s.
func TestWearOfBufferedMQTT(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "mounting loop devices needs root")
	}
	const settling, window = 35, 120 // seconds; the setup is written during the first
	boxes := replicatedFleet(t, nodetest.FleetConfig{Disk: "4g", Metered: true, Settings: map[string]string{"log_level": "info"}})
	s := newMQTTSite(t, boxes[0].API)
	s.subscribe("service: plant.send, readings: {batch: 10s}, nodes: " + boxes[0].Name)
	var before []int64
	for tick := time.Tick(time.Second); s.sent < settling+window; <-tick {
		if s.sent == settling {
			for _, b := range boxes {
				before = append(before, b.BytesWritten())
			}
		}
		s.publish(1)
	}
	for i, b := range boxes {
		perDay := float64(b.BytesWritten()-before[i]) / window * (24 * time.Hour).Seconds() / 1e9
		testkit.Report(t, testkit.Measured("disk writes of "+b.Name, perDay, "GB/day").Under(0.7))
		if i == 0 && perDay == 0 {
			t.Errorf("%s: no writes were counted", b.Name)
		}
	}
	s.awaitNumbers(0)
}
