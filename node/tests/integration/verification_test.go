package integration_test

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"signalbox.internal/node/api"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/projectapi"
	"signalbox.internal/node/wire/promotionapi"
	"signalbox.internal/node/wire/statusapi"
	"signalbox.internal/node/wire/workflowapi"
)

const orderWorkflow = `import { service, workflow } from "@signalbox/sdk";
export const fulfil = workflow({
  name: "sales.fulfil", id: (order: any) => "order-" + order.no,
  run(w, order: any) {
    const reserved: any = w.step("reserve", reserve, order);
    return reserved.total.amount;
  },
});
export const reserve = service({ name: "sales.reserve", handle: (c) => ({ [c.variable("field")]: { amount: 1 } }) });`

// verifies merges a change, runs the traffic, and waits for a reason or result. It returns the final reading.
func (s *site) verifies(change promotionapi.MergeRequest, traffic func(), want string) promotionapi.CallVerification {
	s.t.Helper()
	ask := promotionapi.VerifyRequest{Revision: kittest.Must(s.API.Call(s.t.Context(), promotionapi.MergeOp, wire.WithBody(change)))(s.t).Revision}
	ask.Checkpoint = kittest.Must(s.API.Call(s.t.Context(), promotionapi.VerifyRevision, wire.WithBody(ask)))(s.t).Checkpoint
	traffic()
	s.becomes("the verification", want, func() (any, error) {
		got, err := s.API.Call(s.t.Context(), promotionapi.VerifyRevision, wire.WithBody(ask))
		if cmp.Or(got.Reason, got.Result) == want {
			return want, err
		}
		return got, err
	})
	ask.Final = true
	return kittest.Must(s.API.Call(s.t.Context(), promotionapi.VerifyRevision, wire.WithBody(ask)))(s.t)
}

func (s *site) startOrders(state string, numbers ...int) {
	s.t.Helper()
	for _, n := range numbers {
		s.Do(http.MethodPost, "/orders", fmt.Sprintf(`{"no":%d}`, n), "Content-Type", "application/json")
		s.becomes("the run", state, func() (any, error) {
			run, err := s.API.Call(s.t.Context(), workflowapi.ShowWorkflowRun, workflowapi.ShowWorkflowRunInput{Workflow: "sales.fulfil", ID: fmt.Sprint("order-", n)})
			return run.State, err
		})
	}
}

func TestVerificationCountsRuns(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.Apply("{kind: variable, name: field, spec: {value: total}}")
	release := func(code string) promotionapi.MergeRequest {
		return promotionapi.MergeRequest{
			Source:    projectapi.ProjectSource{ID: "git"},
			Documents: []projectapi.Document{{Name: "project.yaml", Text: "{kind: channel, name: orders, spec: {method: POST, path: /orders, service: sales.fulfil}}"}},
			Packages:  []api.Package{api.NewPackage("sales", map[string][]byte{"main.ts": []byte(code)})},
		}
	}
	s.verifies(release(orderWorkflow), func() { s.startOrders("done", 1, 2) }, "passed")

	broken := strings.Replace(orderWorkflow, "reserved.total", "order.total", 1)
	failed := s.verifies(release(broken), func() { s.startOrders("parked", 3, 4) }, "runs_failed")
	kittest.WantText(t, failed.Detail, "workflow/sales.fulfil", "2 were parked", `"order-4": code_failed`, "0 and 0 of 2 before")
	s.equal("the result", failed.Result, promotionapi.VerificationFailed)
	kittest.Must(s.API.Call(t.Context(), promotionapi.Revert, wire.WithBody(promotionapi.RevertRequest{Revision: failed.Revision})))(t)

	// The runs that are still parked do not count against the fix.
	s.verifies(release(orderWorkflow+"\n// fixed"), func() { s.startOrders("done", 5) }, "passed")

	// Only the step uses the variable, and its calls succeed.
	s.Apply("{kind: variable, name: field, spec: {value: sum}}")
	ask := promotionapi.VerifyRequest{Revision: kittest.Must(s.API.Call(t.Context(), statusapi.GetStatus, wire.None{}))(t).Revision}
	ask.Checkpoint = kittest.Must(s.API.Call(t.Context(), promotionapi.VerifyRevision, wire.WithBody(ask)))(t).Checkpoint
	s.startOrders("parked", 6)
	s.equal("after a change of the variable", kittest.Must(s.API.Call(t.Context(), promotionapi.VerifyRevision, wire.WithBody(ask)))(t).Reason, "runs_failed")
}

func TestVerificationCountsRecords(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.deployStock("stock", func(sku string) int {
		if sku == "SKU7" {
			return http.StatusUnprocessableEntity
		}
		return 0
	})
	file := func(accepted, rejected int) string {
		return "sku;qty\n" + strings.Repeat("A;1\n", accepted) + strings.Repeat("SKU7;2\n", rejected)
	}
	change := func(hours int) promotionapi.MergeRequest {
		text := fmt.Sprintf("{kind: job, name: nightly, spec: {service: stock.run, interval: %dh, start: '2099-01-01 00:00'}}", hours)
		return promotionapi.MergeRequest{Source: projectapi.ProjectSource{ID: "git"}, Documents: []projectapi.Document{{Name: "project.yaml", Text: text}}}
	}
	s.drop("a.csv", file(16, 4))
	s.done(16, 0, 4)
	s.verifies(change(1), func() { s.drop("b.csv", file(15, 5)); s.done(15, 0, 5) }, "passed")
	failed := s.verifies(change(2), func() { s.drop("c.csv", file(1, 19)); s.done(1, 0, 19) }, "records_rejected")
	kittest.WantText(t, failed.Detail, "integration/stock: 19 of 20 records were rejected, compared with 9 of 40 before")
}
