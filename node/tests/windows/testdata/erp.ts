import { service, t } from "@signalbox/sdk";

const Order = t.object({ no: t.int() });

export const save = service({
  name: "erp.save",
  input: Order,
  handle(ctx, order) {
    if (order.no === 13 && !ctx.kv.get("repaired")) throw new Error("the ERP rejects this order");
    ctx.conn.file("saved").write({ path: `${order.no}.json`, json: order });
  },
});
