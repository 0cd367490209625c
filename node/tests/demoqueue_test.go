package tests_test

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/nodetest"
	"signalbox.internal/node/wire/definitionapi"
	"signalbox.internal/node/wire/statusapi"
)

func TestDemoQueuesOrdersWhileThePartnerIsDown(t *testing.T) {
	testkit.Needs(t, testkit.Integration)
	t.Parallel()
	n := nodetest.Start(t, nodetest.Options{Demo: true})
	post := func(path, sample, media string, status int) {
		t.Helper()
		body, err := os.ReadFile("../internal/ops/demo/samples/" + sample)
		if err != nil {
			t.Fatal(err)
		}
		if a := n.Do("POST", path, string(body), "Content-Type", media); a.Status != status {
			t.Fatalf("%s to %s: got %+v, want status %d", sample, path, a, status)
		}
	}
	partner, err := n.API.Call(t.Context(), definitionapi.ShowDefinition, definitionapi.Key{Kind: "outgoing", Name: "demo.partner"})
	if err != nil {
		t.Fatal(err)
	}
	simulate := regexp.MustCompile(`http://[0-9.:]+`).FindString(string(partner.Spec)) + "/v1/simulate"
	post("/demo/rates", "ecb-rates.xml", "application/xml", http.StatusOK)
	nodetest.Do(t, "POST", simulate, `{"down":true}`)
	post("/demo/queue", "order.xml", "application/xml", http.StatusAccepted)
	post("/demo/queue", "order.json", "application/json", http.StatusAccepted)
	post("/demo/queue", "order-bad.json", "application/json", http.StatusBadRequest)
	testkit.Eventually(t, "the subscription waits for the partner", func() bool {
		return slices.ContainsFunc(problemsExceptScheduler(t, n), func(p statusapi.NodeProblem) bool {
			return p.Name == "demo.orders.queued" && strings.Contains(p.Reason, "demo.partner")
		})
	})
	nodetest.Do(t, "POST", simulate, `{"down":false}`)
	for _, order := range []string{"PO-1001", "PO-1002"} {
		testkit.Succeeds(t, func() error {
			if a := n.Do("GET", "/demo/orders/"+order, ""); a.Status != http.StatusOK {
				return fmt.Errorf("%s: %+v", order, a)
			}
			return nil
		})
	}
}
