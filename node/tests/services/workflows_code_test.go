package services_test

import (
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/workflowapi"
)

func TestOpenRunsStayOnTheirVersion(t *testing.T) {
	t.Parallel()
	r := newRig(t, order)
	for _, id := range []string{"stays", "moves"} {
		r.start(id)
		r.await(id, "waiting")
	}
	r.deployFlow(`w.step("first", "shop.ship", o); ` + order)
	kittest.WantText(t, r.try(workflowapi.RunMigrate, "moves", workflowapi.WorkflowAction{}).Detail, `was step "reserve"`, `requests step "first"`)
	r.deployFlow(strings.Replace(order, "return w.step", "return 'new'; w.step", 1))
	r.act(workflowapi.RunMigrate, "stays", workflowapi.WorkflowAction{DryRun: true})
	r.act(workflowapi.RunMigrate, "moves", workflowapi.WorkflowAction{})
	r.Deploy("shop", strings.Replace(steps, "r.json", "'current step'", 1))
	if err := r.Stop(); err != nil {
		t.Fatal(err)
	}
	r.Node = nodetest.Start(t, nodetest.Options{Dir: r.Dir})
	for id, want := range map[string]string{"stays": "current step", "moves": "new"} {
		r.approve(id)
		kittest.WantText(t, string(r.await(id, "done").Result), want)
	}
}

func TestBadCodeParksWithoutUndo(t *testing.T) {
	t.Parallel()
	const reserve = `w.step("reserve", "shop.reserve", o, { undo: "shop.release" }); `
	r := newRig(t, "")
	r.Deploy("strict", `import { service, t } from "@signalbox/sdk"; export default service({ name: "strict", input: t.string(), handle() {} });`)
	for id, c := range map[string]struct{ body, reason, problem string }{
		"type error": {`return o.a.b`, workflowapi.ParkedCodeFailed, "main.ts:2"},
		"clock":      {`return Date.now()`, workflowapi.ParkedCodeFailed, "w.now()"},
		"duration":   {`w.sleep("400d")`, workflowapi.ParkedCodeFailed, "366 days"},
		"bad input":  {`w.step("a", "strict", {})`, workflowapi.ParkedStepFailed, "the input of strict"},
		"no service": {`w.step("a", "missing", o, { attempts: 1 })`, workflowapi.ParkedStepFailed, "not found"},
		"result":     {`return "x".repeat(300000)`, workflowapi.ParkedTooLarge, "the limit is 262144"},
	} {
		r.deployFlow(reserve + c.body)
		r.start(id)
		kittest.WantText(t, r.await(id, c.reason).Problem, c.problem)
		r.deployFlow(reserve + `w.step("ship", "shop.ship", [w.now(), w.uuid()])`)
		r.act(workflowapi.RunMigrate, id, workflowapi.WorkflowAction{})
		r.await(id, "done")
		r.wantCalls("reserve ship")
	}

	r.Deploy("flows", `import { workflow } from "@signalbox/sdk"; let calls = 0;
export default workflow({ name: "flow", id: (o) => o.no, run(w) { for (;;) w.step("count", "signalbox.echo", ++calls) } });`)
	r.start("state")
	if run := r.await("state", workflowapi.ParkedNotDeterministic); string(run.Recorded.Input) == string(run.Requested.Input) {
		t.Errorf("recorded %+v and requested %+v, want different inputs", run.Recorded, run.Requested)
	}
}

func TestOversizedRunsCanBeCanceled(t *testing.T) {
	t.Parallel()
	r := newRig(t, `w.step("reserve", "shop.reserve", o, { undo: "shop.release" }); for (;;) w.step("grow", "signalbox.echo", "x".repeat(200000));`)
	r.post("/start", `{"no":"input","x":"`+strings.Repeat("x", 256<<10)+`"}`, http.StatusRequestEntityTooLarge)
	r.on("reserve", func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte(`"` + strings.Repeat("x", 256<<10) + `"`))
	})
	for _, id := range []string{"result", "history"} {
		r.start(id)
		kittest.WantText(t, r.await(id, workflowapi.ParkedTooLarge).Problem, "the "+id)
		r.act(workflowapi.RunCancel, id, workflowapi.WorkflowAction{})
		r.await(id, canceled)
		r.wantCalls("reserve release")
	}
}

func TestMigrationAdoptsUndoServices(t *testing.T) {
	t.Parallel()
	r := newRig(t, order)
	for _, id := range []string{"waiting", "undoing"} {
		r.start(id)
		r.await(id, "waiting")
	}
	r.on("release", status(402))
	r.act(workflowapi.RunCancel, "undoing", workflowapi.WorkflowAction{})
	r.await("undoing", workflowapi.ParkedUndoFailed)
	for _, undo := range []string{`"shop.refund"`, "undefined"} {
		r.deployFlow(strings.Replace(order, `"shop.release"`, undo, 1))
		r.act(workflowapi.RunMigrate, "waiting", workflowapi.WorkflowAction{})
		r.act(workflowapi.RunMigrate, "undoing", workflowapi.WorkflowAction{})
	}
	for id, action := range map[string]string{"waiting": workflowapi.RunCancel, "undoing": workflowapi.RunRetry} {
		r.act(action, id, workflowapi.WorkflowAction{})
		r.await(id, canceled)
	}
	r.wantCalls("reserve reserve release refund refund")
}
