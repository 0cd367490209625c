package alerts

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/wire/alertapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb"
)

const (
	second = time.Second
	minute = time.Minute
)

func eventTypes(events alertapi.AlertEvents) string {
	var types []string
	for _, e := range slices.Backward(events.Items) {
		types = append(types, e.Type)
	}
	return strings.Join(types, " ")
}

func TestFiresAfterItsDurationAndRecoversOnce(t *testing.T) {
	simulate(t, "a", func(w *world) {
		erp, silent := down("erp"), down("silent")
		erp.ForSeconds, silent.NoAlert = 30, true
		w.find(erp, silent)
		w.pass(28 * second)
		w.expect()
		w.pass(5 * minute)
		fired := w.expect("hook firing erp")[0]
		w.find()
		w.pass(5 * minute)
		resolved := w.expect("hook resolved erp")[0]
		if resolved.Incident != fired.Incident || resolved.ResolvedAt.IsZero() || !fired.ResolvedAt.IsZero() {
			t.Errorf("firing = %+v, recovery = %+v; want the same incident, with a time only in the recovery", fired, resolved)
		}
		if got, want := eventTypes(w.node("a").Events(w.t.Context(), fired.Incident, "", 10)), "fired notified resolved notified"; got != want {
			t.Errorf("timeline = %s, want %s", got, want)
		}
	})
}

func TestNoWritesWhileNothingChanges(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.pass(minute)
		if len(w.marks) > 0 {
			t.Errorf("a cluster without alerts stored %v", w.marks)
		}
		erp := down("erp")
		w.find(erp)
		w.pass(10 * second)
		w.takeWrites()
		for i := range 10 {
			erp.Value, erp.Detail = float64(i), fmt.Sprint("attempt ", i)
			w.find(erp)
			w.pass(10 * second)
		}
		if n := w.takeWrites(); n != 0 {
			t.Errorf("%d ODB writes during an open incident, want none", n)
		}
		if got := w.node("c").List(w.t.Context()).Items; len(got) != 1 || got[0].Detail != "attempt 9" || got[0].Notifications[0].SentAt.IsZero() {
			t.Errorf("a follower lists %+v, want the notified alert with the current detail", got)
		}
	})
}

func TestUncheckedConditionsDoNotResolve(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.find(down("erp"))
		w.pass(10 * second)
		gap := healthapi.HealthGap{Conditions: []string{healthapi.ConditionConnectionDown}, Reason: "node b is down"}
		w.set(func() { w.health = healthapi.ClusterHealth{Gaps: []healthapi.HealthGap{gap}} })
		w.pass(10 * minute)
		w.expect("hook firing erp")
		if got := w.node("a").List(w.t.Context()).Items; len(got) != 1 || got[0].Unchecked != gap.Reason {
			t.Errorf("alerts = %+v, want one with the reason %q", got, gap.Reason)
		}
		gap.Object = "outgoing/crm"
		w.set(func() {
			w.health.Gaps = []healthapi.HealthGap{gap, {Conditions: []string{healthapi.ConditionDisk}, Reason: gap.Reason}}
		})
		w.pass(10 * second)
		w.expect("hook resolved erp")
	})
}

func TestFlappingBecomesOneIncident(t *testing.T) {
	simulate(t, "a", func(w *world) {
		for range 30 {
			w.find(down("erp"))
			w.pass(30 * second)
			w.find()
			w.pass(30 * second)
		}
		w.expect("hook firing erp", "hook resolved erp", "hook firing erp", "hook resolved erp", "hook firing erp")
		w.pass(minute)
		w.expect("hook resolved erp")
	})
}

func TestEscalationIsANewIncident(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.define(map[string]string{"hook": "", "pager": `, "severity": "critical"`})
		warning := down("erp")
		warning.Severity = healthapi.HealthWarning
		w.find(warning)
		w.pass(minute)
		w.expect("hook firing erp")
		w.find(down("erp"))
		w.pass(minute)
		w.expect("hook firing erp", "pager firing erp")
		w.find(warning)
		w.pass(minute)
		w.expect("hook resolved erp", "pager resolved erp")
	})
}

func TestNotifierFilters(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.define(map[string]string{
			"rule": `, "rules": ["connection*"]`, "other-rule": `, "rules": ["disk"]`, "disabled": `, "enabled": false`,
			"kind": `, "objects": ["outgoing/e*"]`, "other-kind": `, "objects": ["service/*"]`, "name": `, "objects": ["crm"]`, "except": `, "objects": ["!crm"]`,
		})
		w.find(down("erp"), down("crm"))
		w.pass(minute)
		w.expect("rule firing erp", "rule firing crm", "kind firing erp", "name firing crm", "except firing erp")
	})
}

func TestFailedDeliveriesAreRetriedInOrder(t *testing.T) {
	simulate(t, "a", func(w *world) {
		attempts := 0
		w.set(func() {
			w.receive = func(context.Context, string, Notification) error {
				w.set(func() { attempts++ })
				return errors.New("status 503")
			}
		})
		w.find(down("erp"))
		w.pass(20 * second)
		alert := w.node("a").List(w.t.Context()).Items[0]
		if n := alert.Notifications[0]; n.Error != "status 503" || !n.SentAt.IsZero() {
			t.Errorf("delivery = %+v, want the error", n)
		}
		stored := w.storedHead()
		w.pass(20 * minute)
		if now := w.storedHead(); attempts < 8 || attempts > 12 || now != stored {
			t.Errorf("%d attempts in 20 minutes changed the stored state from %s to %s, want about 10 and no change", attempts, stored, now)
		}
		w.find()
		w.pass(minute)
		w.find(down("erp"))
		w.pass(minute)
		w.set(func() { w.receive = nil })
		w.pass(6 * minute)
		sent := w.expect("hook firing erp", "hook resolved erp", "hook firing erp")
		if sent[0].id() != alert.ID+".firing" || sent[1].id() != alert.ID+".resolved" {
			t.Errorf("sent %+v, want the first incident's firing and recovery before the second incident", sent)
		}
		if got, want := eventTypes(w.node("a").Events(w.t.Context(), alert.ID, "", 10)), "fired notify_failed resolved notified notified"; got != want {
			t.Errorf("timeline = %s, want %s", got, want)
		}
	})
}

func TestOneFailureDoesNotDelayOthers(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.define(map[string]string{"hook": "", "hanging": `, "timeout": "1h"`})
		w.set(func() {
			w.receive = func(ctx context.Context, notifier string, n Notification) error {
				if notifier == "hanging" {
					<-ctx.Done()
					return ctx.Err()
				} else if n.Object == "outgoing/rejected" {
					return errors.New("status 400")
				}
				return nil
			}
		})
		w.find(down("rejected"))
		w.pass(10 * minute)
		w.find(down("rejected"), down("erp"))
		w.pass(maxPause + 4*second)
		w.expect("hook firing erp")
		ctx, cancel := context.WithTimeout(w.t.Context(), second)
		defer cancel()
		start := time.Now()
		if w.node("a").Leave(ctx); time.Since(start) > second {
			t.Errorf("Leave took %s with a hanging notifier, want the drain timeout of 1s", time.Since(start))
		}
	})
}

func TestMutes(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		b := w.node("b") // not the coordinator
		w.find(down("before"))
		w.pass(10 * second)
		w.expect("hook firing before")
		if _, err := b.Mute(w.t.Context(), alertapi.MuteRequest{Object: "outgoing/*", For: "10m"}, "ann"); err != nil {
			t.Fatal(err)
		}
		w.find(down("erp"), down("brief"))
		w.pass(minute)
		w.expect("hook resolved before")
		if got := b.List(w.t.Context()); len(got.Mutes) != 1 || len(got.Items) != 2 || !got.Items[0].MutedUntil.Equal(got.Mutes[0].Until) {
			t.Errorf("list = %+v, want two muted alerts", got)
		}
		w.find(down("erp"))
		w.pass(8 * minute)
		w.expect()
		w.pass(2 * minute)
		w.expect("hook firing erp")

		mute, _ := b.Mute(w.t.Context(), alertapi.MuteRequest{Rule: "connection-down", For: "1d"}, "ann")
		w.find(down("erp"), down("crm"))
		w.pass(minute)
		w.expect()
		if err := b.Unmute(w.t.Context(), mute.ID, "bob"); err != nil {
			t.Fatal(err)
		}
		w.pass(4 * second)
		w.expect("hook firing crm")
		if err := b.Unmute(w.t.Context(), mute.ID, "bob"); odb.KindOf(err) != odb.NotFound {
			t.Errorf("second Unmute() = %v, want NotFound", err)
		}
	})
}

func TestScheduledMute(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		b := w.node("b")
		r := alertapi.MuteRequest{From: b.now().Add(10 * minute), For: "10m"}
		for _, from := range []time.Duration{-time.Hour, maxMuteTime + time.Hour} {
			if _, err := b.Mute(w.t.Context(), alertapi.MuteRequest{From: b.now().Add(from), For: "1h"}, "ann"); odb.KindOf(err) != odb.Invalid {
				t.Errorf("Mute(from %s) = %v, want Invalid", from, err)
			}
		}
		if _, err := b.Mute(w.t.Context(), r, "ann"); err != nil {
			t.Fatal(err)
		}
		w.find(down("before"))
		w.pass(11 * minute)
		w.expect("hook firing before")
		w.find(down("before"), down("erp"))
		w.pass(8 * minute)
		w.expect()
		w.pass(2 * minute)
		w.expect("hook firing erp")
	})
}

func TestInvalidMutes(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, "a", func(w *world) {
		long := strings.Repeat("x", 501)
		for _, r := range []alertapi.MuteRequest{{}, {For: "0s"}, {For: "-1h"}, {For: "366d"}, {For: "soon"}, {For: "1h", Rule: long}, {For: "1h", Rule: "connection_down"}, {For: "1h", Object: long}, {For: "1h", Reason: long}} {
			if _, err := w.node("a").Mute(w.t.Context(), r, "ann"); odb.KindOf(err) != odb.Invalid {
				t.Errorf("Mute(%.40v) = %v, want Invalid", r, err)
			}
		}
		for i := range maxMutes + 1 {
			if _, err := w.node("a").Mute(w.t.Context(), alertapi.MuteRequest{For: "1h"}, "ann"); (err == nil) != (i < maxMutes) {
				t.Fatalf("mute %d: %v", i, err)
			}
		}
	})
}

func TestStormIsBounded(t *testing.T) {
	testkit.Sequential(t)
	simulate(t, "a b", func(w *world) {
		for round := range 2 {
			var findings []healthapi.Finding
			var fired, resolved []string
			for i := range 500 {
				f := down(fmt.Sprintf("partner-%d-%d", round, i))
				f.Detail = "dial tcp: connection refused " + rand.Text()
				findings, fired, resolved = append(findings, f), append(fired, "hook firing "+f.Name), append(resolved, "hook resolved "+f.Name)
			}
			w.find(findings...)
			w.pass(4 * second)
			w.expect(fired...)
			w.find()
			w.pass(10 * second)
			w.expect(resolved...)
			writes := w.takeWrites()
			if t.Logf("500 incidents took %d writes to %d marks", writes, len(w.marks)); writes > 120 || len(w.marks) > 50 {
				t.Error("want at most 120 writes and 50 marks")
			}
		}
		seen := map[string]bool{}
		for page := w.node("b").Events(w.t.Context(), "", "", 700); ; page = w.node("b").Events(w.t.Context(), "", page.Next, 700) {
			for _, e := range page.Items {
				seen[e.ID] = true
			}
			if page.Next == "" {
				break
			}
		}
		if len(seen) != 4*maxResolved {
			t.Errorf("the timeline has %d events, want four for each of %d retained incidents", len(seen), maxResolved)
		}
	})
}
