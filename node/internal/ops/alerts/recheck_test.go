package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

// dropPackets makes a node's attempts to reach a notifier hang until the returned function is called.
func (w *world) dropPackets(id string) (restore func()) {
	restored := make(chan struct{})
	w.set(func() {
		w.offline[id] = false
		w.dial = func(ctx context.Context, node string) error {
			if node != id {
				return nil
			}
			select {
			case <-restored:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	})
	return func() { close(restored) }
}

// The notifier is reachable before the other nodes are.
func TestDialThatCompletesAtTheHealSendsNothing(t *testing.T) {
	for _, id := range []string{"a", "c"} {
		for length := 36 * second; length < 100*second; length += 7 * second {
			t.Run(fmt.Sprint(id, length), func(t *testing.T) {
				simulate(t, "a b c", func(w *world) {
					w.isolate(id)
					restore := w.dropPackets(id)
					w.pass(length)
					restore()
					w.pass(second)
					w.heal()
					w.pass(3 * minute)
					w.expect("hook firing node/"+id, "hook resolved node/"+id)
				})
			})
		}
	}
}

// The round that fires the incidents has asked the other nodes before the heal.
func TestHealJustBeforeTheFirstAttempt(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.isolate("c")
		w.set(func() {
			w.offline["c"] = false
			w.health = healthapi.ClusterHealth{}
			w.dial = func(context.Context, string) error { w.heal(); return nil }
		})
		w.pass(3 * minute)
		w.expect()
	})
}

func TestIsolatedNodeNotifiesPromptly(t *testing.T) {
	for name, test := range map[string]struct {
		fields          string
		connect, within time.Duration
	}{
		"default":       {"", 0, 40 * second},
		"short timeout": {`, "timeout": "1s"`, 0, 40 * second},
		"slow network":  {"", 2 * second, 70 * second},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, "a b c", func(w *world) {
				w.define(map[string]string{"hook": test.fields})
				w.isolate("c")
				w.set(func() {
					w.offline["c"] = false
					w.dial = func(context.Context, string) error {
						<-time.After(test.connect) // on the simulated clock
						return nil
					}
					w.receive = func(ctx context.Context, _ string, _ Notification) error { return ctx.Err() }
				})
				w.pass(test.within)
				w.expect("hook firing node/c", "hook firing node/a", "hook firing node/b", "hook firing cluster/acme")
			})
		})
	}
}

func TestAlertWithdrawnDuringItsDeliveryRecovers(t *testing.T) {
	simulate(t, "a c", func(w *world) {
		w.define(map[string]string{"hook": `, "rules": ["odb"]`})
		w.isolate("c")
		w.set(func() {
			w.offline["c"] = false
			w.receive = func(context.Context, string, Notification) error {
				w.heal()
				<-time.After(7 * second) // on the simulated clock, until after the review
				return nil
			}
		})
		w.pass(3 * minute)
		w.expect("hook firing cluster/acme", "hook resolved cluster/acme")
	})
}

func TestOutageSeenOnBothSidesIsOneIncident(t *testing.T) {
	for _, id := range []string{"a", "c"} {
		t.Run(id, func(t *testing.T) {
			simulate(t, "a b c", func(w *world) {
				w.isolate(id)
				lab := down("lab")
				w.set(func() {
					w.health.Findings = append(w.health.Findings, lab)
					w.findsAlone[id] = append(w.findsAlone[id], lab)
				})
				w.pass(90 * second)
				w.heal(lab)
				w.pass(3 * minute)
				w.find()
				w.pass(minute)
				w.expect("hook firing node/"+id, "hook resolved node/"+id, "hook firing lab", "hook resolved lab")
			})
		})
	}
}

func TestIncidentStaysOpenWhileItsOnlyWitnessIsSilent(t *testing.T) {
	simulate(t, "a", func(w *world) {
		erp := down("erp") // it has no witnesses, as an incident of an earlier release
		erp.Message = "Connection erp is down on node b."
		w.set(func() { w.witnesses = map[string][]string{"outgoing/lab": {"b"}} })
		w.find(down("lab"), erp)
		w.pass(2 * minute)
		w.expect("hook firing lab", "hook firing erp")
		w.set(func() { w.witnesses = nil })
		w.stop("a") // its successor has only the stored incidents
		w.start("a")
		gap := healthapi.HealthGap{Object: "node/b", Reason: "node b is not responding", Conditions: []string{healthapi.ConditionConnectionDown}}
		w.set(func() { w.health = healthapi.ClusterHealth{Gaps: []healthapi.HealthGap{gap}} })
		w.pass(10 * minute)
		w.expect("hook resolved erp")
		if open := w.node("a").List(t.Context()).Items; len(open) != 1 || open[0].Unchecked != gap.Reason {
			t.Errorf("open alerts = %+v, want lab with the reason", open)
		}
		w.find()
		w.pass(minute)
		w.expect("hook resolved lab")
	})
}

func TestMergeRetainsTheWitnesses(t *testing.T) {
	t.Parallel()
	stored := new(incident)
	if err := json.Unmarshal([]byte(`{"id":"1","object":"outgoing/lab","condition":"connection_down"}`), stored); err != nil || !stored.open() {
		t.Fatalf("got %+v, %v; want an open incident", stored, err)
	}
	stored.merge(&incident{Witnesses: []string{"b"}})
	if len(stored.Witnesses) != 1 {
		t.Errorf("got the witnesses %v, want b", stored.Witnesses)
	}
}

func TestTransportsAskAfterConnecting(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer server.Close()
	mail := func(ctx context.Context, _ *service.Call, _ json.RawMessage) (any, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", server.Listener.Addr().String())
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		if ctx.Err() == nil {
			requests.Add(1)
		}
		return struct{}{}, ctx.Err()
	}
	for _, text := range []string{
		fmt.Sprintf(`{"type": "webhook", "url": %q %s}`, server.URL, loopback),
		`{"type": "mail", "connection": "relay", "to": ["ops@example.com"]}`,
	} {
		spec, err := odb.Decode("notifier", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		for _, allowed := range []bool{false, true} {
			n := hostile()
			n.proceed = func(context.Context) bool { return allowed }
			err := Transports{Mail: mail, Secrets: plainSecrets{}, Now: time.Now}.Send(t.Context(), notifier{S: spec.(*odb.NotifierSpec)}, n)
			if arrived := requests.Swap(0) > 0; arrived != allowed || errors.Is(err, errPostponed) == allowed {
				t.Errorf("%s, allowed %t: arrived %t, error %v", text, allowed, arrived, err)
			}
		}
	}
}

func TestIncidentAfterTheClockWasSetBackIsNoDuplicate(t *testing.T) {
	t.Parallel()
	s, now := newState(), time.Now()
	past := s.fire(down("lab"), now.Add(minute))
	past.deliveryTo("id", "hook").Firing.Sent, past.Resolved = past.Fired, now.Add(time.Hour)
	s.fire(down("lab"), now)
	if s.dropDuplicates(now) {
		t.Error("the new incident was deleted")
	}
}
