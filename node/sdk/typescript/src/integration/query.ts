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
}

/** Runs a query in which absent values are NULL. Times without a zone stay local, so that the source's zone applies. */
export function select(db: SqlExecutor, sql: string, values: Data, size?: number): Iterable<Data[]> {
  const params: Data = {};
  for (const name in values) params[name] = values[name] ?? null;
  return db.batches(sql, params, size, { localTimes: true });
}

/** Reads the rows of a SQL query. */
export function query({ connection, sql, params, notations }: QueryOptions): Source {
  const source: Source = (run) => prefetch(run, select(executorOf(run, connection), sql, params?.(run.meta, run.ctx)), notations);
  source.query = { connection, sql };
  return source;
}
