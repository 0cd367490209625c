package services_test

import (
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire/workflowapi"
)

func TestSignals(t *testing.T) {
	t.Parallel()
	r := newRig(t, `if (!o.first) { w.wait("go"); w.restart({ first: w.wait("n").data }) }
  const second = w.wait(["m", "n"]);
  w.wait("end");
  w.sleep("1ms");
  return [o.first, second.data, second.by, w.wait("n", { timeout: "1ms" })];`)
	send := func(name, id string, want int) string {
		t.Helper()
		return r.post("/signal", fmt.Sprintf(`{"run":"1","name":%q,"id":%q,"data":%[2]q}`, name, id), want)
	}
	kittest.WantText(t, send("n", "a", 503), "workflow.not_found")
	r.start("1")
	kittest.WantText(t, send("n", "a", 200), `{"duplicate":false}`)
	kittest.WantText(t, send("n", "a", 200), `"duplicate":true`)
	send("n", "b", 200)
	r.post("/signal", `{"run":"1","name":"n","data":"`+strings.Repeat("x", 256<<10)+`"}`, 413)
	send("go", "c", 200)
	send("end", "d", 200)
	kittest.WantText(t, string(r.await("1", "done").Result), `["a","b",null,null]`)
	kittest.WantText(t, send("n", "a", 200), `"duplicate":true`)
	kittest.WantText(t, send("n", "e", 409), "workflow.finished")
}

func TestDefaultIDs(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.Deploy("batch", `import { service, workflow } from "@signalbox/sdk";
export const row = workflow({ name: "row", run: (w, n) => n });
export const rows = service({ name: "rows", handle: (ctx) => [1, 1, 2].map((n) => ctx.invoke("row", n).started) });`)
	r.Apply("kind: channel\nname: rows\nspec: {path: /rows, service: rows}")
	for _, want := range []string{"[true,true,true]", "[false,false,false]"} {
		kittest.WantText(t, r.Do("GET", "/rows", "", "Idempotency-Key", "one-message").Body, want)
	}
	first, err := r.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Limit: 2})
	second, _ := r.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{After: first.Next})
	if err != nil || len(first.Items) != 2 || len(second.Items) != 1 || second.Next != "" {
		t.Errorf("got the pages %+v and %+v, %v; want two runs and one", first, second, err)
	}

	for _, topic := range []string{"a", "b"} {
		r.Apply(fmt.Sprintf("kind: channel\nname: %s\nspec: {transport: topic, service: row, topic: {name: %[1]s}}", topic))
	}
	r.Deploy("publish", `import { service } from "@signalbox/sdk";
export default service({ name: "publish", handle: (ctx) => ["a", "b"].map((topic) => ctx.publish(topic, 1, { id: "shared" })) });`)
	r.API.Invoke(t.Context(), "publish", nil, "")
	testkit.Eventually(t, "equal messages of two channels start two runs", func() bool {
		found, _ := r.API.Call(t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Q: "shared"})
		return len(found.Items) == 2
	})
}
