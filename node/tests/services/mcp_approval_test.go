package services_test

import (
	"fmt"
	"slices"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/stateapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/workflowapi"
)

func TestMCPStatusHasTheReasonOfADeliberateFailure(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.succeeds("flow", refundOf("denied", "a"))
	a.awaitResult("workflow_status", runOf("denied"), "refunds are closed")
}

func TestMCPApproval(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	first := a.succeeds("flow", refundOf("1", "a"), `"id":"1"`, `"started":true`)
	a.succeeds("flow", refundOf("1", "a"), first.text)
	a.succeeds("flow", refundOf("1", "b"), `"started":false`)
	a.awaitResult("workflow_status", runOf("1"), `"state":"waiting","finished":false,"question":"Refund 1?"`)
	testkit.Eventually(t, "the question is in the to-do list", func() bool {
		list, _ := a.API.Call(t.Context(), todoapi.ListTodo, wire.None{})
		return slices.ContainsFunc(list.Items, func(item todoapi.TodoItem) bool { return item.Kind == todoapi.KindApproval })
	})

	kittest.WantInvoke(t, a.API, "flow", `{"no":"2"}`, `"started":true`)
	absent := a.fails("workflow_status", runOf("absent"), "tool.run_not_found")
	a.fails("workflow_status", runOf("2"), absent.text)
	a.bob().fails("workflow_status", runOf("1"), absent.text)
	a.bob().fails("flow", refundOf("1", "a"), "workflow.id_taken")
	a.wantCalls("")

	a.approve("1")
	a.awaitResult("workflow_status", runOf("1"), `"state":"done","finished":true,"result":{"refunded":"1"}`)
	a.wantCalls("refund")
}

// approverCode tries to approve a run in each way in which a call can cause another. Each attempt stores its result
// under the name of its way.
const approverCode = `import { service, workflow } from "@signalbox/sdk";
export const direct = service({ name: "direct", handle(ctx, o: any) {
  let result = "sent";
  try { ctx.signal("flow", o.no, o.signal ?? "approved", null, { id: "same" }); } catch (e: any) { result = e.code; }
  ctx.kv.set(o.way, result);
} });
export const uncaught = service({ name: "uncaught", handle: (ctx, o: any) => ctx.signal("flow", o.no, "approved") });
export const invoked = service({ name: "invoked", handle: (ctx, o) => ctx.invoke(direct, o) });
export const parallel = service({ name: "parallel", handle: (ctx, input) => ctx.parallel([{ service: "direct", input }]) });
export const published = service({ name: "published", handle: (ctx, o) => ctx.publish("approvals", o) });
export const step = workflow({ name: "step", run: (w, o) => w.step("approve", published, o) });
export const child = workflow({ name: "child", run: (w, o) => w.child("approve", step, o) });
export const started = service({ name: "started", handle: (ctx, o) => ctx.invoke(child, o) });
export const later = workflow({ name: "later", id: (o: any) => o.way, run(w, o: any) {
  w.wait("go");
  if (!o.restarted) w.restart({ ...o, restarted: true });
  w.step("approve", direct, o);
} });
export const queued = service({ name: "queued", handle: (ctx, o) => ctx.publish("uncaught", o, { id: "queued" }) });`

func (a agent) deployApprovers(tools ...string) {
	a.T.Helper()
	list := orderTools
	for _, tool := range tools {
		list += ", {service: " + tool + "}"
	}
	a.Deploy("approvers", approverCode)
	a.Apply(`
- {kind: channel, name: approvals, spec: {transport: topic, service: invoked, topic: {name: approvals}}}
- {kind: channel, name: uncaught, spec: {transport: topic, service: uncaught, attempts: 1, topic: {name: uncaught}}}`)
	a.Apply(toolChannel(list, ""))
}

// wantAttempt waits for the result of an attempt to approve.
func (a agent) wantAttempt(way, want string) {
	a.T.Helper()
	testkit.Succeeds(a.T, func() error {
		got, err := a.API.Call(a.T.Context(), stateapi.ShowKeyValue, stateapi.Key{Key: way})
		if err == nil && string(got.Value) != fmt.Sprintf("%q", want) {
			a.T.Errorf("%s: got %s, want %s", way, got.Value, want)
		}
		return err
	})
}

func approvalOf(no, way string) string {
	return fmt.Sprintf(`{"no":%q,"way":%q,"request_id":%[2]q}`, no, way)
}

func TestMCPCannotApprove(t *testing.T) {
	t.Parallel()
	const denied = "workflow.approval_required"
	ways := []string{"direct", "invoked", "parallel", "published", "step", "child", "started"}
	a := newAgent(t)
	a.deployApprovers(append(ways, "uncaught", "queued", "later")...)
	a.succeeds("flow", refundOf("1", "a"))
	a.awaitResult("workflow_status", runOf("1"), "Refund 1?")
	for _, way := range ways {
		a.succeeds(way, approvalOf("1", way))
		a.wantAttempt(way, denied)
	}
	a.fails("uncaught", approvalOf("1", "uncaught"), denied)

	a.succeeds("queued", approvalOf("1", "queued"))
	a.tryResend(a.awaitFailure(func(m messageapi.Message) bool { return m.Source == "queued" }), "cannot respond for one")

	a.succeeds("later", approvalOf("1", "later"))
	for _, id := range []string{"before the restart", "after it"} {
		a.text(a.API.ActOnWorkflowRuns(t.Context(), workflowapi.RunSignal,
			workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "later", ID: "later"}}, Signal: "go", SignalID: id}))
	}
	a.wantAttempt("later", denied)

	a.succeeds("workflow_status", runOf("1"), "Refund 1?")
	a.wantCalls("")
	kittest.WantInvoke(t, a.API, "published", `{"no":"1","way":"operator"}`, "")
	a.await("1", "done")
	a.wantCalls("refund")
}

// A signal that is stored before the question, or before the run, must not respond to the question either.
func TestMCPCannotApproveInAdvance(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.deployApprovers("direct")
	a.succeeds("direct", approvalOf("noted", "before the run"))
	a.wantAttempt("before the run", "sent")
	a.succeeds("flow", refundOf("noted", "a"))
	a.succeeds("direct", `{"no":"noted","way":"no question","signal":"noted","request_id":"b"}`)
	a.wantAttempt("no question", "sent")
	a.awaitResult("workflow_status", runOf("noted"), "Refund noted?")
	a.wantCalls("")

	kittest.WantInvoke(t, a.API, "direct", `{"no":"noted","way":"same signal ID"}`, "")
	a.await("noted", "done")
	a.wantCalls("refund")
}

const pythonTools = `from dataclasses import dataclass
from signalbox import service
from zato.server.service import Service

@dataclass
class Attempt:
    no: str
    way: str

@service("py.approve")
def approve(ctx, attempt: Attempt):
    """Tries to approve a refund."""
    ctx.signal("flow", attempt.no, "approved")

@service("py.write")
def write(ctx, _):
    ctx.kv.set("a", 1)

class Detached(Service):
    name = "py.detached"

    def handle(self):
        self.invoke_async("direct", self.request.payload)

@service("py.async")
def start(ctx, attempt):
    ctx.invoke("py.detached", attempt)
`

func TestMCPPythonTools(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	a := agentOn(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}}))
	a.text(a.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("py", map[string][]byte{"tools.py": []byte(pythonTools)})}})))
	a.deployApprovers("py.approve", "py.async", "py.write, read_only: true")
	kittest.WantText(t, a.list(), "Tries to approve a refund.", `"required":["no","way","request_id"]`)
	a.succeeds("flow", refundOf("1", "a"))
	a.awaitResult("workflow_status", runOf("1"), "Refund 1?")
	a.fails("py_approve", approvalOf("1", "python"), "workflow.approval_required")
	a.succeeds("py_async", approvalOf("1", "async"))
	a.wantAttempt("async", "workflow.approval_required")
	a.fails("py_write", "{}", "read_only")
	a.wantCalls("")
}
