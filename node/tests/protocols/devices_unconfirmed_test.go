package protocols_test

import (
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/build/testservers"
	"signalbox.internal/node/api"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/topicapi"
)

const doseServices = `import { service, ServiceError } from "@signalbox/sdk";
const write = (ctx: any, r: any) => ctx.conn.modbus("plc").write({ table: "holding", address: r.address, values: [r.value] });
export const plain = service({ name: "dose.plain", handle(ctx, r) { write(ctx, r); } });
export const own = service({ name: "dose.own", handle(ctx, r) { try { write(ctx, r); } catch { throw new ServiceError("dose.failed", "no dose", 503); } } });
export const status = service({ name: "dose.status", handle(ctx, r) { try { write(ctx, r); } catch { ctx.respond({ status: 500 }); } } });
export const caught = service({ name: "dose.caught", handle(ctx, r) { try { write(ctx, r); } catch {} } });
export const nested = service({ name: "dose.nested", handle(ctx, r) { ctx.invoke("dose.caught", r); throw new Error("later"); } });`

const dosePython = `from signalbox import service

@service("dose.python")
def dose(ctx, r: dict) -> None:
    try:
        ctx.conn.modbus("plc").write("holding", r["address"], [r["value"]])
    except Exception:
        raise ValueError("no dose") from None
`

// The values that make the device of deployDoser close the connection or stay silent.
const hangUp, staySilent = 0, 1

// deployDoser defines services that write to a device that confirms nothing. It returns the writes per address.
func deployDoser(t *testing.T, n *nodetest.Node) *[256]atomic.Int64 {
	t.Helper()
	writes := new([256]atomic.Int64)
	_, port, _ := net.SplitHostPort(connectortest.ServeConns(t, nil, func(c net.Conn) {
		defer c.Close()
		request := make([]byte, 12)
		if _, err := io.ReadFull(c, request); err != nil || request[7] != 6 {
			return
		}
		if writes[request[9]].Add(1); request[11] == staySilent {
			io.Copy(io.Discard, c)
		}
	}))
	n.Apply(strings.Replace(modbusConnection(port, ", timeout: 1h, ping_every: 0s"), "writable: true", "writable: true, max_open: 16", 1))
	n.Deploy("dose", doseServices)
	python := api.NewPackage("dosepy", map[string][]byte{"main.py": []byte(dosePython)})
	if _, err := n.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{python}})); err != nil {
		t.Fatal(err)
	}
	return writes
}

func dose(address, value int) []byte {
	return fmt.Appendf(nil, `{"address":%d,"value":%d}`, address, value)
}

// publishDose delivers one message through a new topic channel.
func publishDose(t *testing.T, n *nodetest.Node, settings string, address, value int) {
	t.Helper()
	name := fmt.Sprint("dose", address)
	n.Apply(fmt.Sprintf("{kind: channel, name: %s, spec: {transport: topic, topic: {name: %[1]s}, backoff: 1ms, max_wait: 0s, %s}}", name, settings))
	if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody(name, topicapi.Publish{Body: dose(address, value)})); err != nil {
		t.Fatal(err)
	}
}

// runDoseJob starts a new job, and returns the ID of its run.
func runDoseJob(t *testing.T, n *nodetest.Node, settings string, address, value int) (id string) {
	t.Helper()
	name := fmt.Sprint("dose", address)
	n.Apply(fmt.Sprintf(`{kind: job, name: %s, spec: {at: "2999-01-01 00:00", retries: 4, backoff: 1s, %s}}`, name, settings))
	run, err := n.API.Call(t.Context(), jobapi.RunJobOp, wire.WithNameAndBody(name, jobapi.RunJob{Payload: dose(address, value)}))
	if err != nil {
		t.Fatal(err)
	}
	return run.ID
}

// awaitUnconfirmed waits until so many messages, and the runs, have failed because of an unconfirmed write.
func awaitUnconfirmed(t *testing.T, n *nodetest.Node, messages int, runs ...string) {
	t.Helper()
	testkit.Succeeds(t, func() error {
		subscriptions, err := n.API.List(t.Context(), topicapi.ListSubscriptions, wire.None{})
		var depth, dead int64
		for _, s := range subscriptions {
			depth, dead = depth+s.Depth, dead+s.DeadLetters
		}
		if depth != 0 || dead != int64(messages) {
			return fmt.Errorf("want %d dead letters and no backlog in %+v: %w", messages, subscriptions, err)
		}
		for _, id := range runs {
			if run, err := n.API.Call(t.Context(), jobapi.ShowRun, wire.ID{ID: id}); run.State != "failed" || !strings.Contains(run.Reason, "may have executed") {
				return fmt.Errorf("want an unconfirmed write in %+v: %w", run, err)
			}
		}
		return nil
	})
	testkit.Succeeds(t, func() error {
		for _, m := range unresolved(t, n, messages) {
			if m.Status != 424 || !strings.Contains(m.Error, "may have executed") {
				return fmt.Errorf("want an unconfirmed write in %+v", m)
			}
		}
		return nil
	})
}

func wantOneWriteEach(t *testing.T, writes []atomic.Int64) {
	t.Helper()
	for address := range writes {
		if got := writes[address].Load(); got != 1 {
			t.Errorf("address %d got %d writes, want 1", address, got)
		}
	}
}

func TestUnconfirmedWriteOnEveryRoute(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}})
	writes := deployDoser(t, n)
	publishDose(t, n, "service: dose.plain, timeout: 3s", 0, staySilent)
	publishDose(t, n, "service: dose.nested, timeout: 3s", 1, staySilent)
	publishDose(t, n, "service: dose.python, timeout: 3s", 2, staySilent)
	for i, name := range []string{"own", "status", "nested", "python"} {
		publishDose(t, n, "service: dose."+name, 3+i, hangUp)
	}
	timedOut := runDoseJob(t, n, "service: dose.plain, timeout: 3s", 7, staySilent)
	failed := runDoseJob(t, n, "service: dose.own", 8, hangUp)
	for i, tc := range []struct {
		settings, body string
		status         int
	}{
		{"service: dose.own, async: true", "", 202},
		{"service: dose.own", "dose.failed", 424},
		{"service: dose.caught", "", 200},
	} {
		n.Apply(fmt.Sprintf("{kind: channel, name: http%d, spec: {method: POST, path: /%[1]d, %s}}", i, tc.settings))
		got := n.Do("POST", fmt.Sprint("/", i), string(dose(9+i, hangUp)), "Content-Type", "application/json")
		if got.Status != tc.status || !strings.Contains(got.Body, tc.body) {
			t.Errorf("%s: got %d %s, want %d %s", tc.settings, got.Status, got.Body, tc.status, tc.body)
		}
	}
	awaitUnconfirmed(t, n, 8, timedOut, failed)
	wantOneWriteEach(t, writes[:12])

	for _, m := range unresolved(t, n, 8) {
		if m.Channel == "dose3" {
			if _, err := n.API.Call(t.Context(), messageapi.ResendMessages, wire.WithBody(messageapi.Resend{IDs: []string{m.ID}})); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got := writes[3].Load(); got != 1 {
		t.Errorf("got %d writes after a resend, want 1", got)
	}
}

func TestRestartDoesNotRepeatAWrite(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos) // it waits for the drain timeout
	t.Parallel()
	options := nodetest.Options{Dir: t.TempDir(), Settings: map[string]string{"python": testkit.Python(t), "drain_timeout": "5s", "odb": "replicated", "network": "bench"}}
	n := nodetest.Start(t, options)
	writes := deployDoser(t, n)
	publishDose(t, n, "service: dose.plain", 0, staySilent)
	publishDose(t, n, "service: dose.python", 1, staySilent)
	runs := []string{runDoseJob(t, n, "service: dose.plain", 2, staySilent), runDoseJob(t, n, "service: dose.python", 3, staySilent)}
	for address := range 4 {
		testkit.Eventually(t, "the device has the write", func() bool { return writes[address].Load() > 0 })
	}
	if err := n.Stop(); err != nil {
		t.Fatal(err)
	}
	awaitUnconfirmed(t, nodetest.Start(t, options), 2, runs...)
	wantOneWriteEach(t, writes[:4])
}

func TestUnconfirmedOPCUAWriteWithDefaultTimeouts(t *testing.T) {
	testkit.NoRerun(t)
	testkit.Needs(t, testkit.Chaos)
	t.Parallel()
	server, _ := testservers.OPCUA(t)
	n, _ := startNode(t)
	n.Apply(fmt.Sprintf("{kind: outgoing, name: plc, spec: {type: opcua, host: 127.0.0.1, port: %d, allow: [127.0.0.1], opcua: {policy: none, writable: true}}}", server.Port))
	n.Deploy("dose", `import { service } from "@signalbox/sdk";
export const plain = service({ name: "dose.plain", handle(ctx) { ctx.conn.opcua("plc").write({ node: "nsu=urn:plant;s=Dose", value: 5 }); } });`)
	publishDose(t, n, "service: dose.plain", 0, staySilent)
	awaitUnconfirmed(t, n, 1)
	serveOperations(t, n, "opcua")("read", `{"nodes":["nsu=urn:plant;s=Dose"]}`, `"value":1,`)
}
