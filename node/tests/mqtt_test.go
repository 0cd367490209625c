package tests_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	paho "github.com/eclipse/paho.mqtt.golang"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/placementapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/serviceapi"
)

const sensorCount = 5

// readingsAPI is a REST API that checks the order of each sensor's readings, whose values count
// from 1. Only the latest reading may repeat.
type readingsAPI struct {
	t          *testing.T
	mu         sync.Mutex
	last       map[string]int
	received   int
	duplicates int
}

func (a *readingsAPI) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var reading struct {
		Sensor string
		Value  int
	}
	if r.Method != http.MethodPost || json.NewDecoder(r.Body).Decode(&reading) != nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	switch last := a.last[reading.Sensor]; reading.Value {
	case last:
		a.duplicates++
	case last + 1:
		a.received++
	default:
		a.t.Errorf("%s: reading %d follows reading %d", reading.Sensor, reading.Value, last)
	}
	a.last[reading.Sensor] = reading.Value
}

func (a *readingsAPI) counts() (received, duplicates int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.received, a.duplicates
}

// await waits until the API has so many readings, for as long as they keep arriving.
func (a *readingsAPI) await(want int) {
	a.t.Helper()
	for before, _ := a.counts(); before < want; before, _ = a.counts() {
		testkit.Eventually(a.t, fmt.Sprintf("the API has more than %d of %d readings", before, want), func() bool {
			now, _ := a.counts()
			return now > before
		})
	}
}

func connectMQTT(t *testing.T, broker *testservers.Server) paho.Client {
	t.Helper()
	c := paho.NewClient(paho.NewClientOptions().AddBroker("tcp://" + broker.Address()))
	if token := c.Connect(); token.Wait() && token.Error() != nil {
		t.Fatal(token.Error())
	}
	return c
}

// publishReading publishes reading number n, counted from 0 across all sensors. The first is
// retained, so that it arrives even if it precedes the subscription.
func publishReading(t *testing.T, c paho.Client, n int) {
	t.Helper()
	at := time.Date(2027, 1, 4, 8, 0, n, 0, time.UTC).Format(time.RFC3339)
	token := c.Publish(fmt.Sprint("field/sensor", n%sensorCount), 1, n == 0, fmt.Sprintf(`{"time":%q,"value":%d}`, at, n/sensorCount+1))
	if token.Wait(); token.Error() != nil {
		t.Error(token.Error())
	}
}

// startSensors publishes 20 readings per second. sent counts the confirmed ones.
func startSensors(t *testing.T, broker *testservers.Server, subscribed func()) (sent *atomic.Int64, stop func()) {
	t.Helper()
	c := connectMQTT(t, broker)
	sent = new(atomic.Int64)
	publish := func() {
		publishReading(t, c, int(sent.Load()))
		sent.Add(1)
	}
	publish()
	subscribed()
	every := 200 * time.Millisecond
	if testkit.In(testkit.Chaos) {
		every = 50 * time.Millisecond
	}
	done := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		defer c.Disconnect(1000)
		for tick := time.Tick(every); ; publish() {
			select {
			case <-done:
				return
			case <-tick:
			}
		}
	})
	stop = sync.OnceFunc(func() { close(done); running.Wait() })
	t.Cleanup(stop)
	return sent, stop
}

// settledOn returns how many messages the channel readings has finished on a node.
func settledOn(t *testing.T, b *nodetest.Box) int {
	t.Helper()
	text, err := b.API.Metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(`signalbox_consumer_settled_total{channel="readings",verdict="done"} (\d+)`).FindSubmatch(text)
	if match == nil {
		return 0
	}
	n, _ := strconv.Atoi(string(match[1]))
	return n
}

const pythonResponder = `
from signalbox import Context, service

@service("plant.respond")
def respond(ctx: Context, question: dict[str, int]) -> None:
    assert ctx.message and ctx.message.mqtt and ctx.message.mqtt.response_topic
    asked = ctx.message.mqtt
    ctx.conn.mqtt("broker").publish(asked.response_topic, data=asked.correlation_data, retain=True)

@service("plant.ask")
def ask(ctx: Context) -> None:
    ctx.conn.mqtt("broker").publish("ask", json={"n": 1}, response_topic="reply", correlation_data=b"\x00\xff", retain=True)
`

func TestMQTTFromPython(t *testing.T) {
	broker := testservers.Mosquitto(t, nil)
	t.Parallel()
	n := startWithPython(t, "plant", pythonResponder)
	n.Apply(fmt.Sprintf(`kind: outgoing
name: broker
spec: {type: mqtt, host: 127.0.0.1, port: %d, tls: {mode: none}, allow: [127.0.0.0/8]}
---
kind: channel
name: questions
spec: {transport: mqtt, connection: broker, mqtt: {topics: [ask]}, service: plant.respond}
`, broker.Port))
	kittest.WantInvoke(t, n.API, "plant.ask", "null", "null")
	var reply testkit.Buffer
	c := connectMQTT(t, broker)
	defer c.Disconnect(0)
	c.Subscribe("reply", 1, func(_ paho.Client, m paho.Message) { _, _ = reply.Write(m.Payload()) })
	testkit.Eventually(t, "the reply has the correlation data", func() bool { return reply.String() == "\x00\xff" })
}

// startReadingsFleet starts nodes that forward readings as the MQTT guide describes.
func startReadingsFleet(t *testing.T, config nodetest.FleetConfig, brokerPort, apiPort int) *nodetest.Fleet {
	t.Helper()
	config.Binary, config.Settings = kittest.Binary(t), map[string]string{"log_level": "info"}
	fleet := nodetest.NewFleet(t, config)
	first := fleet.Boxes[0].API
	testkit.Eventually(t, "the ODB tolerates the loss of a node", func() bool {
		group, err := first.Call(t.Context(), placementapi.ShowODBGroup, wire.None{})
		return config.ODB != "replicated" || err == nil && group.Spare > 0
	})
	const example, forwarding = "docs/reference/connections/mqtt.md", "docs/tasks/mqtt-forwarding.md"
	file := func(path, name string) string { return page(t, path, "cat > "+name+" <<'END'\n", "END\n") }
	code := api.NewPackage("readings", map[string][]byte{"main.ts": []byte(file(forwarding, "uplink.ts"))})
	if _, err := first.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{code}})); err != nil {
		t.Fatal(err)
	}
	connection, _, _ := strings.Cut(file(example, "sensors.yaml"), "---")
	yaml := strings.NewReplacer("1883", strconv.Itoa(brokerPort), "8080", strconv.Itoa(apiPort)).Replace(connection + "---\n" + file(forwarding, "readings.yaml"))
	if _, err := first.Call(t.Context(), projectapi.Apply, wire.WithBody(projectapi.ApplyRequest{Documents: []projectapi.Document{{Name: "readings.yaml", Text: yaml}}})); err != nil {
		t.Fatal(err)
	}
	return fleet
}

// Three nodes with a replicated ODB run the design of the MQTT guide. The API is down, for ten
// minutes in the chaos tier, and the consuming node is killed meanwhile. The broker has its
// default queue of 1,000 messages, which the long outage exceeds twelve times.
func TestReadingsSurviveOutageAndNodeLoss(t *testing.T) {
	testkit.NoRerun(t)
	broker := testservers.Mosquitto(t, nil)
	t.Parallel()
	outage, dsn := 4*time.Second, "" // a shared SQLite file; TestDrill covers topics on a replicated ODB
	if testkit.In(testkit.Chaos) {
		outage, dsn = 10*time.Minute, "replicated"
	}
	api := &readingsAPI{t: t, last: map[string]int{}}
	server := httptest.NewServer(api)
	t.Cleanup(server.Close)
	network := sourcetest.NewProxy(t, server.Listener.Addr().String())

	fleet := startReadingsFleet(t, nodetest.FleetConfig{Nodes: 3, ODB: dsn}, broker.Port, network.Port)
	sent, stop := startSensors(t, broker, func() { api.await(1) })
	api.await(2 * sensorCount)

	network.Stop()
	<-time.After(outage / 2) // the first half of the outage
	var victim *nodetest.Box
	for _, b := range fleet.Boxes {
		if victim == nil || settledOn(t, b) > settledOn(t, victim) {
			victim = b
		}
	}
	victim.Kill()
	<-time.After(outage / 2) // the second half of the outage
	testkit.Eventually(t, "another node consumes the readings", func() bool {
		return settledOn(t, fleet.Boxes[(victim.Index+1)%3])+settledOn(t, fleet.Boxes[(victim.Index+2)%3]) > 0
	})
	before, _ := api.counts()
	waiting, back := int(sent.Load())-before, time.Now()
	network.Start()
	api.await(before + waiting)
	caughtUp := time.Since(back)
	stop()
	api.await(int(sent.Load()))

	received, duplicates := api.counts()
	t.Logf("%d readings, %d duplicates; %d waited, and were delivered %s after the API returned", received, duplicates, waiting, caughtUp.Round(time.Second))
	failed, err := fleet.Boxes[(victim.Index+1)%3].API.Call(t.Context(), messageapi.ListMessages, messageapi.MessageQuery{Unresolved: true})
	if err != nil || len(failed.Items) > 0 {
		t.Errorf("unresolved messages: %+v, %v", failed.Items, err)
	}
}
