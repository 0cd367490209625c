import { expect, fakeCtx, runWorkflow, test } from "@signalbox/sdk/test";
import { approve, order, release, reserve } from "./purchases";

const purchase = { no: "PR-1", item: "Label printer", amount: "480.00" };
const invoke = { [reserve.name]: reserve, [release.name]: release, [order.name]: order };

test("orders a purchase that is approved after three days", () => {
  const run = runWorkflow(approve, purchase, fakeCtx({ invoke }), { signals: [{ name: "approved", after: "3d", by: "ala" }] });
  expect(run.result).toEqual({ ordered: "Label printer", approvedBy: "ala" });
});

test("ends normally when the purchase is rejected", () => {
  const ctx = fakeCtx({ invoke });
  expect(runWorkflow(approve, purchase, ctx, { signals: [{ name: "rejected", after: "1h" }] }).state).toBe("done");
  expect(ctx.kv.get("demo:purchase:PR-1")).toBe(undefined);
});

test("releases the budget without a decision", () => {
  const ctx = fakeCtx({ invoke });
  expect(runWorkflow(approve, purchase, ctx).result).toEqual({ declined: "there was no decision within 30 days" });
  expect(ctx.kv.get("demo:purchase:PR-1")).toBe(undefined);
});
