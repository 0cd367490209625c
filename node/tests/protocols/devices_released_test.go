package protocols_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/admin/client"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/sdk"
	"signalbox.internal/node/service"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/topicapi"
)

// The input types below have the fields of 3e6959c. Each service stores its input under its own name.
const releasedServices = `import { service, ServiceError, t } from "@signalbox/sdk";
const Change = t.object({
  name: t.string(), node: t.string(), value: t.any(), quality: t.string(), status: t.string(), time: t.string(),
  overflow: t.optional(t.boolean()), error: t.optional(t.string()),
});
const Reading = t.object({ time: t.string(), quality: t.string(), values: t.any(), errors: t.optional(t.any()) });

export const change = service({ name: "change", input: Change, handle(ctx, c) { ctx.kv.set(ctx.message!.source + ":" + c.name, c); } });
export const publish = service({ name: "publish", handle(ctx, message) { ctx.publish("devices", message); } });
export const meter = service({ name: "meter", input: Reading, handle(ctx, r) {
  if (!ctx.kv.get("open")) throw new ServiceError("closed", "not yet", 422);
  ctx.kv.set("meter", r);
} });
export const open = service({ name: "open", handle(ctx) { ctx.kv.set("open", true); } });
export const forget = service({ name: "forget", input: t.string(), handle(ctx, key) { ctx.kv.delete(key); } });
export const stored = service({ name: "stored", input: t.string(), handle: (ctx, key) => ctx.kv.get(key) ?? {} });`

const relayServices = `import { service, t, workflow } from "@signalbox/sdk";
const fields = { time: t.string(), quality: t.string(), values: t.any(), errors: t.optional(t.any()) };
const Reading = t.object(fields);
const store = (name: string, input?: any) => service({ name, input, handle(ctx, r: any) { ctx.kv.set(name, r.batch?.[0] ?? r); } });

export const untyped = store("untyped");
export const declaring = store("declaring", t.object({ ...fields, id: t.string() }));
export const nested = store("nested", t.object({ batch: t.array(Reading) }));
export const subscriber = store("subscriber", Reading);
export const narrow = store("narrow", t.object({ values: t.any() }));
export const step = store("step", Reading);
export const typedStep = store("typed.step");
export const flow = workflow({ name: "flow", id: () => "only", run(w, r: any) { w.step("store", step, r); } });
export const typedFlow = workflow({ name: "typed.flow", input: Reading, id: () => "only", run(w, r) { w.step("store", typedStep, r); } });
export const relay = service({ name: "relay", handle(ctx, r: any) {
  for (const name of ["untyped", "declaring", "go", "dataclass", "pydantic", "narrow", "go.narrow", "python.narrow", "flow", "typed.flow"]) ctx.invoke(name, r);
  ctx.invoke("nested", { batch: [r] });
  ctx.publish("devices", r);
} });`

const pythonServices = `from dataclasses import dataclass
from typing import Any

from pydantic import BaseModel
from signalbox import Context, service


@dataclass
class Reading:
    time: str
    quality: str
    values: dict[str, Any]
    errors: dict[str, str] | None = None


class Model(BaseModel, extra="forbid"):
    time: str
    quality: str
    values: dict[str, Any]
    errors: dict[str, str] | None = None


@service("dataclass")
def store_dataclass(ctx: Context, reading: Reading) -> None:
    ctx.kv.set("dataclass", reading)


@dataclass
class Values:
    values: dict[str, Any]


@service("python.narrow")
def store_values(ctx: Context, reading: Values) -> None:
    ctx.kv.set("python.narrow", reading)


@service("pydantic")
def store_model(ctx: Context, reading: Model | None) -> None:
    ctx.kv.set("pydantic", reading)
`

type releasedReading struct {
	Time    string            `json:"time"`
	Quality string            `json:"quality"`
	Values  map[string]any    `json:"values"`
	Errors  map[string]string `json:"errors,omitempty"`
}

// awaitFields waits until the input that is stored under key has exactly these fields, in addition to errors.
func awaitFields(t *testing.T, admin *client.Client, key, want string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		answer, err := admin.Invoke(t.Context(), "stored", fmt.Appendf(nil, "%q", key), "")
		if err != nil {
			return err
		}
		var input map[string]any
		if err := json.Unmarshal(answer.Body, &input); err != nil {
			return err
		}
		delete(input, "errors")
		if got := strings.Join(slices.Sorted(maps.Keys(input)), " "); got != want {
			return fmt.Errorf("%s got %s, want the fields %s", key, answer.Body, want)
		}
		return nil
	})
}

func resendAll(t *testing.T, n *nodetest.Node, letters []messageapi.Message) (results []messageapi.Resent) {
	t.Helper()
	for _, letter := range letters {
		out, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{letter.ID}}))
		if err != nil {
			t.Fatal(err)
		}
		results = append(results, out.Items...)
	}
	return results
}

func renameChannel(t *testing.T, n *nodetest.Node, from, to string) {
	t.Helper()
	d, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "channel", Name: from})
	if err == nil {
		_, err = n.API.RenameDefinition(t.Context(), d, definitionapi.RenameDefinition{Name: to})
	}
	if err != nil {
		t.Fatal(err)
	}
}

// resendAfterRename renames the channel of the service "meter", and requires that letters can be resent.
func resendAfterRename(t *testing.T, n *nodetest.Node, letters []messageapi.Message) {
	t.Helper()
	before := len(unresolved(t, n, 1))
	renameChannel(t, n, "poll", "renamed")
	unresolved(t, n, before+1) // the renamed channel runs
	if _, err := n.API.Invoke(t.Context(), "open", nil, ""); err != nil {
		t.Fatal(err)
	}
	for _, result := range resendAll(t, n, letters) {
		if result.Outcome != "done" {
			t.Errorf("the resend failed: %+v", result)
		}
	}
	awaitFields(t, n.API, "meter", "quality time values")
}

func TestReleasedTypeGetsAResendAfterARename(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	port, _, _ := counter(t)
	n, _ := startNode(t)
	n.Deploy("released", releasedServices)
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	n.Apply(modbusChannel(`every: 1h, registers: {n: "input:0"}`, "service: meter"))
	resendAfterRename(t, n, unresolved(t, n, 1))
}

func TestReleasedTypesGetRelayedReadings(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	s, err := sdk.Func("go", func(ctx *sdk.Ctx, in *releasedReading) (*struct{}, error) { return nil, ctx.KV().Set("go", in, 0) })
	type values struct {
		Values map[string]any `json:"values"`
	}
	narrow, narrowErr := sdk.Func("go.narrow", func(ctx *sdk.Ctx, in *values) (*struct{}, error) { return nil, ctx.KV().Set("go.narrow", in, 0) })
	module, err := sdk.NewModule("go", []service.Service{s, narrow}, errors.Join(err, narrowErr))
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, nodetest.Options{Compiled: []service.Module{module}, Settings: map[string]string{"python": testkit.PythonWith(t, "pydantic")}})
	python := api.NewPackage("models", map[string][]byte{"models.py": []byte(pythonServices)})
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{python}})); err != nil {
		t.Fatal(err)
	}
	n.Deploy("released", releasedServices)
	n.Deploy("relay", relayServices)
	port, _, _ := counter(t)
	n.Apply(modbusConnection(port, ", ping_every: 0s"))
	n.Apply("{kind: channel, name: subscriber, spec: {transport: topic, topic: {name: devices}, service: subscriber}}")
	n.Apply(modbusChannel(`every: 1h, registers: {n: "input:0"}`, "service: relay, readings: {buffer: disk, values: {n: {unit: kWh}}}"))
	awaitFields(t, n.API, "untyped", "id quality time units values")
	awaitFields(t, n.API, "declaring", "id quality time values")
	for _, name := range []string{"go", "dataclass", "pydantic", "nested", "subscriber", "step", "typed.step"} {
		awaitFields(t, n.API, name, "quality time values")
	}
	for _, name := range []string{"narrow", "go.narrow", "python.narrow"} {
		awaitFields(t, n.API, name, "values")
	}

	// The same fields are unknown in a caller's input.
	const reading = `{"id":"7","time":"t","quality":"good","values":{}}`
	for _, name := range []string{"subscriber", "relay"} {
		n.Apply("{kind: channel, name: " + name + ".http, spec: {method: POST, path: /" + name + ", service: " + name + "}}")
		if got := n.Do("POST", "/"+name, reading, "Content-Type", "application/json"); got.Status != 400 || !strings.Contains(got.Body, "unknown field") {
			t.Errorf("POST /%s: got %d %s, want an unknown field", name, got.Status, got.Body)
		}
	}
	if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("devices", topicapi.Publish{Body: json.RawMessage(reading)})); err != nil {
		t.Fatal(err)
	}
	var letters []messageapi.Message
	testkit.Eventually(t, "the publication is a dead letter", func() bool {
		letters = slices.DeleteFunc(unresolved(t, n, 1), func(m messageapi.Message) bool { return m.Transport != "topic" })
		return len(letters) > 0
	})
	if got := resendAll(t, n, letters); !strings.Contains(got[0].Error, `unknown field "id"`) {
		t.Errorf("the resend of a client's publication: got %+v, want an unknown field", got)
	}
}

// 3e6959c delivers the variables' current values, and e047736 stores them as dead letters.
func TestReleasedServicesSurviveAnUpgrade(t *testing.T) {
	testkit.Needs(t, testkit.Chaos)
	const changeFields = "name node quality status time value"
	keys := []string{"direct:level", "direct:recipe", "relayed:level"}
	for release, deadLetters := range map[string]int{"3e6959c": 1, "e047736": 4} {
		t.Run(release, func(t *testing.T) {
			server, _ := testservers.OPCUA(t)
			port, _, _ := counter(t)
			f := nodetest.NewFleet(t, nodetest.FleetConfig{Binary: testkit.BinaryOf(t, release), Older: true, Nodes: 1})
			box := f.Boxes[0]
			n := &nodetest.Node{API: box.API, T: t}
			n.Deploy("released", releasedServices)
			n.Apply(modbusConnection(port, ", ping_every: 0s"))
			n.Apply(modbusChannel(`every: 1h, registers: {n: "input:0"}`, "service: meter"))
			n.Apply(fmt.Sprintf(`{kind: outgoing, name: plant, spec: {type: opcua, host: 127.0.0.1, port: %d, allow: [127.0.0.1], opcua: {policy: none}}}
---
{kind: channel, name: relayed, spec: {transport: topic, topic: {name: devices}, service: change}}
---
{kind: channel, name: relay, spec: {transport: opcua, connection: plant, service: publish, opcua: {nodes: {level: "nsu=urn:plant;s=Level"}}}}
---
{kind: channel, name: direct, spec: {transport: opcua, connection: plant, service: change,
  opcua: {nodes: {level: "nsu=urn:plant;s=Level", recipe: "nsu=urn:plant;s=Recipe"}}}}`, server.Port))
			letters := unresolved(t, n, deadLetters)
			for _, key := range keys {
				if release == "3e6959c" {
					awaitFields(t, n.API, key, changeFields)
					n.API.Invoke(t.Context(), "forget", fmt.Appendf(nil, "%q", key), "")
				}
				awaitFields(t, n.API, key, "")
			}
			if err := box.Stop(); err != nil {
				t.Fatal(err)
			}

			f.Upgrade(kittest.Binary(t))
			box.Start()
			n.API = box.API
			for _, key := range keys {
				awaitFields(t, n.API, key, changeFields)
			}
			unresolved(t, n, deadLetters+1) // the first reading after the restart
			resendAfterRename(t, n, letters)
		})
	}
}
