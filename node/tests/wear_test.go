package tests_test

import (
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/nodetest"
)

var writeBytes = regexp.MustCompile(`(?m)^write_bytes: (\d+)`)

// bytesWritten returns how many bytes a node has caused to be written to storage.
func bytesWritten(t *testing.T, b *nodetest.Box) float64 {
	t.Helper()
	nodes, err := b.API.Nodes(t.Context())
	i := slices.IndexFunc(nodes, func(n client.Node) bool { return n.Name == b.Name })
	if i < 0 {
		t.Fatalf("%s does not list itself: %v", b.Name, err)
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", nodes[i].PID))
	match := writeBytes.FindSubmatch(text)
	if match == nil {
		t.Fatalf("read the I/O counters of %s: %v", b.Name, err)
	}
	n, _ := strconv.ParseFloat(string(match[1]), 64)
	return n
}

// The design of the MQTT guide forwards one reading per second. Earlier readings first fill the
// indexes, because a random key costs more in a large index. The measurement covers a flush of a
// replica's state.
func TestWearOfReadings(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const earlier, measured = 10_000, 330
	replicated := nodetest.FleetConfig{Nodes: 3, ODB: "replicated"}
	for name, variant := range map[string]struct {
		fleet             nodetest.FleetConfig
		keep, deduplicate string
		maxGBPerDay       float64 // the target of 1 is missed, so these bounds detect regressions
	}{
		"sqlite":     {nodetest.FleetConfig{Nodes: 1}, "some", "24h", 2.75},
		"replicated": {replicated, "some", "24h", 2.35},
		"lean":       {replicated, "failed", "0s", 1.22},
	} {
		t.Run(name, func(t *testing.T) {
			broker := testservers.Mosquitto(t, nil)
			t.Parallel()
			api := &readingsAPI{t: t, last: map[string]int{}}
			server := httptest.NewServer(api)
			t.Cleanup(server.Close)
			fleet := startReadingsFleet(t, variant.fleet, broker.Port, server.Listener.Addr().(*net.TCPAddr).Port)
			c := connectMQTT(t, broker)
			defer c.Disconnect(0)
			first := nodetest.Node{API: fleet.Boxes[0].API, T: t}
			first.Apply(`{kind: channel, name: forward, spec: {transport: topic, service: readings.forward, max_in_flight: 16,
  topic: {name: readings, deduplicate: ` + variant.deduplicate + `}}}`)
			keep := func(value string) {
				first.Apply("{kind: monitoring, name: main, spec: {messages: {keep: " + value + "}}}")
			}
			keep("all")
			for n := range earlier {
				if publishReading(t, c, n); n%200 == 0 {
					api.await(n + 1)
				}
			}
			api.await(earlier)
			keep(variant.keep)

			var before []float64
			tick := time.Tick(time.Second)
			const settling = 40 // seconds in which the earlier readings are written
			for n := range settling + measured {
				if <-tick; n == settling {
					for _, b := range fleet.Boxes {
						before = append(before, bytesWritten(t, b))
					}
				}
				publishReading(t, c, earlier+n)
			}
			api.await(earlier + settling + measured)
			for i, b := range fleet.Boxes {
				perReading := (bytesWritten(t, b) - before[i]) / measured
				perDay := perReading * (24 * time.Hour).Seconds()
				t.Logf("%s writes %.1f kB per reading, %.2f GB per day", b.Name, perReading/1e3, perDay/1e9)
				if perDay == 0 || perDay >= variant.maxGBPerDay*1e9 {
					t.Errorf("%s: want less than %.2f GB per day, on a file system that counts writes", b.Name, variant.maxGBPerDay)
				}
			}
		})
	}
}
