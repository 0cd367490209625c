import { type Ctx, service, ServiceError, type SqlConnection, type SqlExecutor, t } from "@signalbox/sdk";

const insert = "insert into item values (:id)";
const select = "select id from item order by id";
const rowsOf = (...ids: number[]): { id: number }[] => ids.map((id) => ({ id }));
const idsOf = (rows: { id: number }[]): number[] => rows.map((row) => row.id);

function no(): never {
  throw new ServiceError("no", "no");
}

function outcome(error: unknown): unknown {
  if (!ServiceError.is(error)) throw error;
  const details = error.details as { row?: number; reason?: string } | undefined;
  return details?.row ?? (error.code.startsWith("once.") ? undefined : details?.reason) ?? error.code;
}

function caught(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return outcome(error);
  }
}

function twice(ctx: Ctx, key: string, work: () => unknown): unknown {
  caught(() => ctx.once(key, () => [work(), no()]));
  return caught(() => ctx.once(key, () => "ran"));
}

const inList = "select id from item where id in (:ids)";

/** Calls that the node and the fake must both reject, with a part of the message. */
const badArguments: [string, (db: any) => unknown][] = [
  [":id is NaN; use null for a missing value (row at index 1)", (db) => db.execMany(insert, rowsOf(1, NaN))],
  [":id is an invalid Date", (db) => db.transaction((tx: any) => tx.execMany(insert, [{ id: new Date("x") }]))],
  [":id is -Infinity", (db) => db.transaction((tx: any) => tx.exec(insert, { id: -Infinity }))],
  [":id is Infinity", (db) => [...db.batches("select :id", { id: Infinity })]],
  ["index 1 of the parameter :ids is NaN", (db) => db.query(inList, { ids: [1, NaN] })],
  [":id is NaN", (db) => db.exec(insert, { id: Number("12,5") })],
  [":id is NaN", (db) => db.query("select :id", { id: NaN })],
  [":id is an invalid Date", (db) => db.one("select :id", { id: new Date("x") })],
  [":id is Infinity", (db) => db.transaction([{ sql: insert, params: { id: 1 / 0 } }])],
  ["no value for :id", (db) => db.execMany(insert, [{ id: undefined }])],
  ['does not use the parameter "more"', (db) => db.execMany(insert, [{ id: 1, more: 2 }])],
  ["each row must be an object", (db) => db.execMany(insert, [null])],
  ["allowed only as IN", (db) => db.transaction((tx: any) => tx.query("select :id", { id: [1] }))],
  ["use JSON.stringify", (db) => db.transaction((tx: any) => tx.one("select :id", { id: { a: 1 } }))],
  ["COMMIT is not allowed inside a transaction", (db) => db.transaction((tx: any) => tx.exec("COMMIT"))],
  ["SAVEPOINT", (db) => db.transaction((tx: any) => tx.transaction(() => 1))],
  ["generator", (db) => db.transaction(function* (tx: any) { yield tx.exec(insert, { id: 1 }); })],
  ['"size" must be an integer, not a string', (db) => [...db.batches(select, {}, "5")]],
  ['"size" must be an integer, not 1.5', (db) => [...db.batches(select, {}, 1.5)]],
];

const scenarios: { [name: string]: (db: SqlConnection, ctx: Ctx) => unknown } = {
  commit: (db) => db.transaction((tx) => [tx.exec(insert, { id: 1 }), tx.one("select id from item where id in (:ids)", { ids: [1, 2] })][1]),
  throw: (db) => caught(() => db.transaction((tx) => [tx.exec(insert, { id: 1 }), no()])),
  "async commit": (db) => db.transaction(async (tx) => {
    await Promise.resolve();
    return tx.execMany(insert, rowsOf(1, 2)).affected;
  }),
  "async throw": (db) => db.transaction(async (tx) => {
    tx.exec(insert, { id: 1 });
    await Promise.resolve();
    no();
  }).catch(outcome),
  "db in transaction": (db) => caught(() => db.transaction((tx) => [tx.exec(insert, { id: 1 }), db.query(select)])),
  "nested service": (db, ctx) => db.transaction((tx) => [tx.exec(insert, { id: 1 }), ctx.invoke(list, null)][1]),
  "tx after end": (db) => caught(() => db.transaction((tx): SqlExecutor => tx).exec(insert, { id: 1 })),
  "failed row": (db) => {
    let row: unknown;
    const commit = caught(() => db.transaction((tx) => (row = caught(() => tx.execMany(insert, rowsOf(1, 2, 1))))));
    return [row, commit];
  },
  batches: (db) => db.transaction((tx) => {
    tx.execMany(insert, rowsOf(1, 2, 3));
    const seen: number[][] = [];
    for (const rows of tx.batches<{ id: number }>(select, {}, 2)) {
      seen.push(idsOf(rows));
      tx.exec(insert, { id: rows[0]!.id + 10 });
    }
    return seen;
  }),
  break: (db) => {
    db.execMany(insert, rowsOf(1, 2, 3));
    let first: number[] = [];
    for (let i = 0; i < 101; i++) { // more than the limit of open cursors
      const [rows = []] = db.batches<{ id: number }>(select, {}, 1);
      first = idsOf(rows);
    }
    return first;
  },
  "once after rollback": (db, ctx) => twice(ctx, "rollback", () => db.transaction((tx) => [tx.exec(insert, { id: 1 }), no()])),
  "once after commit": (db, ctx) => twice(ctx, "commit", () => db.transaction((tx) => tx.exec(insert, { id: 1 }))),
  "unhandled rejection": (db) => caught(() => db.transaction((tx) => {
    [1, 2].forEach(async (id) => (id === 2 ? no() : tx.exec(insert, { id })));
  })),
  "late rejection": (db) => db.transaction(async (tx) => {
    [1, 2].forEach(async (id) => {
      for (let i = 1; i < 5 * id; i++) await Promise.resolve();
      return id === 2 ? no() : tx.exec(insert, { id });
    });
  }).catch(outcome),
  "handled rejection": (db) => db.transaction(async (tx) => [tx.exec(insert, { id: 1 }), await (async () => no())().catch(outcome)][1]),
  "not awaited": (db) => {
    void db.transaction(async (tx) => tx.exec(insert, { id: await Promise.resolve(1) }));
    return "started";
  },
  "not awaited, never settles": (db) => {
    void db.transaction((tx) => new Promise(() => tx.exec(insert, { id: 1 })));
    return "started";
  },
  "starts late, never settles": (db) => {
    void Promise.resolve().then(() => db.transaction((tx) => new Promise(() => tx.exec(insert, { id: 1 }))));
    return "started";
  },
  "bad arguments": (db) => badArguments.flatMap(([want, work]) => {
    try {
      work(db);
    } catch (error) {
      return ServiceError.is(error, "invalid_arguments") && error.message.includes(want) ? [] : [`${want}: ${String(error)}`];
    }
    return [`${want}: accepted`];
  }),
  "endless loop": (db) => db.transaction((tx) => {
    tx.exec(insert, { id: 1 });
    for (;;) Math.random();
  }),
  "never settles": (db) => db.transaction((tx) => new Promise(() => tx.exec(insert, { id: 1 }))),
  "out of memory": (db) => db.transaction((tx) => {
    const all: unknown[] = [tx.exec(insert, { id: 1 })];
    for (;;) all.push(new Uint8Array(1 << 20));
  }),
};

export const scenario = service({ name: "sql.scenario", input: t.string(), handle: (ctx, name) => scenarios[name]!(ctx.conn.sql("db"), ctx) });

export const list = service({ name: "sql.list", handle: (ctx) => idsOf(ctx.conn.sql("db").query(select)) });

/** Returns the committed IDs and empties the table. */
export const take = service({
  name: "sql.take",
  handle: (ctx) => idsOf(ctx.conn.sql("db").transaction([{ sql: select, query: true }, { sql: "delete from item" }])[0].rows as { id: number }[]),
});
