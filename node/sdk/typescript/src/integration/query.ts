import type { Ctx, SqlExecutor } from "@signalbox/sdk";
import type { ColumnNotation } from "./notation";
import { prefetch } from "./prefetch";
import { executorOf } from "./transaction";
import type { Data, Meta, Source } from "./types";

/** The settings of a query source. */
export interface QueryOptions {
  connection: string;
  sql: string;
  params?: (meta: Meta, ctx: Ctx) => Data;
  notations?: readonly ColumnNotation[];
  /** The columns that are read with a decimal comma. The numeric ones arrive as numbers, to which it does not apply. */
  numbers?: readonly string[];
}

/** Runs a query in which absent values are NULL. Times without a zone stay local, so that the source's zone applies. */
export function select(db: SqlExecutor, sql: string, values: Data, size?: number, numbers?: readonly string[]): Iterable<Data[]> {
  const params: Data = {};
  for (const name in values) params[name] = values[name] ?? null;
  return db.batches(sql, params, size, { localTimes: true, numbers });
}

/** Reads the rows of a SQL query. */
export function query({ connection, sql, params, notations, numbers }: QueryOptions): Source {
  const source: Source = (run) => prefetch(run, select(executorOf(run, connection), sql, params?.(run.meta, run.ctx), undefined, numbers), notations);
  source.query = { connection, sql };
  return source;
}
