package services_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/joinapi"
	"signalbox.internal/node/wire/nodeapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// labelCode is a format whose argument is the timeout of label.print.
const labelCode = `import { service, ServiceError, workflow } from "@signalbox/sdk";
export const print = service({ name: "label.print", timeout: %q, handle(ctx, id) {
  ctx.conn.http("carrier").post("/print/" + id, { json: 1 });
  ctx.conn.http("carrier").get("/read/" + id);
} });
export const computed = service({ name: "label.computed", handle(ctx, o: any) {
  ctx.conn.http("stock").get("/start/" + o.id);
  try {
    ctx.conn.http(o.to).post("/print/" + o.id, { json: 1 });
  } catch {
    throw new ServiceError("label.failed", "no label", 422);
  }
} });
export const reserve = service({ name: "label.reserve", handle(ctx, id) { ctx.conn.http("stock").post("/reserve/" + id, { json: 1 }); } });
export const release = service({ name: "label.release", handle(ctx, u: any) { ctx.conn.http("stock").post("/release/" + u.input, { json: 1 }); } });
export const revoke = service({ name: "label.revoke", handle(ctx, u: any) { ctx.conn.http("carrier").post("/revoke/" + u.input, { json: 1 }); } });
export const labels = workflow({ name: "labels", id: (o) => o.id, concurrency: 32, run(w, o) {
  if (o.undo) w.step("reserve", "label.reserve", o.id, { undo: o.undo });
  if (o.fail) w.fail("not wanted");
  if (o.to) w.step("print", "label.computed", o, { attempts: 1 });
  else if (!o.skip) w.step("print", "label.print", o.id, { attempts: 1 });
} });
export const start = service({ name: "label.start", timeout: "5m", handle(ctx, n: number) { for (let i = 0; i < n; i++) ctx.invoke("labels", { id: "r" + i }); } });`

// carrier is a node with the workflow "labels", and the partner behind its connections.
type carrier struct {
	*nodetest.Node
	url       string
	throttles atomic.Bool // requests to /print

	mu       sync.Mutex
	accepted []string
}

func newCarrier(t *testing.T, settings, printTimeout string) *carrier {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	c := &carrier{Node: nodetest.Start(t, nodetest.Options{})}
	c.url = kittest.Serve(t, c)
	c.connect("stock", "")
	c.connect("carrier", settings)
	c.Deploy("label", fmt.Sprintf(labelCode, printTimeout))
	return c
}

func (c *carrier) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if c.throttles.Load() && strings.HasPrefix(r.URL.Path, "/print") {
		w.Header().Set("Retry-After", "3000")
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.accepted = append(c.accepted, r.URL.Path)
}

func (c *carrier) connect(name, settings string) {
	c.Apply(fmt.Sprintf("{kind: outgoing, name: %s, spec: {url: %q, allow: [127.0.0.1], ping_every: 0s, %s}}", name, c.url, settings))
}

// paths returns the accepted requests with a prefix, in order.
func (c *carrier) paths(prefix string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.accepted), func(path string) bool { return !strings.HasPrefix(path, prefix) })
}

func (c *carrier) invoke(service, input string) {
	c.T.Helper()
	kittest.Must(c.API.Invoke(c.T.Context(), service, []byte(input), ""))(c.T)
}

func (c *carrier) awaitRun(id string, holds func(workflowapi.WorkflowRunDetail) bool) {
	c.T.Helper()
	testkit.Succeeds(c.T, func() error {
		if run, err := c.API.Call(c.T.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "labels", ID: id}); err != nil || !holds(run) {
			return fmt.Errorf("got the run %+v: %w", run, err)
		}
		return nil
	})
}

func (c *carrier) awaitState(id string, state odb.WorkflowState) {
	c.T.Helper()
	c.awaitRun(id, func(r workflowapi.WorkflowRunDetail) bool { return r.State == string(state) })
}

// awaitWaiting waits until a run's only pending step is ready, after so many attempts.
func (c *carrier) awaitWaiting(id, service string, attempts int) {
	c.T.Helper()
	c.awaitRun(id, func(r workflowapi.WorkflowRunDetail) bool {
		return len(r.Pending) == 1 && r.Pending[0].Service == service && r.Pending[0].Status == "ready" && r.Pending[0].Attempts == attempts
	})
}

// awaitLabels waits until no run is open, and checks that so many labels were printed, each once.
func (c *carrier) awaitLabels(want int) {
	c.T.Helper()
	testkit.Eventually(c.T, "all runs have ended", func() bool {
		return len(kittest.Must(c.API.Call(c.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{State: string(odb.WorkflowRunning), Limit: 1}))(c.T).Items) == 0
	})
	if parked := kittest.Must(c.API.Call(c.T.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{State: string(odb.WorkflowParked)}))(c.T).Items; len(parked) > 0 {
		c.T.Errorf("%d runs are parked, such as %+v", len(parked), parked[0])
	}
	printed := c.paths("/print")
	if distinct := len(slices.Compact(slices.Sorted(slices.Values(printed)))); len(printed) != want || distinct != want {
		c.T.Errorf("got %d labels, of which %d are distinct; want %d", len(printed), distinct, want)
	}
}

// Started at once, the steps would reserve all slots within their timeout for their first requests.
func TestStepsShareARateLimit(t *testing.T) {
	const runs = 40
	c := newCarrier(t, "rate_limit: {requests: 10}", "3s")
	token := c.JoinToken(joinapi.CreateJoinToken{Uses: 2}).Token
	kittest.AwaitMembers(t, c.Node, nodetest.Join(t, "second", token), nodetest.Join(t, "third", token))
	c.invoke("label.start", fmt.Sprint(runs))
	testkit.Eventually(t, "the backlog is being delivered", func() bool { return len(c.paths("/read")) >= 3 })
	before := len(c.paths("/"))
	c.invoke("label.print", `"caller"`)
	if ahead := slices.Index(c.paths("/"), "/print/caller") - before; ahead > 15 {
		t.Errorf("a caller waited behind %d requests of the backlog", ahead)
	}
	c.awaitLabels(runs + 1)
}

func TestStepsWaitForAThrottledPartner(t *testing.T) {
	const backlog = 150                              // more than wait in memory
	c := newCarrier(t, "wait_throttled: true", "5m") // shorter than the hold
	c.throttles.Store(true)
	c.invoke("labels", `{"id":"first","to":"carrier"}`)
	c.awaitWaiting("first", "label.computed", 1) // although its service reported a rejection
	c.invoke("labels", `{"id":"undone","undo":"label.revoke","fail":true}`)
	c.awaitWaiting("undone", "label.revoke", 0)
	c.invoke("labels", `{"id":"early","undo":"label.release"}`)
	c.awaitWaiting("early", "label.print", 0)
	c.invoke("label.start", fmt.Sprint(backlog))
	c.awaitWaiting(fmt.Sprint("r", backlog-1), "label.print", 0)
	c.invoke("labels", `{"id":"late","undo":"label.release"}`)
	c.awaitWaiting("late", "label.print", 0)

	c.invoke("labels", `{"id":"other","undo":"label.release","skip":true}`)
	c.awaitState("other", odb.WorkflowDone)
	for _, id := range []string{"early", "late"} {
		cancel := workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: "labels", ID: id}}}
		kittest.Must(c.API.ActOnWorkflowRuns(t.Context(), workflowapi.RunCancel, cancel))(t)
		c.awaitState(id, odb.WorkflowCancelled)
	}
	kittest.Must(c.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("test", nodeapi.SetRotation{Rotation: odb.Draining})))(t)
	testkit.Eventually(t, "the drain ends", func() bool {
		work := kittest.Must(c.API.List(t.Context(), statusapi.ListNodes, wire.None{}))(t)[0].Work
		return work != nil && work.Count == 0
	})
	kittest.Must(c.API.Call(t.Context(), nodeapi.SetRotationOp, wire.WithNameAndBody("test", nodeapi.SetRotation{Rotation: odb.Online})))(t)
	if started, revoked := c.paths("/start"), c.paths("/revoke"); len(started) != 1 || len(revoked) > 0 {
		t.Errorf("during the hold, the partner received %q and %q", started, revoked)
	}

	c.throttles.Store(false)
	c.connect("carrier", "wait_throttled: true, description: changed")
	c.awaitLabels(backlog + 1)
	if released, revoked := c.paths("/release"), c.paths("/revoke"); len(released) != 2 || len(revoked) != 1 {
		t.Errorf("got the undo steps %q and %q, want two and one", released, revoked)
	}
}

const stockWSDL = `<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/" xmlns:s="urn:stock" targetNamespace="urn:stock">
<types><schema xmlns="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:stock">
  <element name="Reserve"><complexType><sequence><element name="no" type="string"/></sequence></complexType></element><element name="OutOfStock" type="string"/>
</schema></types>
<message name="In"><part name="parameters" element="s:Reserve"/></message>
<message name="Fault"><part name="fault" element="s:OutOfStock"/></message>
<portType name="Stock"><operation name="Reserve"><input message="s:In"/><output message="s:In"/><fault name="OutOfStock" message="s:Fault"/></operation></portType>
<binding name="Stock" type="s:Stock"><soap:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>
  <operation name="Reserve"><soap:operation soapAction="urn:reserve"/><input><soap:body use="literal"/></input><output><soap:body use="literal"/></output></operation>
</binding>
<service name="Stock"><port name="Stock" binding="s:Stock"><soap:address location="https://erp.example/stock"/></port></service>
</definitions>`

func TestSOAPFaultOfAStep(t *testing.T) {
	t.Parallel()
	cases := map[string]struct{ code, detail, want string }{
		"client":     {"Client", "", "failed"},
		"declared":   {"Server", `<s:OutOfStock xmlns:s="urn:stock">none</s:OutOfStock>`, "failed"},
		"undeclared": {"Server", "<Trace>at line 3</Trace>", workflowapi.ParkedUnknown},
	}
	var requests atomic.Int64
	url := kittest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		requests.Add(1)
		w.Header().Set("Content-Type", "text/xml")
		w.WriteHeader(http.StatusInternalServerError)
		for no, tc := range cases {
			if strings.Contains(string(body), ">"+no+"<") {
				fmt.Fprintf(w, `<e:Envelope xmlns:e="http://schemas.xmlsoap.org/soap/envelope/"><e:Body><e:Fault>
<faultcode>e:%s</faultcode><faultstring>out of stock</faultstring><detail>%s</detail></e:Fault></e:Body></e:Envelope>`, tc.code, tc.detail)
			}
		}
	}))
	r := newRig(t, `w.step("reserve", "erp.reserve", o)`)
	kittest.Define(t, r.Node, "outgoing", "erp", map[string]any{"url": url, "allow": []string{"127.0.0.1"}, "ping_every": "0s", "soap": map[string]any{"wsdl": stockWSDL}})
	r.Deploy("erp", `import { service, ServiceError } from "@signalbox/sdk";
export const reserve = service({ name: "erp.reserve", handle(ctx, o: any) {
  try {
    ctx.once(o.no, () => ctx.conn.soap("erp").call({ operation: "Reserve", body: o }));
  } catch {
    throw new ServiceError("erp.refused", "out of stock", 409);
  }
} });`)
	for no, tc := range cases {
		r.start(no)
		r.await(no, tc.want)
		before := requests.Load()
		r.API.Invoke(t.Context(), "erp.reserve", fmt.Appendf(nil, `{"no":%q}`, no), "")
		if released := requests.Load() > before; released != (tc.want == "failed") {
			t.Errorf("%s: ctx.once has released its key: %t", no, released)
		}
	}
}
