import { service } from "@signalbox/sdk";

export const post = service({ name: "nightly.post", handle: (ctx) => ctx.conn.http("keep.partner").post("/nightly", { json: { no: "P1" } }).status });
