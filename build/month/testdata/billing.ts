import { service, ServiceError, t } from "@signalbox/sdk";

const account = "4000";

export const pay = service({
  name: "billing.pay",
  input: t.object({ no: t.string(), amount: t.string() }),
  handle(ctx, { no, amount }) {
    ctx.track("no", no);
    const erp = ctx.conn.http("erp");
    const receipt = ctx.once(`pay/${no}`, () => {
      const response = erp.post("/pay", { json: { no, amount } });
      if (!response.ok) throw new Error("not paid");
      return response.json;
    });
    const response = erp.post("/book", { json: { no, account, receipt } });
    if (!response.ok) throw new ServiceError("billing.rejected", "not booked", response.status);
  },
});
