import { service, ServiceError, t } from "@signalbox/sdk";

const order = t.object({ id: t.int(), total: t.decimal(), note: t.nullable(t.string()), tags: t.array(t.string()) });

export const get = service({
  name: "orders.get",
  input: t.object({ id: t.int({ minimum: 1 }), view: t.string(), tags: t.optional(t.array(t.string())), limit: t.default(t.int(), 10) }),
  output: order,
  handle(_ctx, { id, tags }) {
    if (id === 404) throw new ServiceError("unknown_order", "no such order", 404, { id });
    if (id === 500) throw new Error("failed");
    return { id, total: "1.50", note: null, tags: tags ?? [] };
  },
});

export const put = service({ name: "orders.put", input: order, output: order, handle: (_ctx, input) => input });

export const upload = service({
  name: "files.upload",
  input: t.object({ title: t.string(), file: t.blob() }),
  output: t.blob(),
  handle: (_ctx, { file }) => file,
});

export const count = service({
  name: "rows.count",
  input: t.array(t.object({ n: t.int() })),
  output: t.int(),
  handle: (_ctx, rows) => rows.length,
});

export const anything = service({ name: "any.thing", handle: (ctx) => ({ path: ctx.http?.path ?? "" }) });
