package tests_test

import (
	"net"
	"net/http/httptest"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/nodetest"
)

// raftSnapshots returns the paths of the snapshots of all replicas.
func raftSnapshots(fleet *nodetest.Fleet) (paths []string) {
	for _, b := range fleet.Boxes {
		paths = append(paths, testkit.Glob(fleet.T, b.Dir, "replica/snapshots/*")...)
	}
	return paths
}

// The design of the MQTT guide forwards one reading per second. Earlier readings first fill the
// indexes, because a random key costs more in a large index. The measurement covers a flush of a
// replica's state. It restarts after a Raft snapshot, which the earlier readings can cause, but
// which occurs only about once an hour at this rate.
func TestWearOfReadings(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const earlier, measured = 10_000, 330
	if os.Geteuid() != 0 {
		testkit.Missing(t, "mounting loop devices needs root")
	}
	single := nodetest.FleetConfig{Nodes: 1, ODB: "sqlite:odb.sqlite", Disk: "4g", Metered: true}
	replicated := nodetest.FleetConfig{Nodes: 3, ODB: "replicated", Disk: "4g", Metered: true}
	var variants sync.WaitGroup // they mostly wait, so they run at once despite -parallel=1
	defer variants.Wait()
	for name, variant := range map[string]struct {
		fleet             nodetest.FleetConfig
		keep, deduplicate string
		maxGBPerDay       float64 // the target of 1 is missed, so these bounds detect regressions
	}{
		"sqlite":     {single, "some", "24h", 3.15},
		"replicated": {replicated, "some", "24h", 2.8},
		"lean":       {replicated, "failed", "0s", 1.8},
	} {
		broker := testservers.Mosquitto(t, nil)
		measure := func(t *testing.T) {
			api := &readingsAPI{t: t, last: map[string]int{}}
			server := httptest.NewServer(api)
			t.Cleanup(server.Close)
			fleet := startReadingsFleet(t, variant.fleet, broker.Port, server.Listener.Addr().(*net.TCPAddr).Port)
			c := connectMQTT(t, broker)
			defer c.Disconnect(0)
			first := nodetest.Node{API: fleet.Boxes[0].API, T: t}
			first.Apply(`{kind: channel, name: forward, spec: {transport: topic, service: uplink.forward, max_in_flight: 16,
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

			const settling = 40 // seconds in which the earlier readings or a snapshot are written
			var snapshots []string
			before, sent, tick := make([]int64, len(fleet.Boxes)), earlier, time.Tick(time.Second)
			for n := 0; n < settling+measured; n, sent = n+1, sent+1 {
				<-tick
				if now := raftSnapshots(fleet); !slices.Equal(now, snapshots) {
					snapshots, n = now, 0
				}
				if n == settling {
					for i, b := range fleet.Boxes {
						before[i] = b.BytesWritten()
					}
				}
				publishReading(t, c, sent)
			}
			api.await(sent)
			for i, b := range fleet.Boxes {
				perReading := float64(b.BytesWritten()-before[i]) / measured
				perDay := perReading * (24 * time.Hour).Seconds()
				testkit.Report(t, testkit.Measured("disk writes of "+b.Name, perDay/1e9, "GB/day").Under(variant.maxGBPerDay).Target(1))
				if perDay == 0 {
					t.Errorf("%s: no writes were counted", b.Name)
				}
			}
		}
		variants.Go(func() { t.Run(name, measure) })
	}
}
