import { ServiceError } from "@signalbox/sdk";
import { expect, fakeCtx, test } from "@signalbox/sdk/test";

test("parallel uses the fakes of connections and services", () => {
  const ctx = fakeCtx({
    conn: {
      http: { crm: (request) => ({ status: 201, json: request }), down: () => { throw new ServiceError("outgoing_down", "down", 503); } },
      file: { out: { delete: ({ path }) => path === "a" } },
    },
    invoke: { double: (n: number) => 2 * n },
  });
  const [created, down, deleted, doubled] = ctx.parallel((p) => [
    p.conn.http("crm").post("/", { text: "a", timeoutMs: 5 }), p.conn.http("down").get("/"), p.conn.file("out").delete({ path: "a" }), p.invoke("double", 2),
  ]);
  expect(created.ok && [created.value.ok, created.value.json]).toEqual([true, { method: "POST", path: "/", text: "a", timeoutMs: 5 }]);
  expect(!down.ok && down.error.code).toBe("outgoing_down");
  expect([deleted, doubled]).toEqual([{ ok: true, value: true }, { ok: true, value: 4 }]);
});

test("parallel reports a missing fake", () => {
  expect(() => fakeCtx().parallel((p) => [p.conn.http("crm").get("/")])).toThrow("no fake for the HTTP connection crm");
});

test("once counts the effects of parallel calls", () => {
  const ctx = fakeCtx({ conn: { http: { crm: () => ({}) } } });
  const work = (method: string) => () => ctx.once(method, () => {
    ctx.parallel((p) => [p.conn.http("crm").request({ method })]);
    throw new ServiceError("late", "late failure", 409);
  });
  for (const method of ["GET", "GET", "POST"]) expect(work(method)).toThrow("late failure");
  let code = "";
  try {
    work("POST")();
  } catch (error) {
    code = (error as ServiceError).code;
  }
  expect(code).toBe("once.lost");
});
