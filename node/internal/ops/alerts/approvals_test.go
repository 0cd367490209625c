package alerts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/runtime/workflow"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const withApprovals = `, "approvals": true`

// ask opens n approvals of a workflow.
func (w *world) ask(name string, n int) {
	w.set(func() {
		for range n {
			w.asked++
			w.approvals = append(w.approvals, workflow.Approval{
				Run:   workflowapi.WorkflowRunRef{Workflow: name, ID: fmt.Sprint("order-", w.asked)},
				Text:  "Approve 1,250 EUR?",
				Since: time.Now().Add(time.Duration(w.asked) * time.Microsecond),
				Due:   time.Now().Add(time.Hour),
			})
		}
	})
}

func TestApprovalsAreAnnouncedOnceAndBundled(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.define(map[string]string{"alerts": "", "all": withApprovals + `, "severity": "critical"`, "hr": withApprovals + `, "objects": ["leave"]`})
		w.ask("buy", 3)
		w.ask("leave", 1)
		w.pass(minute)
		for _, n := range w.expect("all approval service/buy", "all approval service/leave", "hr approval service/leave") {
			body, _ := json.Marshal([]any{n.Notification, n.text(), n.slack(), n.teams()})
			if text := string(body); strings.Contains(text, "EUR") || strings.Contains(text, "order-") {
				t.Errorf("the notification has the question or a run's ID: %s", text)
			}
			if want := map[string]float64{"service/buy": 3, "service/leave": 1}[n.Object]; n.Value != want {
				t.Errorf("%s: value = %v, want %v", n.Object, n.Value, want)
			}
		}
		w.takeWrites()
		w.pass(10 * minute)
		w.expect()
		if n := w.takeWrites(); n > 0 {
			t.Errorf("%d writes without a new approval", n)
		}
		if list := w.node("a").List(w.t.Context()); len(list.Items) > 0 {
			t.Errorf("approvals are listed as alerts: %+v", list.Items)
		}

		w.set(func() { w.approvals[0].Since = time.Now() }) // the run was approved, and asks again
		w.pass(minute)
		if n := w.expect("all approval service/buy")[0]; n.Value != 1 {
			t.Errorf("value = %v, want only the new approval", n.Value)
		}
	})
}

func TestApprovalsAreNotRepeatedAfterAFailover(t *testing.T) {
	simulate(t, "a b c", func(w *world) {
		w.define(map[string]string{"hook": withApprovals})
		for _, interrupt := range []func(){
			func() { w.stop("a"); w.start("a") },
			func() { w.crash("a") },
			func() { w.stop("b"); w.stop("c"); w.start("a"); w.start("b") },
			func() { w.define(map[string]string{"hook": withApprovals + `, "enabled": false`}) },
		} {
			w.ask("buy", 1)
			w.pass(2 * minute)
			if n := w.expect("hook approval service/buy")[0]; n.Value != 1 {
				t.Errorf("value = %v, want only the new approval", n.Value)
			}
			interrupt()
			w.pass(2 * minute)
			w.define(map[string]string{"hook": withApprovals})
			w.pass(2 * minute)
			w.expect()
		}
	})
}

func TestFailedAnnouncementRetainsItsIDAndDelaysNoAlert(t *testing.T) {
	simulate(t, "a b", func(w *world) {
		attempted := map[string]bool{}
		w.define(map[string]string{"hook": withApprovals})
		w.set(func() {
			w.receive = func(_ context.Context, _ string, n Notification) error {
				if n.Status != StatusApproval {
					return nil
				}
				w.set(func() { attempted[n.id()] = true })
				return errors.New("no response")
			}
		})
		w.ask("buy", 1)
		w.pass(minute)
		w.crash("a")
		w.ask("buy", 2)
		w.pass(minute)
		w.ask("buy", 3)
		w.find(down("erp"))
		w.pass(5 * second)
		w.expect("hook firing erp")
		w.set(func() { w.receive = nil })
		w.pass(10 * minute)
		sent := w.expect("hook approval service/buy", "hook approval service/buy")
		if len(attempted) != 1 || !attempted[sent[0].id()] || sent[0].Value != 1 || sent[1].Value != 5 {
			t.Errorf("attempted %v, then sent %+v; want one ID for the first approval, and the other five together", attempted, sent)
		}
	})
}

func TestMoreApprovalsThanAreRemembered(t *testing.T) {
	simulate(t, "a", func(w *world) {
		w.define(map[string]string{"hook": withApprovals})
		for _, n := range []int{maxRemembered + 50, 7} {
			w.ask("buy", n)
			w.pass(30 * second)
			if got := w.expect("hook approval service/buy")[0].Value; got != float64(n) {
				t.Errorf("value = %v, want %d", got, n)
			}
		}
		w.set(func() { w.approvals = w.approvals[:10] })
		w.pass(minute)
		w.expect()
	})
}

func TestAnnouncementLinksToTheTodoList(t *testing.T) {
	snap, err := odb.NewSnapshot(1, []odb.Definition{{ID: "1", Kind: "monitoring", Name: "monitoring", Spec: []byte(`{"console_url": "https://127.0.0.1/"}`)}})
	if err != nil {
		t.Fatal(err)
	}
	simulate(t, "a", func(w *world) {
		m := New(w.node("a").cfg)
		m.cfg.ClusterID = "0123456789abcdef0123"
		m.cfg.Snapshot = func() *odb.Snapshot { return snap }
		const want = "https://127.0.0.1/#/todo?cluster=0123456789abcdef"
		if got := m.approvalNotification(notifier{S: new(odb.NotifierSpec)}, &announcement{}).URL; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}
