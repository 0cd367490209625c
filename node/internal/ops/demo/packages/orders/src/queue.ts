import { service, t } from "@signalbox/sdk";
import { OrderBody, readOrder } from "./read";

/**
 * Accepts an order even while the partner is unavailable. The subscription demo.orders.queued
 * passes it to orders.create, which is idempotent, so a repeated delivery has no effect.
 */
export const queue = service({
  name: "orders.queue",
  doc: "Validates an order (UBL 2.1 or JSON) and queues it for orders.create.",
  input: OrderBody,
  output: t.object({ id: t.string(), href: t.string() }),

  handle(ctx, body) {
    const order = readOrder(body, ctx.http?.headers["content-type"]);
    ctx.track("order", order.number); // the published message inherits it
    ctx.publish("demo.orders", body, { key: order.buyer.slice(0, 50) }); // one buyer's orders keep their order
    return { id: order.number, href: "/demo/orders/" + encodeURIComponent(order.number) };
  },
});
