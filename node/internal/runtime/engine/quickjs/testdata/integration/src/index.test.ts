import { hl7, json, type SqlExecutor } from "@signalbox/sdk";
import {
  changed, compute, type Data, dictionary, filter, hl7Field, hl7Patch, hl7Repetitions, hl7Segments, hl7Values, type Integration, Invalid, preview, run,
  ShapeChanged, type Source, type Step, type TableWriter, toFile, toHl7, toQueue, toTable, toText, type Writer,
} from "@signalbox/sdk/integration";
import { call, expect, fakeCtx, test } from "@signalbox/sdk/test";
import { integration, main } from "./index";

const meta = { run: "test", time: "2027-03-01T10:00:00Z" };
const of = (...records: Data[]): Source => () => [{ records }];
const collecting = (results: Data[]): Writer => ({ kind: "request", start: () => (result) => { results.push(result); } });
const to = (writer: Writer, parts: Partial<Integration> = {}): Integration => ({ ...integration, targets: [{ name: "t", map: (record) => [record], writer }], ...parts });

function thrown(work: () => unknown): Data {
  try {
    work();
  } catch (error) {
    return error;
  }
  throw new Error("nothing was thrown");
}

test("effects reach the context of a test", () => {
  const bodies: unknown[] = [];
  const ctx = fakeCtx({ conn: { http: { api: (request) => { bodies.push([request.path, request.json]); return {}; } } } });
  expect(call(main, "k\n1\n2", ctx)).toEqual({ read: 2, written: 2, skipped: 0, rejected: 0 });
  expect(bodies).toEqual([["/items", { k: "1" }], ["/items", { k: "2" }]]);
  expect(() => call(main, "k\n1", fakeCtx())).toThrow(/has no fake for the HTTP connection api/);
});

test("values cross without loss", () => {
  const record = {
    absent: undefined, none: null, list: [undefined, null], whole: 12345678901234567890n, fraction: json.parse("0.12345678901234567890123"),
    nan: NaN, low: -Infinity, date: new Date(1711846800123), never: new Date(NaN), half: "\ud83d", "a\"b": { 2: 1, 1: [[undefined]] },
  };
  for (const sent of [record, { absent: undefined, list: [undefined, null] }]) {
    const results: Data[] = [];
    run(fakeCtx(), null, to(collecting(results), { source: of(sent) }));
    expect(Object.entries(results[0]).map(([name, value]) => [name, typeof value, String(value), JSON.stringify(value)]))
      .toEqual(Object.entries(sent).map(([name, value]) => [name, typeof value, String(value), JSON.stringify(value)]));
    expect(results[0].list[0] === undefined).toBe(true);
  }
});

test("a cycle is an error", () => {
  const record: Data = {};
  record.self = record;
  expect(() => run(fakeCtx(), null, to(collecting([]), { source: of(record) }))).toThrow(/contains itself/);
});

test("errors keep their class and identity", () => {
  const own = new RangeError("mine");
  expect(thrown(() => run(fakeCtx(), "k\n1", to(collecting([]), { steps: [filter(() => { throw own; })] }))) === own).toBe(true);
  expect(thrown(() => toText("a", { required: true })("")) instanceof Invalid).toBe(true);
  const lacking = integration.source.check!([{ other: 1 }]);
  expect([lacking instanceof ShapeChanged, lacking?.fields]).toEqual([true, ["k"]]);
  const failure = thrown(() => run(fakeCtx(), null, to(collecting([]), { source: () => [{ records: [], changed: new ShapeChanged(["x"], "no x") }] })));
  expect([failure.code, failure.message, failure.details]).toEqual(["invalid_record", "no x", { missing: ["x"] }]);
});

test("sources and steps can be wrapped", () => {
  const source: Source = function* (info, input) {
    for (const batch of integration.source(info, input)) yield { ...batch, records: batch.records.map((record) => ({ ...record, wrapped: true })) };
  };
  const inner = compute("$line", (_, { line }) => line);
  const step: Step = { ...inner, start(info, log) { const add = inner.start(info, log); return (record, own) => (record.k === "b" ? undefined : add(record, own)); } };
  const results: Data[] = [];
  const unchanged = changed({ key: ["k"], read: (record) => [record.k, record.k] });
  expect(run(fakeCtx(), "k\na\nb\nc\nc", to(collecting(results), { source, steps: [unchanged, step] }))).toEqual({ read: 4, written: 2, skipped: 2, rejected: 0 });
  expect(results).toEqual([{ k: "a", wrapped: true, $line: 2 }, { k: "c", wrapped: true, $line: 4 }]);
});

test("the write of a table can be wrapped", () => {
  const statements: unknown[] = [];
  const table = toTable({ connection: "db", driver: "sqlite", table: "t", mode: "insert", columns: [{ name: "k" }] }) as Writer & TableWriter;
  const write = (tx: SqlExecutor, rows: Data[]): void => {
    tx.exec("DELETE FROM old");
    table.write(tx, rows.map(({ k }) => ({ k: `${k}!` })));
  };
  run(fakeCtx({ conn: { sql: { db: (sql, params) => { statements.push([sql.slice(0, 6), (params as Data)?.k]); return { affected: 1 }; } } } }), "k\na", to({ ...table, write }));
  expect(statements).toEqual([["DELETE", undefined], ["INSERT", "a!"]]);
});

test("a writer can be started directly", () => {
  const ctx = fakeCtx();
  const queue = toQueue({ name: "q", kind: "http", writer: integration.targets[0]!.writer });
  if (queue.kind === "request") queue.start({ ctx, meta, preview: false })({ json: 1 }, "key");
  expect(ctx.published.map(({ topic, body }) => [topic, body])).toEqual([["q", { http: { json: 1 } }]]);
});

test("the collector of a file can be wrapped", () => {
  const paths: string[] = [];
  const file = toFile({ connection: "out", format: "csv", name: (own) => `${own.time.slice(0, 4)}.csv` });
  if (file.kind !== "run") throw new Error(file.kind);
  const writer: Writer = { ...file, start: (info) => file.start({ ...info, part: 2 }) };
  run(fakeCtx({ host: { "file.write": ({ path }) => { paths.push(path); return {}; } } }), "k\na", to(writer));
  expect(paths).toEqual(["2027-2.csv"]);
});

test("a dictionary uses the given context", () => {
  const translate = dictionary("d", "a", "b");
  const answering = (code: string) => fakeCtx({ host: { "dictionary.translate": () => code } });
  expect([translate(answering("x"), "1"), translate(answering("y"), "1")]).toEqual(["x", "y"]);
});

const results = hl7.parse("MSH|^~\\&|A||||||ORU^R01|1|P|2.5\rPID|||1~2\rOBR|1|first\rOBX|1||a\rOBR|2|second\rOBX|1||b\rOBX|2||c");

test("an HL7 element reaches the segments that belong to it", () => {
  const orders = hl7Segments(results, "OBR");
  expect(orders.map((order) => hl7Values(order, ["OBX", 0, "OBX-3"]))).toEqual([["a"], ["b", "c"]]);
  expect(hl7Segments(results, "OBX").map((one) => [hl7Field(one, "OBR-2"), hl7Field(one, "OBX[1]-3")])).toEqual([["first", "a"], ["second", "a"], ["second", "a"]]);
  expect(hl7Repetitions(orders[1], "PID-3").map((one) => [hl7Field(one, one.$repetition), hl7Field(one, "OBR-2")])).toEqual([["1", "second"], ["2", "second"]]);
  expect(() => hl7Field(results, "OBX-3")).toThrow(/found 3/);
  const steps = [compute("$order", (_record, _meta, _ctx, item) => hl7Field(item, "OBR-2"), ["$hl7", "OBX"])];
  const [record] = preview(fakeCtx(), [results], to(collecting([]), { steps })).targets[0]!.records;
  expect(record.segments.flatMap((segment: Data) => segment.$order ?? [])).toEqual(["first", "second", "second"]);
});

test("a preview shows what a patch has changed", () => {
  const patch = hl7Patch({ drop: ["PID"] });
  const targets = [{ name: "t", map: (record: Data) => [patch(record, {}, meta)], writer: toHl7({ connection: "lab" }) }];
  expect(JSON.stringify(preview(fakeCtx(), [results], { ...integration, targets }).targets[0]!.records[0].dropped)).toMatch(/PID/);
});
