import { service, ServiceError, StepError, t, type Workflow, workflow } from "@signalbox/sdk";
import { call, expect, fakeClock, fakeCtx, runWorkflow, type Scenario, test } from "@signalbox/sdk/test";

const day = 86_400_000;
const range = (n: number): number[] => Array.from({ length: n }, (_, i) => i);

const item = workflow({
  name: "item",
  signals: { packed: t.object({ boxes: t.default(t.int(), 1) }) },
  run(w, n: number) {
    w.step("book", "note", `book ${n}`, { undo: "undo" });
    if (n < 0) w.fail("negative");
    return n === 0 ? w.wait("packed").data.boxes : n * 2;
  },
});

function run(body: (w: Workflow) => unknown, scenario: Scenario = {}) {
  const effects: string[] = [];
  const invoke = {
    note: (text: string) => effects.push(text),
    undo: ({ input, result }: any) => effects.push(typeof input === "string" ? `undo ${input}` : `reverse ${input} ${result}`),
    faked: () => { throw new ServiceError("no", "faked", 422); },
  };
  return { effects, ...runWorkflow(workflow({ name: "parent", run: body }), 0, fakeCtx({ invoke }), scenario) };
}

test("a parent awaits its children, also beside steps", () => {
  const done = run((w) => [
    w.child("one", item, 1),
    ...w.parallel([{ name: "packing", workflow: "item", input: 0 }, { name: "mail", service: "note", input: "mail" }]),
    w.step("invoice", "note", "invoice"),
  ], { signals: [{ name: "packed", child: "packing", after: "2d" }, { name: "packed", child: "other" }] });
  expect(done).toMatchObject({ state: "done", result: [2, 1, 3, 4], effects: ["book 1", "book 0", "mail", "invoice"], elapsedMs: 2 * day });
  expect(done.children).toMatchObject([{ name: "one", workflow: "item", elapsedMs: 0 }, { name: "packing", result: 1 }]);
  expect(done.rejectedSignals).toMatchObject([{ code: "workflow.not_found" }]);
});

test("a failed child undoes itself, and a finished one is reversed by its undo", () => {
  const failed = run((w) => w.parallel([1, -1].map((input) => ({ name: `item ${input}`, workflow: item, input, undo: "undo" }))));
  expect(failed).toMatchObject({ state: "failed", error: { message: "negative" }, effects: ["book 1", "book -1", "undo book -1", "reverse 1 2"] });
  expect(failed.children[1]).toMatchObject({ state: "failed", reason: "child" });
  expect(run((w) => { try { return w.child("c", "faked"); } catch (e) { return StepError.is(e, "no") && e.step; } }).result).toBe("c");
  expect(() => run((w) => w.child("c", "missing"))).toThrow(/no fake/);
});

test("cancellation reaches a child before the parent's undo", () => {
  const stopped = run((w) => [w.step("a", "note", "a", { undo: "undo" }), w.child("c", item, 0, { undo: "undo" })], { cancelAfter: "1d" });
  expect(stopped).toMatchObject({ state: "cancelled", children: [{ state: "cancelled" }], effects: ["a", "book 0", "undo book 0", "undo a"] });
});

test("nested children exceed one history, up to the limit of depth", () => {
  const batch = workflow({ name: "batch", run: (w) => w.parallel(range(100).map(() => ({ name: "i", workflow: "note", input: "" }))).length });
  expect(run((w) => w.parallel(range(11).map(() => ({ name: "b", workflow: batch })))).effects).toHaveLength(1100);
  const endless = workflow({ name: "endless", run: (w): unknown => w.child("next", "endless") });
  expect(JSON.stringify(runWorkflow(endless, null))).toContain("nested 8 levels deep");
});

test("a question accepts one valid response", () => {
  const approve = workflow({
    name: "approve",
    signals: { approved: t.object({ limit: t.int() }), rejected: t.any() },
    run(w) {
      const first = w.wait(["approved", "rejected"], { ask: "Pay?" });
      if (first.name === "approved") w.wait(["approved", "rejected"], { ask: `Really ${first.data.limit}?` });
    },
  });
  const signals = [{ name: "aproved" }, { name: "approved" }, { name: "approved", data: { limit: 5 }, after: "1h" }, { name: "rejected", after: "1h" }];
  const waiting = runWorkflow(approve, null, fakeCtx(), { signals });
  expect(waiting).toMatchObject({ state: "waiting", reason: "approval", ask: "Really 5?" });
  expect(waiting.rejectedSignals.map((s) => s.code)).toEqual(["invalid_input", "invalid_input", "workflow.conflict"]);
  expect(() => runWorkflow(workflow({ name: "typo", signals: {}, run: (w) => w.wait("x") }), null)).toThrow(/does not declare the signal "x"/);
});

test("times in the past end at once", () => {
  fakeClock("2027-01-01T00:00:00Z");
  expect(run((w) => {
    w.sleepUntil("2026-12-01");
    w.sleep("-400d");
    w.sleepUntil(new Date("2027-01-02T00:00:00Z"));
    w.sleepUntil("2027-01-03T02:00:00+02:00");
    return w.wait("s", { timeout: "-5s" });
  })).toMatchObject({ state: "done", result: null, elapsedMs: 2 * day });
  expect(() => run((w) => { w.sleepUntil("2027-01-09T10:00:00"); })).toThrow(/UTC offset/);
  expect(() => run((w) => { w.sleepUntil("2037-01-01"); })).toThrow(/366 days/);
  expect(() => run((w) => { w.sleep("--1s"); })).toThrow(/not a duration/);
});

test("services read runs", () => {
  const status = service({ name: "status", handle: (ctx, id) => [ctx.workflow(item, id)?.finished, ctx.signal(item, id, "packed").consumed] });
  const ctx = fakeCtx({ runs: [{ workflow: "item", id: "1", state: "waiting", awaits: ["packed"] }, { workflow: "item", id: "2", state: "done" }] });
  expect([1, 2, 3].map((id) => call(status, id, ctx))).toEqual([[false, true], [true, false], [null, false]]);
});
