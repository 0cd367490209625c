package protocols_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/placementapi"
)

var hasPolled = regexp.MustCompile(`signalbox_consumer_settled_total{channel="poll",verdict="done"} [1-9]`)

const siteServices = `import { service } from "@signalbox/sdk";
export const accept = service({ name: "site.accept", handle(ctx, r: any) { ctx.publish("readings", r.values, { key: "plc" }); } });
export const send = service({ name: "site.send", handle(ctx, r) { if (!ctx.conn.http("uplink").post("/", { json: r }).ok) throw new Error("rejected"); } });`

const siteDefinitions = `
---
{kind: outgoing, name: uplink, spec: {type: http, url: "http://127.0.0.1:%d", allow: [127.0.0.1]}}
---
{kind: channel, name: send, spec: {transport: topic, topic: {name: readings}, service: site.send}}
---
`

// Three replicas poll a device while the uplink is down, and the polling node is stopped meanwhile.
func TestSiteBridgesAnOutage(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	var received sync.Map
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var values struct{ N int64 }
		if json.NewDecoder(r.Body).Decode(&values) == nil {
			received.Store(values.N, true)
		}
	}))
	t.Cleanup(server.Close)
	uplink := sourcetest.NewProxy(t, server.Listener.Addr().String())
	uplink.Stop()
	port, reads, _ := counter(t)
	fleet := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: kittest.Binary(t), Nodes: 3, ODB: "replicated"})
	first := nodetest.Node{API: fleet.Boxes[0].API, T: t}
	testkit.Eventually(t, "the ODB tolerates the loss of a node", func() bool {
		group, err := first.API.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return err == nil && group.Spare > 0
	})
	first.Deploy("site", siteServices)
	first.Apply(modbusConnection(port, ", ping_every: 0s") + fmt.Sprintf(siteDefinitions, uplink.Port) +
		modbusChannel(`every: 50ms, registers: {n: "input:0"}`, "service: site.accept"))
	testkit.Eventually(t, "readings wait", func() bool { return reads.Load() > 100 })

	stopped := 0
	for _, b := range fleet.Boxes {
		metrics, err := b.API.Metrics(t.Context())
		if err == nil && stopped == 0 && hasPolled.Match(metrics) {
			stopped, err = 1, b.Stop()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if stopped == 0 {
		t.Fatal("no node has processed a reading")
	}
	last := reads.Load() + 100
	testkit.Eventually(t, "another node polls", func() bool { return reads.Load() > last })
	uplink.Start()
	testkit.Succeeds(t, func() error {
		var missing []int64
		for n := int64(1); n <= last; n++ {
			if _, ok := received.Load(n); !ok {
				missing = append(missing, n)
			}
		}
		if len(missing) > 1 { // the stop can cancel a poll that the device has already counted
			return fmt.Errorf("the readings %v are missing", missing)
		}
		return nil
	})
}
