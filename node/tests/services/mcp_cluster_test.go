package services_test

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/odb"
	"signalbox.internal/odb/sqldb"
)

// killToolCall kills the node that runs the only open tool call, which the balancer may have forwarded. It returns
// the node's index.
func killToolCall(t *testing.T, f *nodetest.Fleet, dsn string) int {
	t.Helper()
	records := storedRecords(t, dsn)
	for i, b := range f.Boxes {
		if slices.ContainsFunc(records, func(o odb.Once) bool { return o.State != odb.OnceDone && strings.HasPrefix(o.Holder, b.Name+" ") }) {
			b.Kill()
			return i
		}
	}
	t.Fatalf("no node runs a tool call: %+v", records)
	return 0
}

func storedRecords(t *testing.T, dsn string) []odb.Once {
	t.Helper()
	store := kittest.Must(sqldb.Open(t.Context(), sqldb.Config{DSN: dsn}))(t)
	defer store.Close()
	return kittest.Must(store.ListOnces(t.Context(), odb.OnceQuery{Limit: 100}))(t)
}

// A node is killed while it waits for the partner's response to a refund. The agent repeats its calls on the others.
func TestMCPRefundsSurviveAKilledNode(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	dsn := "sqlite:" + filepath.Join(t.TempDir(), "odb.sqlite")
	f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: currentBinary(t), Nodes: 3, ODB: dsn})
	first := agentOn(t, nodeOf(t, f.Boxes[0]))
	agents := []agent{first, first.via(nodeOf(t, f.Boxes[1])), first.via(nodeOf(t, f.Boxes[2]))}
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
	victim := killToolCall(t, f, dsn)
	<-interrupted

	survivors := slices.Delete(agents, victim, victim+1)
	for _, s := range survivors {
		s.awaitResult("orders_pay", refundOf("paid", "a"), paid.text)
		s.awaitResult("flow", refundOf("approved", "b"), started.text)
		s.awaitResult("orders_pay", refundOf("interrupted", "c"), "tool.outcome_unknown")
	}
	record := survivors[0].unknownOutcome()
	if record.Service != "orders.pay" {
		t.Errorf("the unknown outcome is %+v", record)
	}
	// The survivors cannot tell a killed node from a frozen one, whose call would continue.
	_, err := survivors[0].API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: record.Key}))
	kittest.WantProblem(t, err, http.StatusConflict, "may still be running this call")
	released := kittest.Must(survivors[0].API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: record.Key, Force: true})))(t)
	kittest.WantText(t, released.Warning, "runs only when the agent repeats it")
	survivors[0].approve("approved")
	survivors[1].awaitResult("workflow_status", runOf("approved"), `"state":"done"`)
	for i, q := range a.wantCalls("refund refund refund") {
		if want := `{"no":"` + []string{"paid", "interrupted", "approved"}[i] + `"}`; q.body != want {
			t.Errorf("refund %d is %s, want %s", i+1, q.body, want)
		}
	}
}
