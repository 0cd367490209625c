//go:build linux

package drill_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"signalbox.internal/node/api"
	"signalbox.internal/node/wire/workflowapi"
)

// ordersWorkload starts one workflow run per operation, whose steps book at the shop. It requires
// a deployed [orderWorkflow].
type ordersWorkload struct {
	ledger
	shop       *shop
	deployment window         // of version 2
	parked     map[int64]bool // orders that needed a decision
	abandoned  map[int64]bool // orders with a step that was settled as failed
}

// fate is what happens to an order. All other values stand for an immediate approval.
type fate int64

const (
	rejected     fate = iota
	unanswered        // its approval times out
	raced             // it is approved at about the time of its timeout
	declined          // the shop does not ship it
	approvedLast      // it waits through all faults
)

func fateOf(order int64) fate { return fate(order % 13) }

// orderWorkflow returns a version of the function. None can replay the history of another.
func orderWorkflow(version int) api.Package {
	return newPackage("fulfil", fmt.Sprintf(`import { workflow } from "@signalbox/sdk";
export const fulfil = workflow({ name: "fulfil", id: (o) => String(o.order), run(w, { order, timeout }) {
  const input = { order, version: %d };
  if (input.version > 1) w.sleep("10ms");
  w.step("reserve", "orders.reserve", input, { undo: "orders.release", lost: "again" });
  if (w.wait(["approved", "rejected"], { timeout })?.name !== "approved") w.fail("not approved");
  w.step("charge", "orders.charge", input, { undo: "orders.refund" });
  w.parallel([
    { name: "pack", service: "orders.pack", input, undo: "orders.unpack" },
    { name: "invoice", service: "orders.invoice", input, undo: "orders.credit" },
  ]);
  return w.step("ship", "orders.ship", input);
} });`, version))
}

func (w *ordersWorkload) setup(c *cluster) fixture {
	w.shop, w.parked, w.abandoned = newShop(), map[int64]bool{}, map[int64]bool{}
	c.external.Handle("POST /shop", w.shop)
	return fixture{every: 250 * time.Millisecond, routes: []string{"fulfil", "orders.decide"}, code: `
const book = (action) => service({ name: "orders." + action, handle(ctx, step) {
  const json = { ...(step.input ?? step), action, key: ctx.message.id, undoes: step.result };
  if (ctx.conn.http("partner").post("/shop", { json }).status !== 200) throw new ServiceError("declined", "the shop declined", 409);
  return json.key;
} });
export const reserve = book("reserve"), release = book("release"), charge = book("charge"), refund = book("refund");
export const pack = book("pack"), unpack = book("unpack"), invoice = book("invoice"), credit = book("credit"), ship = book("ship");
export const decide = service({ name: "orders.decide",
  handle: (ctx, { order, signal }) => ctx.signal("fulfil", String(order), signal, null, { id: "decision" }) });`}
}

func (w *ordersWorkload) step(ctx context.Context, n *node) {
	w.record(n, func(op *operation) error { return submitOrder(ctx, n, op.id, fateOf(op.id) != approvedLast) })
}

// submitOrder starts an order's run and, with decide, sends its signal. It may be repeated.
func submitOrder(ctx context.Context, n *node, order int64, decide bool) error {
	timeout, signal := "1h", "approved" // only a clock jump could reach this timeout
	switch fateOf(order) {
	case rejected:
		signal = "rejected"
	case unanswered:
		timeout, decide = "3s", false
	case raced:
		timeout = "50ms"
	case declined, approvedLast:
	}
	if err := n.call(ctx, "fulfil", map[string]any{"order": order, "timeout": timeout}, nil); err != nil || !decide {
		return err
	}
	if fateOf(order) == raced {
		pause(ctx, time.Duration(order%300)*time.Millisecond)
	}
	if err := n.call(ctx, "orders.decide", map[string]any{"order": order, "signal": signal}, nil); codeOf(err) != "workflow.finished" {
		return err
	}
	return nil
}

// progress also requires that the node runs steps.
func (w *ordersWorkload) progress(n *node, since time.Time) error {
	if last := w.shop.lastRequest(n); last.Before(since) {
		return fmt.Errorf("%s has run no step since %s", n.Name, last.Format(clock))
	}
	return w.ledger.progress(n, since)
}

// awaitCharge returns while the node waits for the response to a charge that the shop has booked.
func (w *ordersWorkload) awaitCharge(t *testing.T, n *node) {
	t.Helper()
	w.shop.locked(func() { w.shop.slowFor = n.address })
	await(t, "a charge by "+n.Name, func() error {
		var pending string
		if w.shop.locked(func() { pending = w.shop.slowFor }); pending != "" {
			return errors.New("the shop has received none")
		}
		return nil
	})
}

// listRuns returns the runs in a state, or all, by order.
func listRuns(ctx context.Context, n *node, state string) (map[int64]workflowapi.WorkflowRun, error) {
	all := map[int64]workflowapi.WorkflowRun{}
	for q := (workflowapi.ListWorkflowRunsInput{State: state, Limit: 200}); ; {
		page, err := n.admin.Call(ctx, workflowapi.ListWorkflowRuns, q)
		for _, run := range page.Items {
			order, _ := strconv.ParseInt(run.ID, 10, 64)
			all[order] = run
		}
		if q.After = page.Next; err != nil || q.After == "" {
			return all, err
		}
	}
}

// settle decides one step of a parked run from the shop's ledger, as an operator would.
func (w *ordersWorkload) settle(t *testing.T, n *node, order int64, run workflowapi.WorkflowRun) (decision string) {
	i := slices.IndexFunc(run.Pending, func(e workflowapi.WorkflowEvent) bool { return e.Status == "unknown" })
	if i < 0 || run.Step == "reserve" {
		t.Fatalf("a run is parked without need: %+v", run)
	}
	step := run.Pending[i]
	action, a := workflowapi.RunSettle, workflowapi.WorkflowAction{Runs: []workflowapi.WorkflowRunRef{{Workflow: run.Workflow, ID: run.ID, Version: run.Version}}, Step: step.Key}
	switch {
	case slices.ContainsFunc(w.shop.bookings(order), func(b booking) bool { return b.Key == step.Key }):
		decision, a.Result = "happened", json.RawMessage(strconv.Quote(step.Key))
	case step.Kind == "step" && order%2 == 0:
		decision, a.Fail, w.abandoned[order] = "failed", "the shop has no such booking", true
	default:
		decision, action = "retried", workflowapi.RunRetry
	}
	w.parked[order] = true
	if out, err := n.admin.ActOnWorkflowRuns(t.Context(), action, a); err != nil || !out[0].Changed {
		t.Logf("%s of order %d: %+v, %v", action, order, out, err)
		return "skipped"
	}
	return step.Kind + " " + decision
}

// finish repeats the unconfirmed requests, sends the last approvals and settles runs until none is open.
func (w *ordersWorkload) finish(t *testing.T, c *cluster) {
	for i, op := range w.operations() {
		if op.outcome != confirmed || fateOf(op.id) == approvedLast {
			await(t, "an order", func() error { return submitOrder(t.Context(), c.nodes[i%len(c.nodes)], op.id, true) })
		}
	}
	decisions := map[string]int{}
	await(t, "all runs to finish", func() error {
		open, err := listRuns(t.Context(), c.nodes[0], "open")
		for order, run := range open {
			err = fmt.Errorf("%d are open, such as %+v", len(open), run)
			if run.State == "parked" {
				decisions[w.settle(t, c.nodes[order%3], order, run)]++
			}
		}
		return err
	})
	t.Logf("%d runs were parked; decisions: %v", len(w.parked), decisions)
}

func (w *ordersWorkload) verify(t *testing.T, c *cluster, f findings) {
	w.finish(t, c)
	runs, err := listRuns(t.Context(), c.nodes[1], "")
	must(t, err)
	states := map[string]int{}
	for _, op := range w.operations() {
		state, booked, want := runs[op.id].State, w.shop.bookings(op.id), "done"
		if w.abandoned[op.id] || slices.Contains([]fate{rejected, unanswered, declined}, fateOf(op.id)) {
			want = "failed"
		}
		if state == "" || len(booked) == 0 {
			f.add("order lost", "%v", op)
		} else if state != want && fateOf(op.id) != raced {
			f.add("run has the wrong result", "%v is %s, want %s: %v", op, state, want, booked)
		}
		f.checkOrder(state == "done", booked)
		w.checkVersion(f, op, booked)
		states[state]++
	}
	t.Logf("%d runs: %v", len(runs), states)
}

func (w *ordersWorkload) checkVersion(f findings, op operation, booked []booking) {
	for _, b := range booked {
		want := booked[0].Version
		if w.deployment.from.IsZero() || op.outcome == confirmed && op.end.Before(w.deployment.from) {
			want = 1
		} else if op.begin.After(w.deployment.to) {
			want = 2
		}
		if b.Version != want {
			f.add("run on the wrong version", "%v: %v", op, b)
		}
	}
}
