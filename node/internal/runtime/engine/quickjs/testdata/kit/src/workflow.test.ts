import { date, service, ServiceError, StepError, t, type Workflow, workflow } from "@signalbox/sdk";
import { call, expect, fakeClock, fakeCtx, runWorkflow, type Scenario, test } from "@signalbox/sdk/test";

const day = 86_400_000;
const failing = (status: number) => () => { throw new ServiceError("no", "failed", status); };
const post = service({
  name: "post",
  handle(ctx, { response, status }) {
    ctx.conn.http("bank").post("/", { json: response });
    failing(status)();
  },
});
const flaky = service({ name: "flaky", input: t.array(t.int()), handle: (ctx, statuses) => failing(statuses[ctx.message!.attempt - 1]!)() });
const info = service({ name: "info", handle: (ctx) => [ctx.channel, ctx.message?.workflow, new Date()] });

const run = (body: (w: Workflow, input: any) => unknown, scenario: Scenario = {}) => runWorkflow(workflow({ name: "f", run: body }), 0, fakeCtx({
  invoke: { echo: (input) => input, reject: failing(422), down: failing(503), lost: failing(504), big: () => "x".repeat(300_000), post, info, flaky },
  conn: { http: { bank: (request) => ({ status: request.json as number }) } },
}), scenario);

test("steps see the virtual time and their run", () => {
  fakeClock("2027-01-01T00:00:00Z");
  expect(run((w) => { w.sleep("3d"); return [w.now(), ...w.step("a", info)]; }).result)
    .toEqual(["2027-01-04T00:00:00.000Z", "workflow", { name: "f", id: "test-0001", step: "a" }, "2027-01-04T00:00:00.000Z"]);
});

test("early, repeated and late signals", () => {
  const signals = [{ name: "s", data: 3, after: "1d" }, { name: "s", data: 1, id: "x" }, { name: "s", data: 2, id: "x" }];
  expect(run((w) => [1, 2, 3].map(() => w.wait("s", { timeout: "1d" })?.data), { signals }).result).toEqual([1, null, 3]);
  expect(run((w) => w.wait(["a", "b"]))).toMatchObject({ state: "waiting", awaits: ["a", "b"] });
});

test("a rejection undoes the completed steps in reverse", () => {
  const failed = run((w) => {
    w.step("a", "echo", 1, { undo: "echo" });
    w.parallel([{ name: "b", service: "reject", undo: "echo" }, { name: "c", service: "echo", input: 2, undo: "echo" }]);
  });
  expect(failed).toMatchObject({ state: "failed", error: { code: "no" } });
  expect(failed.steps.filter((s) => s.undo).map((s) => s.input)).toEqual([{ input: 2, result: 2 }, { input: 1, result: 1 }]);
  expect(run((w) => { try { return w.step("a", "reject"); } catch (e) { return StepError.is(e) && e.step; } }).result).toBe("a");
});

test("failures are retried or park the run", () => {
  expect(run((w) => w.step("a", "down"))).toMatchObject({ reason: "step_failed", elapsedMs: 15_000, steps: [{ attempts: 5 }] });
  expect(run((w) => w.step("a", "lost"))).toMatchObject({ reason: "unknown_outcome", steps: [{ attempts: 1 }] });
  expect(run((w) => w.step("a", "lost", 0, { lost: "again", attempts: 2 })).steps).toMatchObject([{ attempts: 2 }]);
  expect(run((w) => w.step("a", post, { response: 200, status: 402 })).state).toBe("failed");
  expect(run((w) => w.step("a", post, { response: 500, status: 402 })).reason).toBe("unknown_outcome");
  expect(run((w) => w.step("a", post, { response: 200, status: 500 })).reason).toBe("unknown_outcome");
  expect(run((w) => w.step("a", flaky, [504, 409], { lost: "again" })).reason).toBe("unknown_outcome");
  expect(run((w) => w.step("a", flaky, [429, 429, 409], { attempts: 1 })).state).toBe("failed");
  expect(run((w) => w.step("a", "flaky", "invalid"))).toMatchObject({ reason: "step_failed", steps: [{ attempts: 1 }] });
  expect(run((w) => w.step("a", "big")).reason).toBe("too_large");
  expect(run((w) => w.fail(w.step("a", "echo", "x", { undo: "reject" }))).reason).toBe("undo_failed");
});

test("the partner's response decides as on a node, whatever the step makes of it", () => {
  const outcome = (...responses: (number | object)[]) => {
    const ship = service({
      name: "ship",
      handle(ctx) {
        if (typeof responses[0] === "number") {
          const { status } = ctx.conn.http("carrier").get("/");
          if (status === 404) ctx.respond({ status });
          else if (status >= 400) failing(status < 500 ? 422 : 502)();
          return;
        }
        try {
          ctx.conn.soap("erp").call({ operation: "Reserve" });
        } catch {
          failing(409)();
        }
      },
    });
    const call = () => { throw new ServiceError("outgoing_failed", "fault", 502, { sent: true, ...(responses.shift() as object) }); };
    const conn = { http: { carrier: () => ({ status: responses.shift() as number }) }, soap: { erp: { call } } };
    const done = runWorkflow(workflow({ name: "f", run: (w) => w.step("a", ship, 0, { attempts: 1 }) }), 0, fakeCtx({ invoke: { ship }, conn }));
    return done.reason ?? done.state;
  };
  expect([outcome(429, 401, 503, 200), outcome(400), outcome(404), outcome(500)]).toEqual(["done", "failed", "failed", "step_failed"]);
  expect(outcome({ fault: { code: "Client" } })).toBe("failed");
  expect(outcome({ fault: { code: "Server" }, rejected: true })).toBe("failed");
  expect(outcome({ fault: { code: "Server" } })).toBe("unknown_outcome");
  expect(outcome({ fault: { code: "Sender", subcodes: ["FailedAuthentication"] } }, 200)).toBe("done");
});

test("cancellation undoes, unless an outcome is unknown", () => {
  const cancel = (next: (w: Workflow) => unknown) => run((w) => [w.step("a", "echo", 1, { undo: "echo" }), next(w)], { cancelAfter: "1d" });
  expect(cancel((w) => w.wait("s"))).toMatchObject({ state: "cancelled", elapsedMs: day, steps: [{}, { undo: true }] });
  expect(cancel((w) => w.step("b", "down")).state).toBe("cancelled");
  expect(cancel((w) => w.step("b", "big", 0, { undo: "echo" })).steps[2]?.input).toEqual({ input: 0, result: null });
  expect(cancel((w) => w.step("b", "lost"))).toMatchObject({ state: "parked", steps: [{}, { undo: false }] });
});

test("until stops a run that restarts", () => {
  const polled = run((w, n) => { w.step("a", "echo", n); w.sleep("1d"); w.restart(n + 1); }, { until: "2d" });
  expect(polled).toMatchObject({ state: "waiting", steps: [{ input: 0 }, { input: 1 }, { input: 2 }] });
});

test("bugs fail the test", () => {
  let n = 0;
  expect(() => run((w) => w.step("a", "echo", n++))).toThrow(/has step a echo 0, but the replay requested step a echo 1/);
  expect(() => run(() => date.now())).toThrow(/date.now is not deterministic/);
  expect(() => run(() => new Date())).toThrow(/not deterministic/);
  expect(() => run((w) => { w.sleep("400d"); })).toThrow(/366 days/);
  expect(() => run((w) => w.step("a", "other"))).toThrow(/no fake/);
  expect(typeof date.now()).toBe("string");
});

test("a bounded loop may catch the suspension", () => {
  expect(run((w) => { for (let i = 0; i < 1000; i++) try { return w.step("a", "echo", 10n ** 20n + 1n); } catch { /* retry */ } }).result).toBe(10n ** 20n + 1n);
});

test("services start and signal runs", () => {
  const order = workflow({ name: "order", input: t.int(), id: (no) => no, run() {} });
  const accept = service({ name: "accept", handle: (c, no) => [c.invoke(order, no).started, c.signal(order, no, "ok", 1, { id: "x" }).duplicate] });
  const ctx = fakeCtx();
  expect([call(accept, 7, ctx), call(accept, 7, ctx)]).toEqual([[true, false], [false, true]]);
  expect(ctx.started).toEqual([{ workflow: "order", id: "7", input: 7 }]);
  expect(ctx.signals).toEqual([{ workflow: "order", run: "7", name: "ok", data: 1, id: "x" }]);
  expect(() => call(accept, "x")).toThrow("invalid_input");
});
