import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { json } from "../test/samples";
import { queue } from "./queue";

test("queues a valid order", () => {
  const ctx = fakeCtx();
  expect(call(queue, json(), ctx)).toEqual({ id: "PO-1001", href: "/demo/orders/PO-1001" });
  expect(ctx.published).toMatchObject([{ topic: "demo.orders", body: json() }]);
});

test("rejects an invalid order instead of queuing it", () => {
  const ctx = fakeCtx();
  expect(() => call(queue, {}, ctx)).toThrow("invalid_input");
  expect(ctx.published).toEqual([]);
});
