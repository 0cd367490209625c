import { type Ctx, service, ServiceError } from "@signalbox/sdk";

/** What a step gives, or the code of its error. */
function outcome(step: (ctx: Ctx) => unknown, ctx: Ctx): unknown {
  try {
    return step(ctx) ?? null;
  } catch (error) {
    return error instanceof ServiceError ? { error: error.code } : { bug: String(error) };
  }
}

class Money {
  cents = 5;
  euros(): number { return this.cents / 100; }
}

/** Values that JSON would change. */
const lossy: unknown[] = [new Map([["a", 1]]), new Set([1]), NaN, [Infinity], new Date(NaN), { at: new Date(NaN) }, new Uint8Array(1), { a: new ArrayBuffer(1) }, { a: [Promise.resolve(1)] }];

/** The distinct outcomes of storing each lossy value. */
const storing = (store: (ctx: Ctx, value: any, key: string) => unknown) => (ctx: Ctx): unknown =>
  [...new Set(lossy.map((value, i) => JSON.stringify(outcome(() => store(ctx, value, `lossy/${i}`), ctx))))].map((text) => JSON.parse(text));

const rejected = [{ error: "invalid_arguments" }];

const twice = (step: (ctx: Ctx) => unknown) => (ctx: Ctx): unknown => [outcome(step, ctx), outcome(step, ctx)];

/** Each step with what it has to give, on a node as in the stand-in of the test kit. */
const steps: readonly [step: (ctx: Ctx) => unknown, gives: unknown][] = [
  [({ kv }) => kv.get("a"), null],
  [({ kv }) => [kv.set("a", { n: 12345678901234567890n, s: "ż <&>" }), kv.get("a")], [true, { n: 12345678901234567890n, s: "ż <&>" }]],
  [({ kv }) => [kv.set("a", 1, { absent: true }), kv.set("b", [null], { absent: true }), kv.get("b")], [false, true, [null]]],
  [({ kv }) => [kv.set("a", 1, { was: 2 }), kv.set("a", 1, { was: { s: "ż <&>", n: 12345678901234567890n } }), kv.get("a")], [false, true, 1]],
  [({ kv }) => [kv.update<number>("a", (n) => n! + 1), kv.update("new", (v) => v ?? "made"), kv.get("a")], [2, "made", 2]],
  [({ kv }) => [kv.increment("n"), kv.increment("n", 9007199254740992), kv.increment("n", -5n)], [1, 9007199254740993n, 9007199254740988]],
  [({ kv }) => kv.increment("b"), { error: "kv.number" }],
  [({ kv }) => [kv.expire("n", "1h"), kv.expire("n"), kv.expire("nowhere", "1h")], [true, true, false]],
  [({ kv }) => kv.set("n", 1, { expires: "soon" }), { error: "invalid_arguments" }],
  [({ kv }) => [kv.delete("n"), kv.delete("n"), kv.get("n") === undefined], [true, false, true]],
  [({ kv }) => { const first = kv.keys("", { limit: 2 }); return [first.keys, kv.keys("", { after: first.next }).keys]; }, [["a", "b"], ["new"]]],
  [({ kv }) => { const l = kv.list("l"); return [l.push(1, 2), l.unshift("x", "y"), l.range(), l.range(1, -2), l.length()]; }, [2, 4, ["x", "y", 1, 2], ["y", 1], 4]],
  [({ kv }) => { const l = kv.list("l"); return [l.shift(), l.pop(), l.trim(-1), l.range(), l.pop(), l.pop() === undefined]; }, ["x", 2, null, [1], 1, true]],
  [({ kv }) => { const h = kv.hash("h"); h.set({ a: 1, b: { c: "ż" } }); return [h.get("b"), h.increment("a", 2), h.all(), h.delete("a"), h.get("a") === undefined]; }, [{ c: "ż" }, 3, { a: 3, b: { c: "ż" } }, true, true]],
  [({ kv }) => kv.get("h"), { error: "kv.type" }],
  [({ kv }) => kv.list("a").push(1), { error: "kv.type" }],
  [({ kv }) => kv.set("a", undefined), { error: "invalid_arguments" }],
  [(ctx) => { const c = ctx.cache("rates"); return [c.get("x") === undefined, c.set("x", null), c.get("x"), c.fetch("x", () => 1), c.fetch("y", () => 2), c.fetch("y", () => 3)]; }, [true, true, null, null, 2, 2]],
  [(ctx) => { const c = ctx.cache("rates"); c.delete("x"); c.clear(); return c.fetch("y", () => { throw new ServiceError("not.made", ""); }); }, { error: "not.made" }],
  [(ctx) => ctx.cache("rates").fetch("y", () => 4), 4],
  [(ctx) => ctx.dictionary("countries").translate({ from: "erp", to: "shop", code: "PL" }), "Poland"],
  [(ctx) => ctx.dictionary("countries").translate({ from: "shop", to: "erp", code: "Nowhere", default: null }), null],
  [(ctx) => ctx.dictionary("countries").translate({ from: "erp", to: "shop", code: "XX" }), { error: "dictionary.code" }],
  [(ctx) => ctx.dictionary("countries").translate({ from: "erp", to: "web", code: "PL" }), { error: "dictionary.system" }],
  [(ctx) => ctx.variable<number[]>("ports"), [80, 443]],
  [(ctx) => ctx.variable("toString"), { error: "variable.not_found" }],
  [(ctx) => ctx.dictionary("nowhere").translate({ from: "erp", to: "web", code: "PL" }), { error: "dictionary.not_found" }],
  [(ctx) => { const l = ctx.lock("stock"); return [l.name, l.fence > 0, l.held(), l.release(), l.release(), l.held()]; }, ["stock", true, true, true, false, false]],
  [(ctx) => { ctx.lock("stock"); return ctx.lock("stock", { wait: "0s" }); }, { error: "lock.own" }],
  [(ctx) => [ctx.once("pay", () => "first"), ctx.once("pay", () => "second")], ["first", "first"]],
  [(ctx) => ctx.once("fails", () => { throw new ServiceError("no.money", ""); }), { error: "no.money" }],
  [(ctx) => ctx.once("fails", () => 1), 1],
  [(ctx) => ctx.once("late", () => { throw new ServiceError("timeout", "", 504); }), { error: "timeout" }],
  [(ctx) => ctx.once("late", () => 1, { wait: "10s" }), { error: "once.lost" }],
  [(ctx) => ctx.once("late", () => 1, { lost: "again" }), 1],
  [(ctx) => ctx.once("wrapped", () => { throw new ServiceError("bank", "", 504); }), { error: "bank" }],
  [(ctx) => ctx.once("wrapped", () => { throw new ServiceError("no.money", ""); }, { lost: "again" }), { error: "no.money" }],
  [(ctx) => ctx.once("wrapped", () => 1), { error: "once.lost" }],
  [twice((ctx) => ctx.once("cause", () => { throw new Error("bank", { cause: new ServiceError("timeout", "", 504) }); })), [{ bug: "Error: bank" }, { error: "once.lost" }]],
  [twice((ctx) => ctx.once("null", () => { throw null; })), [{ bug: "null" }, { bug: "null" }]],
  [(ctx) => ctx.once("keep", () => ctx.kv.set("ran", 1), { keep: "soon" }), { error: "invalid_arguments" }],
  [({ kv }) => kv.get("ran"), null],
  [twice((ctx) => ctx.once("forgotten", () => { [1].forEach(async () => { throw new ServiceError("no.money", ""); }); })), [{ error: "no.money" }, { error: "no.money" }]],
  [({ kv }) => [kv.set("u", { items: [1] }), kv.update("u", (v) => { v.items.push(2); return v; }), kv.get("u")], [true, { items: [1, 2] }, { items: [1, 2] }]],
  [({ kv }) => kv.update<number>("raced", (n = 0) => { if (n < 2) kv.set("raced", n + 1); return n + 10; }), 12],
  [storing(({ kv }, value, key) => kv.set(key, value)), rejected],
  [storing(({ kv }, value, key) => kv.update(key, () => value)), rejected],
  [storing(({ kv }, value, key) => kv.list(key).push(1, value)), rejected],
  [storing(({ kv }, value, key) => kv.list(key).unshift(value)), rejected],
  [storing(({ kv }, value, key) => kv.hash(key).set({ value })), rejected],
  [({ kv }) => kv.keys("lossy/").keys, []],
  [storing((ctx, value, key) => ctx.cache("rates").set(key, value)), rejected],
  [storing((ctx, value, key) => ctx.cache("rates").fetch(key, () => value)), rejected],
  [(ctx) => [ctx.cache("rates").fetch("lossy/0", () => 1), ctx.cache("rates").get("lossy/0")], [1, 1]],
  [storing((ctx, value, key) => ctx.once(key, () => value)), rejected],
  [storing((ctx, _value, key) => ctx.once(key, () => 1, { lost: "again" })), [{ error: "once.no_answer" }]],
  [({ kv }) => [kv.set("ok", { u: undefined, d: new Date(0), m: new Money(), j: Object.assign(new Map(), { toJSON: () => 1 }) }), kv.get("ok")], [true, { d: "1970-01-01T00:00:00.000Z", m: { cents: 5 }, j: 1 }]],
  [twice((ctx) => { const v = ctx.once("same", () => ({ d: new Date(0), m: new Money(), n: 2n ** 70n })); return [typeof v.d, typeof v.m.euros, typeof v.n].join(); }), ["object,function,bigint", "string,undefined,bigint"]],
  [twice((ctx) => typeof ctx.cache("rates").fetch("same", () => new Date(0))), ["object", "string"]],
  [twice((ctx) => [String(ctx.once("void", () => {})), String(ctx.cache("rates").fetch("void", () => {}))]), [["undefined", "undefined"], ["null", "undefined"]]],
];

/** Makes all steps, and answers with those that gave something else. */
export const tour = service({
  name: "state.tour",
  handle: (ctx) => steps.flatMap(([step, gives]) => {
    const got = JSON.stringify(outcome(step, ctx));
    return got === JSON.stringify(gives) ? [] : [`${String(step)} gives ${got}, not ${JSON.stringify(gives)}`];
  }),
});

/** An async body is waited for. */
export const later = service({
  name: "state.later",
  handle: async (ctx) => {
    const made = await ctx.cache("rates").fetch("later", async () => { await null; return 7; });
    return [made, ctx.cache("rates").get("later"), await ctx.once("later", async () => { await null; return 8; }), ctx.once("later", () => 9)];
  },
});

/** With an async function, every call returns a promise, and updates store what it resolves to. */
export const promised = service({
  name: "state.promised",
  handle: async (ctx) => {
    const next = () => Promise.all([ctx.cache("rates").fetch("p", async () => 5).then((x) => x + 1), ctx.once("p", async () => 7).then((x) => x + 1)]);
    ctx.kv.set("p", 40);
    const add = () => ctx.kv.update<number>("p", async (n) => n! + 1);
    await Promise.all([add(), add()]);
    return [await next(), await next(), ctx.kv.get("p")];
  },
});
