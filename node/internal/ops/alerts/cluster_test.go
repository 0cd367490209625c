package alerts

import (
	"context"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

func (w *world) setODB(available bool, ids ...string) {
	w.set(func() {
		for _, id := range ids {
			w.noODB[id] = !available
		}
	})
}

func (w *world) slowReceiver(d time.Duration) {
	w.set(func() { w.receive = func(context.Context, string, Notification) error { <-time.After(d); return nil } }) // on the simulated clock
}

func TestRestartWaitsForRunningDeliveries(t *testing.T) {
	for name, ids := range map[string]string{"alone": "a", "three nodes": "a b c"} {
		for _, withODB := range []bool{true, false} {
			t.Run(name, func(t *testing.T) {
				simulate(t, ids, func(w *world) {
					w.setODB(withODB, w.ids...)
					w.slowReceiver(8 * second)
					w.find(down("erp"))
					w.pass(3 * second)
					for _, id := range w.ids {
						w.stop(id)
						w.pass(5 * second)
						w.start(id)
						w.pass(5 * second)
					}
					w.pass(2 * minute)
					w.expect("hook firing erp")
				})
			})
		}
	}
}

func TestRestartDoesNotResolveWhatIsNotYetObserved(t *testing.T) {
	for _, restarted := range []string{"a", "b"} {
		t.Run(restarted, func(t *testing.T) {
			simulate(t, "a b", func(w *world) {
				w.find(down("erp"), down("crm"))
				w.pass(10 * second)
				w.expect("hook firing erp", "hook firing crm")
				w.stop(restarted)
				w.find()
				w.start(restarted)
				w.pass(40 * second)
				w.find(down("erp"))
				w.pass(minute)
				w.expect("hook resolved crm")
			})
		})
	}
}

func TestCrashRepeatsOnlyWithTheSameIncident(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.slowReceiver(8 * second)
		w.find(down("erp"))
		w.pass(3 * second)
		w.crash("a")
		w.pass(minute)
		if sent := w.expect("hook firing erp", "hook firing erp"); sent[0].Incident != sent[1].Incident {
			t.Errorf("the repeat has the incident %s, want %s", sent[1].Incident, sent[0].Incident)
		}
	})
}

func TestLowestReachableNodeNotifiesWithoutTheODB(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.setODB(false, "a", "b") // makes c the coordinator
		w.find(down("erp"))
		w.pass(minute)
		if sent := w.expect("hook firing erp"); sent[0].node != "c" {
			t.Errorf("%s notified, want the node with the ODB", sent[0].node)
		}
		w.crash("a")
		w.setODB(false, "c")
		w.pass(10 * second)
		w.find(down("erp"), down("crm"))
		w.pass(minute)
		sent := w.expect("hook firing crm")[0]
		if sent.node != "b" {
			t.Errorf("%s notified, want b", sent.node)
		}
		if _, err := w.node("c").Acknowledge(w.t.Context(), sent.Incident, "ann"); err != nil {
			t.Fatal(err)
		}
		w.setODB(true, w.ids...)
		w.start("a")
		w.pass(minute)

		// Only the ODB remains.
		for _, id := range w.ids {
			w.crash(id)
		}
		clear(w.dirs)
		w.start("c")
		w.pass(minute)
		w.expect()
		if got, want := eventTypes(w.node("c").Events(w.t.Context(), sent.Incident, "", 10)), "fired notified acknowledged"; got != want {
			t.Errorf("timeline = %s, want %s", got, want)
		}
	})
}

func TestPartitionWithASharedODBHasOneCoordinator(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.set(func() { w.isolated["a"] = true })
		w.pass(30 * second)
		w.find(down("erp"))
		w.pass(2 * minute)
		w.expect("hook firing erp")
		for _, id := range w.ids {
			if got := w.node(id).List(w.t.Context()); len(got.Items) != 1 || got.Warning != "" {
				t.Errorf("%s lists %+v, want the alert", id, got)
			}
		}
		w.set(func() { w.isolated["a"] = false })
		w.find()
		w.pass(2 * minute)
		w.expect("hook resolved erp")
	})
}

func TestReadOnlyODBAndCrashedPeersDoNotSilenceAlerts(t *testing.T) {
	simulate(t, "a b c d", func(w *world) {
		w.set(func() { w.readOnly = true })
		w.crash("a")
		w.crash("d")
		w.find(down("erp"))
		w.pass(minute)
		w.expect("hook firing erp")
		w.set(func() { w.readOnly = false })
		w.pass(10 * second)
		if w.storedHead() == "" {
			t.Error("the state was not stored when the ODB accepted writes again")
		}
	})
}

func TestOutdatedCopiesRepeatNothing(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		w.find(down("erp"))
		w.pass(10 * second)
		w.stop("b")
		w.find()
		w.pass(2 * minute)
		w.expect("hook firing erp", "hook resolved erp")

		// The incident expires. Then a node returns in whose cache it is still open.
		w.stop("a")
		w.pass(retention)
		w.start("a")
		w.pass(minute)
		w.start("b")
		w.pass(10 * second)
		w.stop("a")
		w.pass(2 * minute)
		w.expect()
		if got := w.node("b").Events(w.t.Context(), "", "", 10).Items; len(got) != 0 {
			t.Errorf("timeline = %+v, want nothing after the retention", got)
		}
	})
}

func TestDamagedStateIsReplaced(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.find(down("erp"))
		w.pass(10 * second)
		w.stop("a")
		w.set(func() { w.marks["alerts_0_0"], w.marks["alerts_1_0"] = "damaged", "damaged" })
		w.start("a")
		w.pass(10 * second)
		w.stop("a")
		clear(w.dirs)
		w.start("a")
		w.pass(10 * second)
		w.expect("hook firing erp")
	})
}

func TestAcknowledge(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		w.find(down("erp"))
		w.pass(10 * second)
		id := w.expect("hook firing erp")[0].Incident
		if _, err := w.node("b").Acknowledge(w.t.Context(), id, "ann"); err != nil {
			t.Fatal(err)
		}
		if got, err := w.node("a").Acknowledge(w.t.Context(), id, "bob"); err != nil || got.AcknowledgedBy != "ann" {
			t.Errorf("second Acknowledge() = %+v, %v; want the first to count", got, err)
		}
		w.find()
		w.pass(minute)
		w.expect("hook resolved erp")
		for id, want := range map[string]odb.ErrorKind{id: odb.Conflict, "unknown": odb.NotFound} {
			if _, err := w.node("b").Acknowledge(w.t.Context(), id, "ann"); odb.KindOf(err) != want {
				t.Errorf("Acknowledge(%s) = %v, want %v", id, err, want)
			}
		}
	})
}

// Clean restarts and ODB outages in any order neither repeat nor lose a notification.
func TestRandomRestartsAndOutages(t *testing.T) {
	random := testkit.Rand(t)
	simulate(t, "a b c", func(w *world) {
		w.slowReceiver(3 * second)
		var findings []healthapi.Finding
		var fired, resolved []string
		for range 60 {
			switch id := w.ids[random.IntN(3)]; random.IntN(4) {
			case 0:
				w.stop(id)
				w.pass(time.Duration(random.IntN(5000)) * time.Millisecond)
				w.start(id)
			case 1:
				w.setODB(random.IntN(2) == 0, id)
			case 2:
				w.setODB(random.IntN(2) == 0, w.ids...)
			default:
				f := down(odb.NewID())
				findings, fired, resolved = append(findings, f), append(fired, "hook firing "+f.Name), append(resolved, "hook resolved "+f.Name)
				w.find(findings...)
			}
			w.pass(time.Duration(random.IntN(5000)) * time.Millisecond)
		}
		w.pass(2 * minute)
		w.expect(fired...)
		w.find()
		w.pass(2 * minute)
		w.expect(resolved...)
	})
}

func TestStartingNodeWaitsForNodesThatMayKnowMore(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		w.stop("a")
		w.setODB(false, "b")
		w.find(down("erp"))
		w.pass(minute)
		w.expect("hook firing erp")
		w.set(func() { w.isolated["a"] = true })
		w.start("a")
		w.pass(20 * second)
		w.set(func() { w.isolated["a"] = false })
		w.pass(minute)
		w.expect()

		w.stop("a")
		w.stop("b")
		w.find(down("erp"), down("crm"))
		w.start("a")
		w.pass(minute)
		w.expect("hook firing crm")
	})
}

func TestPartitionedNodesDoNotResolveEachOthersIncidents(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		w.set(func() { w.isolated["a"], w.reportsIsolation = true, true })
		w.pass(10 * minute)
		var got []sentNotification
		if w.set(func() { got = w.sent }); len(got) != 1 {
			t.Errorf("notifications = %+v, want one about the other node", got)
		}
	})
}
