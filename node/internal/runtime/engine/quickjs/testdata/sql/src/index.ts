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
