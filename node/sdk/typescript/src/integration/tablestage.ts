// Writes batches to the tables that share a transaction, and finds the records that they reject.
import type { SqlExecutor } from "@signalbox/sdk";
import { BackgroundTransaction, isDeferrable } from "./background";
import { Invalid } from "./errors";
import type { Item } from "./item";
import { type Due, dueFor, type Outlet } from "./outlet";
import type { Progress } from "./progress";
import { detailsOf } from "./refusal";
import { atomically, NoSavepoint, Savepoint } from "./transaction";
import type { RunInfo, TableWriter } from "./types";

/** What one table has yet to receive of some items. */
export interface Part extends Due {
  outlet: Outlet;
  writer: TableWriter;
}

/** A write that was rejected because of its values. */
export interface Failure {
  outlet: Outlet;
  reason: string;
  /** The index that the error has reported. If the write has several statements, it need not be that of a result. */
  row: number | undefined;
  /** Only the commit has failed, as with a deferred constraint. */
  atCommit: boolean;
}

/** The number of items in the first write after a rejected one. It doubles, so a further rejection undoes few rows. */
const restartSize = 32;

/** Throws the error unless the values have caused it. */
function failureOf({ outlet, writer }: Part, error: unknown, atCommit = false): Failure {
  const reason = error instanceof Invalid ? error.message : writer.rejection(error);
  if (reason === undefined) throw error;
  return { outlet, reason, row: detailsOf(error).row, atCommit };
}

/** Returns the index of the item whose result has the failure's index, or -1. */
function suspectIn(items: Item[], { outlet, row }: Failure): number {
  if (row === undefined) return -1;
  let count = 0;
  return items.findIndex((item) => {
    count += dueFor(outlet, [item]).results.length;
    return count > row;
  });
}

/** Reports whether a write is one execMany with a row for each result. Its outcome then does not depend on how it is divided. */
function isOneStatement(parts: Part[]): boolean {
  const { writer, results } = parts[0]!;
  return parts.length === 1 && isDeferrable(writer.write) && writer.isOneStatement?.(results) === true;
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
  /** The transaction of `start`. `finish` ends it, unless it has failed already. */
  private started: { parts: Part[]; finish: () => Failure | undefined } | undefined;
  private hasSavepoints = true;
  private isTransactional: boolean | undefined;

  constructor(run: RunInfo, progress: Progress, outlets: Outlet[]) {
    this.run = run;
    this.progress = progress;
    this.outlets = outlets;
    this.connection = (outlets[0]!.writer as TableWriter).connection;
  }

  partsOf(items: Item[]): Part[] {
    return this.outlets.map((outlet) => ({ outlet, writer: outlet.writer as TableWriter, ...dueFor(outlet, items) })).filter(({ ids }) => ids.length > 0);
  }

  /** Reports whether a failed write of several items leaves nothing behind. Otherwise write one at a time. */
  canUndo(items: Item[]): boolean {
    if (items.length <= 1 || !items.some(({ results }) => results !== undefined)) return true;
    this.isTransactional ??= !this.outlets.some(({ writer }) => (writer as TableWriter).lacksTransactions?.(this.run));
    return this.isTransactional;
  }

  /** Starts the transaction that the next `write` ends, and returns whether a statement is running in the background. */
  start(items: Item[]): boolean {
    if (!this.outlets.every(({ writer }) => isDeferrable((writer as TableWriter).write)) || !this.canUndo(items)) return false;
    const parts = this.partsOf(items);
    const last = parts.at(-1);
    if (last === undefined) return false;
    this.prepare(parts);
    const transaction = new BackgroundTransaction(this.connection);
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
        transaction.commit();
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

  /** Writes all items or none. `onCommit` gets what each table has received. */
  write(items: Item[], onCommit: (parts: Part[]) => void): Failure | undefined {
    const { started } = this;
    this.started = undefined;
    const parts = started?.parts ?? this.partsOf(items);
    const failure = started ? started.finish() : this.transact(parts, true);
    if (failure === undefined) onCommit(parts);
    return failure;
  }

  /** Finds the first rejected item of a failed write by bisection, and commits nothing. */
  firstRejected(items: Item[], cause: Failure): [Item, Failure] {
    let failure = this.transact(this.partsOf(items), false);
    if (failure === undefined) throw new Invalid(cause.reason); // only the commit fails
    let [valid, invalid] = [0, items.length];
    while (invalid - valid > 1) {
      const middle = (valid + invalid) >> 1;
      const found = this.transact(this.partsOf(items.slice(0, middle)), false);
      if (found) [failure, invalid] = [found, middle];
      else valid = middle;
    }
    return [items[valid]!, failure];
  }

  /**
   * Repeats a failed write in one transaction, and returns the items that it has omitted. It writes nothing and returns
   * undefined if the commit is rejected, or if the database cannot undo a part of the transaction.
   */
  writeAccepted(items: Item[], failure: Failure): Map<Item, Failure> | undefined {
    if (failure.atCommit || !this.hasSavepoints) return undefined;
    let rejected: Map<Item, Failure> | undefined;
    try {
      atomically(this.run, this.connection, (tx) => {
        rejected = isOneStatement(this.partsOf(items)) ? this.writeInRanges(tx, items, failure) : this.writeInHalves(tx, items, failure);
      });
      return rejected;
    } catch (error) {
      if (error instanceof NoSavepoint) this.hasSavepoints = false;
      else if (rejected === undefined || (this.outlets.at(-1)!.writer as TableWriter).rejection(error) === undefined) throw error;
      return undefined;
    }
  }

  /** Bisects a write that reorders its rows. Its outcome can depend on where it is divided, so that must not change. */
  private writeInHalves(tx: SqlExecutor, items: Item[], first: Failure): Map<Item, Failure> {
    const rejected = new Map<Item, Failure>();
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

  /** Writes the items before the one that an error names, and continues after it. It bisects if the error names none. */
  private writeInRanges(tx: SqlExecutor, items: Item[], first: Failure): Map<Item, Failure> {
    const rejected = new Map<Item, Failure>();
    const savepoint = new Savepoint(tx);
    let suspect = suspectIn(items, first);
    let certain: Failure | undefined; // the suspect's failure in this transaction
    let failedTo = items.length; // the end of the last range that has failed
    let size = restartSize;
    const endOfRange = (from: number): number => {
      if (from <= suspect) return Math.max(suspect, from + 1);
      return from < failedTo ? (from + failedTo + 1) >> 1 : from + size;
    };
    for (let from = 0; from < items.length;) {
      const range = items.slice(from, endOfRange(from));
      const known = from === suspect ? certain : undefined;
      const parts = known ? [] : this.partsOf(range);
      const failure = parts.length === 0 ? known : savepoint.attempt(() => writeParts(tx, parts));
      if (failure === undefined) {
        if (from >= failedTo) size *= 2;
        from += range.length;
      } else if (range.length === 1) {
        rejected.set(range[0]!, failure);
        from++;
        [suspect, failedTo, size] = [-1, from, restartSize];
      } else {
        suspect = from + suspectIn(range, failure);
        certain = failure;
        failedTo = from + range.length;
      }
    }
    return rejected;
  }

  private prepare(parts: Part[]): void {
    for (const { outlet, writer } of parts) {
      if (!outlet.prepared) writer.prepare?.(this.run);
      outlet.prepared = true;
    }
    this.progress.flush();
  }

  private transact(parts: Part[], commit: boolean): Failure | undefined {
    if (parts.length === 0) return undefined;
    this.prepare(parts);
    const rollback = commit ? undefined : new Error("rollback");
    let current = parts[0]!;
    let isWritten = false;
    try {
      atomically(this.run, this.connection, (tx) => {
        for (current of parts) current.writer.write(tx, current.results);
        if (rollback) throw rollback;
        isWritten = true;
      });
      return undefined;
    } catch (error) {
      return rollback && error === rollback ? undefined : failureOf(current, error, isWritten);
    }
  }
}
