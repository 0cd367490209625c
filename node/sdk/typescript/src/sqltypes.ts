import type { Health } from "./connection";

/**
 * A value of a named parameter. Bytes are `{ base64: "…" }`. A time is a text of RFC 3339, as `date.now()` and rows
 * have it: a column for times gets the same instant, whatever the offset, a DATE the day as written, a text the text.
 */
export type SqlValue = string | number | bigint | boolean | null | { base64: string };

/**
 * Named parameters: `:name` in the statement takes `params.name`. An array is a list for `in (:name)`; an empty list
 * matches no row, and every row with `not in`.
 */
export type SqlParams = { readonly [name: string]: SqlValue | readonly SqlValue[] };

/**
 * A row by column name. Decimals, times and integers beyond 2^53 are texts. So are the JSON columns of MariaDB, where JSON
 * is another name of LONGTEXT: give them to `JSON.parse`. Those of PostgreSQL and MySQL are the values.
 */
export type Row = { [column: string]: any };

/** The outcome of a statement that changes rows. */
export interface SqlChange {
  /** Rows changed. */
  readonly affected: number;
  /** The key that the database gave, where it tells one. */
  readonly lastId: number | string | null;
}

/** The outcome of a query. */
export interface SqlRows<R = Row> {
  readonly columns: string[];
  readonly rows: R[];
}

/** One statement of a transaction; with `query: true` it yields rows. */
export interface SqlStatement {
  readonly sql: string;
  readonly params?: SqlParams;
  readonly query?: boolean;
  readonly maxRows?: number;
}

/** The results of a transaction, one a statement. */
export type SqlResults<S extends readonly SqlStatement[]> = {
  -readonly [K in keyof S]: S[K] extends { readonly query: true } ? SqlRows : SqlChange;
};

/**
 * The statements of a connection or a transaction. They throw ServiceError with code "sql_failed" and details such as
 * `constraint: "unique"`.
 */
export interface SqlExecutor {
  /**
   * The rows of a query; more than `maxRows`, or than the definition allows, are an error. So is a procedure that gives
   * several sets of rows; `exec` runs it without them.
   */
  query<R = Row>(sql: string, params?: SqlParams, options?: { maxRows?: number }): R[];
  /** The only row of a query, or null; a second row is an error. */
  one<R = Row>(sql: string, params?: SqlParams): R | null; // oxlint-disable-line typescript/no-unnecessary-type-parameters -- the caller names the row type
  /** Runs a statement that changes rows. */
  exec(sql: string, params?: SqlParams): SqlChange;
  /**
   * Runs a statement once for each set of parameters, atomically. An error has the index of the failed row in
   * `details.row`.
   */
  execMany<P extends { readonly [K in keyof P]: SqlValue }>(sql: string, rows: readonly P[]): { readonly affected: number };
  /**
   * Iterates over a result of any size in batches of at most `size` rows, 1,000 by default. The query starts with the
   * iteration and is closed when the loop ends, also by `break` or an error. The loop may run other statements.
   * With `localTimes`, times that are stored without a zone have no Z. In the numeric columns among `numbers`, a
   * fraction is a number instead of text.
   */
  batches<R = Row>(sql: string, params?: SqlParams, size?: number, options?: { localTimes?: boolean; numbers?: readonly string[] | undefined }): IterableIterator<R[]>;
}

/** An outgoing SQL connection. */
export interface SqlConnection extends SqlExecutor {
  /**
   * Runs `work` in a transaction and returns its result. It commits when `work` returns or its promise resolves, and
   * rolls back when it throws, leaves a promise rejection unhandled or the call ends. Until then, use `tx` instead of the
   * connection. It is never retried.
   */
  transaction<T>(work: (tx: SqlExecutor) => T): T;
  /** Runs statements in one transaction: all of them or none. */
  transaction<const S extends readonly SqlStatement[]>(statements: S): SqlResults<S>;
  /** Tries the connection and says how it is. */
  ping(): Health;
}
