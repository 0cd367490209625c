package mqtt_test

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/connector/sourcetest"
)

// useBuffer gives the fixture's channel the default buffer.
func (f *fixture) useBuffer(maxSize string) {
	f.settings = spec{"readings": spec{"max_size": maxSize}}
	buffers := readings.NewStore(testkit.DataDir(f.t), time.Now, slog.New(slog.DiscardHandler))
	f.buffers = buffers
	f.t.Cleanup(func() {
		ended, cancel := context.WithCancel(context.Background())
		cancel()
		buffers.Run(ended) // closes the files
	})
}

// fill opens the channel and fills its buffer until the result is closed. The result reads that buffer.
func (f *fixture) fill() *source {
	f.t.Helper()
	return f.fillFrom(plant)
}

// fillFrom is fill with other mqtt settings.
func (f *fixture) fillFrom(settings spec) *source {
	f.t.Helper()
	s := f.open(settings)
	ctx, cancel := context.WithCancel(f.t.Context())
	filled := make(chan struct{})
	go func() {
		defer close(filled)
		_ = s.Source.(interface{ Fill(context.Context) error }).Fill(ctx) // the tests check what arrives
	}()
	reader := s.buffer.Reader(nil)
	stop := sync.OnceFunc(func() {
		cancel()
		<-filled
		s.close()
		_ = reader.Close()
	})
	f.t.Cleanup(stop)
	return &source{Source: reader, t: f.t, close: stop, buffer: s.buffer, filled: filled}
}

func (f *fixture) awaitBuffered(want int64) {
	f.t.Helper()
	testkit.Succeeds(f.t, func() error {
		if got := f.buffers.Status("id1").Waiting; got != want {
			return fmt.Errorf("the buffer has %d messages, want %d", got, want)
		}
		return nil
	})
}

// publishNumbers returns the payloads, which count from 0.
func publishNumbers(t *testing.T, broker *testservers.Server, count int) (bodies []string) {
	t.Helper()
	var messages []sourcetest.Message
	for n := range count {
		bodies = append(bodies, strconv.Itoa(n))
		messages = append(messages, sourcetest.Message{Key: "a", Body: []byte(bodies[n])})
	}
	if err := publishAll(t.Context(), broker, "plant/", messages); err != nil {
		t.Fatal(err)
	}
	return bodies
}

// At one window per 10 s, the messages would outlast the test's patience. They wait in the session
// of the channel without a buffer.
func TestBufferKeepsUpWithAnyWindow(t *testing.T) {
	for _, window := range []int{1, 7, 20} {
		t.Run(strconv.Itoa(window), func(t *testing.T) {
			t.Parallel()
			broker := testservers.Mosquitto(t, nil, fmt.Sprint("max_inflight_messages ", window))
			f := newFixture(t, broker.Port, 3, nil)
			f.open(plant).close()
			bodies := publishNumbers(t, broker, 15*window)
			f.useBuffer("1MiB")
			f.fill().consume(bodies...)
			f.state.WantGap(t, "")
		})
	}
}

// The burst exceeds the default queue of Mosquitto.
func TestBufferAcceptsABurst(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil)
	f := newFixture(t, broker.Port, 5, nil)
	f.useBuffer("1MiB")
	s := f.fill()
	s.consume(publishNumbers(t, broker, 1500)...)
}

func TestBufferServesEveryKindOfSubscription(t *testing.T) {
	t.Parallel()
	for name, settings := range map[string]spec{
		"QoS 0":  {"topics": "plant/#", "qos": 0},
		"shared": {"topics": "plant/#", "shared_group": "site"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broker := testservers.Mosquitto(t, nil)
			f := newFixture(t, broker.Port, 5, nil)
			f.useBuffer("1MiB")
			s := f.fillFrom(settings)
			bodies := publishNumbers(t, broker, 50)
			f.awaitBuffered(50)
			s.consume(bodies...)
		})
	}
}

// The connection breaks before the sync, so the broker repeats both equal messages.
func TestBufferStoresUnacknowledgedMessagesOnce(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		network := sourcetest.NewProxy(t, broker.Address())
		f := newFixture(t, network.Port, version, nil)
		f.useBuffer("1MiB")
		f.open(plant).close()
		backlog := publishNumbers(t, broker, 20) // proves a window that two messages do not fill
		s := f.fill()
		f.awaitBuffered(20)
		s.consume(backlog...)
		testkit.Eventually(t, "the backlog is acknowledged", func() bool { return len(s.buffer.Receipts()) == 0 })
		f.publish("plant/a", "pulse", nil)
		f.publish("plant/a", "pulse", nil)
		f.awaitBuffered(2)
		network.Stop()
		<-s.filled
		s.close()
		if got := len(s.buffer.Receipts()); got != 2 {
			t.Fatalf("%d messages are unacknowledged, want 2", got)
		}

		network.Start()
		s = f.fill()
		if err := publishAll(t.Context(), broker, "plant/", []sourcetest.Message{{Key: "a", Body: []byte("pulse")}, {Key: "a", Body: []byte("last")}}); err != nil {
			t.Fatal(err)
		}
		s.consume("pulse", "pulse", "pulse", "last")
	})
}

// Until they are acknowledged, the broker would repeat them to a node that takes over.
func TestWaitingMessagesAreAcknowledgedEarly(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		f := newFixture(t, broker.Port, version, nil)
		f.useBuffer("1MiB")
		f.open(plant).close()
		publishNumbers(t, broker, 20) // proves a window that two messages do not fill
		s := f.fill()
		acknowledged := func() bool { return len(s.buffer.Receipts()) == 0 }
		f.awaitBuffered(20)
		testkit.Eventually(t, "the backlog is acknowledged", acknowledged)
		published := time.Now()
		publishNumbers(t, broker, 2)
		f.awaitBuffered(22)
		testkit.Eventually(t, "the waiting messages are acknowledged", acknowledged)
		if waited := time.Since(published); waited >= readings.SyncEvery {
			t.Errorf("a takeover would have repeated the messages for %s", waited)
		}
	})
}

// What the full buffer has not accepted is still at the broker, and nothing else is.
func TestFullBufferStopsAcknowledging(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		f := newFixture(t, broker.Port, version, nil)
		f.useBuffer("1KiB")
		s := f.fill()
		bodies := publishNumbers(t, broker, 30)
		testkit.Eventually(t, "the buffer is full", func() bool { return f.buffers.Status("id1").Full })
		s.consume(bodies[:10]...)
		s.close()
		stored := 10 + int(f.buffers.Status("id1").Waiting)
		rest := &source{Source: s.buffer.Reader(nil), t: t}
		rest.consume(bodies[10:stored]...)

		f.settings = nil
		direct := f.open(plant)
		direct.consume(bodies[stored:]...)
		if stored > 20 || f.dropped("buffer_full") > 0 {
			t.Errorf("the buffer has accepted %d messages, and %d were dropped", stored, f.dropped("buffer_full"))
		}
	})
}

func TestBufferDeliversWhatTheBrokerSent(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		f := newFixture(t, broker.Port, version, nil)
		f.publish("plant/retained", "old", spec{"retain": true})
		f.useBuffer("1GiB")
		buffered := f.fill()
		f.buffers, f.settings = nil, nil
		direct, err := f.tryOpenWith(new(cursor), spec{"topics": []string{"plant/#"}, "client_id": "direct"})
		if err != nil {
			t.Fatal(err)
		}
		extras := []spec{{"qos": 0}, {"qos": 2}}
		if version == 5 {
			extras = append(extras, spec{"headers": spec{"unit": "°C"}, "content_type": "text/csv", "response_topic": "r", "correlation_data": "AP8="})
		}
		compare := func() {
			t.Helper()
			want, errWant := direct.tryNext()
			got, errGot := buffered.tryNext()
			if errWant != nil || errGot != nil {
				t.Fatal(errWant, errGot)
			}
			if describe(t, got) != describe(t, want) {
				t.Errorf("got %.300s, want %.300s", describe(t, got), describe(t, want))
			}
			direct.settle(want, connector.Done)
			buffered.settle(got, connector.Done)
		}
		compare()
		for _, extra := range extras {
			f.publish("plant/a b", "\n{\x00\n", extra)
			compare()
		}
		f.publish("plant/empty", "", nil)
		compare()
		publishLarge(t, broker, "plant/large", "\xff", 5<<20)
		compare()
	})
}

func describe(t *testing.T, d *connector.Delivery) string {
	t.Helper()
	return fmt.Sprintf("%s %s %s %v %s", d.Key, d.Type, encode(t, d.Meta), d.Fault, d.Body)
}
