import { ServiceError } from "./error";
import type { Host } from "./host";
import { idle, jobsPending } from "./jobs";
import type { Arguments } from "./operations";
import { Outgoing } from "./outgoing";
import { nextRejection, throwUnhandled } from "./rejections";
import type { Row, SqlChange, SqlConnection, SqlExecutor, SqlParams, SqlRows, SqlStatement } from "./sqltypes";
import { checkParams, checkRows } from "./sqlvalues";

/** Runs sql.one and gives its row or null, or sql.query and gives its rows. */
export type Ask = (one: boolean, connection: string, sql: string, params: SqlParams | undefined, most?: number) => unknown;

/** Queries as other operations of a host. */
export const askOf = (host: Host): Ask => (one, connection, sql, params, most) =>
  one ? host("sql.one", { connection, sql, params }) : (host("sql.query", { connection, sql, params, max_rows: most }) as SqlRows).rows;

interface RawChange {
  affected: number;
  last_id?: number | string | null;
}

const change = (raw: RawChange): SqlChange => ({ affected: raw.affected, lastId: raw.last_id ?? null });

/** The connection of a statement, and its transaction if it has one. */
interface Target {
  readonly connection: string;
  readonly transaction?: string;
}

type Run = <Op extends keyof Arguments>(op: Op, args: Arguments[Op], check?: () => void) => unknown;

interface Batch<R> {
  cursor: string | null;
  rows: R[];
}

const misuse = (connection: string, message: string): ServiceError =>
  new ServiceError("invalid_arguments", `${connection}: ${message}`, 500, { connection });

/** Runs a cleanup whose error must not hide another one. The node repeats it when the call ends. */
function quietly(cleanup: () => unknown): void {
  try {
    cleanup();
  } catch {
    // The call has reached its deadline, or the node is stopping.
  }
}

/**
 * With `table`, the node may combine the rows of an integration's table target into few statements. With `records`, the
 * number of rows of each record, it skips the records that the database rejects.
 */
export type ExecManyOptions = Pick<Arguments["sql.execMany"], "table" | "records" | "limits">;

/** The result of `execMany` for a table target. */
export interface ExecManyResult {
  readonly affected: number;
  readonly rejected?: readonly { record: number; error: { code: string; message: string; details?: unknown } }[] | undefined;
}

/** The `tx` of a transaction, with the arguments that only integrations use. */
export interface TableExecutor {
  execMany(sql: string, rows: readonly unknown[], options?: ExecManyOptions): ExecManyResult;
}

const execMany = (run: Run, target: Target & ExecManyOptions, sql: string, rows: readonly unknown[]): { affected: number } =>
  run("sql.execMany", { ...target, sql, rows }, () => { checkRows(target.connection, rows); }) as { affected: number };

function* batches<R>(run: Run, target: Target, sql: string, params: SqlParams | undefined, options: Pick<Arguments["sql.open"], "size" | "local_times" | "numbers">): IterableIterator<R[]> {
  const { connection } = target;
  checkParams(connection, params);
  let { cursor, rows } = run("sql.open", { ...target, sql, params, ...options }) as Batch<R>;
  try {
    for (;;) {
      if (rows.length > 0) yield rows;
      if (cursor === null) return;
      ({ cursor, rows } = run("sql.fetch", { connection, cursor }) as Batch<R>);
    }
  } finally {
    const open = cursor;
    if (open !== null) quietly(() => run("sql.close", { connection, cursor: open }));
  }
}

class Transaction implements SqlExecutor {
  readonly #run: Run;
  readonly #target: Target;

  constructor(run: Run, target: Target) {
    this.#run = run;
    this.#target = target;
  }

  query<R = Row>(sql: string, params?: SqlParams, options?: { maxRows?: number }): R[] {
    checkParams(this.#target.connection, params);
    return (this.#run("sql.query", { ...this.#target, sql, params, max_rows: options?.maxRows }) as SqlRows<R>).rows;
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the row type
  one<R = Row>(sql: string, params?: SqlParams): R | null {
    checkParams(this.#target.connection, params);
    return this.#run("sql.one", { ...this.#target, sql, params }) as R | null;
  }

  exec(sql: string, params?: SqlParams): SqlChange {
    checkParams(this.#target.connection, params);
    return change(this.#run("sql.exec", { ...this.#target, sql, params }) as RawChange);
  }

  execMany(sql: string, rows: readonly unknown[], options?: ExecManyOptions): { affected: number } {
    return execMany(this.#run, options?.table || options?.records || options?.limits ? { ...this.#target, table: options.table, records: options.records, limits: options.limits } : this.#target, sql, rows);
  }

  batches<R = Row>(sql: string, params?: SqlParams, size?: number, options?: { localTimes?: boolean; numbers?: readonly string[] | undefined }): IterableIterator<R[]> {
    return batches(this.#run, this.#target, sql, params, { size, ...(options?.localTimes && { local_times: true }), ...(options?.numbers && { numbers: options.numbers }) });
  }

  /** Not part of the type; it explains the mistake to untyped code. */
  transaction(): never {
    throw misuse(this.#target.connection, 'transactions cannot be nested; use tx.exec("SAVEPOINT s") and tx.exec("ROLLBACK TO SAVEPOINT s") to undo a part');
  }
}

/** Returns an executor for a connection, or for a transaction that the node has started. */
export const executorOf = (run: Run, target: Target): SqlExecutor => new Transaction(run, target);

let unsettled = 0;

/** The number of transactions whose async callback has not settled yet. */
export const pendingTransactions = (): number => unsettled;

/** The error of a call that ends with a pending transaction. */
export const unsettledTransaction = (): Error =>
  new Error("a transaction was rolled back because its async callback never settled; await the transaction, and resolve what it awaits");

/** Forgets the transactions of the previous call, which the node has rolled back. */
export function resetTransactions(): void {
  unsettled = 0;
}

const isGenerator = (value: unknown): boolean =>
  typeof value === "object" && /^\[object (Async)?Generator]$/.test(Object.prototype.toString.call(value));

/** A transaction that its creator must end. */
interface OpenTransaction {
  tx: SqlExecutor;
  commit: () => void;
  /** It does not throw, and does nothing after the end. */
  rollback: () => void;
}

/** Starts a transaction. Until it ends, the call cannot use the connection outside it. */
function beginTransaction(run: Run, connection: string): OpenTransaction {
  const { transaction } = run("sql.begin", { connection, scoped: true }) as { transaction: string };
  const target = { connection, transaction };
  return {
    tx: new Transaction(run, target),
    commit: () => { run("sql.commit", target); },
    rollback: () => { quietly(() => run("sql.rollback", target)); },
  };
}

/** Runs `work` in a transaction. Work that leaves a promise rejection unhandled has failed, as if it had thrown. */
function transact(run: Run, connection: string, work: (tx: SqlExecutor) => unknown): unknown {
  const transaction = beginTransaction(run, connection);
  const from = nextRejection();
  const rollback = (error: unknown): never => {
    transaction.rollback();
    throw error;
  };
  const commit = (result: unknown): unknown => {
    try {
      throwUnhandled(from, nextRejection());
    } catch (error) {
      rollback(error);
    }
    if (isGenerator(result)) {
      rollback(misuse(connection, "the callback of a transaction cannot be or return a generator, because its code would run after the commit; use an ordinary or async function"));
    }
    transaction.commit();
    return result;
  };
  let result: unknown;
  try {
    result = work(transaction.tx);
  } catch (error) {
    rollback(error);
  }
  if (typeof (result as PromiseLike<unknown> | null | undefined)?.then !== "function") return commit(result);
  unsettled++;
  return Promise.resolve(result)
    .then((value) => (jobsPending() ? idle().then(() => value) : value)) // work that it did not await can still fail
    .then(commit, rollback)
    .finally(() => unsettled--);
}

export class SqlOutgoing extends Outgoing implements SqlConnection {
  private readonly ask: Ask;

  constructor(connection: string, host: Host, ask: Ask) {
    super(connection, host);
    this.ask = ask;
  }

  query<R = Row>(sql: string, params?: SqlParams, options?: { maxRows?: number }): R[] {
    checkParams(this.connection, params);
    return this.ask(false, this.connection, sql, params, options?.maxRows) as R[];
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the row type
  one<R = Row>(sql: string, params?: SqlParams): R | null {
    checkParams(this.connection, params);
    return this.ask(true, this.connection, sql, params) as R | null;
  }

  exec(sql: string, params?: SqlParams): SqlChange {
    checkParams(this.connection, params);
    return change(this.run("sql.exec", { connection: this.connection, sql, params }) as RawChange);
  }

  execMany(sql: string, rows: readonly unknown[]): { affected: number } {
    return execMany(this.run, { connection: this.connection }, sql, rows);
  }

  batches<R = Row>(sql: string, params?: SqlParams, size?: number, options?: { localTimes?: boolean; numbers?: readonly string[] | undefined }): IterableIterator<R[]> {
    return batches(this.run, { connection: this.connection }, sql, params, { size, ...(options?.localTimes && { local_times: true }), ...(options?.numbers && { numbers: options.numbers }) });
  }

  transaction(statements: readonly SqlStatement[] | ((tx: SqlExecutor) => unknown)): any {
    if (typeof statements === "function") return transact(this.run, this.connection, statements);
    for (const { params } of statements) checkParams(this.connection, params);
    const asked = statements.map(({ maxRows, ...rest }) => ({ ...rest, max_rows: maxRows }));
    const results = this.run("sql.transaction", { connection: this.connection, statements: asked }) as (RawChange | SqlRows)[];
    return results.map((r) => ("rows" in r ? r : change(r)));
  }
}

/** The classes of this file, for the engine to freeze. */
export const sqlClasses: readonly (abstract new (...args: any[]) => object)[] = [SqlOutgoing, Transaction];
