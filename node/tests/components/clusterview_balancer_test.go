package components_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/nodeapi"
)

const failing = `import { service, t } from "@signalbox/sdk";
export const bad = service({ name: "bad.fail", input: t.object({}), handle() { throw new Error("broken on purpose"); } });
`

// Requests are seen while they run, and remembered when they went wrong.
func TestRequests(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Settings: quick})
	n.Deploy("hello", nodetest.Hello)
	n.Deploy("bad", failing)
	n.Apply(nodetest.HelloAt("/hi") + "---\n" + strings.ReplaceAll(nodetest.HelloAt("/bad"), "hello.say", "bad.fail"))

	end := n.BeginHello("/hi")
	nodetest.Eventually(t, func() error {
		p, err := n.API.Call(t.Context(), nodeapi.RunningRequests, nodeapi.RequestsInput{})
		if err != nil {
			return err
		}
		if len(p.Items) != 1 || p.Count != 1 || p.Items[0].Path != "/hi" || p.Items[0].Backend != n.Name || p.Items[0].End != "" {
			return fmt.Errorf("while one request runs there are %+v", p)
		}
		return nil
	})
	if a := end(); a.Status != http.StatusOK {
		t.Fatalf("the request got %+v", a)
	}
	answer := n.Do("POST", "/bad", `{}`)
	if answer.Status != http.StatusInternalServerError {
		t.Fatalf("the failing service answers %+v", answer)
	}
	cid := answer.Header.Get("X-Correlation-Id")
	nodetest.Eventually(t, func() error { // the client has its answer a moment before the request ends
		p, err := n.API.Call(t.Context(), nodeapi.FailedRequests, nodeapi.RequestsInput{CID: cid})
		if err != nil {
			return err
		}
		if p.Count != 1 || len(p.Items) != 1 || p.Items[0].Status != 500 || !strings.Contains(p.Items[0].Why, "responded with status 500") || p.Items[0].Node != n.Name {
			return fmt.Errorf("after a failed request there are %+v", p)
		}
		return nil
	})
	if p, err := n.API.Call(t.Context(), nodeapi.FailedRequests, nodeapi.RequestsInput{CID: "nobody"}); err != nil || p.Count != 0 || p.Items == nil {
		t.Errorf("with an unknown correlation id: %+v, %v", p, err)
	}
	testkit.Succeeds(t, func() error {
		b, err := n.API.Call(t.Context(), nodeapi.GetBalancer, wire.None{})
		if err == nil && (len(b.Nodes) != 1 || b.Nodes[0].Name != n.Name || b.Nodes[0].State != "up" || b.Nodes[0].Requests < 2 || b.Nodes[0].P99MS <= 0) {
			err = fmt.Errorf("the balancer tells %+v", b)
		}
		return err
	})
}
