package services_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/workflowapi"
)

// steps posts the input of shop.NAME to /NAME of the partner. The status 402 is a rejection.
const steps = `import { service, ServiceError } from "@signalbox/sdk";
const post = (name: string) => service({ name: "shop." + name, handle(ctx, input) {
  const r = ctx.conn.http("partner").post("/" + name, { json: input, headers: { "X-Key": ctx.message!.id } });
  if (r.status !== 200) throw new ServiceError("shop.declined", name + " returned " + r.status, r.status === 402 ? 402 : 502);
  return r.json;
} });
export const reserve = post("reserve"), release = post("release"), charge = post("charge"), refund = post("refund"), ship = post("ship");
export const signal = service({ name: "shop.signal", handle: (ctx, s: any) => {
  const result = ctx.signal("flow", s.run, s.name, s.data, { id: s.id });
  return s.details ? { ...result, consumed: result.consumed } : result;
} });`

// order is the body of the usual workflow.
const order = `w.step("reserve", "shop.reserve", o, { undo: "shop.release", lost: "again", delay: "1ms" });
  if (w.wait(["approved", "rejected"], { timeout: o.timeout ?? "3d" })?.name !== "approved") w.fail("not approved");
  w.step("charge", "shop.charge", o, { undo: "shop.refund", attempts: 2, delay: "1ms" });
  return w.step("ship", "shop.ship", o);`

// partner records the requests that it receives.
type partner struct {
	mu       sync.Mutex
	requests []request
	next     map[string][]http.HandlerFunc
}

type request struct{ name, key, body string }

func (p *partner) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost && r.Method != http.MethodPut {
		return
	}
	body, _ := io.ReadAll(r.Body)
	name := r.URL.Path[1:]
	respond := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"did":%q}`, name) }
	p.mu.Lock()
	p.requests = append(p.requests, request{name, r.Header.Get("X-Key"), string(body)})
	if next := p.next[name]; len(next) > 0 {
		respond, p.next[name] = next[0], next[1:]
	}
	p.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	respond(w, r)
}

// on replaces the next responses to /name.
func (p *partner) on(name string, handlers ...http.HandlerFunc) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next[name] = handlers
}

func (p *partner) received() []request {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.requests)
}

func status(code int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
}

func disconnect(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// rig is a node with the steps, and the workflow "flow" behind the channel "start".
type rig struct {
	*nodetest.Node
	*partner
}

// newRig deploys a workflow whose function has the given body and the parameters w and o. A run's ID is o.no.
func newRig(t *testing.T, body string) *rig {
	t.Helper()
	return newRigWith(t, nodetest.Options{}, body)
}

func newRigWith(t *testing.T, o nodetest.Options, body string) *rig {
	t.Helper()
	r := &rig{nodetest.Start(t, o), &partner{next: map[string][]http.HandlerFunc{}}}
	server := httptest.NewServer(r.partner)
	t.Cleanup(server.Close)
	r.Apply(fmt.Sprintf("kind: outgoing\nname: partner\nspec: {allow: [127.0.0.0/8], url: %q}", server.URL))
	r.Deploy("shop", steps)
	r.deployFlow(body)
	r.Apply("kind: channel\nname: start\nspec: {method: POST, path: /start, service: flow}\n---\nkind: channel\nname: signal\nspec: {method: POST, path: /signal, service: shop.signal}")
	return r
}

func (r *rig) deployFlow(body string) {
	r.T.Helper()
	r.Deploy("flows", `import { workflow, StepError } from "@signalbox/sdk";
export const flow = workflow({ name: "flow", id: (o) => o.no, run(w, o) { `+body+` } });`)
}

// post sends JSON to a channel, and returns the response's body.
func (r *rig) post(path, body string, want int) string {
	r.T.Helper()
	got := r.Do(http.MethodPost, path, body, "Content-Type", "application/json")
	if got.Status != want {
		r.T.Fatalf("POST %s: got %d %.300s, want %d", path, got.Status, got.Body, want)
	}
	return got.Body
}

func (r *rig) start(id string) {
	r.T.Helper()
	r.post("/start", fmt.Sprintf(`{"no":%q}`, id), http.StatusOK)
}

// await returns a run once it has a state, or is parked for a reason.
func (r *rig) await(id, want string) (run workflowapi.WorkflowRunDetail) {
	r.T.Helper()
	testkit.Succeeds(r.T, func() (err error) {
		if run, err = r.API.Call(r.T.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "flow", ID: id}); err == nil && run.State != want && run.Reason != want {
			text, _ := json.Marshal(run)
			err = fmt.Errorf("want %s, got %.2000s", want, text)
		}
		return err
	})
	return run
}

func (r *rig) try(action, id string, a workflowapi.WorkflowAction) workflowapi.WorkflowOutcome {
	r.T.Helper()
	a.Runs = []workflowapi.WorkflowRunRef{{Workflow: "flow", ID: id}}
	out, err := r.API.ActOnWorkflowRuns(r.T.Context(), action, a)
	if err != nil {
		r.T.Fatal(err)
	}
	return out[0]
}

func (r *rig) act(action, id string, a workflowapi.WorkflowAction) {
	r.T.Helper()
	if out := r.try(action, id, a); !out.Changed {
		r.T.Fatalf("%s: %+v", action, out)
	}
}

func (r *rig) approve(id string) {
	r.T.Helper()
	r.act(workflowapi.RunSignal, id, workflowapi.WorkflowAction{Signal: "approved"})
}

// wantCalls compares the names of the partner's requests since the last comparison, and returns them.
func (r *rig) wantCalls(want string) []request {
	r.T.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.requests
	var names []string
	for _, q := range all {
		names = append(names, q.name)
	}
	r.requests = nil
	if strings.Join(names, " ") != want {
		r.T.Fatalf("the partner received %q, want %q", names, want)
	}
	return all
}
