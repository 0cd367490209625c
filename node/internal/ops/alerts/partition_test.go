package alerts

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"signalbox.internal/node/internal/traffic/outgoing"
	"signalbox.internal/node/wire/healthapi"
)

func outage(condition, kind, name string, since time.Time) healthapi.Finding {
	return healthapi.Finding{Rule: condition, Condition: condition, Severity: healthapi.HealthCritical, Kind: kind, Name: name, Since: since, ForSeconds: 30}
}

// isolate separates a node from the others, the ODB and the notifiers. Each side finds the other down.
func (w *world) isolate(id string) {
	now := time.Now()
	w.set(func() {
		w.isolated[id], w.noODB[id], w.offline[id] = true, true, true
		w.health = healthapi.ClusterHealth{Findings: []healthapi.Finding{outage(healthapi.ConditionNodeDown, "node", id, now)}}
		own := []healthapi.Finding{outage(healthapi.ConditionODB, "cluster", "acme", now)}
		for _, other := range w.ids {
			if other != id {
				own = append(own, outage(healthapi.ConditionNodeDown, "node", other, now))
			}
		}
		w.findsAlone[id] = own
	})
}

func (w *world) heal(findings ...healthapi.Finding) {
	w.set(func() {
		clear(w.isolated)
		clear(w.noODB)
		clear(w.offline)
		clear(w.findsAlone)
	})
	w.find(findings...)
}

func TestHealedPartitionSendsNoStaleAlerts(t *testing.T) {
	for _, id := range []string{"a", "c"} { // the first one is the coordinator again afterwards
		t.Run(id, func(t *testing.T) {
			simulate(t, "a b c", func(w *world) {
				start := time.Now()
				w.isolate(id)
				w.pass(90 * second)
				w.expect("hook firing node/" + id)
				lasting := outage(healthapi.ConditionDisk, "node", id, start)
				w.heal(outage(healthapi.ConditionChannelDown, "channel", "orders", start), lasting)
				w.pass(20 * second)
				w.find(lasting)
				w.pass(2 * minute)
				for _, n := range w.expect("hook resolved node/"+id, "hook firing node/"+id) {
					if n.Status == StatusFiring && n.Condition != healthapi.ConditionDisk {
						t.Errorf("got %+v, want the disk alert", n)
					}
				}
			})
		})
	}
}

// Only the isolated node has seen that the others were gone too.
func TestOnlyWitnessOfAnOutageReportsIt(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"crashed": func(w *world) {
			w.crash("a")
			w.crash("b")
			w.pass(minute)
			w.start("a")
			w.start("b")
		},
		"no quorum": func(w *world) {
			w.setODB(false, "a", "b")
			w.pass(minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, "a b c", func(w *world) {
				w.isolate("c")
				w.pass(40 * second)
				w.expect("hook firing node/c")
				meanwhile(w)
				w.heal()
				w.pass(2 * minute)
				w.expect("hook resolved node/c", "hook firing cluster/acme", "hook resolved cluster/acme",
					"hook firing node/a", "hook resolved node/a", "hook firing node/b", "hook resolved node/b")
			})
		})
	}
}

func TestSilentNodeContradictsNothing(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.isolate("c")
		w.pass(40 * second)
		w.expect("hook firing node/c")
		w.crash("b")
		w.heal()
		w.pass(2 * minute)
		w.expect("hook resolved node/c", "hook firing node/b", "hook resolved node/b")
	})
}

func TestWithdrawnAlertRecoversWhereItWasSent(t *testing.T) {
	simulate(t, "a c", func(w *world) {
		w.define(map[string]string{"local": `, "rules": ["odb"]`, "remote": `, "rules": ["odb"]`})
		w.isolate("c")
		w.set(func() {
			w.offline["c"] = false
			w.receive = func(_ context.Context, notifier string, _ Notification) error {
				if notifier == "remote" {
					return errors.New("unreachable")
				}
				return nil
			}
		})
		w.pass(90 * second)
		w.expect("local firing cluster/acme")
		w.heal()
		w.pass(5 * second)
		w.set(func() { w.receive = nil })
		w.pass(10 * minute)
		w.expect("local resolved cluster/acme")
	})
}

// A notification that is being written when the partition heals cannot be stopped, but the ones behind it are.
func TestBacklogIsReviewedAfterItsFirstDelivery(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.isolate("c")
		w.pass(90 * second)
		w.expect("hook firing node/c")
		w.set(func() {
			w.offline["c"] = false
			w.receive = func(context.Context, string, Notification) error {
				w.heal()
				return nil
			}
		})
		w.pass(3 * minute)
		var sent []sentNotification
		w.set(func() { sent = w.sent })
		if firing := slices.DeleteFunc(sent, func(n sentNotification) bool { return n.Status != StatusFiring }); len(firing) != 1 {
			t.Errorf("got %+v, want only the running delivery", firing)
		}
	})
}

func TestIsolatedNodeReportsOnlyConnectionsThatNoOtherReached(t *testing.T) {
	for _, id := range []string{"a", "c"} {
		t.Run(id, func(t *testing.T) {
			simulate(t, "a b c", func(w *world) {
				start := time.Now()
				before, during := start.Add(-time.Hour), start.Add(minute)
				found := map[string]healthapi.Finding{}
				w.isolate(id)
				w.set(func() {
					for _, name := range []string{"reached", "lasting", "idle", "interrupted", "unknown"} {
						found[name] = outage(healthapi.ConditionConnectionDown, "outgoing", name, start)
						w.findsAlone[id] = append(w.findsAlone[id], found[name])
					}
					w.connections = []outgoing.Health{
						{Name: "reached", State: outgoing.Up, Since: before, LastContact: during},
						{Name: "lasting", State: outgoing.Up, Since: before, LastContact: during},
						{Name: "idle", State: outgoing.Up, Since: before, LastContact: before},
						{Name: "interrupted", State: outgoing.Up, Since: during, LastContact: during},
					}
				})
				w.pass(90 * second)
				w.expect("hook firing node/" + id)
				w.heal(found["reached"], found["lasting"])
				w.pass(65 * second) // until the circuit breaker closes
				w.find(found["lasting"])
				w.pass(3 * minute)
				w.expect("hook resolved node/"+id, "hook firing lasting", "hook firing idle", "hook resolved idle",
					"hook firing interrupted", "hook resolved interrupted", "hook firing unknown", "hook resolved unknown")
			})
		})
	}
}

func TestIsolatedNodeResolvesNothingThatOnlyOthersFind(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		lab := down("lab")
		w.find(lab)
		w.pass(2 * minute)
		w.expect("hook firing lab")
		w.isolate("c")
		w.set(func() { w.health.Findings = append(w.health.Findings, lab) })
		w.pass(3 * minute)
		w.heal(lab)
		w.pass(3 * minute)
		w.expect("hook firing node/c", "hook resolved node/c")
		w.find()
		w.pass(minute)
		w.expect("hook resolved lab")
	})
}
