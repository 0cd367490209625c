package services_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"signalbox.internal/node/api"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/integration/generate"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/todoapi"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb"
)

// workKind drives one kind of work, and says under which names the admin API shows it.
type workKind struct {
	// define creates the service and what calls it. Each unit of work sends one request to the cell's partner.
	define func(c *cell)
	// offer starts one unit, and reports whether the node has accepted it. It may block until the unit ends.
	offer func(c *cell) bool
	// paused returns nil once a code says that the cluster's pause holds the work.
	paused func(c *cell) error

	listedAs   string // among running work
	verifiedAs string
	finding    string // the condition after a failure
	todoKind   string
	todoAction string

	exempt map[string]string // why a rule does not apply
}

func kindsOfWork() map[string]workKind {
	return map[string]workKind{
		"request": {
			define: defineChannel("method: POST, path: /NAME"), offer: offerRequest,
			listedAs: base.WorkRequest, verifiedAs: "service",
			finding: healthapi.ConditionUnresolved, todoKind: todoapi.KindFailedMessages, todoAction: todoapi.ActionResend,
			exempt: map[string]string{
				"admission": "its caller waits, so it starts at once, and background work leaves room for it",
				"pause":     "its caller waits, so it cannot be held; it fails on a paused connection instead",
			},
		},
		"message": {
			define: defineChannel(topicSource), offer: offerMessage, paused: channelPaused,
			listedAs: base.WorkMessage, verifiedAs: "service",
			finding: healthapi.ConditionUnresolved, todoKind: todoapi.KindFailedMessages, todoAction: todoapi.ActionResend,
		},
		"file": {
			define: defineFileChannel, offer: offerFile, paused: channelPaused,
			listedAs: base.WorkFile, verifiedAs: "service",
			finding: healthapi.ConditionUnresolved, todoKind: todoapi.KindFailedMessages, todoAction: todoapi.ActionResend,
		},
		"job": {
			define: defineJob, offer: offerJobRun, paused: jobPaused,
			listedAs: base.WorkJob, verifiedAs: "service",
			finding: healthapi.ConditionJobFailed, todoKind: todoapi.KindFailedMessages, todoAction: todoapi.ActionResend,
		},
		"record": {
			define: defineIntegration, offer: offerMessage, paused: channelPaused,
			listedAs: base.WorkMessage, verifiedAs: promotionapi.KindIntegration,
			finding: healthapi.ConditionUnresolved, todoKind: todoapi.KindRejectedRecords, todoAction: todoapi.ActionCorrect,
		},
		"step": {
			define: defineWorkflow, offer: offerWorkflowRun, paused: stepPaused,
			listedAs: base.WorkWorkflowStep, verifiedAs: promotionapi.KindWorkflow,
			finding: healthapi.ConditionWorkflowParked, todoKind: todoapi.KindParkedRun, todoAction: todoapi.ActionRetry,
		},
		"write": {
			define: defineDeviceWrite, offer: offerMessage, paused: channelPaused,
			listedAs: base.WorkMessage, verifiedAs: "service",
			finding: healthapi.ConditionUnknownOutcome, todoKind: todoapi.KindOutcome, todoAction: todoapi.ActionSettle,
			exempt: map[string]string{"admission": "a device's connection has neither a rate limit nor throttling"},
		},
	}
}

// In the following texts, NAME is the name of the cell and KEY an expression for the work's identity.
const (
	topicSource = "transport: topic, topic: {name: NAME}, attempts: 1, max_wait: 1h"

	postCode = `import { service, ServiceError } from "@signalbox/sdk";
export const post = service({ name: "NAME.run", handle(ctx, input: any) {
  ctx.conn.http("NAME-start").get("/start");
  const r = ctx.conn.http("NAME").post("/work", { json: input, headers: { "Idempotency-Key": KEY } });
  if (!r.ok) throw new ServiceError("partner.failed", "the partner failed", 500);
} });`

	// A Modbus request has no field for a key, so the address stands for it.
	writeCode = `import { service } from "@signalbox/sdk";
export const write = service({ name: "NAME.run", handle(ctx, input: any) {
  const address = [...KEY].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) % 65521, 0);
  ctx.conn.modbus("NAME").write({ table: "holding", address, values: [input.value] });
} });`

	workflowCode = `import { workflow } from "@signalbox/sdk";
export const flow = workflow({ name: "NAME", run: (w, input) => w.step("post", "NAME.run", input, { attempts: 1 }) });`

	// A service sees the identity of any work in the default ID of a run that it starts. A step reads its message
	// ID instead, because starting a run would make the outcome of its failure unknown.
	identityCode = `import { workflow } from "@signalbox/sdk";
export const flow = workflow({ name: "NAME-identity", run: () => null });`
	identityKey = `(ctx.message?.workflow ? ctx.message.id : (ctx.invoke("NAME-identity", null) as any).id)`

	holdCode = `import { service } from "@signalbox/sdk";
export const hold = service({ name: "%s-hold", handle: (ctx) => ctx.conn.http("%[1]s").get("/throttle", { retry: false }).status });`

	integrationModel = `version: 1
name: NAME
source:
  channel: {` + topicSource + `}
  format: json
  fields: [{path: value, type: integer}]
targets:
  - {name: start, connection: NAME-start, http: {method: POST, path: /start}, fields: [{to: json.started, value: {constant: "yes"}}]}
  - {name: work, connection: NAME, http: {method: POST, path: /work}, fields: [{to: json.value, value: {from: value}, type: integer}]}
on_invalid: reject`
)

func (c *cell) deployService(code string) {
	key := `""`
	if c.showsIdentity {
		key = identityKey
		c.Deploy(c.name+"-identity", c.expand(identityCode))
	}
	c.Deploy(c.name, c.expand(strings.ReplaceAll(code, "KEY", key)))
}

func (c *cell) defineChannel(source string) {
	c.Apply(c.expand("{kind: channel, name: NAME, spec: {service: NAME.run, " + source + "}}"))
}

func defineChannel(source string) func(*cell) {
	return func(c *cell) {
		c.connectHTTP()
		c.deployService(postCode)
		c.defineChannel(source)
	}
}

func defineFileChannel(c *cell) {
	kittest.Check(c.t, os.MkdirAll(c.inbox(), 0o700))
	c.Apply(fmt.Sprintf("{kind: outgoing, name: %s-inbox, spec: {type: folder, folder: {root: %[1]s}}}", c.name))
	defineChannel("transport: file, connection: NAME-inbox, attempts: 1, nodes: test, file: {settle: 0s, every: 100ms}")(c)
}

func defineJob(c *cell) {
	c.connectHTTP()
	c.deployService(postCode)
	c.Apply(c.expand(`{kind: job, name: NAME, spec: {service: NAME.run, at: "2999-01-01 00:00", overlap: queue}}`))
}

func defineIntegration(c *cell) {
	c.connectHTTP()
	result := generate.Generate(kittest.Must(generate.Parse([]byte(c.expand(integrationModel))))(c.t))
	if !generate.Valid(result.Problems) {
		c.t.Fatalf("the integration is invalid: %+v", result.Problems)
	}
	files := map[string][]byte{}
	for path, text := range result.Files {
		files[path] = []byte(text)
	}
	kittest.Must(c.API.Call(c.t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage(c.name, files)}})))(c.t)
	for _, d := range result.Definitions {
		kittest.Define(c.t, c.Node, d.Kind, d.Name, d.Spec)
	}
}

func defineWorkflow(c *cell) {
	c.connectHTTP()
	c.deployService(postCode)
	c.Deploy(c.name+"-flow", c.expand(workflowCode))
}

func defineDeviceWrite(c *cell) {
	c.connect(fmt.Sprintf("type: modbus, host: 127.0.0.1, port: %s, modbus: {writable: true}", c.remote.serveModbus(c.t)))
	c.deployService(writeCode)
	c.defineChannel(topicSource)
}

// offerRequest is rejected only by a node that accepts no work, because the service never responds with 503.
func offerRequest(c *cell) bool {
	got, err := nodetest.TryDo(c.t.Context(), http.MethodPost, c.Traffic+"/"+c.name, workInput(), "Content-Type", "application/json")
	return err == nil && got.Status != http.StatusServiceUnavailable
}

func offerMessage(c *cell) bool {
	_, err := c.API.Call(c.t.Context(), topicapi.PublishOp, wire.WithNameAndBody(c.name, topicapi.Publish{Body: []byte(workInput())}))
	return err == nil
}

func (c *cell) inbox() string { return filepath.Join(c.Dir, "files", c.name) }

func offerFile(c *cell) bool {
	name := odb.NewID() + ".json"
	hidden := filepath.Join(c.inbox(), "."+name)
	return os.WriteFile(hidden, []byte(workInput()), 0o600) == nil && os.Rename(hidden, filepath.Join(c.inbox(), name)) == nil
}

func offerJobRun(c *cell) bool {
	_, err := c.API.Call(c.t.Context(), jobapi.RunJobOp, wire.WithNameAndBody(c.name, jobapi.RunJob{Payload: []byte(workInput())}))
	return err == nil
}

func offerWorkflowRun(c *cell) bool {
	_, err := c.API.Invoke(c.t.Context(), c.name, []byte(workInput()), "")
	return err == nil
}

func channelPaused(c *cell) error {
	all, err := c.API.Call(c.t.Context(), channelapi.ListConsumers, wire.None{})
	for _, s := range all.Channels {
		runs := func(node channelapi.ChannelStatus) bool { return node.State == channelapi.ChannelUp }
		if s.Channel == c.name && s.Cause.Is(base.CauseClusterPaused) && len(s.Nodes) == 2 && !slices.ContainsFunc(s.Nodes, runs) {
			return nil
		}
	}
	return fmt.Errorf("no cause says that the cluster's pause holds the channel on both nodes: %+v: %w", all.Channels, err)
}

func jobPaused(c *cell) error {
	job, err := c.API.Call(c.t.Context(), jobapi.ShowJob, wire.Name{Name: c.name})
	if job.State != "paused" || !job.Cause.Is(base.CauseClusterPaused) {
		return fmt.Errorf("no cause says that the cluster's pause holds the job: %+v: %w", job, err)
	}
	return nil
}

func stepPaused(c *cell) error {
	runs, err := c.API.Call(c.t.Context(), workflowapi.ListWorkflowRuns, workflowapi.ListWorkflowRunsInput{Workflow: c.name})
	for _, run := range runs.Items {
		if run.State == string(odb.WorkflowRunning) && len(run.Pending) == 1 && run.Pending[0].Error != nil && run.Pending[0].Error.Code == service.CodeOutDown {
			return nil
		}
	}
	return fmt.Errorf("no step waits for its connection: %+v: %w", runs.Items, err)
}
