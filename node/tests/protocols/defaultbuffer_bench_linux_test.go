package protocols_test

import (
	"os"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// A node forwards one reading per second, first with the memory buffer and then with the default. The
// difference is what the buffer writes.
func TestWearOfDefaultBuffers(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	if os.Geteuid() != 0 {
		testkit.Missing(t, "mounting loop devices needs root")
	}
	var variants sync.WaitGroup // they mostly wait, so they run at once despite -parallel=1
	defer variants.Wait()
	for name, measure := range map[string]func(*testing.T, *nodetest.Box){"Modbus": measureModbusBuffer, "MQTT": measureMQTTBuffer} {
		variants.Go(func() {
			t.Run(name, func(t *testing.T) {
				config := nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 1, ODB: "sqlite:odb.sqlite", Disk: "4g", Metered: true, Settings: map[string]string{"log_level": "info"}}
				measure(t, nodetest.NewFleet(t, config).Boxes[0])
			})
		})
	}
}

func measureModbusBuffer(t *testing.T, box *nodetest.Box) {
	s := newBufferedSite(t, box.API)
	s.uplink.Start()
	reportBufferWear(t, box, func(settings string) { s.poll("1s", "service: site.send"+settings) }, func() {})
	s.awaitAll(1)
}

func measureMQTTBuffer(t *testing.T, box *nodetest.Box) {
	s := newMQTTSite(t, box.API)
	reportBufferWear(t, box, func(settings string) { s.subscribe("service: plant.send" + settings) }, func() { s.publish(1) })
	s.awaitNumbers(0)
}

// reportBufferWear defines the channel with further settings, and calls everySecond while it measures.
func reportBufferWear(t *testing.T, box *nodetest.Box, define func(settings string), everySecond func()) {
	t.Helper()
	const settling, window = 35, 120 // seconds; the setup is written during the first
	writesPerDay := func(settings string) float64 {
		define(settings)
		var before int64
		tick := time.Tick(time.Second)
		for second := range settling + window {
			if second == settling {
				before = box.BytesWritten()
			}
			everySecond()
			<-tick
		}
		return float64(box.BytesWritten()-before) / window * (24 * time.Hour).Seconds() / 1e9
	}
	without := writesPerDay(", readings: {buffer: memory}")
	total := writesPerDay("")
	t.Logf("the node writes %.2f GB/day with the buffer, and %.2f without", total, without)
	testkit.Report(t, testkit.Measured("disk writes of the default buffer", total-without, "GB/day").Under(0.7))
	if total <= without {
		t.Error("no writes of the buffer were counted")
	}
}
