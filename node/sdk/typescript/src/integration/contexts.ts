// The contexts and transactions that a script's functions receive, and pass to built-in ones.
import type { Ctx, SqlExecutor } from "@signalbox/sdk";
import type { TableExecutor } from "../sql";
import { Invalid } from "./errors";
import type { Data } from "./types";
import { engine } from "./wire";

const originals = new WeakMap<Ctx, Ctx>();

/** Returns a context that has only the dictionaries. Edited code must not call other systems for an unchanged record. */
export function withoutEffects(ctx: Ctx): Ctx {
  const proxy = new Proxy({} as Ctx, {
    get(_, name) {
      if (name === "dictionary") return ctx.dictionary.bind(ctx);
      throw new Invalid(`ctx.${String(name)} is unavailable for an unchanged record`);
    },
  });
  originals.set(proxy, ctx);
  return proxy;
}

/** Undoes `withoutEffects`. The node knows when it applies. */
export const originalOf = (ctx: Ctx): Ctx => originals.get(ctx) ?? ctx;

const numbers = new WeakMap<Ctx, number>();
let count = 0;

/** Identifies a context. It returns 0 if there is none. */
export function numberOf(ctx: Ctx | undefined): number {
  if (!ctx) return 0;
  if (!numbers.has(ctx)) numbers.set(ctx, ++count);
  return numbers.get(ctx)!;
}

/** Describes the call of a test's context. */
export const describeCall = (ctx: Ctx | undefined): object => ({ isJob: Boolean(ctx?.job), message: ctx?.message, http: ctx?.http });

/** The operations that a test's context has no fakes for. */
const ofLibrary = /^(sql\.dialect$|(outgoing|pgp|blob|date)\.)/;

/** Runs an effect of a test's run. */
export const operate = (ctx: Ctx | undefined, op: string, args: object): unknown => (ofLibrary.test(op) ? engine.host(op, args) : engine.hostOf(ctx)(op, args));

/** The connection of an executor, and its transaction if it has one. */
export interface SqlTarget {
  connection: string;
  transaction?: string;
}

/** Has the executors that the node has passed to the script. */
export const sqlTargets = new WeakMap<SqlExecutor, SqlTarget>();

export function executorOf(ctx: Ctx | undefined, target: SqlTarget): SqlExecutor {
  const executor = engine.executorOf(engine.hostOf(ctx), target);
  sqlTargets.set(executor, target);
  return executor;
}

/** Runs a SQL operation on an executor of the script. */
export function operateOn(db: SqlExecutor, op: string, { sql, params, rows, table, records, limits }: Data): unknown {
  switch (op) {
    case "sql.one": return db.one(sql, params);
    case "sql.exec": return db.exec(sql, params);
    case "sql.execMany": return (db as TableExecutor).execMany(sql, rows, { table, records, limits });
    default: return { rows: db.query(sql, params) };
  }
}
