package protocols_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	paho "github.com/eclipse/paho.mqtt.golang"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/healthapi"
)

const mqttServices = `import { service } from "@signalbox/sdk";
const numbers = (input: any): number[] => (input.readings ? input.readings.map((one: any) => one.json.n) : [input.n]);
export const accept = service({ name: "plant.accept", handle(ctx, input: any) { ctx.publish("plant", input, { key: "sensor" }); } });
export const send = service({ name: "plant.send", handle(ctx, input: any) { if (!ctx.conn.http("uplink").post("/", { json: numbers(input) }).ok) throw new Error("rejected"); } });`

// mqttSite is Mosquitto with its default limits, a sensor that counts from 1, and a receiver behind an uplink.
type mqttSite struct {
	bufferedSite
	sensor  paho.Client
	sent    int
	numbers []int // that the receiver has got; guarded by mu
}

func newMQTTSite(t *testing.T, admin *client.Client) *mqttSite {
	t.Helper()
	testkit.NoRerun(t)
	s := &mqttSite{bufferedSite: bufferedSite{t: t, admin: &nodetest.Node{API: admin, T: t}}}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var numbers []int
		s.mu.Lock()
		defer s.mu.Unlock()
		if json.NewDecoder(r.Body).Decode(&numbers) == nil {
			s.numbers = append(s.numbers, numbers...)
		}
	}))
	t.Cleanup(server.Close)
	s.uplink = sourcetest.NewProxy(t, server.Listener.Addr().String())
	broker := testservers.Mosquitto(t, nil)
	s.sensor = paho.NewClient(paho.NewClientOptions().AddBroker("tcp://" + broker.Address()))
	s.wait(s.sensor.Connect())
	t.Cleanup(func() { s.sensor.Disconnect(0) })
	s.admin.Deploy("plant", mqttServices)
	s.admin.Apply(fmt.Sprintf(`{kind: outgoing, name: broker, spec: {type: mqtt, host: 127.0.0.1, port: %d, tls: {mode: none}, allow: [127.0.0.1]}}`, broker.Port))
	s.disableBreaker()
	return s
}

func (s *mqttSite) wait(token paho.Token) {
	s.t.Helper()
	token.Wait()
	s.must(nil, token.Error())
}

// subscribe applies the channel, and waits until it is up with the buffer that its settings name.
func (s *mqttSite) subscribe(settings string) {
	s.t.Helper()
	s.define(settings)
	s.awaitStatus(func(c channelapi.ChannelSummary) bool {
		return c.State == channelapi.ChannelUp && c.Buffered != strings.Contains(settings, "memory")
	})
}

func (s *mqttSite) define(settings string) {
	s.t.Helper()
	s.admin.Apply(`{kind: channel, name: sensors, spec: {transport: mqtt, connection: broker, mqtt: {topics: ["plant/#"]}, body: json, ` + settings + `}}`)
}

func (s *mqttSite) awaitStatus(holds func(channelapi.ChannelSummary) bool) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		all, err := s.admin.API.Call(s.t.Context(), channelapi.ListConsumers, wire.None{})
		if slices.ContainsFunc(all.Channels, func(c channelapi.ChannelSummary) bool { return c.Transport == "mqtt" && holds(c) }) {
			return nil
		}
		return fmt.Errorf("got %+v: %w", all.Channels, err)
	})
}

// awaitBuffered waits until the buffers hold a number of messages.
func (s *mqttSite) awaitBuffered(count int) {
	s.t.Helper()
	s.awaitStatus(func(c channelapi.ChannelSummary) bool {
		return c.Buffered && c.Backlog != nil && c.Backlog.Messages == int64(count)
	})
}

// publish sends readings. The first one is retained, so that it arrives even if it precedes the subscription.
func (s *mqttSite) publish(count int) {
	s.t.Helper()
	for range count {
		s.sent++
		s.wait(s.sensor.Publish("plant/sensor", 1, s.sent == 1, fmt.Sprintf(`{"n":%d}`, s.sent)))
	}
}

// awaitNumbers requires every reading in order, for as long as they keep arriving. repeats is how many may arrive twice.
func (s *mqttSite) awaitNumbers(repeats int) {
	s.t.Helper()
	var got []int
	for len(got) == 0 || got[len(got)-1] < s.sent {
		before := len(got)
		testkit.Succeeds(s.t, func() error {
			s.mu.Lock()
			got = s.numbers
			s.mu.Unlock()
			if len(got) > before {
				return nil
			}
			all, err := s.admin.API.Call(s.t.Context(), channelapi.ListConsumers, wire.None{})
			text, _ := json.Marshal(all)
			return fmt.Errorf("the receiver has %d of %d readings; the channels are %s: %w", before, s.sent, text, err)
		})
	}
	last := 0
	for _, n := range got {
		if n <= last {
			repeats--
		}
		if n > last+1 || repeats < 0 {
			s.t.Fatalf("reading %d follows %d", n, last)
		}
		last = max(last, n)
	}
}

// The outage exceeds the queue of the broker, which has Mosquitto's default limit.
func TestMQTTOutlastsAnOutageByDefault(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, _ := startNode(t)
	s := newMQTTSite(t, n.API)
	s.subscribe("service: plant.send")
	s.uplink.Stop()
	s.publish(1500)
	s.awaitBuffered(1500)
	s.uplink.Start()
	s.awaitNumbers(0)
}

// The session and the order outlast each change, with messages at the broker and in the buffer.
func TestMQTTBufferIsTurnedOnAndOff(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dir := testkit.DataDir(t)
	n, _ := startNodeIn(t, dir)
	s := newMQTTSite(t, n.API)
	const unbuffered = "service: plant.send, readings: {buffer: memory}"
	s.subscribe(unbuffered)
	s.publish(1)
	s.awaitNumbers(0)

	s.uplink.Stop()
	s.publish(120)
	s.define("service: plant.send")
	s.awaitBuffered(120)
	s.must(nil, n.Stop())
	s.publish(10)
	s.admin, _ = startNodeIn(t, dir)
	s.define(unbuffered)
	s.publish(10)
	s.awaitBuffered(140)
	s.uplink.Start()
	s.awaitStatus(func(c channelapi.ChannelSummary) bool {
		s.publish(1)
		return !c.Buffered && c.State == channelapi.ChannelUp
	})
	s.publish(1)
	s.awaitNumbers(0)
}

// A paused channel fills its buffer. After a rename, its dead letter and its backlog are unchanged.
func TestFullMQTTBufferRaisesAnAlert(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n, r := startNode(t)
	s := newMQTTSite(t, n.API)
	r.failing.Store(true)
	s.subscribe("service: record, attempts: 1, pause_after: 1, readings: {max_size: 1KiB}")
	s.publish(15)
	dead := unresolved(t, n, 1)[0]
	if f := s.awaitFinding(healthapi.ConditionReadingsDegraded, "buffer is full"); !f.Cause.Is(base.CauseBufferFull) || f.NoAlert {
		t.Errorf("got %+v, want an alert with the cause buffer_full", f)
	}
	d, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: "sensors"})
	s.must(nil, err)
	s.must(n.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: "renamed"}))
	r.failing.Store(false)
	resend(t, n, dead, "done")
	got := r.await(t, `{"n":15}`)
	for i, input := range got {
		if want := fmt.Sprintf(`{"n":%d}`, i+1); !strings.Contains(input, want) {
			t.Fatalf("got %q, want %s at position %d", got, want, i)
		}
	}
}

// Two channels publish to a topic, which needs the quorum. The one with a buffer loses nothing, although
// its node is killed meanwhile. The other one reports the period.
func TestMQTTReadingsOutlastALostQuorum(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	outage, perSecond := 15, 80
	if testkit.In(testkit.Chaos) {
		outage, perSecond = 300, 10
	}
	boxes := replicatedFleet(t, nodetest.FleetConfig{})
	s := newMQTTSite(t, boxes[0].API)
	named := "service: plant.accept, nodes: " + boxes[0].Name
	s.admin.Apply(`{kind: channel, name: send, spec: {transport: topic, topic: {name: plant}, service: plant.send}}`)
	s.subscribe(named + ", readings: {batch: 200ms}")
	s.admin.Deploy("other", `import { service } from "@signalbox/sdk";
export const accept = service({ name: "other.accept", handle(ctx, input: any) { if (input.n < 3) ctx.publish("plant", { readings: [] }); } });`)
	s.admin.Apply(`{kind: channel, name: unbuffered, spec: {transport: mqtt, connection: broker, mqtt: {topics: ["plant/#"]}, service: other.accept, readings: {buffer: memory}, nodes: ` + boxes[0].Name + `}}`)
	s.publish(1)
	s.awaitNumbers(0)
	s.awaitStatus(func(c channelapi.ChannelSummary) bool { return c.Channel == "unbuffered" && !c.LastMessage.IsZero() })

	boxes[1].Freeze()
	boxes[2].Freeze()
	lost := time.Now()
	for tick := time.Tick(time.Second); s.sent <= outage*perSecond; <-tick {
		s.publish(perSecond)
	}
	boxes[0].Kill()
	boxes[0].Start()
	s.publish(perSecond)
	boxes[1].Thaw()
	boxes[2].Thaw()
	s.admin.API = boxes[1].API
	s.awaitNumbers(perSecond) // the batch that was being published at the kill

	gap := s.awaitFinding(healthapi.ConditionReadingsLost, "stayed full")
	if gap.Name != "unbuffered" || !gap.Cause.Is(base.CausePossibleGap) || gap.Since.Sub(lost).Abs() > 15*time.Second {
		t.Errorf("got %+v, want a possible gap of the unbuffered channel from %s", gap, lost)
	}
}
