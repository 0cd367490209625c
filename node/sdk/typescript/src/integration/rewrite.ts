// Writes the rows of a whole input again, when a mirrored table may differ from what the step `changed` remembers.
import { Invalid } from "./errors";
import type { RowWrite } from "./sharedrows";
import { atomically } from "./transaction";
import type { RunInfo, TableWriter } from "./types";

/** Writes the rows in their order, and returns the owners of those that the table rejects. */
export function rewriteRows(run: RunInfo, writer: TableWriter, writes: RowWrite[]): unknown[][] {
  if (writes.length === 0) return [];
  try {
    atomically(run, writer.connection, (tx) => { writer.write(tx, writes.map(({ row }) => row)); });
    return [];
  } catch (error) {
    if (!(error instanceof Invalid) && writer.rejection(error) === undefined) throw error;
  }
  if (writes.length === 1) return [writes[0]!.owner];
  const middle = writes.length >> 1;
  return rewriteRows(run, writer, writes.slice(0, middle)).concat(rewriteRows(run, writer, writes.slice(middle)));
}
