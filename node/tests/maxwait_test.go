package tests_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/topicapi"
)

const relayPy = `from signalbox import ServiceError, service

@service("relay.outer")
def outer(ctx, path: str):
    try:
        ctx.invoke("relay.inner", path)
    except ServiceError:
        raise RuntimeError("forwarding failed")
`

const relayTS = `import { service, t } from "@signalbox/sdk";
export const inner = service({ name: "relay.inner", input: t.string(), handle(ctx, path) {
  try {
    if (ctx.conn.http("partner").post(path, { json: 1 }).ok) return;
  } catch {}
  throw new Error("the partner failed");
}});
`

// Messages with a single attempt survive each kind of HTTP outage, although two services replace
// the error. A message that the running partner fails on does not wait.
func TestMessagesWaitForAnHTTPPartner(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	var outage atomic.Pointer[http.HandlerFunc]
	var accepted atomic.Int64
	partner := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch fail := outage.Load(); {
		case fail != nil:
			(*fail)(w, r)
		case r.URL.Path == "/poison":
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.Method == http.MethodPost:
			accepted.Add(1)
		}
	}))
	t.Cleanup(partner.Close)
	n := nodetest.Start(t, nodetest.Options{Settings: map[string]string{"python": testkit.Python(t)}})
	connect := func(timeout string) {
		n.Apply(fmt.Sprintf("kind: outgoing\nname: partner\nspec: {type: http, url: %q, allow: [127.0.0.1], timeout: %s}", partner.URL, timeout))
	}
	connect("1m")
	n.Deploy("inner", relayTS)
	if err := deployPython(t.Context(), n.API, "outer", relayPy); err != nil {
		t.Fatal(err)
	}
	n.Apply("kind: channel\nname: relay\nspec: {transport: topic, topic: {name: relay}, service: relay.outer, attempts: 1}")
	publish := func(path string) {
		t.Helper()
		if _, err := n.API.Call(t.Context(), topicapi.PublishOp, wire.WithNameAndBody("relay", topicapi.Publish{Body: fmt.Appendf(nil, "%q", path)})); err != nil {
			t.Fatal(err)
		}
	}
	delivered := int64(0)
	for name, fail := range map[string]http.HandlerFunc{
		"status 503": func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) },
		"reset":      func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"timeout": func(_ http.ResponseWriter, r *http.Request) {
			_, _ = r.Body.Read(make([]byte, 16)) // only then does the server notice that the client has left
			<-r.Context().Done()
		},
	} {
		if outage.Store(&fail); name == "timeout" {
			connect("200ms")
		}
		publish("/orders")
		testkit.Succeeds(t, func() error {
			status, err := n.API.Call(t.Context(), statusapi.GetStatus, wire.None{})
			if idle := fmt.Sprint(status.ChannelsIdle); err != nil || !strings.Contains(idle, "the outgoing connection partner is down") {
				return fmt.Errorf("%s: the idle channels are %s: %w", name, idle, err)
			}
			return nil
		})
		connect("1m")
		outage.Store(nil)
		delivered++
		testkit.Eventually(t, name+": the message is delivered", func() bool { return accepted.Load() == delivered })
	}
	publish("/poison")
	publish("/orders")
	testkit.Eventually(t, "the message after the poison is delivered", func() bool { return accepted.Load() == delivered+1 })
}
