package services_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/outcomeapi"
	"signalbox.internal/node/wire/serviceapi"
)

func TestMCPLostPutIsNotSentAgain(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	a.Apply(strings.Replace(fmt.Sprintf(toolDefinitions, kittest.Serve(t, a.partner)), "retries: 0", "retries: 2", 1))
	a.Deploy("orders", strings.Replace(toolCode, `.post("/refund"`, `.put("/refund"`, 1))
	a.loseRefund("1")
}

func TestMCPRejectsInvalidUTF8(t *testing.T) {
	t.Parallel()
	a := newAgent(t)
	got := kittest.Must(a.rpc(toolCall("orders_pay", "{\"no\":\"M\xfcller\",\"request_id\":\"a\"}")))(t)
	kittest.WantText(t, got.Body, "not valid UTF-8")
	a.wantCalls("")
}

// socketTools posts without the node. It can load native code, which cannot be observed.
const socketTools = `import ctypes, urllib.request
from dataclasses import dataclass
from signalbox import ServiceError, service

@dataclass
class Refund:
    no: str

    def __post_init__(self):
        if self.no == "invalid":
            raise ValueError("not a number")

@service("py.refund")
def refund(ctx, order: Refund):
    if order.no == "native":
        ctypes.CDLL(None)
    if order.no == "unsent":
        raise RuntimeError("before the request")
    urllib.request.urlopen(%q + "/refund", b"{}").close()
    if order.no == "rejected":
        raise ServiceError("orders.unprinted", "refunded without a receipt", 422)
    return float("nan") if order.no == "nan" else 1

@service("py.late", timeout="5s")
def late(ctx, order: Refund):
    return refund(ctx, order)
`

func pythonAgent(t *testing.T) agent {
	t.Helper()
	a := agentOn(t, nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}}))
	code := fmt.Appendf(nil, socketTools, kittest.Serve(t, a.partner))
	a.text(a.API.Call(t.Context(), serviceapi.Deploy, wire.WithBody(serviceapi.DeployRequest{Packages: []api.Package{api.NewPackage("py", map[string][]byte{"tools.py": code})}})))
	a.Apply(toolChannel("{service: py.refund}, {service: py.late}", ""))
	return a
}

// A worker with a stuck thread lives until its other calls have ended.
func TestMCPPythonCallRunsUntilItsCodeEnds(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	a := pythonAgent(t)
	arrived, held := make(chan struct{}, 2), make(chan struct{})
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	hold := func(http.ResponseWriter, *http.Request) {
		arrived <- struct{}{}
		<-held
	}
	a.on("refund", hold, hold)
	var other sync.WaitGroup
	other.Go(func() { a.tryCall("py_refund", refundOf("1", "other")) })
	<-arrived
	a.fails("py_late", refundOf("2", "a"), "timeout", "may have taken effect")
	if lost := kittest.Must(a.API.Call(t.Context(), outcomeapi.ListOnce, outcomeapi.ListOnceInput{Lost: true}))(t); len(lost.Items) > 0 {
		t.Errorf("got %+v; want nothing to release while the code is running", lost.Items)
	}
	release()
	other.Wait()
	kittest.WantText(t, a.unknownOutcome().Service, "py.late")
}

func TestMCPPythonSocketsAreEffects(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	a := pythonAgent(t)
	for range 2 {
		kittest.WantNoText(t, a.fails("py_refund", refundOf("unsent", "unsent"), "internal").text, "may have taken effect")
	}
	a.on("refund", disconnect)
	for _, c := range [][2]string{{"lost", "tool.outcome_unknown"}, {"nan", "tool.outcome_unknown"}, {"rejected", "orders.unprinted"}} {
		a.fails("py_refund", refundOf(c[0], c[0]))
		a.fails("py_refund", refundOf(c[0], c[0]), c[1])
		a.wantCalls("refund")
	}

	a.succeeds("py_refund", refundOf("native", "native"))
	kittest.WantNoText(t, a.fails("py_refund", refundOf("invalid", "a"), "invalid_input").text, "may have taken effect")
	a.succeeds("py_refund", refundOf("corrected", "a"))
	a.wantCalls("refund refund")
}
