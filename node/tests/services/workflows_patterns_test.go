package services_test

import (
	"fmt"
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/workflowapi"
)

const approvalFlow = `import { service, t, workflow } from "@signalbox/sdk";
export const flow = workflow({
  name: "flow", id: (o) => o.no, signals: { approved: t.object({ limit: t.int() }), rejected: t.any() },
  run(w, o) {
    const first = w.wait(["approved", "rejected"], { ask: "Pay " + o.no + "?" });
    return w.step("charge", "shop.charge", [first.data, w.wait(["approved", "rejected"], { ask: "Really?" }).data]);
  },
});
export const status = service({ name: "status", handle: (ctx, id) => ctx.workflow(flow, id) });`

func TestApprovalWithDeclaredSignals(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.Deploy("flows", approvalFlow)
	r.Apply("kind: channel\nname: status\nspec: {method: POST, path: /status, service: status}")
	send := func(run, name, data string, want int) string {
		t.Helper()
		return r.post("/signal", fmt.Sprintf(`{"run":%q,"name":%q,"data":%s,"details":true}`, run, name, data), want)
	}
	r.start("1")
	if run := r.await("1", "approval"); run.Ask != "Pay 1?" {
		t.Errorf("got the question %q", run.Ask)
	}
	r.Deploy("flows", approvalFlow+"\n// the run's own version decides")
	kittest.WantText(t, send("1", "aproved", "null", 400), "[approved, rejected]")
	kittest.WantText(t, send("1", "approved", `{"limit":"x"}`, 400), "/limit")
	if out := r.try(workflowapi.RunSignal, "1", workflowapi.WorkflowAction{Signal: "approved"}); out.Code != "invalid" {
		t.Errorf("a signal without its data: got %+v", out)
	}
	kittest.WantText(t, r.post("/status", `"1"`, 200), `"state":"waiting"`, `"ask":"Pay 1?"`)
	kittest.WantText(t, send("1", "approved", `{"limit":1}`, 200), `"consumed":true`)
	second := r.await("1", "approval")
	kittest.WantText(t, send("1", "rejected", "2", 409), "workflow.conflict")
	if out := r.try(workflowapi.RunSignal, "1", workflowapi.WorkflowAction{Signal: "rejected"}); out.Code != "conflict" {
		t.Errorf("a second response: got %+v", out)
	}
	ref := workflowapi.WorkflowRunRef{Workflow: "flow", ID: "1", Version: second.Version}
	r.text(r.API.ActOnWorkflowRuns(t.Context(), workflowapi.RunSignal, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{ref}, Signal: "rejected", Data: []byte("3")}))
	r.await("1", "done")
	kittest.WantText(t, r.wantCalls("charge")[0].body, `[{"limit":1},3]`)
	kittest.WantText(t, r.post("/status", `"1"`, 200), `"finished":true`, `"result":{"did":"charge"}`)

	kittest.WantText(t, send("early", "approved", `{"limit":4}`, 200), `"consumed":false`)
	send("early", "other", "null", 400)
	r.await("early", "not_started")
	kittest.WantNoText(t, r.Do(http.MethodPost, "/status", `"early"`, "Content-Type", "application/json").Body, "state")
	kittest.WantText(t, r.post("/start", `{"no":"early"}`, 200), `"started":true`)
	if run := r.await("early", "approval"); run.Ask != "Really?" {
		t.Errorf("got the question %q, want the early signal to answer the first", run.Ask)
	}
}

const childFlow = `import { workflow } from "@signalbox/sdk";
export const item = workflow({ name: "item", run(w, o) {
  w.step("charge", "shop.charge", o, { undo: "shop.refund", attempts: 1 });
  if (o.hold) w.wait("go");
  return 12345678901234567890n;
} });`

func TestChildWorkflows(t *testing.T) {
	t.Parallel()
	r := newRig(t, `w.step("reserve", "shop.reserve", o, { undo: "shop.release" });
  return w.step("ship", "shop.ship", w.child("payment", "item", o));`)
	child := func(parent, want string) (run workflowapi.WorkflowRunDetail) {
		t.Helper()
		testkit.Eventually(t, "the child of "+parent+" is "+want, func() bool {
			if p, _ := r.API.Call(t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "flow", ID: parent}); len(p.Children) == 1 {
				run, _ = r.API.Call(t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "item", ID: p.Children[0].Run})
			}
			return run.State == want && run.Parent.ID == parent
		})
		return run
	}
	actOn := func(action string, run workflowapi.WorkflowRunDetail) workflowapi.WorkflowOutcome {
		t.Helper()
		out, err := r.API.ActOnWorkflowRuns(t.Context(), action, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: run.Workflow, ID: run.ID}}})
		r.text(nil, err)
		return out[0]
	}

	r.start("missing")
	kittest.WantText(t, r.await("missing", workflowapi.ParkedStepFailed).Problem, "no workflow item is deployed")
	r.Deploy("items", childFlow)
	r.on("charge", disconnect)
	r.act(workflowapi.RunRetry, "missing", workflowapi.WorkflowAction{})
	parked := child("missing", "parked")
	r.await("missing", "waiting")
	actOn(workflowapi.RunRetry, parked)
	r.await("missing", "done")
	kittest.WantText(t, r.wantCalls("reserve charge charge ship")[3].body, "12345678901234567890")

	r.on("charge", status(http.StatusPaymentRequired))
	r.start("declined")
	r.await("declined", "failed")
	if failed := child("declined", "failed"); failed.Reason != "child" || actOn(workflowapi.Rerun, failed).Changed {
		t.Errorf("got the reason %q, want a child that only its parent can rerun", failed.Reason)
	}
	r.act(workflowapi.Rerun, "declined", workflowapi.WorkflowAction{})
	r.await("declined", "done")
	r.wantCalls("reserve charge release reserve charge ship")

	for action, want := range map[string]string{workflowapi.RunCancel: "reserve charge refund release", workflowapi.Close: "reserve charge"} {
		r.post("/start", fmt.Sprintf(`{"no":%q,"hold":true}`, action), http.StatusOK)
		child(action, "waiting")
		r.act(action, action, workflowapi.WorkflowAction{})
		r.await(action, "cancelled") //nolint:misspell // the state's name
		child(action, "cancelled")   //nolint:misspell // the state's name
		r.wantCalls(want)
	}
}
