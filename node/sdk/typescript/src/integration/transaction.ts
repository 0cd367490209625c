// While a job's run holds a transaction until its delivery, every statement on that connection is part of it.
import type { SqlExecutor } from "@signalbox/sdk";
import { dialectOf } from "./node";
import type { RunInfo } from "./types";

export const inQueryTransaction = (run: RunInfo, connection: string): boolean => run.transaction?.has(connection) === true;

export const executorOf = (run: RunInfo, connection: string): SqlExecutor => run.transaction?.get(connection) ?? run.ctx.conn.sql(connection);

/** Returns a run that also holds the transaction of a connection. */
export const withTransaction = (run: RunInfo, connection: string, tx: SqlExecutor): RunInfo => ({ ...run, transaction: new Map(run.transaction).set(connection, tx) });

/** Undoes work that throws, so that the transaction can continue. */
export function withSavepoint<T>(tx: SqlExecutor, work: (tx: SqlExecutor) => T): T {
  tx.exec("SAVEPOINT signalbox");
  let result: T;
  try {
    result = work(tx);
  } catch (error) {
    try {
      tx.exec("ROLLBACK TO SAVEPOINT signalbox");
      tx.exec("RELEASE SAVEPOINT signalbox");
    } catch {
      // The transaction has ended, so its next statement and its commit fail.
    }
    throw error;
  }
  tx.exec("RELEASE SAVEPOINT signalbox");
  return result;
}

/** Runs work whose changes are undone if it throws. */
export const atomically = (run: RunInfo, connection: string, work: (tx: SqlExecutor) => void): void => {
  if (inQueryTransaction(run, connection)) withSavepoint(executorOf(run, connection), work);
  else run.ctx.conn.sql(connection).transaction(work);
};

/** Runs a query whose error does not end the run. In PostgreSQL, that error would abort the transaction. */
export function recoverably<T>(run: RunInfo, connection: string, read: (db: SqlExecutor) => T): T {
  const db = executorOf(run, connection);
  return inQueryTransaction(run, connection) && dialectOf(connection) === "postgres" ? withSavepoint(db, read) : read(db);
}

/** The database lacks savepoints, or has ended the transaction. */
export class NoSavepoint extends Error {}

/** Undoes the parts of a transaction that fail. It needs fewer statements than a savepoint of its own for each. */
export class Savepoint {
  private readonly tx: SqlExecutor;
  private state: "none" | "current" | "outdated" = "none";

  constructor(tx: SqlExecutor) {
    this.tx = tx;
  }

  /** Runs work, and undoes it if it returns a failure. After an exception, the transaction must be rolled back. */
  attempt<F>(work: () => F | undefined): F | undefined {
    if (this.state === "outdated") this.exec("RELEASE SAVEPOINT");
    if (this.state !== "current") this.exec("SAVEPOINT");
    const failure = work();
    if (failure !== undefined) this.exec("ROLLBACK TO SAVEPOINT");
    this.state = failure === undefined ? "outdated" : "current";
    return failure;
  }

  private exec(command: string): void {
    try {
      this.tx.exec(`${command} signalbox_range`);
    } catch {
      throw new NoSavepoint();
    }
  }
}
