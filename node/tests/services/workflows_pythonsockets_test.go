package services_test

import (
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/serviceapi"
	"signalbox.internal/node/wire/workflowapi"
)

// socketSteps charges with Python's own libraries, in the way that the order's number names.
const socketSteps = `import asyncio, http.client, os, queue, ssl, subprocess, sys, threading, urllib.request
from concurrent.futures import ThreadPoolExecutor
from signalbox import ServiceError, service

clients, orders, results = {}, queue.Queue(), queue.Queue()

def post(o):
    urllib.request.urlopen("http://" + o["plain"] + "/charge", b"{}").read()

def pooled(name):
    clients[name].request("POST", "/charge", b"{}")
    clients[name].getresponse().read()

def sender():
    while orders.get():
        results.put(pooled("sender"))

@service("py.open")
def open_clients(ctx, o):
    clients.update(plain=http.client.HTTPConnection(o["plain"]), sender=http.client.HTTPConnection(o["plain"]))
    clients["tls"] = http.client.HTTPSConnection(o["tls"], context=ssl.create_default_context(cadata=o["ca"]))
    for client in clients.values():
        client.connect()
    threading.Thread(target=sender, daemon=True).start()

@service("py.post")
def nested(ctx, o):
    post(o)

@service("py.late", timeout="3s")
def late(ctx, o):
    post(o)

async def streams(o):
    reader, writer = await asyncio.open_connection(*o["plain"].split(":"))
    writer.write(b"POST /charge HTTP/1.0\r\n\r\n")
    await reader.read()

@service("py.charge")
def charge(ctx, o):
    match o["no"]:
        case "urllib" | "declined" | "unavailable" | "relayed" | "crash" | "result":
            post(o)
        case "plain" | "tls":
            pooled(o["no"])
        case "pool":
            ThreadPoolExecutor().submit(post, o).result()
        case "sender":
            orders.put(o)
            results.get()
        case "asyncio":
            asyncio.run(streams(o))
        case "nested":
            ctx.invoke("py.post", o)
        case "child":
            subprocess.run([sys.executable, "-c", f"import urllib.request as r; r.urlopen('http://{o['plain']}/charge', b'')"])
        case "refused":
            urllib.request.urlopen("http://" + o["closed"])
        case "local":
            ctx.kv.get("a")
            ThreadPoolExecutor().submit(ctx.kv.get, "a").result()
            if sys.platform != "win32":
                asyncio.run(asyncio.to_thread(int))
    match o["no"]:
        case "declined":
            raise ServiceError("declined", "no funds", 402)
        case "unavailable":
            raise ServiceError("unavailable", "not booked", 503)
        case "relayed":
            ctx.signal("flow", "missing", "paid")
        case "crash":
            os._exit(1)
        case "result":
            return object()
    raise KeyError("id")
`

func TestPythonStepParksAfterUsingASocket(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	testkit.NoRerun(t)
	t.Parallel()
	r := newRigWith(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}},
		`w.step("charge", o.no === "typescript" ? "ts.charge" : "py.charge", o, { attempts: 2, delay: "1ms" });`)
	r.text(r.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("py", map[string][]byte{"steps.py": []byte(socketSteps)})}})))
	r.Deploy("ts", `import { service } from "@signalbox/sdk";
export default service({ name: "ts.charge", handle(ctx, o) { ctx.invoke("py.post", o); throw new Error("a bug"); } });`)
	plain, secure := httptest.NewServer(r.partner), httptest.NewTLSServer(r.partner)
	defer plain.Close()
	defer secure.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})
	addresses := fmt.Sprintf(`"plain":%q,"tls":%q,"closed":%q,"ca":%q`, plain.Listener.Addr(), secure.Listener.Addr(), testkit.Address(t), ca)
	r.text(r.API.Invoke(t.Context(), "py.open", []byte("{"+addresses+"}"), ""))

	r.on("charge", disconnect) // the partner books the first charge, and drops the reply
	const unknown, retried = workflowapi.ParkedUnknown, "step_failed"
	for _, c := range []struct{ no, want, calls string }{
		{"urllib", unknown, "charge"},
		{"plain", unknown, "charge"},
		{"tls", unknown, "charge"},
		{"pool", unknown, "charge"},
		{"sender", unknown, "charge"},
		{"asyncio", unknown, "charge"},
		{"nested", unknown, "charge"},
		{"typescript", unknown, "charge"},
		{"child", unknown, "charge"},
		{"relayed", unknown, "charge"},
		{"result", unknown, "charge"},
		{"declined", "failed", "charge"},
		{"unavailable", retried, "charge charge"},
		{"refused", retried, ""},
		{"local", retried, ""},
		{"crash", unknown, "charge"},
	} {
		r.post("/start", fmt.Sprintf(`{"no":%q,%s}`, c.no, addresses), 200)
		r.await(c.no, c.want)
		r.wantCalls(c.calls)
	}
}

// A worker with a stuck thread lives until its other calls have ended.
func TestPythonStepRunsUntilItsCodeEnds(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	log := new(testkit.Buffer)
	r := newRigWith(t, nodetest.Options{Log: log, Settings: map[string]string{"python": testkit.Python(t)}}, `w.step("charge", o.service, o);`)
	r.text(r.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("py", map[string][]byte{"steps.py": []byte(socketSteps)})}})))
	partner := httptest.NewServer(r.partner)
	defer partner.Close()
	arrived, held := make(chan struct{}, 2), make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	hold := func(http.ResponseWriter, *http.Request) {
		arrived <- struct{}{}
		<-held
	}
	r.on("charge", hold, hold)
	for _, name := range []string{"py.post", "py.late"} {
		r.post("/start", fmt.Sprintf(`{"no":%q,"service":%[1]q,"plain":%q}`, name, partner.Listener.Addr()), http.StatusOK)
		<-arrived
	}
	testkit.Eventually(t, "the code has outlasted its timeout", func() bool { return strings.Contains(log.String(), "still running after its deadline") })
	if run := kittest.Must(r.API.Call(t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "flow", ID: "py.late"}))(t); run.State != "running" {
		t.Errorf("got the state %s; want nothing to repair while the code is running", run.State)
	}
	release()
	r.await("py.late", workflowapi.ParkedUnknown)
	r.wantCalls("charge charge")
}
