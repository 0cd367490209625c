// Writes a batch to the tables of one connection, and finds the records that they reject.
import type { Item } from "./item";
import type { Failure, Part, Rejected, TableStage } from "./tablestage";

/** Receives the outcomes of a batch. */
export interface TableOutcomes {
  /** Reports whether a rejection has ended the run. */
  isStopped: () => boolean;
  /** Reports whether a rejection with this cause would end the run. */
  stops: (failure: Failure) => boolean;
  reject: (item: Item, failure: Failure) => void;
  markWritten: (items: Item[], parts: Part[]) => void;
}

/** Writes the items that the tables accept, in one transaction if possible, and rejects the others. */
export function writeBatch(items: Item[], stage: TableStage, outcomes: TableOutcomes): void {
  if (outcomes.isStopped()) return;
  if (!stage.canUndo(items)) {
    writeSingly(items, stage, outcomes);
    return;
  }
  if (settleRows(items, stage, outcomes, stage.writeSkipping(items))) return;
  const failure = stage.write(items, (parts) => { outcomes.markWritten(items, parts); });
  if (failure === undefined) return;
  if (items.length === 1) {
    outcomes.reject(items[0]!, failure);
  } else if (outcomes.stops(failure)) {
    outcomes.reject(...stage.firstRejected(items, failure));
    writeBatch(items, stage, outcomes); // unless the run has stopped, that record only waits
  } else if (!settleRows(items, stage, outcomes, stage.writeAccepted(items, failure))) {
    writeBatch(items.slice(0, items.length >> 1), stage, outcomes);
    writeBatch(items.slice(items.length >> 1), stage, outcomes);
  }
}

/** Rejects the items that a write has omitted, and marks the others. Returns false if nothing was written. */
function settleRows(items: Item[], stage: TableStage, outcomes: TableOutcomes, rejected: Rejected | undefined): boolean {
  if (rejected === undefined) return false;
  for (const [item, own] of rejected) outcomes.reject(item, own);
  const accepted = items.filter((item) => !rejected.has(item));
  outcomes.markWritten(accepted, stage.partsOf(accepted));
  return true;
}

/** Gives each item its own transaction, because such tables can lack savepoints too. One mark covers all that were written. */
function writeSingly(items: Item[], stage: TableStage, outcomes: TableOutcomes): void {
  const written: Item[] = [];
  try {
    stage.singly(items, () => {
      for (const item of items) {
        if (outcomes.isStopped()) return;
        const failure = stage.write([item], () => { written.push(item); });
        if (failure !== undefined) outcomes.reject(item, failure);
      }
    });
  } finally {
    outcomes.markWritten(written, stage.partsOf(written));
  }
}
