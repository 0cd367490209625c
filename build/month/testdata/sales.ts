import { service, ServiceError, t, workflow } from "@signalbox/sdk";

const Order = t.object({ no: t.string(), timeout: t.string() });

export const fulfil = workflow({
  name: "sales.fulfil", input: Order, id: (order) => order.no,
  run(w, { no, timeout }) {
    const receipt = w.step("reserve", post, { action: "reserve", no }, { undo: release });
    if (!w.wait(["approved"], { timeout })) w.fail("not approved");
    w.step("dose", "plant.dose", { no });
    w.step("ship", post, { action: "ship", no, receipt, carrier: "road" });
  },
});

export const post = service({
  name: "sales.post",
  handle(ctx, { action, ...json }: any) {
    const response = ctx.conn.http("erp").post(`/${action}`, { json });
    if (!response.ok) throw new ServiceError("sales.rejected", `cannot ${action}`, response.status);
    return response.json;
  },
});

export const release = service({
  name: "sales.release",
  handle: (ctx, step: any) => ctx.invoke("sales.post", { action: "release", no: step.input.no, receipt: step.result }),
});
