import { service, t, workflow } from "@signalbox/sdk";

const Purchase = t.object({ no: t.string({ minLength: 1, maxLength: 50 }), item: t.string(), amount: t.decimal() });

export const approve = workflow({
  name: "demo.purchases.approve",
  doc: "Reserves the budget for a purchase, and orders it if it is approved within 30 days.",
  input: Purchase,
  id: (purchase) => purchase.no,
  signals: { approved: t.any(), rejected: t.any() },

  run(w, purchase) {
    const reserved = w.step("reserve", reserve, purchase, { undo: release, lost: "again" });
    const ask = `Approve the purchase ${purchase.no}: ${purchase.item} for EUR ${purchase.amount}?`;
    const signal = w.wait(["approved", "rejected"], { timeout: "30d", ask });
    if (signal?.name !== "approved") {
      // This is a normal outcome. w.fail would report it as a problem.
      w.step("release", release, { input: purchase, result: reserved }, { lost: "again" });
      return { declined: signal === null ? "there was no decision within 30 days" : "the purchase was rejected" };
    }
    return { ...w.step("order", order, purchase), approvedBy: signal.by };
  },
});

export const reserve = service({
  name: "demo.purchases.reserve",
  doc: "Reserves the budget for a purchase.",
  input: Purchase,

  handle(ctx, { no, amount }) {
    ctx.kv.set(`demo:purchase:${no}`, { state: "reserved", amount }, { expires: "60d" });
    return { reserved: amount };
  },
});

export const release = service({
  name: "demo.purchases.release",
  doc: "Undoes a reservation.",
  input: t.object({ input: Purchase, result: t.any() }),

  handle(ctx, { input }) {
    ctx.kv.delete(`demo:purchase:${input.no}`);
  },
});

export const order = service({
  name: "demo.purchases.order",
  doc: "Records an approved purchase as ordered.",
  input: Purchase,
  output: t.object({ ordered: t.string() }),

  handle(ctx, { no, item, amount }) {
    ctx.kv.set(`demo:purchase:${no}`, { state: "ordered", amount }, { expires: "60d" });
    return { ordered: item };
  },
});
