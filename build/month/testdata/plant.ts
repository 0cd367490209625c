import { service } from "@signalbox/sdk";

export const dose = service({
  name: "plant.dose",
  handle(ctx, { no }: any) {
    ctx.track("no", no);
    for (const address of [0, 1, 2]) ctx.conn.modbus("plc").write({ table: "holding", address, values: [Number(no)] });
  },
});

export const record = service({
  name: "plant.record",
  handle(ctx, { values }: any) {
    if (!values.event) return;
    if (!ctx.conn.http("erp").post("/reading", { json: { no: String(values.event) } }).ok) throw new Error("not recorded");
  },
});
