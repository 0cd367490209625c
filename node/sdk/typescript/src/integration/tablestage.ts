// Writes batches to the tables that share a transaction, and finds the records that they reject.
import { ServiceError, type SqlExecutor } from "@signalbox/sdk";
import { BackgroundTransaction, isDeferrable } from "./background";
import { Invalid } from "./errors";
import type { Item } from "./item";
import { type Due, dueFor, type Outlet } from "./outlet";
import type { Progress } from "./progress";
import { detailsOf } from "./refusal";
import { type CommitOptions, TableCommit } from "./tablecommit";
import { SkippingWrite } from "./tableskip";
import { atomically, inQueryTransaction, NoSavepoint, Savepoint } from "./transaction";
import type { EngineReach, RunInfo, TableWriter } from "./types";

/** What one table has yet to receive of some items. */
export interface Part extends Due {
  outlet: Outlet;
  writer: TableWriter;
}

/** A write that was rejected because of its values. */
export interface Failure {
  outlet: Outlet;
  reason: string;
  /** Only the commit has failed, as with a deferred constraint. */
  atCommit: boolean;
  /** Other rows of a mirrored table have caused it, and those may yet change or be removed. */
  isConflict: boolean;
}

/** The items that a write has omitted. */
export type Rejected = Map<Item, Failure>;

/** Throws the error unless the values have caused it. */
function failureOf({ outlet, writer }: Part, error: unknown, atCommit = false): Failure {
  const reason = error instanceof Invalid ? error.message : writer.rejection(error);
  if (reason === undefined) throw error;
  return { outlet, reason, atCommit, isConflict: writer.mirroring?.isConflict(error) === true };
}

function writeParts(tx: SqlExecutor, parts: Part[]): Failure | undefined {
  for (const part of parts) {
    try {
      part.writer.write(tx, part.results);
    } catch (error) {
      return failureOf(part, error);
    }
  }
  return undefined;
}

export class TableStage {
  readonly outlets: Outlet[];
  readonly connection: string;

  private readonly run: RunInfo;
  private readonly progress: Progress;
  private readonly commit: TableCommit;
  /** The transaction of `start`. `finish` ends it, unless it has failed already. */
  private started: { parts: Part[]; finish: () => Failure | undefined } | undefined;
  /** Like `started`, for `writeSkipping`. */
  private startedSkipping: (() => Rejected | undefined) | undefined;
  /** Skipping costs a savepoint per batch, so it starts with the first rejection. It stops if the node cannot do it. */
  private skipping: "unused" | "active" | "stopped" = "unused";
  private hasSavepoints = true;
  private readonly reaches = new Map<Outlet, EngineReach>();

  constructor(run: RunInfo, progress: Progress, outlets: Outlet[], options: CommitOptions) {
    this.run = run;
    this.progress = progress;
    this.outlets = outlets;
    this.connection = (outlets[0]!.writer as TableWriter).connection;
    this.commit = new TableCommit(progress, this.connection, options);
  }

  partsOf(items: Item[]): Part[] {
    return this.outlets.map((outlet) => ({ outlet, writer: outlet.writer as TableWriter, ...dueFor(outlet, items) })).filter(({ ids }) => ids.length > 0);
  }

  /** Reports whether a failed write of several items leaves nothing behind. Otherwise write one at a time. */
  canUndo(items: Item[]): boolean {
    if (items.length <= 1 || !items.some(({ results }) => results !== undefined)) return true;
    return this.outlets.every((outlet) => this.reachOf(outlet) === "none");
  }

  /** Runs work that writes the items one at a time. Mark those that were written afterwards, also if it throws. */
  singly(items: Item[], work: () => void): void {
    const parts = this.partsOf(items);
    if (parts.length === 0) return;
    this.prepare(parts);
    this.commit.cover(items, parts, work);
  }

  /** Starts the transaction that the next `writeSkipping` or `write` ends, and returns whether a statement is running in the background. */
  start(items: Item[]): boolean {
    if (!this.outlets.every(({ writer }) => isDeferrable((writer as TableWriter).write)) || !this.canUndo(items)) return false;
    const parts = this.partsOf(items);
    const last = parts.at(-1);
    if (last === undefined) return false;
    this.prepare(parts);
    const transaction = new BackgroundTransaction(this.connection);
    const skipping = this.skippingWriteOf(items, parts);
    if (skipping) {
      this.startedSkipping = this.startSkipping(transaction, skipping, items, parts);
      return transaction.isRunning;
    }
    const attempt = (part: Part, work: () => void): Failure | undefined => {
      try {
        work();
        return undefined;
      } catch (error) {
        transaction.rollback();
        return failureOf(part, error);
      }
    };
    const commit = (): Failure | undefined => {
      try {
        this.commitStarted(transaction, items, parts);
        return undefined;
      } catch (error) {
        return failureOf(last, error, true);
      }
    };
    let failure: Failure | undefined;
    for (const part of parts) failure ??= attempt(part, () => { transaction.write((tx) => { part.writer.write(tx, part.results); }, part === last); });
    this.started = { parts, finish: () => failure ?? attempt(last, () => { transaction.wait(); }) ?? commit() };
    return transaction.isRunning;
  }

  /**
   * Lets the node write the items that the table accepts, and returns the others. If it returns undefined, nothing is
   * written; use `write`.
   */
  writeSkipping(items: Item[]): Rejected | undefined {
    const { startedSkipping } = this;
    this.startedSkipping = undefined;
    if (startedSkipping) return startedSkipping();
    if (this.skipping !== "active" || this.started) return undefined;
    const parts = this.partsOf(items);
    const write = this.skippingWriteOf(items, parts);
    if (write === undefined) return undefined;
    this.prepare(parts);
    let rejected: Rejected | undefined;
    try {
      this.atomically((tx) => {
        write.run(tx);
        rejected = write.rejected();
        return this.accepted(items, rejected, parts);
      });
    } catch (error) {
      this.stopSkipping(error, rejected !== undefined);
      return undefined;
    }
    return rejected;
  }

  /** Writes all items or none. `onCommit` gets what each table has received. */
  write(items: Item[], onCommit: (parts: Part[]) => void): Failure | undefined {
    const { started } = this;
    this.started = undefined;
    const parts = started?.parts ?? this.partsOf(items);
    const failure = started ? started.finish() : this.transact(parts, items);
    if (failure === undefined) onCommit(parts);
    return failure && items.length === 1 ? this.noteLeftovers(items[0]!, parts, failure) : failure;
  }

  /** Finds the first rejected item of a failed write by bisection, and commits nothing. */
  firstRejected(items: Item[], cause: Failure): [Item, Failure] {
    let failure = this.transact(this.partsOf(items));
    if (failure === undefined) throw new Invalid(cause.reason); // only the commit fails
    let [valid, invalid] = [0, items.length];
    while (invalid - valid > 1) {
      const middle = (valid + invalid) >> 1;
      const found = this.transact(this.partsOf(items.slice(0, middle)));
      if (found) [failure, invalid] = [found, middle];
      else valid = middle;
    }
    return [items[valid]!, failure];
  }

  /**
   * Repeats a failed write in one transaction, and returns the items that it has omitted. It writes nothing and returns
   * undefined if the commit is rejected, or if the database cannot undo a part of the transaction.
   */
  writeAccepted(items: Item[], failure: Failure): Rejected | undefined {
    if (failure.atCommit || !this.hasSavepoints) return undefined;
    if (this.skipping === "unused") this.skipping = "active";
    let rejected = this.writeSkipping(items);
    if (rejected) return rejected;
    try {
      this.atomically((tx) => {
        rejected = this.writeInHalves(tx, items, failure);
        return this.accepted(items, rejected);
      });
      return rejected;
    } catch (error) {
      if (error instanceof NoSavepoint) this.hasSavepoints = false;
      else if (rejected === undefined || (this.outlets.at(-1)!.writer as TableWriter).rejection(error) === undefined) throw error;
      return undefined;
    }
  }

  /** Runs and commits a transaction. `work` returns what it has written. */
  private atomically(work: (tx: SqlExecutor) => [Item[], Part[]]): void {
    this.commit.run(() => {
      atomically(this.run, this.connection, (tx) => {
        const written = work(tx);
        // The query's transaction commits these rows together with its own changes.
        if (!inQueryTransaction(this.run, this.connection)) this.commit.announce(...written);
      });
    });
  }

  private commitStarted(transaction: BackgroundTransaction, items: Item[], parts: Part[]): void {
    this.commit.run(() => {
      try {
        this.commit.announce(items, parts);
      } catch (error) {
        transaction.rollback();
        throw error;
      }
      transaction.commit();
    }, true);
  }

  /** Returns what a write has not omitted. `parts` are those of all items. */
  private accepted(items: Item[], rejected: Rejected, parts?: Part[]): [Item[], Part[]] {
    if (rejected.size === 0 && parts) return [items, parts];
    const accepted = items.filter((item) => !rejected.has(item));
    return [accepted, this.partsOf(accepted)];
  }

  /** Bisects a write. If it reorders its rows, its outcome can depend on where it is divided, so that must not change. */
  private writeInHalves(tx: SqlExecutor, items: Item[], first: Failure): Rejected {
    const rejected: Rejected = new Map();
    const savepoint = new Savepoint(tx);
    const divide = (failed: Item[], failure: Failure): void => {
      if (failed.length === 1) {
        rejected.set(failed[0]!, failure);
        return;
      }
      for (const half of [failed.slice(0, failed.length >> 1), failed.slice(failed.length >> 1)]) {
        const own = savepoint.attempt(() => writeParts(tx, this.partsOf(half)));
        if (own !== undefined) divide(half, own);
      }
    };
    divide(items, first);
    return rejected;
  }

  private skippingWriteOf(items: Item[], parts: Part[]): SkippingWrite | undefined {
    return this.skipping === "active" && parts.length === 1 ? SkippingWrite.of(items, parts[0]!) : undefined;
  }

  /** Returns the function that ends the transaction. */
  private startSkipping(transaction: BackgroundTransaction, write: SkippingWrite, items: Item[], parts: Part[]): () => Rejected | undefined {
    const fail = (error: unknown, atCommit: boolean): void => {
      if (!atCommit) transaction.rollback();
      this.stopSkipping(error, atCommit);
    };
    try {
      transaction.write((tx) => { write.run(tx); }, true);
    } catch (error) {
      fail(error, false);
      return () => undefined;
    }
    return () => {
      let rejected: Rejected | undefined;
      try {
        rejected = write.rejected();
        this.commitStarted(transaction, ...this.accepted(items, rejected, parts));
      } catch (error) {
        fail(error, rejected !== undefined);
        return undefined;
      }
      return rejected;
    };
  }

  /** Throws the error, unless nothing was committed and ordinary writes may avoid it or find its record. */
  private stopSkipping(error: unknown, atCommit: boolean): void {
    const isRejection = this.outlets.some(({ writer }) => (writer as TableWriter).rejection(error) !== undefined);
    const isPermanent = ServiceError.is(error, "sql_failed") && detailsOf(error).transient !== true;
    if (!isRejection && (atCommit || !isPermanent)) throw error;
    this.skipping = "stopped";
  }

  /** Notes where the failed write of one item may have left rows that another write would repeat, and adds that to the reason. */
  private noteLeftovers(item: Item, parts: Part[], failure: Failure): Failure {
    const failed = parts.findIndex(({ outlet }) => outlet === failure.outlet);
    const written = parts.filter(({ results }, i) => i < failed || (i === failed && results.length > 1));
    const outlets = written.map(({ outlet }) => outlet).filter((outlet) => !outlet.keyOf && this.reachOf(outlet) === "likely");
    if (outlets.length === 0) return failure;
    item.leftovers = Object.fromEntries(outlets.map(({ name, identity }) => [name, identity.address]));
    this.progress.any = true; // the record needs its own entry, which asks before a resend
    this.commit.noteLeftovers(item, parts);
    const names = outlets.map(({ name }) => name).join(", ");
    return { ...failure, reason: `${failure.reason}; rows of this record may remain in ${names}, because a table without transactions cannot undo them; check that before you resend` };
  }

  private reachOf(outlet: Outlet): EngineReach {
    if (!this.reaches.has(outlet)) this.reaches.set(outlet, (outlet.writer as TableWriter).engineReach?.(this.run) ?? "none");
    return this.reaches.get(outlet)!;
  }

  private prepare(parts: Part[]): void {
    for (const { outlet, writer } of parts) {
      if (!outlet.prepared) writer.prepare?.(this.run);
      outlet.prepared = true;
    }
    this.progress.flush();
  }

  /** Reports whether a statement that has thrown may have added rows to a table without transactions. */
  private mayHaveLeftRows(parts: Part[], error: unknown): boolean {
    if (!ServiceError.is(error) || ServiceError.is(error, "sql_failed", "invalid_arguments")) return false;
    try {
      return parts.some(({ outlet }) => !outlet.keyOf && this.reachOf(outlet) === "likely");
    } catch {
      return false; // the database is unavailable, and most tables have transactions
    }
  }

  /** Without `items`, it rolls back. */
  private transact(parts: Part[], items?: Item[]): Failure | undefined {
    if (parts.length === 0) return undefined;
    this.prepare(parts);
    const rollback = items ? undefined : new Error("rollback");
    let current = parts[0]!;
    let step = "begin" as "begin" | "write" | "commit";
    try {
      this.atomically((tx) => {
        step = "write";
        for (current of parts) current.writer.write(tx, current.results);
        if (rollback) throw rollback;
        step = "commit";
        return [items!, parts];
      });
      return undefined;
    } catch (error) {
      if (rollback && error === rollback) return undefined;
      if (items && step === "write" && this.mayHaveLeftRows(parts, error)) this.commit.noteLostStatement(items, parts);
      return failureOf(current, error, step === "commit");
    }
  }
}
