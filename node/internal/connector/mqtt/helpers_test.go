package mqtt_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	paho "github.com/eclipse/paho.mqtt.golang"
	"github.com/prometheus/client_golang/prometheus"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/mqtt"
	"signalbox.internal/node/internal/connector/sourcetest"
	"signalbox.internal/odb"
)

type spec = sourcetest.Spec

func TestMain(m *testing.M) { sourcetest.Main(m) }

func connection(port, version int, extra spec) spec {
	s := spec{
		"type": "mqtt", "host": "127.0.0.1", "port": port, "allow": "127.0.0.0/8", "tls": spec{"mode": "none"},
		"mqtt": spec{"version": version},
	}
	maps.Copy(s, extra)
	return s
}

// bothVersions runs a test in parallel for MQTT 3.1.1 and 5.
func bothVersions(t *testing.T, test func(t *testing.T, version int)) {
	t.Helper()
	t.Parallel()
	for _, version := range []int{3, 5} {
		t.Run(fmt.Sprint("v", version), func(t *testing.T) {
			t.Parallel()
			test(t, version)
		})
	}
}

// fixture is a connection called broker, and the state of one channel.
type fixture struct {
	*connectortest.Box
	t       *testing.T
	metrics *prometheus.Registry
	cursor  cursor
	state   connectortest.ChannelState

	settings spec            // of the channel, in addition to mqtt
	buffers  *readings.Store // can be nil
}

func newFixture(t *testing.T, port, version int, extra spec) *fixture {
	t.Helper()
	return newFixtureWith(t, port, version, extra, nil)
}

func newFixtureWith(t *testing.T, port, version int, extra spec, secrets connectortest.Vault) *fixture {
	t.Helper()
	f := &fixture{t: t, metrics: prometheus.NewRegistry()}
	f.Box = connectortest.New(t, mqtt.New(f.metrics))
	maps.Copy(f.Vault, secrets)
	f.Put(connectortest.Specs{"broker": encode(t, connection(port, version, extra))})
	return f
}

func encode(t testing.TB, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func (f *fixture) publish(topic, text string, extra spec) {
	f.t.Helper()
	args := spec{"connection": "broker", "topic": topic, "text": text}
	maps.Copy(args, extra)
	f.Must("mqtt.publish", encode(f.t, args))
}

type cursor struct {
	mu      sync.Mutex
	entries map[string][]byte
}

func (c *cursor) Load(context.Context) (map[string][]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries, nil
}

func (c *cursor) Save(_ context.Context, entries map[string][]byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries = entries
	return nil
}

type source struct {
	connector.Source
	t      *testing.T
	close  func()
	buffer *readings.Buffer
	filled chan struct{} // closed when Fill has returned
}

// tryOpen starts the channel with the given mqtt settings.
func (f *fixture) tryOpen(settings spec) (*source, error) {
	f.t.Helper()
	return f.tryOpenWith(&f.cursor, settings)
}

func (f *fixture) tryOpenWith(c connector.Cursor, settings spec) (*source, error) {
	f.t.Helper()
	all := spec{"transport": "mqtt", "connection": "broker", "service": "s", "max_body": "1KiB", "mqtt": settings, "readings": spec{"buffer": "memory"}}
	maps.Copy(all, f.settings)
	decoded, err := odb.Decode("channel", []byte(encode(f.t, all)))
	if err != nil {
		f.t.Fatal(err)
	}
	channel := odb.Named[*odb.ChannelSpec]{Definition: odb.Definition{ID: "id1", Name: "sensors"}, S: decoded.(*odb.ChannelSpec)}
	subscription := f.state.Subscription(channel)
	subscription.Exclusive, subscription.Cursor = true, c
	var buffer *readings.Buffer
	if f.buffers != nil {
		buffer = f.buffers.Buffer(channel)
	}
	subscription.Buffer = buffer
	s, release, err := f.Receive(f.t.Context(), subscription)
	if err != nil {
		return nil, err
	}
	closeOnce := sync.OnceFunc(func() {
		if err := s.Close(); err != nil {
			f.t.Error(err)
		}
		release()
	})
	f.t.Cleanup(closeOnce)
	return &source{Source: s, t: f.t, close: closeOnce, buffer: buffer}, nil
}

func (f *fixture) open(settings spec) *source {
	f.t.Helper()
	s, err := f.tryOpen(settings)
	if err != nil {
		f.t.Fatal(err)
	}
	return s
}

func (f *fixture) dropped(reason string) int {
	f.t.Helper()
	families, err := f.metrics.Gather()
	if err != nil {
		f.t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if m.GetLabel()[1].GetValue() == reason {
				return int(m.GetCounter().GetValue())
			}
		}
	}
	return 0
}

func (s *source) tryNext() (*connector.Delivery, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	return s.Next(ctx)
}

// next returns the next delivery, which must have the given body.
func (s *source) next(body string) *connector.Delivery {
	s.t.Helper()
	d, err := s.tryNext()
	if err != nil {
		s.t.Fatalf("waiting for %.40q: %v", body, err)
	}
	if string(d.Body) != body {
		s.t.Fatalf("received %.40q on %s, want %.40q", d.Body, d.Key, body)
	}
	return d
}

func (s *source) settle(d *connector.Delivery, v connector.Verdict) {
	s.t.Helper()
	if err := d.Settle(s.t.Context(), v, nil); err != nil {
		s.t.Fatal(err)
	}
}

// consume receives and acknowledges exactly these messages.
func (s *source) consume(bodies ...string) {
	s.t.Helper()
	for _, body := range bodies {
		s.settle(s.next(body), connector.Done)
	}
}

func (s *source) problems() string {
	return fmt.Sprint(s.Source.(connector.Inspector).Inspect(s.t.Context()))
}

func (s *source) awaitBacklog(want int64) {
	s.t.Helper()
	testkit.Succeeds(s.t, func() error {
		b, err := s.Source.(connector.Measurer).Backlog(s.t.Context())
		if err == nil && b.Messages != want {
			err = fmt.Errorf("the backlog is %d, want %d", b.Messages, want)
		}
		return err
	})
}

func wantError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("the error is %v, want one with %q", err, part)
		}
	}
}

// publishLarge publishes head and then padding times "x", with QoS 1. It streams the packet, because
// each copy of a large payload is slow under the race detector.
func publishLarge(t *testing.T, broker *testservers.Server, topic, head string, padding int) {
	t.Helper()
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", broker.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	const connect = "\x10\x0c\x00\x04MQTT\x04\x02\x00\x00\x00\x00" // 3.1.1, clean session, no client ID
	start := fmt.Sprintf("\x00%c%s\x00\x01%s", len(topic), topic, head)
	packet := net.Buffers{binary.AppendUvarint([]byte(connect+"\x32"), uint64(len(start)+padding)), []byte(start)}
	for chunk := bytes.Repeat([]byte("x"), 64<<10); padding > 0; padding -= len(chunk) {
		packet = append(packet, chunk[:min(padding, len(chunk))])
	}
	if _, err := packet.WriteTo(conn); err != nil {
		t.Fatal(err)
	}
	const want = "\x20\x02\x00\x00" + "\x40\x02\x00\x01" // CONNACK, PUBACK
	got := make([]byte, len(want))
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != want {
		t.Fatalf("the broker responded with %q, %v", got, err)
	}
}

// publishAll publishes with QoS 1 through an independent client.
func publishAll(ctx context.Context, broker *testservers.Server, prefix string, messages []sourcetest.Message) error {
	c := paho.NewClient(paho.NewClientOptions().AddBroker("tcp://" + broker.Address()).SetProtocolVersion(4).SetAutoReconnect(false))
	wait := func(token paho.Token) error {
		select {
		case <-token.Done():
			return token.Error()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := wait(c.Connect()); err != nil {
		return err
	}
	defer c.Disconnect(1000)
	for _, m := range messages {
		if err := wait(c.Publish(prefix+m.Key, 1, false, m.Body)); err != nil {
			return err
		}
	}
	return nil
}
