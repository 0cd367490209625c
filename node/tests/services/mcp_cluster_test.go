package services_test

import (
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
)

// startAgents starts three nodes, and returns the same caller on each.
func startAgents(t *testing.T) (*nodetest.Fleet, []agent) {
	t.Helper()
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: currentBinary(t), Nodes: 3})
	first := agentOn(t, nodeOf(t, f.Boxes[0]))
	var agents []agent
	for _, b := range f.Boxes {
		a := first.via(nodeOf(t, b))
		a.awaitResult("orders_status", `{"no":"1"}`, "39.80")
		agents = append(agents, a)
	}
	return f, agents
}

// A node is killed while it waits for the partner's response to a refund. The agent repeats its calls on the others.
func TestMCPRefundsSurviveAKilledNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	f, agents := startAgents(t)
	a := agents[1]
	paid := a.awaitResult("orders_pay", refundOf("paid", "a"), "receipt-")
	started := a.awaitResult("flow", refundOf("approved", "b"), `"id":"approved"`)
	a.awaitResult("workflow_status", runOf("approved"), "Refund approved?")

	arrived, release := a.hold()
	defer release()
	interrupted := make(chan error, 1)
	go func() {
		_, err := a.tryCall("orders_pay", refundOf("interrupted", "c"))
		interrupted <- err
	}()
	select {
	case <-arrived:
	case err := <-interrupted:
		t.Fatalf("the refund has not reached the partner: %v", err)
	}
	records := kittest.Must(a.API.OnceRecords(t.Context(), api.OnceQuery{}))(t).Items
	victim := slices.IndexFunc(f.Boxes, func(b *nodetest.Box) bool { // the balancer may have forwarded the call
		return slices.ContainsFunc(records, func(r api.OnceRecord) bool { return r.State != "done" && r.Node == b.Name })
	})
	if victim < 0 {
		t.Fatalf("no node runs the refund: %+v", records)
	}
	f.Boxes[victim].Kill()
	<-interrupted

	survivors := slices.Delete(agents, victim, victim+1)
	for _, s := range survivors {
		s.awaitResult("orders_pay", refundOf("paid", "a"), paid.text)
		s.awaitResult("flow", refundOf("approved", "b"), started.text)
		s.awaitResult("orders_pay", refundOf("interrupted", "c"), "tool.outcome_unknown")
	}
	if record := survivors[0].unknownOutcome(); record.Service != "orders.pay" {
		t.Errorf("the unknown outcome is %+v", record)
	}
	survivors[0].approve("approved")
	survivors[1].awaitResult("workflow_status", runOf("approved"), `"state":"done"`)
	for i, q := range a.wantCalls("refund refund refund") {
		if want := `{"no":"` + []string{"paid", "interrupted", "approved"}[i] + `"}`; q.body != want {
			t.Errorf("refund %d is %s, want %s", i+1, q.body, want)
		}
	}
}
