// What the type checker must accept and reject in workflows; nothing here runs.
import { service, type StepOptions, t, workflow } from "@signalbox/sdk";

const Order = t.object({ no: t.string(), amount: t.decimal(), channel: t.default(t.string(), "web") });
const Receipt = t.object({ receipt: t.int() });
const charge = service({ name: "charge", input: Order, output: Receipt, handle: () => ({ receipt: 1 }) });
const refund = service({ name: "refund", input: t.object({ input: Order, result: Receipt }), handle() {} });
const anything = service({ name: "anything", handle() {} });
const forgetsResult = service({ name: "forgets", input: t.object({ input: Order }), handle() {} });
const pay = workflow({ name: "pay", input: Order, run: (w, order) => w.step("charge", charge, order, { undo: refund, attempts: 2 }) });

export const checked = workflow({
  name: "checked",
  input: Order,
  signals: { approved: t.object({ limit: t.int() }), rejected: t.any() },
  run(w, order): number {
    const options: StepOptions = { undo: refund };
    w.step("a", charge, order, options);
    w.step("a", charge, order, { undo: anything });
    w.step("a", charge, order, { undo: "by.name" });
    w.step("a", "by.name", order, { undo: refund });
    // @ts-expect-error the undo gets { input, result }, not the step's input
    w.step("a", charge, order, { undo: charge });
    // @ts-expect-error its schema would reject the result
    w.step("a", charge, order, { undo: forgetsResult });
    // @ts-expect-error likewise in a list
    w.parallel([{ name: "a", service: charge, input: order, undo: charge }]);
    // @ts-expect-error and for a child
    w.child("a", pay, order, { undo: charge });
    const many = w.parallel([order].map((input) => ({ name: "a", workflow: pay, input, undo: refund })));
    const [paid, charged] = w.parallel([{ name: "a", workflow: pay, input: order }, { name: "b", service: charge, input: order, undo: refund }]);
    // @ts-expect-error a child's result has the type that its function returns
    w.step("a", anything, w.child("a", pay, order).other);
    const signal = w.wait(["approved", "rejected"], { ask: "Pay?" });
    // @ts-expect-error the data has the declared type
    w.step("a", anything, w.wait("approved").data.other);
    // @ts-expect-error a wait with a timeout can return null
    w.step("a", anything, w.wait("approved", { timeout: "1d" }).data);
    return signal.name === "approved" ? signal.data.limit : paid.receipt + charged.receipt + many[0]!.receipt;
  },
});

export const status = service({ name: "status", handle: (ctx): number | undefined => ctx.workflow(pay, 1)?.result?.receipt });
