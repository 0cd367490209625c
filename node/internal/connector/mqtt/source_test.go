package mqtt_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/sourcetest"
)

var plant = spec{"topics": "plant/#"}

func TestAcknowledgementsFollowArrivalOrder(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil).Port, version, nil)
		s := f.open(plant)
		for _, name := range []string{"a", "b", "c", "d"} {
			f.publish("plant/"+name, name, nil)
		}
		a, b, c, d := s.next("a"), s.next("b"), s.next("c"), s.next("d")
		s.settle(d, connector.Done)
		s.settle(b, connector.Dead)
		s.settle(a, connector.Done)
		s.awaitBacklog(1)
		s.settle(c, connector.Returned)
		_, err := s.tryNext()
		wantError(t, err, "redelivers")
		s.close()

		f.publish("plant/e", "e", spec{"qos": 2})
		s = f.open(plant)
		if again := s.next("c"); !again.Redelivered || again.Key != "plant/c" {
			t.Errorf("the redelivery is %+v", again)
		}
		s.consume("d", "e")
	})
}

func TestEqualReadingsHaveDifferentIDs(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		f, seen := newFixture(t, broker.Port, version, nil), map[string]bool{}
		for range 2 { // packet IDs start again in a new session
			s := f.open(plant)
			for _, qos := range []int{0, 0, 1, 1} {
				f.publish("plant/a", "21.5", spec{"qos": qos})
				d := s.next("21.5")
				s.settle(d, connector.Done)
				seen[d.ID] = true
			}
			s.close()
			broker.Kill()
			broker.Start()
			testkit.Succeeds(t, func() error { return f.ping() })
		}
		if len(seen) != 8 {
			t.Errorf("8 messages have %d IDs", len(seen))
		}
		f.state.WantGap(t, "no longer had the session")
	})
}

func TestRetainedMessages(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil).Port, version, nil)
		for _, topic := range []string{"plant/a", "office/a", "yard/a"} {
			f.publish(topic, "old "+topic, spec{"retain": true})
		}
		s := f.open(plant)
		d := s.next("old plant/a")
		if meta := encode(t, d.Meta); !strings.Contains(meta, `"retained":true`) {
			t.Errorf("the metadata is %s", meta)
		}
		s.settle(d, connector.Done)
		s.close()

		s = f.open(spec{"topics": []string{"plant/#", "office/#"}})
		f.publish("plant/a", "new", nil)
		s.consume("old office/a", "new")
		s.close()

		s = f.open(spec{"topics": "yard/#", "retained": "ignore"})
		f.publish("yard/a", "newer", spec{"retain": true})
		s.consume("newer")
	})
}

func TestRemovedFiltersAreUnsubscribed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		version int
		group   string
	}{"v3": {3, ""}, "v5": {5, ""}, "shared": {5, "group"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, testservers.Mosquitto(t, nil).Port, c.version, nil)
			f.open(spec{"topics": []string{"plant/#", "office/#"}, "shared_group": c.group}).close()
			f.publish("plant/a", "queued", nil)
			s := f.open(spec{"topics": "plant/#", "shared_group": c.group})
			f.publish("office/a", "unwanted", nil)
			f.publish("plant/a", "wanted", nil)
			s.consume("queued", "wanted")
			if n := f.dropped("filter_removed"); n != 0 {
				t.Errorf("the broker still sent %d messages for the removed filter", n)
			}
		})
	}
}

func TestLostSharedSessionIsReportedAfterARestart(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil)
	f, settings := newFixture(t, broker.Port, 5, nil), spec{"topics": "plant/#", "shared_group": "g"}
	f.open(settings).close()
	f.open(settings).close()
	f.state.WantGap(t, "")
	broker.Kill()
	broker.Start()
	f.Box = newFixture(t, broker.Port, 5, nil).Box
	f.open(settings)
	f.state.WantGap(t, "no longer had the session")
}

func TestSharedSubscription(t *testing.T) {
	t.Parallel()
	f := newFixture(t, testservers.Mosquitto(t, nil).Port, 5, nil)
	member := func(id string) *source {
		return f.open(spec{"topics": "plant/#", "shared_group": "g", "client_id": id})
	}
	a, b := member("a"), member("b")
	for range 4 {
		f.publish("plant/a", "1", nil)
	}
	a.consume("1", "1")
	b.next("1")
	b.close()
	member("b").consume("1", "1") // its share has waited for it
	a.awaitBacklog(0)
}

func TestSharedFilterRemovedWhileTheNodeWasDown(t *testing.T) {
	t.Parallel()
	port := testservers.Mosquitto(t, nil).Port
	newFixture(t, port, 5, nil).open(spec{"topics": []string{"plant/+", "office/#"}, "shared_group": "g"}).close()
	f := newFixture(t, port, 5, nil)
	s := f.open(spec{"topics": "plant/+", "shared_group": "g"})
	f.publish("office/a", "unwanted", nil)
	f.publish("plant/a", "wanted", nil)
	s.consume("wanted")
	if f.dropped("filter_removed") != 1 || !strings.Contains(s.problems(), "match no filter") {
		t.Errorf("%d dropped; problems: %s", f.dropped("filter_removed"), s.problems())
	}
	_, err := newFixture(t, port, 3, nil).tryOpen(spec{"topics": "plant/+", "shared_group": "g"})
	wantError(t, err, "requires MQTT 5")
}

// After the interrupted login, the broker reports a session, but it has no subscriptions.
func TestInterruptedLoginSubscribesAgain(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil)
	f := newFixture(t, broker.Port, 3, spec{"timeout": "2s"})
	f.open(plant).close()
	broker.Kill()
	broker.Start()
	broker.Freeze()
	_, err := f.tryOpen(plant)
	wantError(t, err, "did not respond in time")
	broker.Thaw()
	testkit.Succeeds(t, func() error { return f.ping() })
	s := f.open(plant)
	f.publish("plant/a", "1", nil)
	s.consume("1")
}

func TestDowngradeIsReported(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil, "max_qos 0").Port, version, nil)
		for range 2 {
			s := f.open(plant)
			if !strings.Contains(s.problems(), "granted only QoS 0 for plant/#") {
				t.Errorf("the problems are %s", s.problems())
			}
			s.close()
		}
		if s := f.open(spec{"topics": "plant/#", "qos": 0}); s.problems() != "[]" {
			t.Errorf("the problems are %s, want none", s.problems())
		}
	})
}

// restricted starts a broker on which clients may use only plant/#.
func restricted(t *testing.T) *testservers.Server {
	t.Helper()
	testkit.Needs(t, testkit.Integration)
	plugins, _ := filepath.Glob("/usr/lib/*/mosquitto_dynamic_security.so")
	if len(plugins) == 0 {
		testkit.Missing(t, "%v: mosquitto_dynamic_security.so; install the Debian package mosquitto", os.ErrNotExist)
	}
	allow := func(kind string) spec { return spec{"acltype": kind, "topic": "plant/#", "allow": true} }
	return testservers.Mosquitto(t, map[string]string{"security.json": encode(t, spec{
		"defaultACLAccess": spec{"publishClientSend": false, "publishClientReceive": true, "subscribe": false, "unsubscribe": true},
		"anonymousGroup":   "all", "clients": []spec{},
		"groups": []spec{{"groupname": "all", "roles": []spec{{"rolename": "plant"}}}},
		"roles":  []spec{{"rolename": "plant", "acls": []spec{allow("subscribePattern"), allow("publishClientSend")}}},
	})}, "plugin "+plugins[0], "plugin_opt_config_file DIR/security.json")
}

func TestRejectedSubscription(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, restricted(t).Port, version, nil)
		for range 2 {
			_, err := f.tryOpen(spec{"topics": []string{"office/#", "plant/#"}})
			wantError(t, err, "permission failed", "rejected the subscription to office/#", "access control list")
		}
		f.publish("plant/a", "meanwhile", nil)
		f.open(plant).consume("meanwhile")
	})
}

func TestOversizedMessages(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		f := newFixture(t, broker.Port, version, nil)
		s := f.open(plant)
		for size, stored := range map[int]bool{1025: true, 6 << 20: true, 64<<20 + 1: false} {
			publishLarge(t, broker, "plant/big", "", size)
			body := ""
			if stored {
				body = strings.Repeat("x", size)
			}
			d := s.next(body)
			if d.Fault == nil || d.Fault.Status != http.StatusRequestEntityTooLarge || !strings.Contains(d.Fault.Message, fmt.Sprint(size/10)) || d.Key != "plant/big" {
				t.Errorf("%d bytes on %s: %v", size, d.Key, d.Fault)
			}
			s.settle(d, connector.Dead)
		}
		s.close()
		f.publish("plant/a", strings.Repeat("x", 1024), nil)
		if d := f.open(plant).next(strings.Repeat("x", 1024)); d.Fault != nil {
			t.Error(d.Fault)
		}
	})
}

func TestQoS0FloodIsBounded(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil, "max_queued_messages 0").Port, version, nil)
		s := f.open(spec{"topics": "plant/#", "buffer": "64KiB"})
		const flood = 2000
		for i := range flood {
			f.publish("plant/a", fmt.Sprintf("%01000d", i), spec{"qos": 0})
		}
		f.publish("plant/b", "important", nil)
		if err := f.ping(); err != nil {
			t.Fatal(err)
		}
		testkit.Succeeds(t, func() error {
			b, _ := s.Source.(connector.Measurer).Backlog(t.Context())
			if seen := int(b.Messages) + f.dropped("buffer_full"); seen != flood+1 {
				return fmt.Errorf("%d messages are queued or counted", seen)
			}
			return s.Source.(connector.Prober).Probe(t.Context())
		})
		held := flood - f.dropped("buffer_full")
		if held == 0 || held > 64 || !strings.Contains(s.problems(), "QoS 0 messages were dropped") {
			t.Fatalf("%d messages are held; problems: %s", held, s.problems())
		}
		for i := range held {
			s.consume(fmt.Sprintf("%01000d", i))
		}
		s.consume("important")
	})
}

// MQTT 3.1.1 has no flow control, so a broker may send its whole queue.
func TestUnlimitedBrokerLosesNothing(t *testing.T) {
	t.Parallel()
	broker := testservers.Mosquitto(t, nil, "max_inflight_messages 1000")
	f := newFixture(t, broker.Port, 3, nil)
	settings := spec{"topics": "plant/#", "prefetch": 1}
	s := f.open(settings)
	body := func(i int) string { return fmt.Sprint(i, strings.Repeat("x", 1<<20)) }
	const count = 10
	for i := range count {
		publishLarge(t, broker, "plant/a", fmt.Sprint(i), 1<<20)
	}
	if err := s.Source.(connector.Prober).Probe(t.Context()); err != nil {
		t.Fatal(err)
	}
	reconnects := 0
	for i := 0; i < count; {
		d, err := s.tryNext()
		if err != nil {
			wantError(t, err, "more unacknowledged data")
			s.close()
			s, reconnects = f.open(settings), reconnects+1
			continue
		}
		if string(d.Body) != body(i) {
			t.Fatalf("received %.3q, want %d", d.Body, i)
		}
		s.settle(d, connector.Done)
		i++
	}
	if reconnects == 0 {
		t.Error("the source held all messages")
	}
}

// The broker disconnects a client after 1.5 silent intervals, as it does with the frozen one.
func TestKeepAliveDuringSlowService(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		broker := testservers.Mosquitto(t, nil)
		settings := spec{"mqtt": spec{"version": version, "keep_alive": "2s"}}
		f := newFixture(t, broker.Port, version, settings)
		s := f.open(plant)
		for range 200 {
			f.publish("plant/a", "1", nil)
		}
		held := s.next("1")

		proxy := sourcetest.NewProxy(t, broker.Address())
		frozen := newFixture(t, proxy.Port, version, settings).open(spec{"topics": "plant/#", "client_id": "frozen"})
		proxy.Freeze()
		_, err := frozen.tryNext()
		wantError(t, err, "missed a keep-alive")

		s.settle(held, connector.Done)
		for range 199 {
			s.consume("1")
		}
	})
}

func TestTakeoverRevokes(t *testing.T) {
	bothVersions(t, func(t *testing.T, version int) {
		f := newFixture(t, testservers.Mosquitto(t, nil).Port, version, nil)
		first := f.open(plant)
		f.publish("plant/a", "1", nil)
		d := first.next("1")
		second := f.open(plant)
		<-d.Revoked
		wantError(t, d.Settle(context.Background(), connector.Done, nil), "acknowledge the message")
		second.consume("1")
	})
}
