import { blobs, service, ServiceError, t } from "@signalbox/sdk";

const anything = t.object({}, { additional: true });

export const echo = service({
  name: "orders.echo",
  handle(ctx, input) {
    const order = input as { note?: string };
    const soap = ctx.http?.soap;
    if (order.note === "stock") {
      throw new ServiceError("out_of_stock", "not enough <items>", 409, { fault: { detail: { OutOfStock: { left: 2, sku: "A" } } } });
    }
    if (order.note === "cid:doc") return { id: 1, note: soap?.attachments?.map((a) => `${a.id} ${blobs.text(a.blob)}`).join() };
    if (order.note === "crash") throw new Error("internal secret");
    if (order.note === "who") return { id: 1, note: `${ctx.user?.name} ${soap?.operation} ${soap?.version}` };
    return soap?.operation === "Notify" ? null : { ...order, "#headers": soap?.headers };
  },
});

export const add = service({
  name: "orders.add",
  input: t.object({ a: t.int({ minimum: 0 }), b: t.int() }),
  handle: (_ctx, { a, b }) => ({ sum: a + b }),
});

export const upload = service({
  name: "orders.upload",
  input: t.object({ name: t.string(), content: t.blob() }),
  handle: (_ctx, { name, content }) => ({ name: `${name} ${content.size}`, content }),
});

// Returns the response to a call, or its error.
export const call = service({
  name: "remote.call",
  input: t.object({ connection: t.string(), args: anything }),
  handle(ctx, { connection, args }) {
    try {
      return ctx.conn.soap(connection).call(args);
    } catch (e) {
      if (!(e instanceof ServiceError)) throw e;
      return { code: e.code, message: e.message, details: e.details };
    }
  },
});

// Uploads the request body and returns the file that comes back.
export const relay = service({
  name: "remote.relay",
  input: t.blob(),
  handle(ctx, content) {
    const { body } = ctx.conn.soap("mtom").call({ operation: "Upload", body: { name: "file", content } });
    return (body as { content: unknown }).content;
  },
});
