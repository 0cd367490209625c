package services_test

import (
	"net/http"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

const canceled = string(odb.WorkflowCancelled)

func TestOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t, order)
	const input = `{"no":"1","text":"<ä&>","big":12345678901234567890123}`
	kittest.WantText(t, r.post("/start", input, 200), `"started":true`)
	r.await("1", "waiting")
	kittest.WantText(t, r.post("/start", input, 200), `"started":false`, `"waiting"`)
	kittest.WantText(t, r.post("/start", `{"no":"1"}`, 200), `"input_differs":true`)
	r.approve("1")
	kittest.WantText(t, string(r.await("1", "done").Result), `"ship"`)
	kittest.WantText(t, r.wantCalls("reserve charge ship")[2].body, "12345678901234567890123")

	r.on("ship", status(402))
	r.on("refund", status(402))
	r.start("2")
	r.approve("2")
	kittest.WantText(t, r.await("2", workflowapi.ParkedUndoFailed).Step, "undo charge")
	kittest.WantText(t, r.try(workflowapi.RunSettle, "2", workflowapi.WorkflowAction{Step: "charge", Result: []byte("1")}).Code, "conflict")
	r.wantCalls("reserve charge ship refund")
	r.act(workflowapi.RunRetry, "2", workflowapi.WorkflowAction{})
	kittest.WantText(t, r.await("2", "failed").Error.Message, "ship returned 402")
	kittest.WantText(t, r.wantCalls("refund release")[0].body, `{"input":{"no":"2"},"result":{"did":"charge"}}`)

	r.on("charge", status(409), status(409))
	r.start("3")
	r.approve("3")
	r.await("3", workflowapi.ParkedStepFailed)
	r.act(workflowapi.RunCancel, "3", workflowapi.WorkflowAction{})
	r.await("3", canceled)
	r.wantCalls("reserve charge charge release")
}

func TestUnknownOutcomeParks(t *testing.T) {
	t.Parallel()
	r := newRig(t, order)
	for id, c := range map[string]struct {
		fault        http.HandlerFunc
		cancel       bool
		action       string
		with         workflowapi.WorkflowAction
		state, calls string
	}{
		"happened":           {disconnect, false, workflowapi.RunSettle, workflowapi.WorkflowAction{Result: []byte("1")}, "done", "ship"},
		"retried":            {status(500), false, workflowapi.RunRetry, workflowapi.WorkflowAction{}, "done", "charge ship"},
		"failed":             {disconnect, false, workflowapi.RunSettle, workflowapi.WorkflowAction{Fail: "no"}, "failed", "release"},
		"canceled, happened": {disconnect, true, workflowapi.RunSettle, workflowapi.WorkflowAction{Result: []byte("null")}, canceled, "refund release"},
		"canceled, failed":   {disconnect, true, workflowapi.RunSettle, workflowapi.WorkflowAction{Fail: "no"}, canceled, "release"},
	} {
		r.on("charge", c.fault)
		r.start(id)
		r.approve(id)
		r.await(id, workflowapi.ParkedUnknown)
		if c.cancel {
			r.act(workflowapi.RunCancel, id, workflowapi.WorkflowAction{})
			kittest.WantText(t, r.try(workflowapi.RunRetry, id, workflowapi.WorkflowAction{}).Detail, "possible actions: settle")
		}
		r.wantCalls("reserve charge")
		r.act(c.action, id, c.with)
		r.await(id, c.state)
		r.wantCalls(c.calls)
	}

	r.on("charge", disconnect)
	r.on("ship", disconnect)
	r.start("twice")
	r.approve("twice")
	for _, want := range []string{"", "--version"} {
		r.await("twice", workflowapi.ParkedUnknown)
		kittest.WantText(t, r.try(workflowapi.RunRetry, "twice", workflowapi.WorkflowAction{}).Detail, want)
	}
	r.wantCalls("reserve charge charge ship")

	r.on("reserve", disconnect)
	r.start("again")
	r.await("again", "waiting")
	if calls := r.wantCalls("reserve reserve"); calls[0].key == "" || calls[0] != calls[1] {
		t.Errorf("the attempts differ: %v", calls)
	}
	r.on("reserve", disconnect, status(402))
	r.start("rejected after a lost response")
	r.await("rejected after a lost response", workflowapi.ParkedUnknown)
}

func TestRejectionAfterAnEffect(t *testing.T) {
	t.Parallel()
	r := newRig(t, `try { w.step("pay", "pay", o) } catch (e) { if (StepError.is(e)) return e.code; throw e }`)
	r.Deploy("pay", `import { service, ServiceError } from "@signalbox/sdk";
export default service({ name: "pay", handle(ctx) {
  try { ctx.conn.http("partner").post("/charge", { json: 1 }) } catch {}
  throw new ServiceError("declined", "declined", 402);
} });`)
	r.start("confirmed")
	kittest.WantText(t, string(r.await("confirmed", "done").Result), "declined")
	for id, fault := range map[string]http.HandlerFunc{"lost": disconnect, "gateway": status(504)} {
		r.on("charge", fault)
		r.start(id)
		r.await(id, workflowapi.ParkedUnknown)
	}
}

func TestParallelSteps(t *testing.T) {
	t.Parallel()
	r := newRig(t, `return w.parallel([{ name: "a", service: "shop.reserve", input: o, undo: "shop.release" }, { name: "b", service: "shop.charge", input: o }]);`)
	for id, code := range map[string]int{"done": 200, "failed": 402} {
		charged := make(chan struct{})
		r.on("charge", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code); w.Write([]byte("2")) })
		r.on("reserve", func(w http.ResponseWriter, _ *http.Request) { <-charged; w.Write([]byte("1")) })
		r.start(id)
		testkit.Eventually(t, "the second step is stored first", func() bool { return len(r.await(id, "running").Events) == 2 })
		close(charged)
		run := r.await(id, id)
		calls := r.received()
		if id == "failed" {
			kittest.WantText(t, calls[len(calls)-1].name, "release")
		} else {
			kittest.WantText(t, string(run.Result), "[1,2]")
		}
	}
}

func TestOutageUsesNoAttempts(t *testing.T) {
	t.Parallel()
	r := newRig(t, `return w.step("charge", "shop.charge", o, { attempts: 1 });`)
	r.Apply("kind: outgoing\nname: partner\nspec: {allow: [127.0.0.0/8], url: \"http://" + testkit.Address(t) + "\"}")
	r.start("1")
	testkit.Eventually(t, "a second attempt has failed", func() bool {
		p := r.await("1", "running").Pending
		return len(p) == 1 && p[0].Attempts > 1 && p[0].Status == "retrying"
	})
}

func TestRestartOfTheNodeParksNothing(t *testing.T) {
	t.Parallel()
	r := newRig(t, order)
	stopped, old := make(chan error, 1), r.Node
	r.on("charge", func(w http.ResponseWriter, _ *http.Request) {
		go func() { stopped <- old.Stop() }()
		testkit.Eventually(t, "the node drains", func() bool {
			got, err := nodetest.TryDo(t.Context(), "POST", old.Traffic+"/signal", "")
			return err != nil || got.Status == http.StatusServiceUnavailable
		})
		w.Write([]byte("1"))
	})
	r.start("1")
	r.approve("1")
	testkit.Eventually(t, "the node has stopped", func() bool { return len(stopped) == 1 })
	if err := <-stopped; err != nil {
		t.Fatal(err)
	}
	r.wantCalls("reserve charge")
	r.Node = nodetest.Start(t, nodetest.Options{Dir: r.Dir})
	r.await("1", "done")
	r.wantCalls("ship")
}

func TestPartnersConditionIsNoRejection(t *testing.T) {
	t.Parallel()
	r := newRig(t, `return w.step("pay", "pay", o, { attempts: 1 })`)
	r.Deploy("pay", `import { service, ServiceError, t } from "@signalbox/sdk";
export default service({ name: "pay", output: t.object({ did: t.string() }), handle(ctx) {
  const r = ctx.conn.http("partner").put("/charge", { json: 1 });
  if (!r.ok) throw new ServiceError("declined", "declined", r.status === 403 ? 403 : 422);
  return r.json;
} });`)
	for want, c := range map[string]struct {
		fault http.HandlerFunc
		calls string
	}{"done": {status(401), "charge charge"}, workflowapi.ParkedStepFailed: {status(403), "charge"}, workflowapi.ParkedUnknown: {disconnect, "charge"}} {
		r.on("charge", c.fault)
		r.start(want)
		r.await(want, want)
		r.wantCalls(c.calls)
	}
	kittest.WantText(t, r.try(workflowapi.RunSettle, workflowapi.ParkedUnknown, workflowapi.WorkflowAction{Result: []byte(`{"done":"x"}`)}).Detail, "output schema")
}
