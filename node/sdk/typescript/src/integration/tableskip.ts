// A write of one statement, in which the node skips the records that the database rejects.
import { ServiceError, type SqlExecutor } from "@signalbox/sdk";
import type { ExecManyResult, TableExecutor } from "../sql";
import { isDeferrable } from "./background";
import type { Item } from "./item";
import { dueFor } from "./outlet";
import type { Part, Rejected } from "./tablestage";

export class SkippingWrite {
  /** Those that have results in the part. */
  private readonly items: Item[];
  private readonly part: Part;
  private result: ExecManyResult | undefined;

  private constructor(items: Item[], part: Part) {
    this.items = items;
    this.part = part;
  }

  /** Returns undefined unless the part has several items, and its writer runs one execMany with a row for each result. */
  static of(items: Item[], part: Part): SkippingWrite | undefined {
    const { writer, ids, results } = part;
    if (ids.length < 2 || !isDeferrable(writer.write) || writer.isOneStatement?.(results) !== true) return undefined;
    const dueIDs = new Set(ids);
    const due = ids.length === items.length ? items : items.filter(({ id }) => dueIDs.has(id));
    return due.length === ids.length ? new SkippingWrite(due, part) : undefined;
  }

  run(tx: SqlExecutor): void {
    const { outlet, writer, results } = this.part;
    const hasOneEach = results.length === this.items.length;
    const records = this.items.map((item) => (hasOneEach ? 1 : dueFor(outlet, [item]).results.length));
    const skipping: TableExecutor = {
      execMany: (sql, rows, options) => (this.result = (tx as TableExecutor).execMany(sql, rows, { ...options, records })),
    };
    writer.write(skipping as SqlExecutor, results);
  }

  /** Waits for the write. It throws the write's error, or that of a record which the writer does not count as a rejection. */
  rejected(): Rejected {
    const { outlet, writer } = this.part;
    const rejected: Rejected = new Map();
    for (const { record, error: { code, message, details } } of this.result!.rejected ?? []) {
      const error = new ServiceError(code, message, 500, details);
      const reason = writer.rejection(error);
      if (reason === undefined) throw error;
      rejected.set(this.items[record]!, { outlet, reason, atCommit: false, isConflict: writer.mirroring?.isConflict(error) === true });
    }
    return rejected;
  }
}
