import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { create } from "./returns";

test("refunds 90% of an unwanted order", () => {
  const ctx = fakeCtx();
  expect(call(create, { order: "PO-1", reason: "unwanted", amount: "19.90" }, ctx)).toEqual({ order: "PO-1", refund: "17.91" });
  expect(ctx.kv.get("demo:refund:PO-1")).toBe("17.91");
});
