package services_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/revisionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// conflict applies an action that must change nothing, and checks the reason.
func (r *rig) conflict(action, id string, a workflowapi.WorkflowAction, want string) {
	r.T.Helper()
	if out := r.try(action, id, a); out.Changed || out.Code != api.CodeConflict || !strings.Contains(out.Detail, want) {
		r.T.Fatalf("%s: got %+v, want a conflict with %q", action, out, want)
	}
}

func TestRerunRepeatsTheStepsWithNewMessageIDs(t *testing.T) {
	t.Parallel()
	r, none := newRig(t, order), workflowapi.WorkflowAction{}
	approval := func(id string) string {
		return r.post("/signal", fmt.Sprintf(`{"run":"a","name":"approved","id":%q}`, id), http.StatusOK)
	}
	r.on("ship", status(402), status(402))
	r.start("a")
	var keys []string
	for attempt := range 2 {
		r.await("a", "waiting")
		approval(fmt.Sprint(attempt))
		r.await("a", "failed")
		for _, q := range r.wantCalls("reserve charge ship refund release") {
			keys = append(keys, q.key)
		}
		dry := r.try(workflowapi.Rerun, "a", workflowapi.WorkflowAction{DryRun: true})
		kittest.WantText(t, r.text(dry, nil), `"changed":true`, "sent again with new IDs: approved")
		r.await("a", "failed")
		if attempt == 1 {
			r.deployFlow(strings.Replace(order, `"shop.ship", o`, `"shop.ship", "corrected"`, 1))
		}
		r.act(workflowapi.Rerun, "a", none)
		r.conflict(workflowapi.Rerun, "a", none, "does not apply")
		r.conflict(workflowapi.Close, "a", none, "has already used rerun")
	}
	r.start("a")
	kittest.WantText(t, approval("0"), `"duplicate":true`)
	r.await("a", "waiting")
	approval("2")
	run := r.await("a", "done")
	last := r.wantCalls("reserve charge ship")
	kittest.WantText(t, last[2].body, "corrected")
	keys = append(keys, last[0].key, last[1].key, last[2].key)
	if distinct := slices.Compact(slices.Sorted(slices.Values(keys))); len(distinct) != len(keys) {
		t.Errorf("got the message IDs %q, want each once", keys)
	}
	if n := strings.Count(r.text(run.Events, nil), `"kind":"fail"`); n != 2 || run.Error != nil {
		t.Errorf("got %d failures in the history and the error %v, want 2 and none", n, run.Error)
	}
	r.conflict(workflowapi.Rerun, "a", none, "whose state is done")
}

func TestRerunChecksTheRecordsOfOnce(t *testing.T) {
	t.Parallel()
	r, none := newRig(t, `w.step("pay", "pay", o); w.fail("no");`), workflowapi.WorkflowAction{}
	r.Deploy("pay", `import { service } from "@signalbox/sdk";
export const pay = service({ name: "pay", handle: (ctx, o: any) => ctx.once("pay:" + o.no, () => ctx.conn.http("partner").post("/pay", { json: o }).json) });`)
	r.start("a")
	r.await("a", "failed")
	kittest.WantText(t, r.text(r.try(workflowapi.Rerun, "a", workflowapi.WorkflowAction{DryRun: true}), nil), "still have results", "pay:a", "a second time: pay")
	r.text(r.API.Call(t.Context(), outcomeapi.ReleaseOnce, wire.WithBody(outcomeapi.OnceDecision{Key: "pay:a", Force: true})))
	kittest.WantNoText(t, r.text(r.try(workflowapi.Rerun, "a", workflowapi.WorkflowAction{DryRun: true}), nil), "ctx.once")

	r.on("pay", disconnect)
	r.start("b")
	r.await("b", workflowapi.ParkedUnknown)
	r.act(workflowapi.RunSettle, "b", workflowapi.WorkflowAction{Fail: "given up"})
	r.await("b", "failed")
	testkit.Eventually(t, "the unknown outcome prevents a rerun", func() bool {
		return strings.Contains(r.try(workflowapi.Rerun, "b", workflowapi.WorkflowAction{DryRun: true}).Detail, "pay:b")
	})
	r.conflict(workflowapi.Rerun, "b", none, "settle or release it first")
	r.wantCalls("pay pay")
}

func TestCloseUndoesNothing(t *testing.T) {
	t.Parallel()
	r, none := newRig(t, order), workflowapi.WorkflowAction{}
	running, finish := make(chan struct{}), make(chan struct{})
	r.on("charge", func(w http.ResponseWriter, _ *http.Request) {
		close(running)
		<-finish
		fmt.Fprint(w, `"paid"`)
	}, disconnect)
	r.start("running")
	r.approve("running")
	<-running
	r.act(workflowapi.Close, "running", none)
	r.conflict(workflowapi.Close, "running", none, "does not apply")
	close(finish)
	kittest.WantText(t, r.text(r.await("running", "closed"), nil), `"paid"`)
	r.conflict(workflowapi.Rerun, "running", none, "not undone")
	r.wantCalls("reserve charge")

	r.start("unknown")
	r.approve("unknown")
	r.await("unknown", workflowapi.ParkedUnknown)
	kittest.WantText(t, r.text(r.try(workflowapi.Close, "unknown", none), nil), `"changed":true`, "may have happened")
	r.conflict(workflowapi.Rerun, "unknown", none, "may have happened")
	r.wantCalls("reserve charge")

	r.on("reserve", status(402))
	r.start("failed")
	r.await("failed", "failed")
	r.act(workflowapi.Close, "failed", none)
	if run := r.await("failed", "closed"); run.State != "failed" {
		t.Errorf("got the state %s, want failed", run.State)
	}
	r.conflict(workflowapi.Close, "failed", none, "failed and closed")
	r.act(workflowapi.Rerun, "failed", none)
	r.await("failed", "waiting")
}

func TestMigrateAdoptsOptions(t *testing.T) {
	t.Parallel()
	r, none := newRig(t, strings.Replace(order, `"3d"`, `"1h"`, 1)), workflowapi.WorkflowAction{}
	due := func(id string, want time.Duration) {
		t.Helper()
		if left := time.Until(r.await(id, "waiting").Due); (left - want).Abs() > 10*time.Minute {
			t.Fatalf("%s is due in %s, want %s", id, left, want)
		}
	}
	for _, id := range []string{"a", "extended"} {
		r.start(id)
		r.await(id, "waiting")
	}
	month := workflowapi.WorkflowAction{Until: time.Now().Add(30 * 24 * time.Hour)}
	r.act(workflowapi.Extend, "extended", month)
	r.conflict(workflowapi.Extend, "extended", month, "choose a later time")
	r.deployFlow(strings.Replace(order, `lost: "again", `, "", 1))
	kittest.WantText(t, r.try(workflowapi.RunMigrate, "a", workflowapi.WorkflowAction{DryRun: true}).Detail, "lost=park", "the deadline")
	due("a", time.Hour)
	r.act(workflowapi.RunMigrate, "a", none)
	due("a", 72*time.Hour)
	kittest.WantText(t, r.try(workflowapi.RunMigrate, "extended", none).Warning, "which an operator has set")
	due("extended", 30*24*time.Hour)

	r.on("release", disconnect)
	r.act(workflowapi.RunCancel, "a", none)
	r.await("a", workflowapi.ParkedUnknown)
	r.wantCalls("reserve reserve release")
}

func TestMigrateMovesRunsToANewName(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, order), t.Context()
	// Runs have default IDs, which depend on the name of their workflow.
	deploy := func(name string) string {
		source := `import { service, workflow } from "@signalbox/sdk";
export const flow = workflow({ name: "` + name + `", run(w, o) { ` + order + ` } });
export const hook = service({ name: "hook", handle: (ctx, o) => ctx.invoke("` + name + `", o) });`
		return r.text(r.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("renamed", map[string][]byte{"main.ts": []byte(source)})}})))
	}
	deploy("old")
	r.Apply("kind: channel\nname: hook\nspec: {method: POST, path: /hook, service: hook}")
	deliver := func() string {
		return r.Do(http.MethodPost, "/hook", `{"no":"a"}`, "Content-Type", "application/json", "Idempotency-Key", "1").Body
	}
	deliver()
	var runs api.List[workflowapi.WorkflowRun]
	testkit.Eventually(t, "the run waits", func() bool {
		runs, _ = r.API.Call(ctx, workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Workflow: "old", State: "waiting"})
		return len(runs.Items) == 1
	})
	id := runs.Items[0].ID
	move := func(from, to string) string {
		return r.text(r.API.ActOnWorkflowRuns(ctx, workflowapi.RunMigrate, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: from, ID: id}}, To: to}))
	}
	kittest.WantText(t, deploy("new"), "removes the workflow old, which has 1 open run")
	kittest.WantText(t, move("old", "new"), `"changed":true`, `"state":"waiting"`)
	kittest.WantText(t, move("old", "new"), "conflict", "was moved to the workflow new")
	kittest.WantText(t, deliver(), `"started":false`, id)

	deploy("old") // as after a rollback
	kittest.WantText(t, move("new", "old"), `"changed":true`)
	kittest.WantText(t, deliver(), `"started":false`)
	kittest.WantText(t, move("old", "flow"), `"changed":true`)
	if moved := r.await(id, "waiting"); moved.Due.Sub(runs.Items[0].Due).Abs() > time.Minute {
		t.Errorf("got the deadline %s, want %s", moved.Due, runs.Items[0].Due)
	}
	r.start(id)
	r.post("/signal", fmt.Sprintf(`{"run":%q,"name":"approved"}`, id), http.StatusOK)
	r.await(id, "done")
	r.wantCalls("reserve charge ship")
}

func TestMigrateMovesParentsAndChildren(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, ""), t.Context()
	parent := `w.parallel([1, 2].map((n) => ({ name: "item" + n, workflow: "item", input: n }))); return w.step("ship", "shop.ship", o);`
	child := `w.step("charge", "shop.charge", o, { undo: "shop.refund" }); w.wait("go", { ask: "Go?", timeout: "1h" });`
	source := `import { workflow } from "@signalbox/sdk";`
	for name, body := range map[string]string{"flow": parent, "flow2": parent, "item": child, "item2": child} {
		source += `export const ` + name + ` = workflow({ name: "` + name + `", id: (o) => o.no, run(w, o) { ` + body + ` } });`
	}
	r.Deploy("flows", source)
	await := func(workflow, id, want string) (run workflowapi.WorkflowRunDetail) {
		t.Helper()
		testkit.Eventually(t, workflow+" "+id+" is "+want, func() bool {
			run, _ = r.API.Call(ctx, workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: workflow, ID: id})
			return run.State == want
		})
		return run
	}
	act := func(action, workflow, id string, a workflowapi.WorkflowAction) {
		t.Helper()
		a.Runs = []workflowapi.WorkflowRunRef{{Workflow: workflow, ID: id}}
		kittest.WantText(t, r.text(r.API.ActOnWorkflowRuns(ctx, action, a)), `"changed":true`)
	}
	// moveTree starts a run, and moves it and its first child.
	moveTree := func(id string) (moved, other string) {
		r.start(id)
		children := r.await(id, "waiting").Children
		for _, c := range children {
			await("item", c.Run, "waiting")
		}
		act(workflowapi.RunMigrate, "item", children[0].Run, workflowapi.WorkflowAction{To: "item2"})
		act(workflowapi.RunMigrate, "flow", id, workflowapi.WorkflowAction{To: "flow2"})
		return children[0].Run, children[1].Run
	}
	moved, other := moveTree("a")
	act(workflowapi.Extend, "item2", moved, workflowapi.WorkflowAction{Until: time.Now().Add(48 * time.Hour)})
	if run := await("item2", moved, "waiting"); run.Reason != "approval" || run.Ask != "Go?" {
		t.Errorf("got the reason %q and the question %q, want the approval to remain", run.Reason, run.Ask)
	}
	act(workflowapi.RunSignal, "item2", moved, workflowapi.WorkflowAction{Signal: "go"})
	act(workflowapi.RunSignal, "item", other, workflowapi.WorkflowAction{Signal: "go"})
	await("flow2", "a", "done")
	r.wantCalls("charge charge ship")

	moveTree("b")
	act(workflowapi.RunCancel, "flow2", "b", workflowapi.WorkflowAction{})
	await("flow2", "b", string(odb.WorkflowCancelled))
	r.wantCalls("charge charge refund refund")
}

func TestAdminWarnsOfChangedInputs(t *testing.T) {
	t.Parallel()
	r, ctx := newRig(t, order), t.Context()
	code := func(field string) []api.Package {
		source := `import { service, t, workflow } from "@signalbox/sdk";
const Order = t.object({ no: t.string(), ` + field + ` });
export const hold = service({ name: "hold", input: Order, handle: () => 1 });
export const free = service({ name: "free", input: t.object({ input: Order, result: t.any() }), handle: () => 1 });
export const bill = service({ name: "bill", input: Order, handle: () => 1 });
export const sale = workflow({ name: "sale", input: Order, run(w, o) { w.step("hold", "hold", o, { undo: "free" }); w.wait("approved"); w.step("bill", "bill", o); } });`
		return []api.Package{api.NewPackage("sales", map[string][]byte{"main.ts": []byte(source)})}
	}
	strict := code("currency: t.string()")
	first, err := r.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: strict}))
	r.text(first, err)
	second, err := r.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: code("")}))
	r.text(second, err)
	r.Apply("kind: channel\nname: sale\nspec: {method: POST, path: /sale, service: sale}")
	r.post("/sale", `{"no":"a"}`, http.StatusOK)
	r.post("/sale", `{"no":"b"}`, http.StatusOK)
	testkit.Eventually(t, "the runs wait", func() bool {
		runs, _ := r.API.Call(ctx, workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Workflow: "sale", State: "waiting"})
		return len(runs.Items) == 2
	})
	kittest.WantNoText(t, r.text(r.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: code("currency: t.optional(t.string())")}))), "open runs")
	warned := func(v any, err error) {
		t.Helper()
		got := r.text(v, err)
		kittest.WantText(t, got, "the inputs of 2 of 2 open runs fail", "2 of 2 open runs have a step or undo that fails the new input schema of free", "2 of 2 open runs may still call bill")
		kittest.WantText(t, got, "2 of 2 open runs may still call hold") // its recorded input fails
	}
	warned(r.API.List(ctx, serviceapi.CheckPackages, wire.WithBody(serviceapi.CheckRequest{Packages: strict})))
	warned(r.API.Call(ctx, projectapi.PlanOp, wire.WithBody(projectapi.PlanRequest{Documents: []projectapi.Document{}, Packages: strict})))
	warned(r.API.Call(ctx, promotionapi.PlanMerge, wire.WithBody(promotionapi.MergeRequest{Packages: strict, Answers: promotionapi.MergeAnswers{Take: []string{"all"}}})))
	warned(r.API.Call(ctx, revisionapi.Rollback, wire.WithBody(revisionapi.RollbackRequest{Revision: first.Revision, DryRun: true})))
	warned(r.API.Call(ctx, promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: second.Revision, DryRun: true})))
	warned(r.API.Call(ctx, serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: strict})))
}
