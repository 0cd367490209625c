import { type Ctx, service, ServiceError } from "@signalbox/sdk";
import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { later, promised, tour } from "./index";

const dictionaries = { countries: "erp,shop\nPL,Poland\n" };

test("the stand-in gives what a node gives", () => { expect(call(tour, null, fakeCtx({ dictionaries, variables: { ports: [80, 443] } }))).toEqual([]); });
test("business keys are recorded by the node's rules", () => {
  const ctx = fakeCtx();
  for (const value of [4711, " 4711 ", 12345678901234567890n, null, "", "x".repeat(201)]) ctx.track("order", value);
  expect(ctx.keys).toEqual({ order: ["4711", "12345678901234567890"] });
  expect(() => ctx.track("order number", 1)).toThrow("invalid key name");
});
test("async bodies are waited for", () => { expect(call(later, null)).toEqual([7, 7, 8, 8]); });
test("async functions always give promises", () => { expect(call(promised, null)).toEqual([[6, 8], [6, 8], 42]); });
test("update keeps the expiry", () => {
  const { kv } = fakeCtx();
  kv.update("s", () => 1, { expires: "50ms" });
  const value = kv.update("s", (v) => (v === undefined ? "expired already" : 2));
  const end = Date.now() + 50;
  while (Date.now() <= end);
  expect(kv.get("s")).toBe(value === 2 ? undefined : value);
});
test("once tracks faked operations as a node does", () => {
  const pay = service({ name: "pay", handle: (ctx) => ctx.conn.http("p").post("/200").status });
  const ctx = fakeCtx({
    invoke: { pay, late: () => { throw new ServiceError("timeout", "", 504); } },
    conn: {
      http: {
        p: ({ path }) => ({ status: Number(path!.slice(1)), text: "<a>1</a>" }),
        down: () => { throw new ServiceError("outgoing_failed", "", 502, { sent: false }); },
        drop: () => { throw new ServiceError("outgoing_failed", "", 502, { sent: true }); },
      },
      sql: { db: () => [] },
    },
  });
  const after = (work: (ctx: Ctx) => unknown): unknown => {
    expect(() => ctx.once(String(work), () => { try { work(ctx); } catch {} throw new Error("replaced"); })).toThrow("replaced");
    try {
      return ctx.once(String(work), () => "repeated");
    } catch (error) {
      return (error as ServiceError).code;
    }
  };
  expect([
    after((c) => c.conn.http("p").post("/200")), after((c) => c.conn.http("drop").post("/")), after((c) => c.conn.sql("db").exec("delete from t")),
    after((c) => c.invoke("pay")), after((c) => c.parallel([{ service: "late" }])),
  ]).toEqual(Array(5).fill("once.lost"));
  expect([
    after((c) => c.conn.http("p").get("/200")), after((c) => c.conn.http("p").post("/402")), after((c) => c.conn.http("down").post("/")),
    after((c) => c.conn.sql("db").query("select 1")),
  ]).toEqual(Array(4).fill("repeated"));
  const response = () => ctx.once("response", () => ({ r: ctx.conn.http("p").get("/200") })).r;
  expect([response().ok, response().ok, response().xml()]).toEqual([true, true, { a: "1" }]);
});
test("call throws an unhandled rejection", () => {
  const forgets = service({ name: "forgets", handle() { void (async () => { await null; throw new Error("forgotten"); })(); } });
  expect(() => call(forgets, null)).toThrow("forgotten");
});
test("a test begins with its own values", () => {
  const ctx = fakeCtx({ kv: { a: [1] } });
  expect(ctx.kv.get("a")).toEqual([1]);
  expect(fakeCtx().kv.get("a")).toBe(undefined);
});
